# Two language models behind one OpenAI endpoint. Each runs only while it is used.
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: |
    {
      "modelHost": "localhost",
      "provider": {"Knative": "envoy"},
      "ingressGateway": "knative-serving/knative-ingress-gateway",
      "localGateway": "knative-serving/knative-local-gateway",
      "localGatewayService": "ingressctl-gateway-internal.ingressctl.svc.cluster.local"
    }
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: chat
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Knative
    ingressctl.dev/models: chat
spec:
  predictor:
    minReplicas: 0
    maxReplicas: 1
    containers:
      - name: kserve-container
        image: ghcr.io/ggml-org/llama.cpp:server
        readinessProbe:
          httpGet: {path: /health, port: 8080}
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: code
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Knative
    ingressctl.dev/models: code
spec:
  predictor:
    minReplicas: 0
    maxReplicas: 1
    containers:
      - name: kserve-container
        image: ghcr.io/ggml-org/llama.cpp:server
        readinessProbe:
          httpGet: {path: /health, port: 8080}
