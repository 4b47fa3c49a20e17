# Every test, with all kernels and all cluster scenarios.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions: {}

jobs:
  full:
    uses: ./.github/workflows/tests.yml
    with:
      full: true
    permissions:
      contents: read
