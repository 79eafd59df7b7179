report: found in 0.8.0
kind: missed-fault
args: [render, -f, input.yaml, --against, none, --fail-on, warning]
today: A VirtualService with an empty destination host and an empty gateway name, and no finding.
right: The command reports the missing setting, as check does for the same input.
exit: 2
contains: [localGateway]
lacks: []
