apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  annotations:
    serving.kserve.io/deploymentMode: Standard
  name: m
  namespace: a
spec:
  predictor:
    model:
      modelFormat:
        name: sklearn
      readinessProbe:
        httpGet:
          path: /b
          port: 81
      storageUri: "s3://m/2"
