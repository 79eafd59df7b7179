apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  annotations:
    serving.kserve.io/deploymentMode: Standard
  name: m
  namespace: a
spec:
  canary:
  - predictor:
      model:
        storageUri: s3://m/2
        name: ""
        modelFormat:
          name: ""
      name: blue
    trafficPercent: 20
  predictor:
    model:
      modelFormat:
        name: sklearn
      storageUri: "s3://m/2"
