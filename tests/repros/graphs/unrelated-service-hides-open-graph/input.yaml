apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: demo
  labels: {networking.knative.dev/visibility: cluster-local}
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: gs://models/iris/1}
---
apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata: {name: pipeline, namespace: demo}
spec:
  nodes:
    root: {routerType: Sequence, steps: [{serviceName: iris}]}
---
apiVersion: serving.knative.dev/v1
kind: Service
metadata: {name: web, namespace: shop}
spec:
  template: {spec: {containers: [{image: web}]}}
