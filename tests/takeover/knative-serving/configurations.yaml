apiVersion: v1
kind: List
items:
- apiVersion: serving.knative.dev/v1
  kind: Configuration
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/routes: failing
    creationTimestamp: '2026-11-30T03:58:06Z'
    generation: 2
    labels:
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: failing
      uid: 499605b5-2c6f-4e12-9db6-c5068a28146d
    resourceVersion: '4810'
    uid: 098e03f3-a24e-4474-9af3-52e15b9dd52c
  spec:
    template:
      metadata:
        annotations:
          serving.knative.dev/progress-deadline: 15s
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
    conditions:
    - lastTransitionTime: '2026-11-30T03:59:21Z'
      message: 'Revision "failing-00002" failed with message: Initial scale was never achieved.'
      reason: RevisionFailed
      status: 'False'
      type: Ready
    latestCreatedRevisionName: failing-00002
    latestReadyRevisionName: failing-00001
    observedGeneration: 2
- apiVersion: serving.knative.dev/v1
  kind: Configuration
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/routes: grpc
    creationTimestamp: '2026-11-30T03:58:01Z'
    generation: 1
    labels:
      serving.knative.dev/service: grpc
      serving.knative.dev/serviceUID: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
    name: grpc
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: grpc
      uid: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
    resourceVersion: '1362'
    uid: 02247fe2-b719-4c28-b345-db860d0e314f
  spec:
    template:
      metadata: {}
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
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:07Z'
      status: 'True'
      type: Ready
    latestCreatedRevisionName: grpc-00001
    latestReadyRevisionName: grpc-00001
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Configuration
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/routes: rolling
    creationTimestamp: '2026-11-30T03:58:02Z'
    generation: 2
    labels:
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: rolling
      uid: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    resourceVersion: '4374'
    uid: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
  spec:
    template:
      metadata: {}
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
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:49Z'
      status: 'True'
      type: Ready
    latestCreatedRevisionName: rolling-00002
    latestReadyRevisionName: rolling-00002
    observedGeneration: 2
- apiVersion: serving.knative.dev/v1
  kind: Configuration
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/routes: split
    creationTimestamp: '2026-11-30T03:57:59Z'
    generation: 2
    labels:
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: split
      uid: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    resourceVersion: '3160'
    uid: 84da06b5-c7a5-4424-b73c-f28e0dd60944
  spec:
    template:
      metadata:
        name: split-v2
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
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:34Z'
      status: 'True'
      type: Ready
    latestCreatedRevisionName: split-v2
    latestReadyRevisionName: split-v2
    observedGeneration: 2
- apiVersion: serving.knative.dev/v1
  kind: Configuration
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/routes: tag-local
    creationTimestamp: '2026-11-30T03:58:07Z'
    generation: 2
    labels:
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: tag-local
      uid: b715d81e-3a90-4016-aa91-ef63426867c7
    resourceVersion: '3739'
    uid: cccea65a-dd79-4302-a300-cff57352a572
  spec:
    template:
      metadata: {}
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
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: Ready
    latestCreatedRevisionName: tag-local-00002
    latestReadyRevisionName: tag-local-00002
    observedGeneration: 2
- apiVersion: serving.knative.dev/v1
  kind: Configuration
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/routes: warm
    creationTimestamp: '2026-11-30T03:58:02Z'
    generation: 1
    labels:
      serving.knative.dev/service: warm
      serving.knative.dev/serviceUID: 761d3d7d-087e-474d-921c-2719a1cb80ba
    name: warm
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Service
      name: warm
      uid: 761d3d7d-087e-474d-921c-2719a1cb80ba
    resourceVersion: '1691'
    uid: 354a5916-a8dc-4172-b044-2f742bdd42b8
  spec:
    template:
      metadata:
        annotations:
          autoscaling.knative.dev/max-scale: '5'
          autoscaling.knative.dev/min-scale: '2'
          autoscaling.knative.dev/target: '50'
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
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:11Z'
      status: 'True'
      type: Ready
    latestCreatedRevisionName: warm-00001
    latestReadyRevisionName: warm-00001
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Configuration
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/routes: web,web-local
    creationTimestamp: '2026-11-30T03:58:06Z'
    generation: 1
    name: web-a
    namespace: shop
    resourceVersion: '3383'
    uid: d20390ea-b2d6-485e-9d0d-31205bd456bd
  spec:
    template:
      metadata: {}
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
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:20Z'
      status: 'True'
      type: Ready
    latestCreatedRevisionName: web-a-00001
    latestReadyRevisionName: web-a-00001
    observedGeneration: 1
- apiVersion: serving.knative.dev/v1
  kind: Configuration
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/routes: web
    creationTimestamp: '2026-11-30T03:58:06Z'
    generation: 1
    name: web-b
    namespace: shop
    resourceVersion: '3391'
    uid: d7d718d7-4c41-4b4b-a3f7-8ff8aa7e870f
  spec:
    template:
      metadata: {}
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
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:21Z'
      status: 'True'
      type: Ready
    latestCreatedRevisionName: web-b-00001
    latestReadyRevisionName: web-b-00001
    observedGeneration: 1
