name: Set up the tests
description: Install Go, micromamba and the Debian packages, and cache the test clusters' programs.

inputs:
  cache:
    description: Use `restore` to get the cached programs, and `save` to also store them after the job.
    default: ""

runs:
  using: composite
  steps:
    - uses: actions/setup-go@v6
      with:
        go-version: "1.27"
        cache: false # the programs are cached instead, which are far smaller than Go's build cache
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
        micromamba-binary-path: /usr/local/bin/micromamba
    - name: Install the Debian packages
      shell: bash
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        apt-get update -q
        grep -v '^#' e2e/packages.txt | xargs apt-get install -y -q --no-install-recommends
    - if: inputs.cache == 'save'
      uses: actions/cache@v4
      with:
        path: ~/.cache/ingressctl-e2e
        key: programs-${{ hashFiles('e2e/tools/*/go.*', 'e2e/bed/programs.py', 'e2e/bed/go_build.py') }}
    - if: inputs.cache == 'restore'
      uses: actions/cache/restore@v4
      with:
        path: ~/.cache/ingressctl-e2e
        key: programs-${{ hashFiles('e2e/tools/*/go.*', 'e2e/bed/programs.py', 'e2e/bed/go_build.py') }}
