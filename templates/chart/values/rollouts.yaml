# Beside a KServe that keeps its routes and its configuration. This adds rollout plans in Knative
# mode, and in Standard mode the aliases that split in-cluster calls. With `providers: []`, it writes
# no aliases. To take over the routes, use beside-kserve.yaml with --set 'write={routes,rollouts}'.
providers: [gateway_api, istio]
beside: kserve
write: [rollouts]
knative:
  enabled: true
