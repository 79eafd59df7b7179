args: [check, -f, input.yaml, --against, none, --setup, kserve]
right: On Istio, this rewrite turns /v1/chat/completions into /openaiv1/chat/completions, as explain shows. No inference request passes, so the check fails.
exit: 1
contains: ['(warning|error) \[IC\d+\].*HTTPRoute lab/oak']
lacks: []
