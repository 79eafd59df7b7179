name: ingressctl check
description: Check Kubernetes manifests for routing problems, and report how a change affects traffic.

inputs:
  paths:
    description: Files or directories, one per line. Directories are read as they are deployed.
    default: .
  against:
    description: >-
      The baseline: git:REF, a directory, cluster or none. The default is the target branch of a pull
      request or merge queue, and otherwise none.
    default: ""
  fail-on:
    description: "The lowest level of finding that fails the step: info, warning, harm or error."
    default: harm
  accept:
    description: >-
      Text with Ingressctl-Accept lines, which accept a reviewed change. The default is the
      description of the pull request.
    default: ${{ github.event.pull_request.body }}
  args:
    description: More arguments for check and preview, one per line, such as --provider=istio.
    default: ""

runs:
  using: composite
  steps:
    - id: python
      uses: actions/setup-python@a309ff8b426b58ec0e2a45f0f869d46889d02405 # v6.2.0
      with:
        python-version: "3.14"
        update-environment: false
    - shell: bash
      env:
        PYTHON: ${{ steps.python.outputs.python-path }}
      run: bash "$GITHUB_ACTION_PATH/tools/action/install.sh"
    # Inputs reach the script as variables. An expression in `run` would be executed as code.
    - shell: bash
      env:
        INPUT_PATHS: ${{ inputs.paths }}
        INPUT_AGAINST: ${{ inputs.against }}
        INPUT_FAIL_ON: ${{ inputs.fail-on }}
        INPUT_ARGS: ${{ inputs.args }}
        INPUT_ACCEPT: ${{ inputs.accept }}
        BASE_SHA: ${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha }}
        HEAD_SHA: ${{ github.event.pull_request.head.sha }}
      run: bash "$GITHUB_ACTION_PATH/tools/action/check.sh"
