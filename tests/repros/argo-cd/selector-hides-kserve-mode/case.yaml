report: https://github.com/ahmedwaleedmalik/k8s-llm-inference-platform
args: [check, -f, repo, -R, --against, none, --setup, kserve]
right: No error. Either the selector is applied, or an error that rests on the assumed mode is not stated as certain.
exit: 0
contains: []
lacks: ['error \[IC1302\]']
