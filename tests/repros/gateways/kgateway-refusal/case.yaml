args: [render, -f, input.yaml, --against, none, --setup, ingressctl, --exit-zero]
right: For kgateway, no rule lacks both a backend and an action. The rules for the served tags stay.
exit: 0
contains: ['(?m)value: blue$', 'value: "\.\+"\n +filters:\n +- type: RequestRedirect']
lacks: ['value: "\.\+"\n +filters:\n +- type: ResponseHeaderModifier']
