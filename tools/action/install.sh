#!/usr/bin/env bash
# Install the action's own version of ingressctl, with the dependency versions of its lock file.
set -euo pipefail

# Python must not import modules from the checkout, which may be a pull request.
cd "$RUNNER_TEMP"
"$PYTHON" -I -m venv ingressctl
grep -oE '^[A-Za-z0-9._-]+==[^ ;]+' "$GITHUB_ACTION_PATH/requirements.lock" >ingressctl/constraints.txt
ingressctl/bin/python -I -m pip install -q -c ingressctl/constraints.txt "$GITHUB_ACTION_PATH"
