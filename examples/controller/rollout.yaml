# The controller raises the canary to 10, 50 and 100%, and rolls it back if it fails or is slow.
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: churn
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/rollout: |
      steps:
        - {weight: 10, pause: 5m}
        - {weight: 50, pause: 10m}
        - {weight: 100, pause: 5m}
      gates:
        - {metric: error-rate, max: 0.01}
        - {metric: client-error-rate, max: 0.05}
        - {metric: latency, percentile: 99, max: 2.5s}
spec:
  predictor:
    model:
      modelFormat: {name: sklearn}
      storageUri: gs://models/churn/1
  canary:
    - trafficPercent: 0 # applies only if the plan is removed
      predictor:
        name: next
        model:
          name: ""
          modelFormat: {name: sklearn}
          storageUri: gs://models/churn/2
