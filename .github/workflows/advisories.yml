# Looks up the dependencies in the RustSec database, which .ci/run cannot, since it works without a network.
# It is a workflow of its own, so that a new advisory does not fail an unrelated change.
name: Advisories

on:
  push:
    branches: [main]
    paths: [Cargo.lock, deny.toml]
  pull_request:
    paths: [Cargo.lock, deny.toml]
  schedule:
    - cron: "17 5 * * 1"
  # Before a release.
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  advisories:
    runs-on: ubuntu-26.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - run: .github/oldest-rust
      - uses: Swatinem/rust-cache@v2
      - run: cargo install --locked --debug cargo-deny@0.22.3
      - run: cargo deny --workspace check advisories
