# For GitHub Actions and Forgejo Actions. docs/internals/releasing.md explains the variables and secrets.
name: CI

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        # Users run the optimised program, and some faults show only there. A release publishes the static file.
        command: ${{ fromJSON(startsWith(github.ref, 'refs/tags/v') && '[".ci/run", "make test-optimised", "make test-static"]' || '[".ci/run", "make test-optimised"]') }}
    runs-on: ${{ vars.RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 360
    container:
      # Debian 12, with the Node.js that Forgejo needs to run actions.
      image: docker.io/library/node:26-bookworm
      # Tests create networks and a Kubernetes cluster, whose containerd cannot keep its data on an overlay.
      options: --privileged --init --volume /tmp
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - run: .ci/prepare
      - run: ${{ matrix.command }}

  # Releases have the pinned compiler. This job shows whether Coffer could move on: see docs/internals/strings.md.
  newest-swift:
    runs-on: ${{ vars.RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 120
    container:
      image: docker.io/library/swift:trixie
    steps:
      - name: Install the C libraries, and what the checkout and the unit tests call
        run: apt-get update -q && apt-get install -y -q curl git gpg make nodejs softhsm2
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - run: .ci/prepare
      - run: grep -E '^(lib|zlib).*-dev$' Scripts/Debian/packages.txt | xargs apt-get install -y -q
      - run: Scripts/quick-build --product coffer && .build/quick/release/coffer version && make test FILTER=Tests
        env:
          COFFER_TOOLCHAIN: own

  release:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: test
    runs-on: ${{ vars.RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 360
    container:
      # This job holds the signing key, so a changed tag must not change what runs in it.
      image: docker.io/library/node:24-bookworm@sha256:3a09aa6354567619221ef6c45a5051b671f953f0a1924d1f819ffb236e520e6b
    permissions:
      contents: write
      packages: write
    env:
      REGISTRY: ${{ vars.REGISTRY }}
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - run: .ci/prepare
      - run: make python && echo "$PWD/.build/python/bin" >> "$GITHUB_PATH"
      - name: Check the tag and the settings
        run: Scripts/test-programs publish && Scripts/Release/upload-release --check "$GITHUB_REF_NAME" && Scripts/Release/publish --check
        env:
          COSIGN_KEY: env://COSIGN_PRIVATE_KEY
          COSIGN_PRIVATE_KEY: ${{ secrets.COSIGN_PRIVATE_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
      - run: make release image-index
      - uses: ./.github/actions/setup-coffer
        with:
          from: .build/dist
      - run: coffer version
      - name: Publish the image and the chart
        run: |
          PATH=$(Scripts/cache-folder)/programs/clients/bin:$PATH
          printenv REGISTRY_PASSWORD | cosign login "${REGISTRY%%/*}" --username "$REGISTRY_USER" --password-stdin
          make publish IMAGE=.build/image-index/coffer.tar CHECKSUMS=.build/dist/SHA256SUMS
        env:
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          # The job's own token goes to no registry but that of GitHub.
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD || (startsWith(vars.REGISTRY, 'ghcr.io/') && github.token) || '' }}
          TRANSPARENCY_LOG: ${{ vars.TRANSPARENCY_LOG }}
          COSIGN_KEY: env://COSIGN_PRIVATE_KEY
          COSIGN_PRIVATE_KEY: ${{ secrets.COSIGN_PRIVATE_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
      - name: Publish the files
        run: Scripts/Release/upload-release "$GITHUB_REF_NAME" .build/dist/*
        env:
          GITHUB_TOKEN: ${{ github.token }}
