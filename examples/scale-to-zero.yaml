# A model that runs only while it has requests. The short window stops it after 6 idle seconds.
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: sleepy
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Knative
    autoscaling.knative.dev/window: 6s
spec:
  predictor:
    minReplicas: 0
    maxReplicas: 3
    containerConcurrency: 2
    timeout: 60
    containers:
      - name: kserve-container
        image: registry.example.com/sleepy:1
