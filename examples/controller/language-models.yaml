# Two models at one OpenAI endpoint. The canary is rolled back if its first byte takes too long.
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: qwen
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/models: qwen
    ingressctl.dev/model-affinity: "true"
    ingressctl.dev/rollout: |
      steps: [{weight: 10, pause: 10m}, {weight: 100}]
      gates:
        - name: first-byte-p90
          max: 2000
          query: |
            histogram_quantile(0.9, sum by (le) (rate(envoy_model_first_byte_milliseconds_bucket{
              model_namespace="${namespace}", backend="${canary}"}[1m])))
spec:
  predictor:
    model:
      modelFormat: {name: huggingface}
      storageUri: hf://Qwen/Qwen2.5-7B-Instruct
  canary:
    - trafficPercent: 0
      predictor:
        name: next
        model:
          name: ""
          modelFormat: {name: huggingface}
          storageUri: hf://Qwen/Qwen3-8B
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: smol
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Knative
    ingressctl.dev/models: smol
spec:
  predictor:
    minReplicas: 0
    model:
      modelFormat: {name: huggingface}
      storageUri: hf://HuggingFaceTB/SmolLM2-135M-Instruct
