# Knative mode with tag routing: the latest revision gets 25% and the previous one 75%.
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: income
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Knative
    serving.kserve.io/enable-tag-routing: "true"
spec:
  predictor:
    canaryTrafficPercent: 25
    model:
      modelFormat: {name: sklearn}
      storageUri: gs://models/income/2
status:
  components:
    predictor:
      latestReadyRevision: income-predictor-00002
      latestCreatedRevision: income-predictor-00002
      latestRolledoutRevision: income-predictor-00001
      previousRolledoutRevision: income-predictor-00001
