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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with:
          python-version-file: .python-version
      - name: Install the emulator for ARM
        run: sudo apt-get update && sudo apt-get install --yes qemu-user-static libc6-arm64-cross
      - name: Build the archives
        run: QEMU_LD_PREFIX=/usr/aarch64-linux-gnu tools/release
      - name: Check that the tag has the version of parent/pom.xml
        run: ls "target/release/vault-snapshot-${GITHUB_REF_NAME#v}-java25.tar.gz"
      # Other repositories need GitHub Enterprise Cloud for attestations.
      - if: github.event.repository.visibility == 'public' || vars.ATTEST_RELEASES == 'true'
        uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-path: target/release/*.tar.gz
      - name: Create a draft of the release
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes target/release/*
        env:
          GH_TOKEN: ${{ github.token }}
