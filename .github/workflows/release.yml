name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  # The gate and every suite.
  build:
    uses: ./.github/workflows/build.yml
    permissions:
      contents: read
      actions: read

  # Builds nothing: these are the files that the tests have run.
  release:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      actions: read
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - name: Download the files
        run: gh run download "$GITHUB_RUN_ID" --name release --dir release
      - name: Look whether the tag names this version
        run: test -f "release/babelqueue-kafka-connect-${GITHUB_REF_NAME#v}.zip"
      # A person reads the draft and publishes it.
      - name: Draft the release
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "${GITHUB_REF_NAME#v}" --notes "See CHANGELOG.md." release/*
