report: https://github.com/opendatahub-io/opendatahub-tests/pull/1873
args: [check, -f, input.yaml, --against, none, --setup, kserve]
right: The help says to shorten the name or namespace, or to change domainTemplate.
exit: 1
contains: ['(?i)help:[^\n]*(short|domainTemplate)']
lacks: [correct the component]
