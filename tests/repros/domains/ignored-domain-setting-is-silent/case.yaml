report: found in 0.8.0
kind: missing-hint
args: [render, -f, input.yaml, --against, none, --set, 'inferenceservice-config.ingress.domainTemplate={{ .Name }}.{{ .IngressDomain }}']
today: The hosts are unchanged, and nothing mentions the template.
right: The output says that Knative mode does not read this setting, as preview does.
exit: 0
contains: [IC1310|config-network|domain-template]
lacks: []
