apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: demo
  annotations:
    serving.kserve.io/enable-tag-routing: "true"
spec:
  predictor:
    model: {modelFormat: {name: sklearn}, storageUri: "gs://models/iris/1"}
  canary:
    - trafficPercent: 10
      predictor:
        name: blue
        model: {modelFormat: {name: sklearn}, storageUri: "gs://models/iris/2"}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: cache
  namespace: cache
spec: {chart: {spec: {chart: redis, sourceRef: {kind: HelmRepository, name: bitnami}}}}
