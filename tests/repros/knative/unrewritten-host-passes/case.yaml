args: [check, -f, input.yaml, --against, base.yaml, --setup, kserve]
right: Every request to the new host ends in 404, as explain shows, and the model is in the input. The check fails.
exit: 1
contains: ['(warning|error) \[IC\d+\].*models\.example\.org']
lacks: []
