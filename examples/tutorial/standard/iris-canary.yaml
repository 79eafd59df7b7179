apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: tutorial
  annotations:
    serving.kserve.io/deploymentMode: Standard
spec:
  predictor:
    model:
      modelFormat: {name: iris}
      args: ["1"] # the model's version
  canary: # added
    - trafficPercent: 10
      predictor:
        name: blue
        model:
          name: "" # KServe rejects most updates without this line
          modelFormat: {name: iris}
          args: ["2"]
