name: Bug report
description: Report a wrong result, a failure or a misleading page.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: Report vulnerabilities [privately](https://github.com/kernel-gossip/kernel-gossip/blob/main/SECURITY.md), not here.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the commands and their output. If a value is wrong, say how you measured the right value.
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: The output of doctor
      description: |
        Run this command in the exporter's pod on the affected node, and remove any names that you can't publish. If you use only the plugin, write that.
        `kubectl -n kernel-gossip-node exec POD -- /kernel-gossip-exporter doctor`
      render: text
    validations:
      required: true
  - type: textarea
    id: environment
    attributes:
      label: Versions and installation
      description: Include the output of `kubectl gossip version` and `kubectl version`, your platform, and the Helm values that you changed.
    validations:
      required: true
