report: tried as a new user would
kind: missing-hint
args: [canary, iris, tags, -f, input.yaml, --against, base.yaml, --setup, kserve]
today: It prints only a request for the old model, prev.
right: It says that latest needs enable-tag-routing, as explain and compare do.
exit: 0
contains: [enable-tag-routing]
lacks: []
