kind: false-alarm
args: [canary, churn, set, 60, -f, input.yaml, --dry-run, --setup, kserve]
right: Only Standard mode has spec.canary, and the input does not show the default mode. The command edits the share.
exit: 0
contains: ['trafficPercent: 60']
lacks: ['is\s+invalid', 'only\s+supported\s+in\s+Standard']
