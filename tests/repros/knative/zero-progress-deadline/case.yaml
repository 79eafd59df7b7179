args: [check, -f, input.yaml, --against, none, --setup, kserve]
right: Knative's webhook refuses the Service from 1.23.1. The release is unknown, so the finding is a warning.
exit: 0
contains: ['(error|warning) \[IC\d+\][^\n]*progress-deadline']
