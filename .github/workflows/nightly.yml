# All parts of `make test-long`. CONTRIBUTING.md describes them.
name: Nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    strategy:
      fail-fast: false
      matrix:
        part:
          - optimised
          - static
          - upgrade
          - transcripts
          - browser
          - engines
          - providers
          - plugins
          - kubernetes
          - originals
          - recovery
          - server
          - security
          - fuzz
          - data
          - crashes
          - raft
          - packages
          - arm64
          - build-cache
          - fresh-machine
          - editor
          - container
          - rebuild
          - all-rounds
          - sanitizers
    runs-on: ${{ vars.RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 360
    container:
      image: docker.io/library/node:26-bookworm
      # As in ci.yml. New Debian systems and buildah's layers are in /var/tmp.
      options: --privileged --init --volume /tmp --volume /var/tmp
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
          # Earlier releases are built from their commits.
          fetch-depth: 0
      - run: .ci/prepare
      - run: make test-long PART=${{ matrix.part }}
        env:
          CI: "true"
          COFFER_FUZZ_SEED: ${{ github.run_id }}
