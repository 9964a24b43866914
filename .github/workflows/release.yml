name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  release:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-java@dded0888837ed1f317902acf8a20df0ad188d165 # v5.0.0
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: "3.13"
      - name: Install the emulator for ARM
        run: sudo apt-get update && sudo apt-get install --yes qemu-user-static libc6-arm64-cross
      - name: Build the archives
        run: QEMU_LD_PREFIX=/usr/aarch64-linux-gnu tools/release
      - name: Check that the tag has the version of parent/pom.xml
        run: ls "target/release/vault-snapshot-${GITHUB_REF_NAME#v}-java25.tar.gz"
      # Other repositories need GitHub Enterprise Cloud for attestations.
      - if: github.event.repository.visibility == 'public' || vars.ATTEST_RELEASES == 'true'
        uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3.0.0
        with:
          subject-path: target/release/*.tar.gz
      - name: Create a draft of the release
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes target/release/*
        env:
          GH_TOKEN: ${{ github.token }}
