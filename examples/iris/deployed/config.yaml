# KServe's configuration, with the cluster's domain and gateways.
apiVersion: v1
kind: ConfigMap
metadata:
  name: inferenceservice-config
  namespace: kserve
data:
  ingress: |
    {
      "ingressDomain": "example.com",
      "ingressGateway": "gateways/public",
      "kserveIngressGateway": "gateways/public",
      "localGateway": "gateways/internal",
      "localGatewayService": "internal.gateways.svc.cluster.local"
    }
