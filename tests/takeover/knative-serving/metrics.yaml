apiVersion: v1
kind: List
items:
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/metric: concurrency
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:20Z'
    generation: 1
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
    resourceVersion: '2350'
    uid: ec5ae0ef-e66b-414d-843e-969f58cf4378
  spec:
    panicWindow: 2000000000
    scrapeTarget: failing-00001-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:20Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/metric: concurrency
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:36Z'
    generation: 1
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
    resourceVersion: '3601'
    uid: 11f81b09-7ca5-4e37-8857-24ae58befb93
  spec:
    panicWindow: 2000000000
    scrapeTarget: failing-00002-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/metric: concurrency
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:04Z'
    generation: 1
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
    resourceVersion: '1052'
    uid: 7d74a08c-8de3-4392-b5e3-603140e5ca1c
  spec:
    panicWindow: 2000000000
    scrapeTarget: grpc-00001-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:04Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/metric: concurrency
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:06Z'
    generation: 1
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
    resourceVersion: '1272'
    uid: 505f2f25-91c2-4b9f-afa7-2e5dfc423018
  spec:
    panicWindow: 2000000000
    scrapeTarget: rolling-00001-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:06Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/metric: concurrency
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:48Z'
    generation: 1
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
    resourceVersion: '4357'
    uid: 585adacb-da6d-4c57-a772-17a088ce659a
  spec:
    panicWindow: 2000000000
    scrapeTarget: rolling-00002-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/metric: concurrency
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:01Z'
    generation: 1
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
    resourceVersion: '646'
    uid: cebe0817-326c-4303-8c52-519e3b85d981
  spec:
    panicWindow: 2000000000
    scrapeTarget: split-v1-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:01Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/metric: concurrency
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:33Z'
    generation: 1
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
    resourceVersion: '3059'
    uid: 3cad9b94-ba26-43a6-9106-5a5c6d8eda4d
  spec:
    panicWindow: 2000000000
    scrapeTarget: split-v2-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:33Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/metric: concurrency
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:22Z'
    generation: 1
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
    resourceVersion: '2474'
    uid: 9678a99c-8b46-4521-9cdb-9b8fd8150088
  spec:
    panicWindow: 2000000000
    scrapeTarget: tag-local-00001-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:22Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/metric: concurrency
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:36Z'
    generation: 1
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
    resourceVersion: '3619'
    uid: 4b0b4521-0c3a-4c14-adc8-88e753fc96cf
  spec:
    panicWindow: 2000000000
    scrapeTarget: tag-local-00002-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/max-scale: '5'
      autoscaling.knative.dev/metric: concurrency
      autoscaling.knative.dev/min-scale: '2'
      autoscaling.knative.dev/target: '50'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:08Z'
    generation: 1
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
    resourceVersion: '1463'
    uid: edfb7684-1990-473e-a3bb-7ab582e12fa6
  spec:
    panicWindow: 2000000000
    scrapeTarget: warm-00001-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:08Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/metric: concurrency
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:16Z'
    generation: 1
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
    resourceVersion: '2082'
    uid: 48493966-5ec6-4ad7-bb6d-d51e2741f26b
  spec:
    panicWindow: 2000000000
    scrapeTarget: web-a-00001-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:16Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata:
    annotations:
      autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      autoscaling.knative.dev/metric: concurrency
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:20Z'
    generation: 1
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
    resourceVersion: '2348'
    uid: bf9286f7-b7b6-429c-bf4b-e5b332268110
  spec:
    panicWindow: 2000000000
    scrapeTarget: web-b-00001-private
    stableWindow: 15000000000
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:20Z'
      status: 'True'
      type: Ready
    observedGeneration: 1
