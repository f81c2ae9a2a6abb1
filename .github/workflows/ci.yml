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
        node: ["24"]
        script:
          - check
          - test
          - test:integration -- --shard 1/4
          - test:integration -- --shard 2/4
          - test:integration -- --shard 3/4
          - test:integration -- --shard 4/4
        include:
          # The package supports Node.js 20.
          - { os: ubuntu-24.04, node: "20", script: test -- verify/package }
          - { os: ubuntu-24.04, node: "26", script: test, untested: true }
          - { os: ubuntu-24.04, node: "26", script: smoke, untested: true }
          - { os: macos-15, node: "24", script: test, untested: true }
          - { os: macos-15, node: "24", script: smoke, untested: true }
          - { os: windows-2025, node: "24", script: test, untested: true }
          - { os: windows-2025, node: "24", script: smoke, untested: true }
    runs-on: ${{ matrix.os }}
    # A job that is not known to pass reports its result, but blocks nothing.
    continue-on-error: ${{ matrix.untested == true }}
    timeout-minutes: 50
    steps:
      - uses: actions/checkout@v7.0.1
      - uses: actions/setup-node@v7.0.0
        with:
          node-version: ${{ matrix.node }}
      - run: npm run ${{ matrix.script }}
        # The step times out first, because a job that times out would cancel the deployment.
        timeout-minutes: 40
      - if: failure()
        uses: actions/upload-artifact@v7.0.0
        with:
          name: test-results-${{ strategy.job-index }}
          path: test-results
          if-no-files-found: ignore
