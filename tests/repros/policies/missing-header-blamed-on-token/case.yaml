args: [explain, 'http://clicks.ads.example.com/v1/models/clicks:predict', -X, POST, -f, input.yaml, --against,
  none, --setup, kserve, -q, --exit-zero]
right: The policy reads only the header x-tenant, and nothing in the input checks tokens. The finding
  does not ask for one.
exit: 0
contains: [IC3309]
lacks: [without a valid token]
