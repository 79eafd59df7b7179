apiVersion: v1
kind: List
items:
- apiVersion: serving.knative.dev/v1
  kind: Route
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:06Z'
    finalizers:
    - routes.serving.knative.dev
    generation: 1
    labels:
      serving.knative.dev/service: failing
    name: failing
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: failing
      uid: 499605b5-2c6f-4e12-9db6-c5068a28146d
    resourceVersion: '2561'
    uid: 335c69a3-47b6-44a1-b8f8-a88c432a8604
  spec:
    traffic:
    - configurationName: failing
      latestRevision: true
      percent: 100
  status:
    address:
      url: http://failing.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:22Z'
      status: 'True'
      type: AllTrafficAssigned
    - lastTransitionTime: '2026-11-30T03:58:22Z'
      message: external-domain-tls is not enabled
      reason: TLSNotEnabled
      status: 'True'
      type: CertificateProvisioned
    - lastTransitionTime: '2026-11-30T03:58:23Z'
      status: 'True'
      type: IngressReady
    - lastTransitionTime: '2026-11-30T03:58:23Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
    traffic:
    - latestRevision: true
      percent: 100
      revisionName: failing-00001
    url: http://failing.shop.example.com
- apiVersion: serving.knative.dev/v1
  kind: Route
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:01Z'
    finalizers:
    - routes.serving.knative.dev
    generation: 1
    labels:
      serving.knative.dev/service: grpc
    name: grpc
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: grpc
      uid: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
    resourceVersion: '1649'
    uid: 41d5c391-eef2-4253-bdd7-0a4c5342aeae
  spec:
    traffic:
    - configurationName: grpc
      latestRevision: true
      percent: 100
  status:
    address:
      url: http://grpc.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:09Z'
      status: 'True'
      type: AllTrafficAssigned
    - lastTransitionTime: '2026-11-30T03:58:09Z'
      message: external-domain-tls is not enabled
      reason: TLSNotEnabled
      status: 'True'
      type: CertificateProvisioned
    - lastTransitionTime: '2026-11-30T03:58:11Z'
      status: 'True'
      type: IngressReady
    - lastTransitionTime: '2026-11-30T03:58:11Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
    traffic:
    - latestRevision: true
      percent: 100
      revisionName: grpc-00001
    url: http://grpc.shop.example.com
- apiVersion: serving.knative.dev/v1
  kind: Route
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/rollout-duration: 24h0m0s
    creationTimestamp: '2026-11-30T03:58:02Z'
    finalizers:
    - routes.serving.knative.dev
    generation: 1
    labels:
      serving.knative.dev/service: rolling
    name: rolling
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: rolling
      uid: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    resourceVersion: '4398'
    uid: aee61cfa-6527-4aee-8bb9-689f6647852c
  spec:
    traffic:
    - configurationName: rolling
      latestRevision: true
      percent: 100
  status:
    address:
      url: http://rolling.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:09Z'
      status: 'True'
      type: AllTrafficAssigned
    - lastTransitionTime: '2026-11-30T03:58:09Z'
      message: external-domain-tls is not enabled
      reason: TLSNotEnabled
      status: 'True'
      type: CertificateProvisioned
    - lastTransitionTime: '2026-11-30T03:58:49Z'
      message: A gradual rollout of the latest revision(s) is in progress.
      reason: RolloutInProgress
      status: Unknown
      type: IngressReady
    - lastTransitionTime: '2026-11-30T03:58:49Z'
      message: A gradual rollout of the latest revision(s) is in progress.
      reason: RolloutInProgress
      status: Unknown
      type: Ready
    observedGeneration: 1
    traffic:
    - latestRevision: true
      percent: 99
      revisionName: rolling-00001
    - latestRevision: true
      percent: 1
      revisionName: rolling-00002
    url: http://rolling.shop.example.com
- apiVersion: serving.knative.dev/v1
  kind: Route
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:00Z'
    finalizers:
    - routes.serving.knative.dev
    generation: 2
    labels:
      serving.knative.dev/service: split
    name: split
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: split
      uid: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    resourceVersion: '3362'
    uid: da758bd9-73b4-4bbc-9c61-44fe492dca2f
  spec:
    traffic:
    - latestRevision: false
      percent: 80
      revisionName: split-v1
    - latestRevision: false
      percent: 20
      revisionName: split-v2
  status:
    address:
      url: http://split.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:34Z'
      status: 'True'
      type: AllTrafficAssigned
    - lastTransitionTime: '2026-11-30T03:58:02Z'
      message: external-domain-tls is not enabled
      reason: TLSNotEnabled
      status: 'True'
      type: CertificateProvisioned
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      status: 'True'
      type: IngressReady
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      status: 'True'
      type: Ready
    observedGeneration: 2
    traffic:
    - latestRevision: false
      percent: 80
      revisionName: split-v1
    - latestRevision: false
      percent: 20
      revisionName: split-v2
    url: http://split.shop.example.com
