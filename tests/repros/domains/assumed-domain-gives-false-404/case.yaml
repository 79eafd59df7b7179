report: tried as a new user would
kind: missing-hint
args: [explain, 'http://iris.demo.models.acme.io/v1/models/iris:predict', -X, POST, -f, input.yaml, --against, none, --setup, kserve]
today: It states that a gateway would respond with 404, although example.com is only its own assumption.
right: It says that the domain was assumed, and how to pass config-domain.
exit: 0
contains: [config-domain]
lacks: []
