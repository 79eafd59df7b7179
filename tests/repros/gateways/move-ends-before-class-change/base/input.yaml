apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: |
    {"provider": {"Knative": "gateway_api"}, "additionalProviders": ["istio"],
     "kserveIngressGateway": "istio-system/knative-gateway",
     "ingressGateway": "knative-serving/knative-ingress-gateway",
     "localGateway": "knative-serving/knative-local-gateway",
     "localGatewayService": "knative-local-gateway.istio-system.svc.cluster.local"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config-network, namespace: knative-serving}
data: {ingress-class: istio.ingress.networking.knative.dev}
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata: {name: iris, namespace: ml, annotations: {serving.kserve.io/deploymentMode: Knative}}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config-domain, namespace: knative-serving}
data: {example.com: ""}
