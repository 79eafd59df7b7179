# The examples' cluster: the built-in gateway, a host for language models and a private Gateway.
apiVersion: v1
kind: ConfigMap
metadata: {name: inferenceservice-config, namespace: kserve}
data:
  ingress: |
    {
      "modelHost": "models.example.com",
      "ingressGateway": "knative-serving/knative-ingress-gateway",
      "localGateway": "knative-serving/knative-local-gateway",
      "localGatewayService": "ingressctl-gateway-internal.ingressctl.svc.cluster.local"
    }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: inner
  namespace: lab
  annotations:
    networking.istio.io/service-type: ClusterIP
spec:
  gatewayClassName: istio
  listeners:
    - {name: http, port: 80, protocol: HTTP}
