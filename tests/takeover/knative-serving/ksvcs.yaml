apiVersion: v1
kind: List
items:
- apiVersion: serving.knative.dev/v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:04Z'
    generation: 2
    name: failing
    namespace: shop
    resourceVersion: '4811'
    uid: 499605b5-2c6f-4e12-9db6-c5068a28146d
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
    traffic:
    - latestRevision: true
      percent: 100
  status:
    address:
      url: http://failing.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:59:21Z'
      message: 'Revision "failing-00002" failed with message: Initial scale was never achieved.'
      reason: RevisionFailed
      status: 'False'
      type: ConfigurationsReady
    - lastTransitionTime: '2026-11-30T03:59:21Z'
      message: 'Revision "failing-00002" failed with message: Initial scale was never achieved.'
      reason: RevisionFailed
      status: 'False'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:23Z'
      status: 'True'
      type: RoutesReady
    latestCreatedRevisionName: failing-00002
    latestReadyRevisionName: failing-00001
    observedGeneration: 2
    traffic:
    - latestRevision: true
      percent: 100
      revisionName: failing-00001
    url: http://failing.shop.example.com
- apiVersion: serving.knative.dev/v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:00Z'
    generation: 1
    name: grpc
    namespace: shop
    resourceVersion: '1752'
    uid: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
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
    traffic:
    - latestRevision: true
      percent: 100
  status:
    address:
      url: http://grpc.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:11Z'
      status: 'True'
      type: ConfigurationsReady
    - lastTransitionTime: '2026-11-30T03:58:12Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:12Z'
      status: 'True'
      type: RoutesReady
    latestCreatedRevisionName: grpc-00001
    latestReadyRevisionName: grpc-00001
    observedGeneration: 1
    traffic:
    - latestRevision: true
      percent: 100
      revisionName: grpc-00001
    url: http://grpc.shop.example.com
- apiVersion: serving.knative.dev/v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
      serving.knative.dev/rollout-duration: 24h0m0s
    creationTimestamp: '2026-11-30T03:58:01Z'
    generation: 2
    name: rolling
    namespace: shop
    resourceVersion: '4427'
    uid: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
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
    traffic:
    - latestRevision: true
      percent: 100
  status:
    address:
      url: http://rolling.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:49Z'
      status: 'True'
      type: ConfigurationsReady
    - lastTransitionTime: '2026-11-30T03:58:49Z'
      message: A gradual rollout of the latest revision(s) is in progress.
      reason: RolloutInProgress
      status: Unknown
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:49Z'
      message: A gradual rollout of the latest revision(s) is in progress.
      reason: RolloutInProgress
      status: Unknown
      type: RoutesReady
    latestCreatedRevisionName: rolling-00002
    latestReadyRevisionName: rolling-00002
    observedGeneration: 2
    traffic:
    - latestRevision: true
      percent: 99
      revisionName: rolling-00001
    - latestRevision: true
      percent: 1
      revisionName: rolling-00002
    url: http://rolling.shop.example.com
- apiVersion: serving.knative.dev/v1
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:57:58Z'
    generation: 2
    name: split
    namespace: shop
    resourceVersion: '3404'
    uid: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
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
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      status: 'True'
      type: ConfigurationsReady
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      status: 'True'
      type: RoutesReady
    latestCreatedRevisionName: split-v2
    latestReadyRevisionName: split-v2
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
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:04Z'
    generation: 2
    name: tag-local
    namespace: shop
    resourceVersion: '4258'
    uid: b715d81e-3a90-4016-aa91-ef63426867c7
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
    traffic:
    - latestRevision: true
      percent: 100
    - latestRevision: false
      percent: 0
      revisionName: tag-local-00001
      tag: hidden
  status:
    address:
      url: http://tag-local.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:37Z'
      status: 'True'
      type: ConfigurationsReady
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      status: 'True'
      type: RoutesReady
    latestCreatedRevisionName: tag-local-00002
    latestReadyRevisionName: tag-local-00002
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
  kind: Service
  metadata:
    annotations:
      serving.knative.dev/creator: admin
      serving.knative.dev/lastModifier: admin
    creationTimestamp: '2026-11-30T03:58:01Z'
    generation: 1
    name: warm
    namespace: shop
    resourceVersion: '1923'
    uid: 761d3d7d-087e-474d-921c-2719a1cb80ba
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
    traffic:
    - latestRevision: true
      percent: 100
  status:
    address:
      url: http://warm.shop.svc.cluster.local
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:12Z'
      status: 'True'
      type: ConfigurationsReady
    - lastTransitionTime: '2026-11-30T03:58:14Z'
      status: 'True'
      type: Ready
    - lastTransitionTime: '2026-11-30T03:58:14Z'
      status: 'True'
      type: RoutesReady
    latestCreatedRevisionName: warm-00001
    latestReadyRevisionName: warm-00001
    observedGeneration: 1
    traffic:
    - latestRevision: true
      percent: 100
      revisionName: warm-00001
    url: http://warm.shop.example.com
