# Deploys the site on every push to main, and publishes both packages for every tag "vVERSION".
#
# CONTRIBUTING.md lists the one-time setup.
name: Publish

on:
  push:
    branches: [main]
    tags: ["v*"]

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  page:
    needs: ci
    if: github.ref == 'refs/heads/main'
    runs-on: ubuntu-24.04
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    # One deployment runs at a time, and only the newest queued one is kept.
    concurrency: page
    steps:
      - uses: actions/checkout@v7.0.1
        with:
          # The pages of earlier releases are built from their commits.
          fetch-depth: 0
      - uses: actions/setup-node@v7.0.0
        with:
          node-version: "24"
      - uses: actions/cache@v5.0.1
        with:
          path: node_modules/.cache/chronik/releases
          key: releases-${{ hashFiles('releases.json') }}
          restore-keys: releases-
      - id: pages
        uses: actions/configure-pages@v6.0.0
      - run: npm install --no-save --no-audit --no-fund
      # The lessons link their code excerpts to this repository.
      - run: npm pkg set "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - run: npm run site
        env:
          CHRONIK_SITE: ${{ steps.pages.outputs.base_url }}
      - uses: actions/upload-pages-artifact@v5.0.0
        with:
          path: dist
      - id: deployment
        uses: actions/deploy-pages@v5.0.0

  packages:
    needs: ci
    if: startsWith(github.ref, 'refs/tags/v')
    runs-on: ubuntu-24.04
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v7.0.1
      - uses: actions/setup-node@v7.0.0
        with:
          node-version: "24"
      - name: Check that the tag matches both package versions
        run: |
          for manifest in ./package.json ./core/package.json; do
            test "v$(node -p "require('$manifest').version")" = "$GITHUB_REF_NAME"
          done
      - run: npm install --no-save --no-audit --no-fund
      # The registry compares this URL with the provenance of the build.
      - run: npm pkg set "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git" --workspaces --include-workspace-root
      - run: npm publish --workspace=core --include-workspace-root --access=public
