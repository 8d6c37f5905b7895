# Builds the program and the Python package for all systems, and attaches them to the release of a tag such as v0.2.0.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: ubuntu-22.04, name: linux-x86_64}
          - {system: ubuntu-22.04-arm, name: linux-aarch64}
          - {system: macos-15-intel, name: macos-x86_64}
          - {system: macos-15, name: macos-aarch64}
          - {system: windows-2025, name: windows-x86_64}
    runs-on: ${{ matrix.system }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with: {python-version: "3.10"}
      - run: rustup update stable --no-self-update && rustup component add llvm-tools
      - name: Build the program
        run: .github/program ${{ matrix.name }}
      - name: Build and try the Python package
        run: .github/wheel
      - uses: actions/upload-artifact@v4
        with: {name: "${{ matrix.name }}", path: dist/, if-no-files-found: error}

  release:
    if: github.ref_type == 'tag'
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with: {path: dist, merge-multiple: true}
      - name: Attach all files to the release
        run: |
          cd dist
          sha256sum -- * > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes -- *
        env:
          GH_TOKEN: ${{ github.token }}
