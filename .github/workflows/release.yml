# Builds the program and the Python package for all systems, and attaches them to the release of a tag such as v0.4.0.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  advisories:
    uses: ./.github/workflows/advisories.yml

  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: ubuntu-26.04, name: linux-x86_64, within: .github/manylinux}
          - {system: ubuntu-26.04-arm, name: linux-aarch64, within: .github/manylinux}
          - {system: macos-26-intel, name: macos-x86_64}
          - {system: macos-26, name: macos-aarch64}
          - {system: windows-2025, name: windows-x86_64}
    runs-on: ${{ matrix.system }}
    env:
      # Otherwise the C code of mimalloc would be compiled for the macOS of the runner.
      MACOSX_DEPLOYMENT_TARGET: "11.0"
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      # The oldest supported Python. On Linux, the container has its own.
      - uses: actions/setup-python@v7
        if: runner.os != 'Linux'
        with: {python-version: "3.10"}
      - name: Install the Rust that CI tests
        run: .github/oldest-rust --component llvm-tools
      - name: Build and try the program
        run: ${{ matrix.within }} .github/program ${{ matrix.name }}
      - name: Build and try the Python package
        run: ${{ matrix.within }} .github/wheel
      - uses: actions/upload-artifact@v7
        with: {name: "${{ matrix.name }}", path: dist/, if-no-files-found: error}

  release:
    if: github.ref_type == 'tag'
    needs: [advisories, build]
    runs-on: ubuntu-26.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with: {path: dist, merge-multiple: true}
      - name: Attach all files to the release
        run: |
          cd dist
          sha256sum -- * > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes -- *
        env:
          GH_TOKEN: ${{ github.token }}
