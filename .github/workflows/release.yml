# Builds the packages for a version tag, and attaches them to its release. See "Releases" in docs/dev/developing.md.
name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  # This job runs code from apt, conda-forge and npm, so it has no permission to write to the repository.
  package:
    runs-on: ubuntu-24.04
    container: debian:12  # scripts/package needs Debian 12, and root to install the compilers.
    timeout-minutes: 180  # It compiles oklog twice, for amd64 and for arm64.
    permissions:
      contents: read
    steps:
      # The build reads the commit's hash and time with git, which must trust a directory that another user owns.
      - name: Install git and bzip2
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - name: Install the toolchain
        run: scripts/install-toolchain
      - name: Check the tag
        run: scripts/release check "$GITHUB_REF_NAME"
      - name: Build the packages
        run: scripts/package --version "${GITHUB_REF_NAME#v}" --output build/packages
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: build/packages
          if-no-files-found: error
          retention-days: 7

  publish:
    needs: package
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: packages
          path: build/packages
      - name: Attach the packages to the release
        run: scripts/release publish "$GITHUB_REF_NAME" build/packages
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
