args: [check, -f, input.yaml, --against, none, --setup, kserve, --show-all]
right: A login in front of every host is reported once, and not for each host.
exit: 0
contains: ['info \[IC3309\]']
lacks: ['(?s)IC3309.*IC3309']
