apiVersion: v1
items:
- apiVersion: v1
  data: {}
  kind: ConfigMap
  metadata:
    name: config-istio
    namespace: knative-serving
- apiVersion: v1
  data:
    autocreate-cluster-domain-claims: 'false'
    domain-template: '{{.Name}}.{{if index .Annotations "sub"}}{{index .Annotations
      "sub"}}.{{end}}{{.Namespace}}.{{.Domain}}'
    external-domain-tls: Disabled
    http-protocol: Enabled
    ingress-class: istio.ingress.networking.knative.dev
    tag-template: '{{.Tag}}-{{.Name}}'
  kind: ConfigMap
  metadata:
    name: config-network
    namespace: knative-serving
kind: List
