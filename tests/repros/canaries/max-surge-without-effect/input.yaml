apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: ml
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/rollout: "{maxSurge: 1, steps: [{weight: 50}, {weight: 100}]}"
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
