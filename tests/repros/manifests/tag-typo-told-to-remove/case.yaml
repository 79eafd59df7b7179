args: [check, -f, input.yaml, --against, none, --fail-on, warning]
right: It suggests serving.kserve.io/enable-tag-routing.
exit: 1
contains: [enable-tag-routing]
lacks: []
