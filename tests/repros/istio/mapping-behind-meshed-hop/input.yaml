apiVersion: apps/v1
kind: Deployment
metadata:
  name: ingressctl
  namespace: ingressctl
  labels: {app.kubernetes.io/name: ingressctl, app.kubernetes.io/component: controller}
spec:
  template:
    spec:
      containers:
        - name: controller
          args: [run, --config-namespace=kserve, "--write=routes,workloads", "--providers=istio,envoy",
                 --provider=istio, --knative-ingress-class=istio, --knative-serving, --second-hop,
                 --gateway-sidecar, --gateway-service=ingressctl/ingressctl-gateway]
---
apiVersion: v1
kind: Namespace
metadata:
  name: demo
  labels: {istio-injection: enabled}
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default, namespace: istio-system}
spec:
  mtls: {mode: STRICT}
---
apiVersion: networking.internal.knative.dev/v1alpha1
kind: ClusterDomainClaim
metadata: {name: shop.example.org}
spec: {namespace: demo}
---
apiVersion: serving.knative.dev/v1beta1
kind: DomainMapping
metadata: {name: shop.example.org, namespace: demo}
spec:
  ref: {apiVersion: serving.kserve.io/v1beta1, kind: InferenceService, name: iris}
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/api-keys: keys
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: "gs://models/iris/1"}
  canary:
    - trafficPercent: 20
      predictor:
        name: blue
        model: {modelFormat: {name: sklearn}, storageUri: "gs://models/iris/2"}
