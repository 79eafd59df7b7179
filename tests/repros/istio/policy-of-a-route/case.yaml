args: [explain, -X, POST, 'http://iris-demo.example.com/v1/models/iris:predict', -f, input.yaml, --against, none, --setup, ingressctl]
right: With ENABLE_GATEWAY_API_HTTPROUTE_AUTH, Istio accepts the policy and denies the request. The output says that it denies, or may deny, the request.
exit: 0
contains: [AuthorizationPolicy demo/closed, ENABLE_GATEWAY_API_HTTPROUTE_AUTH]
lacks: ['error \[IC3328\]']
