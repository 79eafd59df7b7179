apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Knative
    ingressctl.dev/rollout: "steps: [{weight: 100, pause: 10m}]"
    serving.kserve.io/enable-tag-routing: "true"
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: "gs://models/iris/1"}
