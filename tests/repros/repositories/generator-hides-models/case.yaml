args: [check, -f, pr, -R, --against, base, --prune, --setup, kserve]
right: A generator plugin deploys the folder prod, and the edit makes oak public. The change is evaluated, or reported as not checked.
exit: 1
contains: ['(warning|error) \[IC\d+\]']
lacks: [is not on the PATH]
