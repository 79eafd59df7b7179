# A cluster with Istio and its ingress gateway, but without KServe.
providers: [istio]
provider: istio
gateway:
  enabled: false
gatewayResource:
  create: true
  namespace: istio-system
tls:
  enabled: true

# ingressctl manages the workloads and brings its own configuration and runtimes.
beside: ""
write: [routes, workloads]
configNamespace: ""
configuration:
  create: true
runtimes:
  create: true
knative:
  enabled: false
