version: "2"
linters:
  default: standard
  enable:
    - bodyclose
    - copyloopvar
    - errorlint
    - gochecknoglobals
    - gochecknoinits
    - gocritic
    - intrange
    - misspell
    - nilerr
    - noctx
    - nolintlint
    - revive
    - sloglint
    - testifylint
    - unconvert
    - unparam
    - usestdlibvars
    - wastedassign
  settings:
    revive:
      rules:
        - name: exported
          disabled: true
    testifylint:
      disable: [float-compare, require-error]
  exclusions:
    presets: [std-error-handling]
    rules:
      - path: _test\.go
        linters: [gochecknoglobals, noctx]
      - path: (^|/)dev/ # test beds: processes outlive the call that starts them
        linters: [gochecknoglobals, noctx, nilerr]
formatters:
  enable: [gofmt]
