apiVersion: v1
kind: List
items:
- apiVersion: serving.knative.dev/v1beta1
  kind: DomainMapping
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:36Z'
    finalizers:
    - domainmappings.serving.knative.dev
    generation: 1
    name: route.example.org
    namespace: shop
    resourceVersion: '4041'
    uid: f96649d1-f429-4dbe-8572-2e42d3e56418
  spec:
    ref:
      apiVersion: serving.knative.dev/v1
      kind: Route
      name: web
      namespace: shop
  status:
    address:
      url: http://route.example.org
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      message: external-domain-tls is not enabled
      reason: TLSNotEnabled
      status: 'True'
      type: CertificateProvisioned
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: DomainClaimed
    - lastTransitionTime: '2026-11-30T03:58:39Z'
      status: 'True'
      type: IngressReady
    - lastTransitionTime: '2026-11-30T03:58:39Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: ReferenceResolved
    observedGeneration: 1
    url: http://route.example.org
