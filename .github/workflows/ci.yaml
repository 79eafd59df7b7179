# Every step that checks or builds the project is a make target, so that it also runs locally.
# docs/development/releasing.md lists the variables and secrets of the release jobs.
name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ["v*"]

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  INGRESSCTL_E2E_BUILD: quick

jobs:
  verify:
    name: make ${{ matrix.targets }} (Python ${{ matrix.python }})
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.targets == 'test-slow' && 75 || 45 }}
    strategy:
      fail-fast: false
      matrix:
        python: [3.14-bookworm] # the oldest supported version, and that of the image
        targets: [check check-readme check-workflows site, test, test-slow]
        include:
          - {python: 3.15-trixie, targets: test} # orjson's wheel needs Debian 13's glibc
    container:
      image: python:${{ matrix.python }}
      options: --privileged --init
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the upgrade tests install earlier releases
          persist-credentials: false
      - uses: ./.github/actions/setup
      - run: make ${{ matrix.targets }}

  programs:
    name: Build and cache the test clusters' programs
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The test clusters need root on Debian 12, and create their own namespaces.
    container:
      image: python:3.14-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the upgrade tests install earlier releases
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          cache: save
      - run: make venv && .venv/bin/python -m e2e.bed build-all

  cluster:
    name: make ${{ matrix.group }}
    needs: programs
    runs-on: ubuntu-24.04
    timeout-minutes: 60 # the node's groups first build their images
    strategy:
      fail-fast: false
      matrix:
        group:
          - e2e
          - e2e-cases
          - e2e-cases-field
          - e2e-chart
          - e2e-cli
          - e2e-conformance
          - e2e-conformance-contour
          - e2e-conformance-envoy-gateway
          - e2e-conformance-gateway-api
          - e2e-conformance-istio
          - e2e-controller
          - e2e-domains
          - e2e-domains-istio
          - e2e-gateways
          - e2e-harness
          - e2e-history
          - e2e-history-contour
          - e2e-history-envoy
          - e2e-history-envoy-gateway
          - e2e-history-kubeflow
          - e2e-inference
          - e2e-install
          - e2e-knative
          - e2e-llama
          - e2e-load
          - e2e-callers
          - e2e-mesh
          - e2e-moves
          - e2e-moves-istio
          - e2e-node
          - e2e-node-production
          - e2e-node-restore
          - e2e-node-upgrade
          - e2e-oldest
          - e2e-pins
          - e2e-rollouts
          - e2e-rollouts-envoy-gateway
          - e2e-second-hop
          - e2e-serving
          - e2e-upgrade
    container:
      image: python:3.14-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the upgrade tests install earlier releases
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          cache: restore
      - run: make ${{ matrix.group }}

  # KServe, net-istio, Kourier and Flux are not built here. Without their archive, these groups fail
  # for a tag, and otherwise do not run.
  kserve:
    name: make ${{ matrix.group }}
    if: vars.KSERVE_ARCHIVE_URL != '' || github.ref_type == 'tag'
    needs: programs
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        group: [e2e-deployers, e2e-kserve, e2e-kserve-callers, e2e-kserve-history, e2e-kserve-history-next, e2e-kserve-kourier, e2e-kserve-rollouts, e2e-kserve-standard, e2e-kserve-to-next, e2e-kserve-upgrade]
    container:
      image: python:3.14-bookworm
      options: --privileged --init
    env:
      INGRESSCTL_KSERVE: /opt/kserve
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the upgrade tests install earlier releases
          persist-credentials: false
      - uses: ./.github/actions/setup
        with:
          cache: restore
      - name: Download the programs and manifests of KServe and net-istio
        env:
          URL: ${{ vars.KSERVE_ARCHIVE_URL }}
          SHA256: ${{ vars.KSERVE_ARCHIVE_SHA256 }}
        run: |
          curl -fsSL -o /tmp/kserve.tar.gz "${URL:?set the repository variable KSERVE_ARCHIVE_URL}"
          echo "$SHA256  /tmp/kserve.tar.gz" | sha256sum --check
          mkdir -p "$INGRESSCTL_KSERVE"
          tar -xzf /tmp/kserve.tar.gz -C "$INGRESSCTL_KSERVE"
      - run: make ${{ matrix.group }}

  action:
    name: Run the action on the examples
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./
        with:
          paths: examples/demo
          against: none

  package:
    if: github.ref_type == 'tag'
    needs: [verify, cluster, kserve]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: azure/setup-helm@v5
      - run: make dist
      - name: Check that the wheel and the chart have the version of the tag
        run: |
          version=${GITHUB_REF_NAME#v}
          ls "dist/ingressctl-$version-py3-none-any.whl" "dist/ingressctl-$version.tgz"
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: dist/

  image:
    needs: package
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4
      - if: vars.IMAGE_REGISTRY != ''
        uses: docker/login-action@v4
        with:
          registry: ${{ vars.IMAGE_REGISTRY }}
          username: ${{ secrets.REGISTRY_USERNAME }}
          password: ${{ secrets.REGISTRY_PASSWORD }}
      - name: Build and push the image
        if: vars.IMAGE_REGISTRY != ''
        env:
          REPOSITORY: ${{ vars.IMAGE_REGISTRY }}/${{ vars.IMAGE_NAME || 'ingressctl' }}
        run: make image IMAGE="$REPOSITORY:${GITHUB_REF_NAME#v}" IMAGE_OUTPUT=type=registry
      - name: Build the image as an archive
        if: vars.IMAGE_REGISTRY == ''
        run: make image IMAGE="ingressctl:${GITHUB_REF_NAME#v}"
      - if: vars.IMAGE_REGISTRY == ''
        uses: actions/upload-artifact@v7
        with:
          name: image
          path: dist/

  release:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: "{packages,image}"
          path: dist
          merge-multiple: true
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --generate-notes dist/*
