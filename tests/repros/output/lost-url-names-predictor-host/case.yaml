report: tried as a new user would
kind: confusing-message
args: [check, -f, input.yaml, --against, base.yaml, --prune, --setup, kserve, --fail-on, warning]
today: The one URL that IC3501 names is the predictor's. The service's own URL is hidden in "and 3 more".
right: The message names status.url first, because clients call that.
exit: 1
contains: ['IC3501[^\n]*http://iris\.demo\.example\.com']
lacks: []
