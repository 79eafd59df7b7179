# The controller raises the canary to 10, 50 and 100%, and rolls it back if it returns errors.
# The gate reads the metrics of the built-in Envoy gateway.
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: churn
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
    ingressctl.dev/rollout: |
      steps:
        - {weight: 10, pause: 5m}
        - {weight: 50, pause: 10m}
        - {weight: 100, pause: 5m}
      gates:
        - name: error-rate
          max: 0.01
          query: |
            (sum(rate(envoy_cluster_upstream_rq_xx{envoy_response_code_class="5",
              envoy_cluster_name=~"${namespace}/${canary}_.*"}[1m])) or vector(0))
            / sum(rate(envoy_cluster_upstream_rq_xx{
              envoy_cluster_name=~"${namespace}/${canary}_.*"}[1m]))
spec:
  predictor:
    model:
      modelFormat: {name: sklearn}
      storageUri: gs://models/churn/1
  canary:
    - trafficPercent: 0 # applies only if the plan is removed
      predictor:
        name: next
        model:
          modelFormat: {name: sklearn}
          storageUri: gs://models/churn/2
