report: found in 0.8.0
kind: missing-hint
args: [render, -f, input.yaml, --against, none, --set, 'domainTemplate={{ .Name }}.{{ .IngressDomain }}']
today: The help points to the options command, which repeats the same two forms without an example.
right: The help spells out the full name of the setting.
exit: 2
contains: [inferenceservice-config\.ingress\.domainTemplate]
lacks: []
