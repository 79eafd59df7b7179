# A cluster with Envoy Gateway, but without KServe. For Knative mode, pass scale-to-zero.yaml before
# this file. See docs/gateways/envoy-gateway.md.
providers: [gateway_api]
provider: gateway_api
gateway:
  enabled: false
gatewayResource:
  create: true
  className: eg
tls:
  enabled: true

# ingressctl manages the workloads and brings its own configuration and runtimes.
beside: ""
write: [routes, workloads]
configNamespace: ""
configuration:
  create: true
  ingress:
    gatewayImplementation: envoy-gateway
runtimes:
  create: true
knative:
  enabled: false