- apiVersion: serving.knative.dev/v1
  kind: Route
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:07Z'
    finalizers:
    - routes.serving.knative.dev
    generation: 2
    labels:
      serving.knative.dev/service: tag-local
    name: tag-local
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: tag-local
      uid: b715d81e-3a90-4016-aa91-ef63426867c7
    resourceVersion: '4186'
    uid: 981e9881-fae2-4dc6-bd20-13d7863014b9
  spec:
    traffic:
    - configurationName: tag-local
      latestRevision: true
      percent: 100
    - latestRevision: false
      percent: 0
      revisionName: tag-local-00001
      tag: hidden
  status:
    address:
      url: http://tag-local.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:23Z'
      status: 'True'
      type: AllTrafficAssigned
    - lastTransitionTime: '2026-11-30T03:58:23Z'
      message: external-domain-tls is not enabled
      reason: TLSNotEnabled
      status: 'True'
      type: CertificateProvisioned
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      status: 'True'
      type: IngressReady
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      status: 'True'
      type: Ready
    observedGeneration: 2
    traffic:
    - latestRevision: true
      percent: 100
      revisionName: tag-local-00002
    - latestRevision: false
      percent: 0
      revisionName: tag-local-00001
      tag: hidden
      url: http://hidden-tag-local.shop.svc.cluster.local
    url: http://tag-local.shop.example.com
- apiVersion: serving.knative.dev/v1
  kind: Route
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:02Z'
    finalizers:
    - routes.serving.knative.dev
    generation: 1
    labels:
      serving.knative.dev/service: warm
    name: warm
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: warm
      uid: 761d3d7d-087e-474d-921c-2719a1cb80ba
    resourceVersion: '1902'
    uid: 6dcccf0a-fc95-4b32-a68c-d591b16b0fe7
  spec:
    traffic:
    - configurationName: warm
      latestRevision: true
      percent: 100
  status:
    address:
      url: http://warm.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:12Z'
      status: 'True'
      type: AllTrafficAssigned
    - lastTransitionTime: '2026-11-30T03:58:12Z'
      message: external-domain-tls is not enabled
      reason: TLSNotEnabled
      status: 'True'
      type: CertificateProvisioned
    - lastTransitionTime: '2026-11-30T03:58:14Z'
      status: 'True'
      type: IngressReady
    - lastTransitionTime: '2026-11-30T03:58:14Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
    traffic:
    - latestRevision: true
      percent: 100
      revisionName: warm-00001
    url: http://warm.shop.example.com
- apiVersion: serving.knative.dev/v1
  kind: Route
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:35Z'
    finalizers:
    - routes.serving.knative.dev
    generation: 1
    labels:
      app: prod
    name: web
    namespace: shop
    resourceVersion: '3820'
    uid: 5a66d137-7591-4c6b-b75c-d8f72eaaec3c
  spec:
    traffic:
    - configurationName: web-a
      latestRevision: true
      percent: 60
      tag: a
    - configurationName: web-b
      latestRevision: true
      percent: 40
      tag: b
  status:
    address:
      url: http://web.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      status: 'True'
      type: AllTrafficAssigned
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      message: external-domain-tls is not enabled
      reason: TLSNotEnabled
      status: 'True'
      type: CertificateProvisioned
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: IngressReady
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
    traffic:
    - latestRevision: true
      percent: 60
      revisionName: web-a-00001
      tag: a
      url: http://a-web.shop.prod.example.net
    - latestRevision: true
      percent: 40
      revisionName: web-b-00001
      tag: b
      url: http://b-web.shop.prod.example.net
    url: http://web.shop.prod.example.net
- apiVersion: serving.knative.dev/v1
  kind: Route
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:35Z'
    finalizers:
    - routes.serving.knative.dev
    generation: 1
    labels:
      networking.knative.dev/visibility: cluster-local
    name: web-local
    namespace: shop
    resourceVersion: '3749'
    uid: 0747c6b8-e641-4428-9eb4-8bf6ca318d94
  spec:
    traffic:
    - latestRevision: false
      percent: 100
      revisionName: web-a-00001
  status:
    address:
      url: http://web-local.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      status: 'True'
      type: AllTrafficAssigned
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      message: external-domain-tls is not enabled
      reason: TLSNotEnabled
      status: 'True'
      type: CertificateProvisioned
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: IngressReady
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
    traffic:
    - latestRevision: false
      percent: 100
      revisionName: web-a-00001
    url: http://web-local.shop.svc.cluster.local
