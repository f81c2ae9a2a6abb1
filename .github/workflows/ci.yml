name: CI

# The Publish workflow calls this for pushes, so that it gates deployments and releases.
on:
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ matrix.script }} (Node.js ${{ matrix.node }}, ${{ matrix.os }})
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04]
        node: ["20"]
        script: [check, test, "test:integration"]
        include:
          - { os: ubuntu-24.04, node: "24", script: check, untested: true }
          - { os: ubuntu-24.04, node: "24", script: test, untested: true }
          - { os: ubuntu-24.04, node: "24", script: "test:integration", untested: true }
          - { os: macos-15, node: "24", script: test, untested: true }
          - { os: windows-2025, node: "24", script: test, untested: true }
    runs-on: ${{ matrix.os }}
    # A job that is not known to pass reports its result, but blocks nothing.
    continue-on-error: ${{ matrix.untested == true }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4.2.2
      - uses: actions/setup-node@v4.4.0
        with:
          node-version: ${{ matrix.node }}
      - run: npm run ${{ matrix.script }}
        # Twice the integration tier's time in CONTRIBUTING.md. A job that times out would cancel the deployment.
        timeout-minutes: 80
      - if: failure()
        uses: actions/upload-artifact@v4.6.2
        with:
          name: test-results-${{ strategy.job-index }}
          path: test-results
          if-no-files-found: ignore
