# A cluster with a Gateway API implementation, but without KServe. Set gatewayResource.className.
# On GKE, NGINX Gateway Fabric, the AWS Load Balancer Controller or Traefik, also set
# configuration.ingress.gatewayImplementation to gke, kong, nginx, aws-alb or traefik. See docs/install/helm.md.
providers: [gateway_api]
provider: gateway_api
gateway:
  enabled: false
gatewayResource:
  create: true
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
