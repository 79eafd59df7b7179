apiVersion: v1
kind: List
items:
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ClusterDomainClaim
  metadata:
    annotations: {}
    creationTimestamp: '2026-11-30T03:58:08Z'
    generation: 1
    name: route.example.org
    resourceVersion: '1377'
    uid: e68b5e27-ebbb-4e96-93b4-e0124dd220f8
  spec:
    namespace: shop
