# A cluster without KServe or a gateway. The chart deploys the built-in gateway.
providers: [envoy]
provider: envoy
gateway:
  enabled: true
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
