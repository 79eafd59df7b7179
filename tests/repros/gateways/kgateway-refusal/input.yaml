apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
    serving.kserve.io/enable-tag-routing: 'true'
    ingressctl.dev/split-in-cluster: 'false'
spec:
  predictor:
    model:
      modelFormat:
        name: sklearn
      storageUri: gs://m/0
  canary:
  - trafficPercent: 20
    predictor:
      name: blue
      model:
        modelFormat:
          name: sklearn
        storageUri: gs://m/1
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: inferenceservice-config
  namespace: kserve
data:
  deploy: '{"defaultDeploymentMode":"Standard"}'
  ingress: '{"ingressGateway": "kserve/gw", "kserveIngressGateway": "kserve/gw", "ingressDomain": "example.com", "enableGatewayApi":
    true, "gatewayImplementation": "kgateway", "localGateway": "kserve/local", "localGatewayService": "local.kserve.svc.cluster.local"}'
