apiVersion: v1
kind: List
items:
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
      serving.knative.dev/routes: failing
      serving.knative.dev/routingStateModified: '2026-11-30T03:58:06Z'
    creationTimestamp: '2026-11-30T03:58:06Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/routingState: active
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00001
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: failing
      uid: 098e03f3-a24e-4474-9af3-52e15b9dd52c
    resourceVersion: '3727'
    uid: f0c41ed4-e51b-4f08-bdad-b5a52fcd1a82
  spec:
    containerConcurrency: 0
    containers:
    - env:
      - name: V
        value: '1'
      image: dev.local/app:v1
      name: user-container
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 0
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      message: The target is not receiving traffic.
      reason: NoTraffic
      severity: Info
      status: 'False'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:20Z'
      status: 'True'
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:58:21Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:21Z'
      status: 'True'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 0
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
      serving.knative.dev/routes: failing
      serving.knative.dev/routingStateModified: '2026-11-30T03:58:34Z'
    creationTimestamp: '2026-11-30T03:58:34Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/routingState: active
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00002
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: failing
      uid: 098e03f3-a24e-4474-9af3-52e15b9dd52c
    resourceVersion: '4808'
    uid: 8c26a251-8a48-4806-ab17-3f026fa0b317
  spec:
    containerConcurrency: 0
    containers:
    - env:
      - name: V
        value: '2'
      image: dev.local/broken:v2
      name: user-container
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 0
    conditions:
    - lastTransitionTime: '2026-11-30T03:59:21Z'
      message: The target is not receiving traffic.
      reason: NoTraffic
      severity: Info
      status: 'False'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      reason: Deploying
      status: Unknown
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:59:21Z'
      message: Initial scale was never achieved
      reason: ProgressDeadlineExceeded
      status: 'False'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:59:21Z'
      message: Initial scale was never achieved
      reason: ProgressDeadlineExceeded
      status: 'False'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 0
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/routes: grpc
      serving.knative.dev/routingStateModified: '2026-11-30T03:58:01Z'
    creationTimestamp: '2026-11-30T03:58:01Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: grpc
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 02247fe2-b719-4c28-b345-db860d0e314f
      serving.knative.dev/routingState: active
      serving.knative.dev/service: grpc
      serving.knative.dev/serviceUID: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
    name: grpc-00001
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: grpc
      uid: 02247fe2-b719-4c28-b345-db860d0e314f
    resourceVersion: '2728'
    uid: e0729054-1d75-48a0-811a-e58be266ca34
  spec:
    containerConcurrency: 0
    containers:
    - env:
      - name: V
        value: '1'
      image: dev.local/app:v1
      name: user-container
      ports:
      - containerPort: 9000
        name: h2c
        protocol: TCP
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 0
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:21Z'
      message: The target is not receiving traffic.
      reason: NoTraffic
      severity: Info
      status: 'False'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:04Z'
      status: 'True'
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:58:06Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:06Z'
      status: 'True'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 0
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/routes: rolling
      serving.knative.dev/routingStateModified: '2026-11-30T03:58:02Z'
    creationTimestamp: '2026-11-30T03:58:02Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/routingState: active
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00001
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: rolling
      uid: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
    resourceVersion: '2796'
    uid: 84c646b4-70b5-410e-8d30-1fda9cc8dfd5
  spec:
    containerConcurrency: 0
    containers:
    - env:
      - name: V
        value: '1'
      image: dev.local/app:v1
      name: user-container
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 0
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:23Z'
      message: The target is not receiving traffic.
      reason: NoTraffic
      severity: Info
      status: 'False'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:07Z'
      status: 'True'
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:58:07Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:07Z'
      status: 'True'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 0
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/routes: rolling
      serving.knative.dev/routingStateModified: '2026-11-30T03:58:47Z'
    creationTimestamp: '2026-11-30T03:58:48Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/routingState: active
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00002
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: rolling
      uid: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
    resourceVersion: '4727'
    uid: 28c7a532-8cfb-49f0-8407-f169086db66b
  spec:
    containerConcurrency: 0
    containers:
    - env:
      - name: V
        value: '2'
      image: dev.local/app:v1
      name: user-container
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 0
    conditions:
    - lastTransitionTime: '2026-11-30T03:59:03Z'
      message: The target is not receiving traffic.
      reason: NoTraffic
      severity: Info
      status: 'False'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      status: 'True'
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      status: 'True'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 0
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/routes: split
      serving.knative.dev/routingStateModified: '2026-11-30T03:57:59Z'
    creationTimestamp: '2026-11-30T03:57:59Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/routingState: active
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v1
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: split
      uid: 84da06b5-c7a5-4424-b73c-f28e0dd60944
    resourceVersion: '2573'
    uid: dc28003f-eeb3-47d8-9709-0e34ff777c18
  spec:
    containerConcurrency: 0
    containers:
    - env:
      - name: V
        value: '1'
      image: dev.local/app:v1
      name: user-container
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 0
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:20Z'
      message: The target is not receiving traffic.
      reason: NoTraffic
      severity: Info
      status: 'False'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:00Z'
      status: 'True'
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:58:01Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:01Z'
      status: 'True'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 0
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/routes: split
      serving.knative.dev/routingStateModified: '2026-11-30T03:58:33Z'
    creationTimestamp: '2026-11-30T03:58:33Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/routingState: active
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v2
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: split
      uid: 84da06b5-c7a5-4424-b73c-f28e0dd60944
    resourceVersion: '4279'
    uid: 32e35ad4-6ccd-4050-922e-0be33646e81a
  spec:
    containerConcurrency: 0
    containers:
    - env:
      - name: V
        value: '2'
      image: dev.local/app:v1
      name: user-container
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 0
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      message: The target is not receiving traffic.
      reason: NoTraffic
      severity: Info
      status: 'False'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:33Z'
      status: 'True'
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:58:34Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:34Z'
      status: 'True'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 0
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/routes: tag-local
      serving.knative.dev/routingStateModified: '2026-11-30T03:58:08Z'
    creationTimestamp: '2026-11-30T03:58:08Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/routingState: active
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00001
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: tag-local
      uid: cccea65a-dd79-4302-a300-cff57352a572
    resourceVersion: '3992'
    uid: 752980a0-524b-433f-83c2-a2ae0ead3be1
  spec:
    containerConcurrency: 0
    containers:
    - env:
      - name: V
        value: '1'
      image: dev.local/app:v1
      name: user-container
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 0
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      message: The target is not receiving traffic.
      reason: NoTraffic
      severity: Info
      status: 'False'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:20Z'
      status: 'True'
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:58:22Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:22Z'
      status: 'True'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 0
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/routes: tag-local
      serving.knative.dev/routingStateModified: '2026-11-30T03:58:34Z'
    creationTimestamp: '2026-11-30T03:58:34Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/routingState: active
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00002
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: tag-local
      uid: cccea65a-dd79-4302-a300-cff57352a572
    resourceVersion: '4568'
    uid: 32563bc4-c5c6-483b-9012-4b4161639b4e
  spec:
    containerConcurrency: 0
    containers:
    - env:
      - name: V
        value: '2'
      image: dev.local/app:v1
      name: user-container
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 0
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:51Z'
      message: The target is not receiving traffic.
      reason: NoTraffic
      severity: Info
      status: 'False'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      status: 'True'
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 0
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      autoscaling.knative.dev/max-scale: '5'
      autoscaling.knative.dev/min-scale: '2'
      autoscaling.knative.dev/target: '50'
      serving.knative.dev/creator: admin
      serving.knative.dev/routes: warm
      serving.knative.dev/routingStateModified: '2026-11-30T03:58:02Z'
    creationTimestamp: '2026-11-30T03:58:02Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: warm
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 354a5916-a8dc-4172-b044-2f742bdd42b8
      serving.knative.dev/routingState: active
      serving.knative.dev/service: warm
      serving.knative.dev/serviceUID: 761d3d7d-087e-474d-921c-2719a1cb80ba
    name: warm-00001
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: warm
      uid: 354a5916-a8dc-4172-b044-2f742bdd42b8
    resourceVersion: '1962'
    uid: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
  spec:
    containerConcurrency: 0
    containers:
    - env:
      - name: V
        value: '1'
      image: dev.local/app:v1
      name: user-container
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 2
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:15Z'
      severity: Info
      status: 'True'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:11Z'
      status: 'True'
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:58:11Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:11Z'
      status: 'True'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 2
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/routes: web,web-local
      serving.knative.dev/routingStateModified: '2026-11-30T03:58:35Z'
    creationTimestamp: '2026-11-30T03:58:06Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: web-a
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d20390ea-b2d6-485e-9d0d-31205bd456bd
      serving.knative.dev/routingState: active
    name: web-a-00001
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: web-a
      uid: d20390ea-b2d6-485e-9d0d-31205bd456bd
    resourceVersion: '3361'
    uid: 5cd51559-3b98-4274-b147-d1b4b25488a6
  spec:
    containerConcurrency: 0
    containers:
    - image: dev.local/app:v1
      name: user-container
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 0
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:32Z'
      message: The target is not receiving traffic.
      reason: NoTraffic
      severity: Info
      status: 'False'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:19Z'
      status: 'True'
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:58:19Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:19Z'
      status: 'True'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 0
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/routes: web
      serving.knative.dev/routingStateModified: '2026-11-30T03:58:35Z'
    creationTimestamp: '2026-11-30T03:58:06Z'
    generation: 1
    labels:
      serving.knative.dev/configuration: web-b
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d7d718d7-4c41-4b4b-a3f7-8ff8aa7e870f
      serving.knative.dev/routingState: active
    name: web-b-00001
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Configuration
      name: web-b
      uid: d7d718d7-4c41-4b4b-a3f7-8ff8aa7e870f
    resourceVersion: '3832'
    uid: aff3f6a0-1d69-444e-bc23-efe414b0ee64
  spec:
    containerConcurrency: 0
    containers:
    - image: dev.local/app:v1
      name: user-container
      readinessProbe:
        successThreshold: 1
        tcpSocket:
          port: 0
      resources: {}
    enableServiceLinks: false
    timeoutSeconds: 300
  status:
    actualReplicas: 0
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      message: The target is not receiving traffic.
      reason: NoTraffic
      severity: Info
      status: 'False'
      type: Active
    - lastTransitionTime: '2026-11-30T03:58:20Z'
      status: 'True'
      type: ContainerHealthy
    - lastTransitionTime: '2026-11-30T03:58:21Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:21Z'
      status: 'True'
      type: ResourcesAvailable
    containerStatuses:
    - name: user-container
    desiredReplicas: 0
    observedGeneration: 1
