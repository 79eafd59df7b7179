args: [check, -f, input.yaml, --against, none, --setup, kserve]
right: The message says that the predictor has no model or container. If it quotes the panic, it says
  that this is the answer of KServe's webhook.
exit: 1
contains: [IC1302]
lacks: ['spec\.predictor: panic']
