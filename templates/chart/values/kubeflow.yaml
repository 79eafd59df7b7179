# Kubeflow without its KServe and Knative components. Models are served at /serving/NAMESPACE/NAME
# on Kubeflow's own gateway. See docs/install/istio-mesh.md.
providers: [istio]
provider: istio

mesh:
  mode: sidecar
  # Kubeflow denies all traffic in the mesh that no policy allows.
  allowFrom:
  - namespaces: [istio-system]

configuration:
  create: true
  deploymentMode: Knative
  ingress:
    ingressGateway: kubeflow/kubeflow-gateway
    localGateway: istio-system/cluster-local-gateway
    localGatewayService: cluster-local-gateway.istio-system.svc.cluster.local
    pathTemplate: "/serving/{{ .Namespace }}/{{ .Name }}"
    # The dashboard is on "*". Routes for a named host would hide it there.
    pathTemplateHosts: ["*"]

knativeServing:
  enabled: true
  createConfig: true
  config:
    istio:
      external-gateways:
      - name: kubeflow-gateway
        namespace: kubeflow
        service: istio-ingressgateway.istio-system.svc.cluster.local
      local-gateways:
      - name: cluster-local-gateway
        namespace: istio-system
        service: cluster-local-gateway.istio-system.svc.cluster.local
    # Pod fields that model servers need for GPU nodes and model storage.
    features:
      kubernetes.podspec-affinity: enabled
      kubernetes.podspec-init-containers: enabled
      kubernetes.podspec-nodeselector: enabled
      kubernetes.podspec-persistent-volume-claim: enabled
      kubernetes.podspec-runtimeclassname: enabled
      kubernetes.podspec-tolerations: enabled
      kubernetes.podspec-securitycontext: enabled

# ingressctl manages the workloads and brings its own configuration and runtimes.
beside: ""
write: [routes, workloads]
configNamespace: ""
runtimes:
  create: true
