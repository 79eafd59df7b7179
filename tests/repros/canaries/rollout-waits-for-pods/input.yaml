apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: ml
  uid: 5d0c5f0e-0000-4000-8000-000000000001
  annotations:
    serving.kserve.io/deploymentMode: Knative
    ingressctl.dev/rollout: "{steps: [{weight: 50}, {weight: 100}]}"
spec:
  predictor:
    minReplicas: 4
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/2}
status:
  clusterServingRuntimeName: kserve-sklearnserver
  annotations:
    ingressctl.dev/rollout-progress: >-
      {"canary":"predictor","phase":"Progressing","step":1,"steps":2,"weight":50,"served":25,"wait":"Pods",
      "message":"waiting for the canary's pods (1 of 2 are ready): exceeded quota: gpus","kserve":{"edit":"1-0"},
      "size":{"needed":4,"ready":1,"wanted":2},"shortSince":"2025-01-01T00:00:00Z"}
