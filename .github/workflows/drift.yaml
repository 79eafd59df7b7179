# Fails when KServe or Knative Serving has a tag that differs from the newest known release.
# CONTRIBUTING.md says how to add that release.
name: Upstream drift

on:
  schedule:
    - cron: "17 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  drift:
    name: make drift (${{ matrix.repository }})
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        repository: [kserve/kserve, knative/serving]
    container:
      image: python:3.14-bookworm
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: git clone --quiet --bare "https://github.com/${{ matrix.repository }}" "$RUNNER_TEMP/upstream"
      - run: make drift CLONE="$RUNNER_TEMP/upstream"
