# Only rollout plans, beside a KServe in Knative mode. KServe keeps its routes and its configuration.
# To take over the routes as well, use beside-kserve.yaml with --set 'write={routes,rollouts}'.
providers: []
beside: kserve
write: [rollouts]
knative:
  enabled: true
