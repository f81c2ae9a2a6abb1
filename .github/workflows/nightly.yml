name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    strategy:
      fail-fast: false
      matrix:
        node: ["20", "24"]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          # The upgrade tests build earlier releases from their commits.
          fetch-depth: 0
      - uses: actions/setup-node@v7.0.0
        with:
          node-version: ${{ matrix.node }}
      # This uses the runner's Firefox, and installs WebKitGTK.
      - run: npm run test:full
      - if: failure()
        uses: actions/upload-artifact@v7.0.0
        with:
          name: test-results-${{ matrix.node }}
          path: test-results
          if-no-files-found: ignore

  soak:
    strategy:
      fail-fast: false
      matrix:
        shard: [0, 1, 2, 3]
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v7.0.1
      - uses: actions/setup-node@v7.0.0
        with:
          node-version: "24"
      - run: npm install --no-save --no-audit --no-fund
      # All shards start from the same seed, and each night gets a million new ones.
      - run: npm run soak -- --minutes 60 --from "$((GITHUB_RUN_NUMBER % 4000 * 1000000))" --shard "$SHARD"
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}

  explore:
    strategy:
      fail-fast: false
      matrix:
        shard: [0, 1, 2, 3]
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v7.0.1
      - uses: actions/setup-node@v7.0.0
        with:
          node-version: "24"
      - run: npm install --no-save --no-audit --no-fund
      - run: |
          first=$((GITHUB_RUN_NUMBER % 4000 * 1000000))
          npm run explore -- --minutes 60 --runs 5000 --seeds "$first..$((first + 999999))" --shard "$SHARD"
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
      - if: failure()
        uses: actions/upload-artifact@v7.0.0
        with:
          name: failed-runs-${{ matrix.shard }}
          path: explored

  oracle:
    runs-on: ubuntu-24.04
    timeout-minutes: 85
    steps:
      - uses: actions/checkout@v7.0.1
      - uses: actions/setup-node@v7.0.0
        with:
          node-version: "24"
      - run: npm install --no-save --no-audit --no-fund
      # The runner's image has Go, Java 17 and Maven.
      - run: npm run conformance
      - run: npm run oracle -- --check
      - run: npm run oracle -- --replay --target processes situations/
      - if: ${{ !cancelled() }}
        run: |
          first=$((GITHUB_RUN_NUMBER % 4000 * 1000000))
          npm run oracle:random -- --seeds "$first..$((first + 9999))"
          npm run oracle:random -- --seeds "$((first + 10000))..$((first + 11999))" --brokers 3
          npm run oracle:random -- --seeds "$((first + 12000))..$((first + 13999))" --brokers 3 --raft
