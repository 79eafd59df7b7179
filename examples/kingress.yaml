# What Knative Serving writes for a Service with a 90/10 split. Try:
#
#   ingressctl preview -f examples/kingress.yaml --against none
#   ingressctl explain http://hello.default.example.com/ -f examples/kingress.yaml --against none
#   ingressctl up -f examples/kingress.yaml --stub
apiVersion: networking.internal.knative.dev/v1alpha1
kind: Ingress
metadata:
  name: hello
  namespace: default
  annotations:
    # The class selects the provider: istio, gateway-api, contour or kourier.
    networking.knative.dev/ingress.class: istio.ingress.networking.knative.dev
spec:
  httpOption: Enabled
  rules:
    - hosts:
        - hello.default
        - hello.default.svc
        - hello.default.svc.cluster.local
      visibility: ClusterLocal
      http: &routes
        paths:
          - splits:
              - serviceName: hello-00001
                serviceNamespace: default
                servicePort: 80
                percent: 90
                appendHeaders:
                  Knative-Serving-Namespace: default
                  Knative-Serving-Revision: hello-00001
              - serviceName: hello-00002
                serviceNamespace: default
                servicePort: 80
                percent: 10
                appendHeaders:
                  Knative-Serving-Namespace: default
                  Knative-Serving-Revision: hello-00002
    - hosts:
        - hello.default.example.com
      visibility: ExternalIP
      http: *routes
