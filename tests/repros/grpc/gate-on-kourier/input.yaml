apiVersion: v1
kind: ConfigMap
metadata: {name: config-network, namespace: knative-serving}
data: {ingress-class: kourier.ingress.networking.knative.dev}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: '{"ingressGateway": "knative-serving/knative-ingress-gateway", "disableIstioVirtualHost": true}'
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: vision
  namespace: lab
  annotations:
    serving.kserve.io/deploymentMode: Knative
    ingressctl.dev/rollout: |
      steps: [{weight: 10}, {weight: 100}]
      gates: [{metric: error-rate, max: 0.01}]
spec:
  predictor:
    containers:
    - name: kserve-container
      image: registry.example.com/server:1
      ports: [{name: h2c, containerPort: 9000}]
