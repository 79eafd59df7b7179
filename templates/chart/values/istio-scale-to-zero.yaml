# Knative mode on a cluster with Istio and its ingress gateway, but without KServe or Knative.
# If the model pods are in the mesh, also set mesh.mode. See docs/install/istio-mesh.md.
providers: [istio]
provider: istio
gateway:
  enabled: false
gatewayResource:
  create: true
  namespace: istio-system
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
