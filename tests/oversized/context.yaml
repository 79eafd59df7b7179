# The cluster around each oversized object. The neighbor must be reconciled whatever happens.
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  deploy: '{"defaultDeploymentMode": "Standard"}'
  ingress: >-
    {"ingressDomain": "example.com", "ingressGateway": "istio-system/gateway",
    "kserveIngressGateway": "kserve/gateway", "localGateway": "knative-serving/local",
    "localGatewayService": "ingressctl-gateway-internal.ingressctl.svc.cluster.local"}
  router: >-
    {"image": "router", "memoryRequest": "1Mi", "memoryLimit": "1Mi", "cpuRequest": "1m",
    "cpuLimit": "1m"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config-deployment, namespace: knative-serving}
data: {queue-sidecar-image: "queue:1"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config-domain, namespace: knative-serving}
data: {example.com: ""}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config-network, namespace: knative-serving}
data:
  ingress-class: kourier.ingress.networking.knative.dev
  autocreate-cluster-domain-claims: "true"
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config-features, namespace: knative-serving}
data: {tag-header-based-routing: enabled, kubernetes.podspec-init-containers: enabled}
---
apiVersion: serving.kserve.io/v1alpha1
kind: ClusterServingRuntime
metadata: {name: sklearn}
spec:
  supportedModelFormats: [{name: sklearn, autoSelect: true, priority: 1}]
  containers: [{name: kserve-container, image: "sklearn:1", args: ["--model_name={{.Name}}"]}]
---
apiVersion: v1
kind: Service
metadata: {name: backend, namespace: team-a}
spec: {ports: [{name: http, port: 80}]}
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: neighbor, namespace: team-b}
spec: {predictor: {model: {modelFormat: {name: sklearn}, storageUri: "pvc://models/a"}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: a, namespace: team-a}
spec: {replicas: 1, selector: {matchLabels: {app: a}}}
