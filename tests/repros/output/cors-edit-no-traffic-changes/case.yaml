args: [preview, -f, input.yaml, --against, base.yaml, --provider, gateway_api, -o, traffic]
right: The report names the change of CORS, or says that it was not compared.
exit: 1
contains: ['(?i)cors|origin|not (checked|compared)']
lacks: [No traffic changes]
