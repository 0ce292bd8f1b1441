name: Documentation

# Publishes the site to the branch gh-pages, from which GitHub Pages is set to serve.
on:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: docs

jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: ./.github/actions/languages
      - name: Build and publish the site
        run: .ci/site gh-deploy --force --no-history
