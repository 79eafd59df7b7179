# Standard mode: the gateway splits traffic between the predictor and two canaries.
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
spec:
  predictor:
    model:
      modelFormat: {name: sklearn}
      storageUri: gs://models/iris/1
  canary:
    - trafficPercent: 20
      predictor:
        name: blue
        model:
          name: ""
          modelFormat: {name: sklearn}
          storageUri: gs://models/iris/2
    - trafficPercent: 10
      predictor:
        name: green
        model:
          name: ""
          modelFormat: {name: sklearn}
          storageUri: gs://models/iris/3
