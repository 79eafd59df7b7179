apiVersion: v1
kind: List
items:
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:18Z'
    generation: 3
    labels:
      app: failing-00001
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/revision: failing-00001
      serving.knative.dev/revisionUID: f0c41ed4-e51b-4f08-bdad-b5a52fcd1a82
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00001
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: failing-00001
      uid: 7767ed6d-01fa-4c71-9539-734922c1b9ed
    resourceVersion: '3699'
    uid: 2853302e-bf9b-4195-a884-e03f6e3cfc5c
  spec:
    mode: Proxy
    numActivators: 3
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: failing-00001-deployment
    protocolType: http1
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:19Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: Ready
    observedGeneration: 3
    privateServiceName: failing-00001-private
    serviceName: failing-00001
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:35Z'
    generation: 2
    labels:
      app: failing-00002
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/revision: failing-00002
      serving.knative.dev/revisionUID: 8c26a251-8a48-4806-ab17-3f026fa0b317
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00002
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: failing-00002
      uid: 83d87511-091b-46d4-b3ec-b415f84d6954
    resourceVersion: '3657'
    uid: c3664d6b-4298-44fb-9729-82427a639e0b
  spec:
    mode: Proxy
    numActivators: 3
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: failing-00002-deployment
    protocolType: http1
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: Ready
    observedGeneration: 2
    privateServiceName: failing-00002-private
    serviceName: failing-00002
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:03Z'
    generation: 3
    labels:
      app: grpc-00001
      serving.knative.dev/configuration: grpc
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 02247fe2-b719-4c28-b345-db860d0e314f
      serving.knative.dev/revision: grpc-00001
      serving.knative.dev/revisionUID: e0729054-1d75-48a0-811a-e58be266ca34
      serving.knative.dev/service: grpc
      serving.knative.dev/serviceUID: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
    name: grpc-00001
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: grpc-00001
      uid: 1f1ee35d-2bef-49ef-b07f-db91f8b4000d
    resourceVersion: '2723'
    uid: 932161d0-01cc-4df4-8387-2582710d80c1
  spec:
    mode: Proxy
    numActivators: 3
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: grpc-00001-deployment
    protocolType: h2c
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:03Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:23Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:23Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: Ready
    observedGeneration: 3
    privateServiceName: grpc-00001-private
    serviceName: grpc-00001
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:05Z'
    generation: 3
    labels:
      app: rolling-00001
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/revision: rolling-00001
      serving.knative.dev/revisionUID: 84c646b4-70b5-410e-8d30-1fda9cc8dfd5
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00001
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: rolling-00001
      uid: 7ec31071-9ed0-4825-b8a6-b3ac113d9724
    resourceVersion: '2779'
    uid: 5d48fc31-4d25-4da6-8e13-4e34e4340917
  spec:
    mode: Proxy
    numActivators: 3
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: rolling-00001-deployment
    protocolType: http1
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:06Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:26Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:26Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: Ready
    observedGeneration: 3
    privateServiceName: rolling-00001-private
    serviceName: rolling-00001
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:48Z'
    generation: 3
    labels:
      app: rolling-00002
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/revision: rolling-00002
      serving.knative.dev/revisionUID: 28c7a532-8cfb-49f0-8407-f169086db66b
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00002
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: rolling-00002
      uid: 0123bb20-4842-40cd-9fd3-4e46440fa28e
    resourceVersion: '4736'
    uid: d947a304-f447-4494-b0c4-bcf3c110a925
  spec:
    mode: Proxy
    numActivators: 3
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: rolling-00002-deployment
    protocolType: http1
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:59:03Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:59:03Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: Ready
    observedGeneration: 3
    privateServiceName: rolling-00002-private
    serviceName: rolling-00002
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:00Z'
    generation: 3
    labels:
      app: split-v1
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/revision: split-v1
      serving.knative.dev/revisionUID: dc28003f-eeb3-47d8-9709-0e34ff777c18
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v1
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: split-v1
      uid: 41944f34-6761-49dc-8394-eb13e97e6c65
    resourceVersion: '2542'
    uid: 49e8e388-6672-4b8a-b429-29193f21726f
  spec:
    mode: Proxy
    numActivators: 3
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: split-v1-deployment
    protocolType: http1
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:01Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:20Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:20Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: Ready
    observedGeneration: 3
    privateServiceName: split-v1-private
    serviceName: split-v1
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:33Z'
    generation: 3
    labels:
      app: split-v2
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/revision: split-v2
      serving.knative.dev/revisionUID: 32e35ad4-6ccd-4050-922e-0be33646e81a
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v2
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: split-v2
      uid: e82bf151-0c5d-43f3-9f8e-a3d715e06052
    resourceVersion: '4301'
    uid: e613ec8a-f746-4cb5-bc83-7511425f6109
  spec:
    mode: Proxy
    numActivators: 3
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: split-v2-deployment
    protocolType: http1
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:33Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: Ready
    observedGeneration: 3
    privateServiceName: split-v2-private
    serviceName: split-v2
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:19Z'
    generation: 3
    labels:
      app: tag-local-00001
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/revision: tag-local-00001
      serving.knative.dev/revisionUID: 752980a0-524b-433f-83c2-a2ae0ead3be1
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00001
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: tag-local-00001
      uid: 7ca0d6ef-7274-47d9-ae78-baca245d4d02
    resourceVersion: '3984'
    uid: c9c772bf-20a1-42f1-a328-acc24b2dd21e
  spec:
    mode: Proxy
    numActivators: 3
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: tag-local-00001-deployment
    protocolType: http1
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:20Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:38Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:38Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: Ready
    observedGeneration: 3
    privateServiceName: tag-local-00001-private
    serviceName: tag-local-00001
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:35Z'
    generation: 3
    labels:
      app: tag-local-00002
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/revision: tag-local-00002
      serving.knative.dev/revisionUID: 32563bc4-c5c6-483b-9012-4b4161639b4e
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00002
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: tag-local-00002
      uid: f12a0b0e-da79-4147-b58a-66b8af44c891
    resourceVersion: '4572'
    uid: f6421244-0838-4685-8d94-19b734724f97
  spec:
    mode: Proxy
    numActivators: 3
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: tag-local-00002-deployment
    protocolType: http1
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:51Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:51Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: Ready
    observedGeneration: 3
    privateServiceName: tag-local-00002-private
    serviceName: tag-local-00002
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/max-scale: '5'
      autoscaling.knative.dev/min-scale: '2'
      autoscaling.knative.dev/target: '50'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:06Z'
    generation: 3
    labels:
      app: warm-00001
      serving.knative.dev/configuration: warm
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 354a5916-a8dc-4172-b044-2f742bdd42b8
      serving.knative.dev/revision: warm-00001
      serving.knative.dev/revisionUID: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
      serving.knative.dev/service: warm
      serving.knative.dev/serviceUID: 761d3d7d-087e-474d-921c-2719a1cb80ba
    name: warm-00001
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: warm-00001
      uid: 5a1d2e9a-bcbe-4df9-8f47-87ec00478d14
    resourceVersion: '1622'
    uid: 61fc9f34-c8ee-47eb-a50e-42db7b528ade
  spec:
    mode: Proxy
    numActivators: 4
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: warm-00001-deployment
    protocolType: http1
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:08Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:08Z'
      status: 'True'
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:08Z'
      status: 'True'
      type: Ready
    observedGeneration: 3
    privateServiceName: warm-00001-private
    serviceName: warm-00001
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:15Z'
    generation: 3
    labels:
      app: web-a-00001
      serving.knative.dev/configuration: web-a
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d20390ea-b2d6-485e-9d0d-31205bd456bd
      serving.knative.dev/revision: web-a-00001
      serving.knative.dev/revisionUID: 5cd51559-3b98-4274-b147-d1b4b25488a6
    name: web-a-00001
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: web-a-00001
      uid: b5ddcb8f-26e1-43a4-b8ea-ffe0b14fc40c
    resourceVersion: '2952'
    uid: ae4bf541-dcb8-4a0d-a500-6e7a74a4da00
  spec:
    mode: Proxy
    numActivators: 3
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: web-a-00001-deployment
    protocolType: http1
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:16Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:32Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:32Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: Ready
    observedGeneration: 3
    privateServiceName: web-a-00001-private
    serviceName: web-a-00001
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:17Z'
    generation: 3
    labels:
      app: web-b-00001
      serving.knative.dev/configuration: web-b
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d7d718d7-4c41-4b4b-a3f7-8ff8aa7e870f
      serving.knative.dev/revision: web-b-00001
      serving.knative.dev/revisionUID: aff3f6a0-1d69-444e-bc23-efe414b0ee64
    name: web-b-00001
    namespace: shop
    ownerReferences:
    - apiVersion: autoscaling.internal.knative.dev/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: PodAutoscaler
      name: web-b-00001
      uid: 65ffbf59-eeb2-40b3-8429-406e2e10e948
    resourceVersion: '3801'
    uid: 299c66f7-691f-4135-a7e1-c1cda4193cee
  spec:
    mode: Proxy
    numActivators: 3
    objectRef:
      apiVersion: apps/v1
      kind: Deployment
      name: web-b-00001-deployment
    protocolType: http1
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:19Z'
      message: Revision is backed by Activator
      reason: ActivatorEndpointsPopulated
      severity: Info
      status: 'True'
      type: ActivatorEndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: EndpointsPopulated
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      message: K8s Service is not ready
      reason: NoHealthyBackends
      status: Unknown
      type: Ready
    observedGeneration: 3
    privateServiceName: web-b-00001-private
    serviceName: web-b-00001
