apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: ml
  annotations:
    serving.kserve.io/deploymentMode: Standard
spec:
  predictor:
    model:
      modelFormat:
        name: sklearn
      storageUri: gs://models/iris/1
---
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata:
  name: pipeline
  namespace: ml
  annotations:
    serving.kserve.io/deploymentMode: Standard
spec:
  nodes:
    root:
      routerType: Sequence
      steps:
      - serviceUrl: http://irs-incluster.ml.svc.cluster.local/v1/models/iris:predict
