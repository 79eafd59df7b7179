args: [check, -f, input.yaml, --against, base.yaml, --setup, kserve]
right: Istio ranks the new prefix / above the regular expression, so every request for elm now goes to oak. That is a wrong model, and the check fails. An unreachable rule that never had a request stays harmless.
exit: 1
contains: ['(warning|error) \[IC\d+\]']
lacks: []
