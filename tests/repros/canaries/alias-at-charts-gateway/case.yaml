args: [preview, -f, input.yaml, --against, before.yaml, --setup, beside, --provider, gateway_api, --kserve-release, "0.21"]
right: Nothing in the input shows Istio or Knative, and the provider is gateway_api, so the alias has an HTTPRoute.
exit: 1
contains: ['HTTPRoute (shop/)?churn-incluster']
lacks: [VirtualService]
