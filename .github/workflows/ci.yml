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
        node: ["20", "24"]
        script: [check, test, "test:integration"]
        include:
          - { os: macos-15, node: "24", script: test }
          - { os: windows-2025, node: "24", script: test }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 50
    steps:
      - uses: actions/checkout@v4.2.2
      - uses: actions/setup-node@v4.4.0
        with:
          node-version: ${{ matrix.node }}
      - run: npm run ${{ matrix.script }}
      - if: failure()
        uses: actions/upload-artifact@v4.6.2
        with:
          name: test-results-${{ strategy.job-index }}
          path: test-results
          if-no-files-found: ignore
