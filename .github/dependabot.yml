version: 2
updates:
  # One pull request updates these modules together, because .ci/check-versions requires equal versions.
  # The other modules pin another project's program, with the dependencies of its release.
  - package-ecosystem: gomod
    directories: [/, /dev, /dev/release/chart, /dev/servers/kubernetes]
    schedule:
      interval: monthly
    groups:
      go:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
