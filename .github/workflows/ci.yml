# Runs everything that must pass before a merge, and keeps the book that it builds.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    # The image comes with Chrome and Python. .ci/run installs the other tools.
    runs-on: ubuntu-26.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - name: Install the oldest supported Rust
        # A fixed version, so that new lints of Clippy cannot fail an unrelated change.
        run: .github/oldest-rust --component clippy,rustfmt
      - uses: actions/setup-node@v7
        with: {node-version: 26, cache: npm, cache-dependency-path: .ci/javascript/package-lock.json}
      - uses: Swatinem/rust-cache@v2
      # The cache keeps ~/.cargo/bin. Of target/, where .ci/install would put these, it keeps only compiled dependencies.
      - run: cargo install --locked --debug cargo-deny@0.22.3 mdbook@0.5.4
      - name: Let slow tests try all their cases, unless a pull request waits for them
        if: github.event_name != 'pull_request'
        run: echo HUDDLE_THOROUGH=1 >> "$GITHUB_ENV"
      - name: Run all checks, and build the book
        run: .ci/run
        env:
          HUDDLE_BROWSER: google-chrome
      - uses: actions/upload-artifact@v7
        with: {name: book, path: target/book, if-no-files-found: error}
      # The cache would delete their files but keep their folders, and Python takes those for installed packages.
      - name: Keep the other tools out of the cache
        run: rm -rf target/python target/javascript

  # The scripts of the release, with a profile that is quick to build.
  other-systems:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: macos-26, name: macos-aarch64}
          - {system: windows-2025, name: windows-x86_64}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - run: .github/oldest-rust
      - uses: actions/setup-python@v7
        with: {python-version: "3.10"}
      - uses: Swatinem/rust-cache@v2
      - name: Build and try the program
        run: .github/program ${{ matrix.name }} dev
      - name: Build and try the Python package
        run: .github/wheel dev
      - name: Test the sockets between processes
        run: cargo test --locked --package huddle-peers --lib listener
