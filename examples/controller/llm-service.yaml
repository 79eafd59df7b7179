# A model with one adapter behind a private Gateway, published at the model host with API keys.
# cluster-config.yaml has that Gateway.
apiVersion: serving.kserve.io/v1alpha2
kind: LLMInferenceService
metadata:
  name: chat
  namespace: lab
  annotations:
    ingressctl.dev/models: qwen
    ingressctl.dev/api-keys: chat-keys
spec:
  model:
    name: qwen
    uri: hf://Qwen/Qwen2.5-7B-Instruct
    lora:
      adapters:
        - {name: qwen-sql, uri: "pvc://adapters/sql"}
  router:
    gateway:
      refs: [{name: inner}]
    route: {}
    scheduler: {}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: chat-picker, namespace: lab}
spec:
  host: chat-epp-service.lab.svc.cluster.local
  trafficPolicy:
    tls: {mode: SIMPLE, insecureSkipVerify: true}
