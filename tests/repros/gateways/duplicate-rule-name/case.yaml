args: [check, -f, input.yaml, --against, none, --setup, ingressctl]
right: Since 1.7.0, the standard CRD refuses two rules with one name, as the experimental one did before. A finding names the rule's name.
exit: 1
contains: ['error \[IC3328\].*rules\[1\]\.name']
