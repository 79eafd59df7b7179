# The canary gets no production traffic, but requests with the tag "blue" reach it.
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: wine
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
    serving.kserve.io/enable-tag-routing: "true"
spec:
  predictor:
    model:
      modelFormat: {name: sklearn}
      storageUri: gs://models/wine/1
  canary:
    - trafficPercent: 0
      predictor:
        name: blue
        model:
          name: ""
          modelFormat: {name: sklearn}
          storageUri: gs://models/wine/2
