report: https://github.com/alvarolop/rhoai-gitops
args: [check, -f, repo, -R, --against, none, --setup, kserve]
right: The Service is skipped with a notice that names the variable, and the model is checked.
exit: 0
contains: [0 errors]
lacks: [use a valid namespace name]
