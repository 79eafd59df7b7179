apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: team-a
  annotations:
    serving.kserve.io/deploymentMode: Knative
    ingressctl.dev/rollout: '{maxSurge: 0, steps: [{weight: 10}, {weight: 100}]}'
spec:
  predictor:
    minReplicas: 4
    maxReplicas: 4
    containers:
    - {name: kserve-container, image: 'registry.example.com/model:1'}
