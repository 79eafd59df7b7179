apiVersion: v1
kind: List
items:
- apiVersion: v1
  data:
    allow-zero-initial-scale: 'true'
    scale-to-zero-grace-period: 6s
    scale-to-zero-pod-retention-period: 0s
    stable-window: 15s
  kind: ConfigMap
  metadata:
    creationTimestamp: '2026-11-30T03:57:24Z'
    name: config-autoscaler
    namespace: knative-serving
    resourceVersion: '318'
    uid: 4af77827-8b19-4187-8a2f-8752bd2c7cd3
- apiVersion: v1
  data: {}
  kind: ConfigMap
  metadata:
    creationTimestamp: '2026-11-30T03:57:24Z'
    name: config-defaults
    namespace: knative-serving
    resourceVersion: '242'
    uid: e4210bfd-7af0-4f51-8b3c-242aa46ee867
- apiVersion: v1
  data:
    queue-sidecar-image: dev.local/queue:v1
    registries-skipping-tag-resolving: kind.local,ko.local,dev.local
  kind: ConfigMap
  metadata:
    creationTimestamp: '2026-11-30T03:57:25Z'
    name: config-deployment
    namespace: knative-serving
    resourceVersion: '319'
    uid: 0b683ccd-3678-45ac-a092-abe61bdbcad3
- apiVersion: v1
  data:
    example.com: ''
    prod.example.net: "selector:\n  app: prod\n"
  kind: ConfigMap
  metadata:
    creationTimestamp: '2026-11-30T03:57:25Z'
    name: config-domain
    namespace: knative-serving
    resourceVersion: '316'
    uid: 6f6f6a12-050c-4bbb-b83c-24e6230912e6
- apiVersion: v1
  data:
    tag-header-based-routing: enabled
  kind: ConfigMap
  metadata:
    creationTimestamp: '2026-11-30T03:57:25Z'
    name: config-features
    namespace: knative-serving
    resourceVersion: '317'
    uid: b57eb27d-d50c-4e0b-ad58-d0b29d10ec3d
- apiVersion: v1
  data: {}
  kind: ConfigMap
  metadata:
    creationTimestamp: '2026-11-30T03:57:26Z'
    name: config-gc
    namespace: knative-serving
    resourceVersion: '246'
    uid: 4fcb896e-f5ec-4922-a566-1a1040b15e39
- apiVersion: v1
  data:
    autocreate-cluster-domain-claims: 'false'
    domain-template: '{{.Name}}.{{if index .Annotations "sub"}}{{index .Annotations "sub"}}.{{end}}{{.Namespace}}.{{.Domain}}'
    external-domain-tls: Disabled
    http-protocol: Enabled
    ingress-class: istio.ingress.networking.knative.dev
    tag-template: '{{.Tag}}-{{.Name}}'
  kind: ConfigMap
  metadata:
    creationTimestamp: '2026-11-30T03:57:26Z'
    name: config-network
    namespace: knative-serving
    resourceVersion: '315'
    uid: 741b4d5c-3c6c-45c0-b815-d5e68d7029c0
