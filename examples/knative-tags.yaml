# knative-model.yaml with a new model that only the tag "latest" reaches.
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: demo
  annotations:
    serving.kserve.io/enable-tag-routing: "true"
    serving.kserve.io/deploymentMode: Knative
spec:
  predictor:
    canaryTrafficPercent: 0
    model: {modelFormat: {name: sklearn}, storageUri: "gs://models/iris/2"}
