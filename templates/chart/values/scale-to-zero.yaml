# Scale to zero on a cluster without KServe, Knative or a gateway. The chart deploys the built-in
# gateway. For another, pass istio.yaml, envoy-gateway.yaml or gateway-api.yaml after this file.
providers: [envoy]
provider: envoy
gateway:
  enabled: true
tls:
  enabled: true

knativeServing:
  enabled: true
  createConfig: true
  config:
    # One wildcard certificate covers these hosts, unlike Knative's NAME.NAMESPACE.DOMAIN.
    network:
      domain-template: "{{.Name}}-{{.Namespace}}.{{.Domain}}"
    # Pod fields that model servers need for GPU nodes and model storage.
    features:
      kubernetes.podspec-affinity: enabled
      kubernetes.podspec-init-containers: enabled
      kubernetes.podspec-nodeselector: enabled
      kubernetes.podspec-persistent-volume-claim: enabled
      kubernetes.podspec-runtimeclassname: enabled
      kubernetes.podspec-tolerations: enabled

# ingressctl manages the workloads and brings its own configuration and runtimes.
beside: ""
write: [routes, workloads]
configNamespace: ""
configuration:
  create: true
  deploymentMode: Knative
runtimes:
  create: true
