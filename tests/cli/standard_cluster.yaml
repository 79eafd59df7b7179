# A canary at 30% as KServe 0.21 stores it in Standard mode, on Envoy Gateway.
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  annotations: {modelFormat: sdk, serving.kserve.io/deploymentMode: Standard}
  creationTimestamp: '2027-01-09T14:17:00Z'
  finalizers: [inferenceservice.finalizers]
  generation: 1
  name: iris
  namespace: demo
  uid: cae8e1c9-792f-4029-b191-88b30cea19bd
spec:
  canary:
  - predictor:
      model:
        modelFormat: {name: sdk}
        name: ''
        resources: {}
        storageUri: gs://models/iris/2
      name: blue
    trafficPercent: 30
  predictor:
    model:
      modelFormat: {name: sdk}
      name: ''
      resources: {}
      storageUri: gs://models/iris/1
status:
  address: {url: 'http://iris-predictor.demo.svc.cluster.local'}
  canaryStatuses:
  - modelStatus: {transitionStatus: ''}
    name: blue
    ready: true
    trafficPercent: 30
  components:
    predictor: {url: 'http://iris-predictor-demo.example.com'}
  conditions:
  - {lastTransitionTime: '2027-01-09T14:17:20Z', reason: AllCanariesReady, severity: Info, status: 'True', type: CanaryPredictorReady}
  - {lastTransitionTime: '2027-01-09T14:17:21Z', status: 'True', type: IngressReady}
  - {lastTransitionTime: '2027-01-09T14:17:21Z', message: ReplicaSet "iris-predictor-84f5479846" has successfully progressed., reason: NewReplicaSetAvailable, status: 'True',
    type: PredictorReady}
  - {lastTransitionTime: '2027-01-09T14:17:21Z', status: 'True', type: Ready}
  - {lastTransitionTime: '2027-01-09T14:17:01Z', severity: Info, status: 'False', type: Stopped}
  deploymentMode: Standard
  modelStatus:
    copies: {failedCopies: 0, totalCopies: 1}
    states: {activeModelState: Loaded, targetModelState: Loaded}
    transitionStatus: UpToDate
  observedGeneration: 1
  servingRuntimeName: sdk
  url: http://iris-demo.example.com
---
apiVersion: serving.kserve.io/v1alpha1
kind: ServingRuntime
metadata:
  annotations: {}
  creationTimestamp: '2027-01-09T14:17:00Z'
  generation: 1
  name: sdk
  namespace: demo
  uid: fbc08111-3d78-49f7-9875-1bab25fc08c4
spec:
  containers:
  - args: ['--model_name={{.Name}}']
    image: registry.example.com/kserve:1
    name: kserve-container
  supportedModelFormats:
  - {autoSelect: true, name: sdk}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations: {deployment.kubernetes.io/revision: '1', internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/2', serving.kserve.io/deploymentMode: Standard}
  creationTimestamp: '2027-01-09T14:17:01Z'
  generation: 1
  labels: {app: isvc.iris-blue-predictor, component: predictor, serving.kserve.io/inferenceservice: iris}
  name: iris-blue-predictor
  namespace: demo
  ownerReferences:
  - {apiVersion: serving.kserve.io/v1beta1, blockOwnerDeletion: true, controller: true, kind: InferenceService, name: iris, uid: cae8e1c9-792f-4029-b191-88b30cea19bd}
  uid: 6e5b77f6-ea46-49e1-9197-3de27950419d
spec:
  progressDeadlineSeconds: 600
  replicas: 1
  revisionHistoryLimit: 10
  selector:
    matchLabels: {app: isvc.iris-blue-predictor}
  strategy:
    rollingUpdate: {maxSurge: 25%, maxUnavailable: 25%}
    type: RollingUpdate
  template:
    metadata:
      annotations: {internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/2', serving.kserve.io/deploymentMode: Standard}
      labels: {app: isvc.iris-blue-predictor, component: predictor, serving.kserve.io/inferenceservice: iris}
      name: iris-blue-predictor
      namespace: demo
    spec:
      containers:
      - args: [--model_name=iris]
        env:
        - {name: INFERENCE_SERVICE_NAME, value: iris}
        image: registry.example.com/kserve:1
        imagePullPolicy: IfNotPresent
        name: kserve-container
        readinessProbe:
          failureThreshold: 3
          periodSeconds: 10
          successThreshold: 1
          tcpSocket: {port: 8080}
          timeoutSeconds: 1
        resources: {}
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
      dnsPolicy: ClusterFirst
      restartPolicy: Always
      schedulerName: default-scheduler
      securityContext: {}
      terminationGracePeriodSeconds: 30
status:
  availableReplicas: 1
  conditions:
  - {lastTransitionTime: '2027-01-09T14:17:19Z', lastUpdateTime: '2027-01-09T14:17:19Z', message: Deployment has minimum availability., reason: MinimumReplicasAvailable,
    status: 'True', type: Available}
  - {lastTransitionTime: '2027-01-09T14:17:01Z', lastUpdateTime: '2027-01-09T14:17:19Z', message: ReplicaSet "iris-blue-predictor-fcbf97d7f" has successfully progressed.,
    reason: NewReplicaSetAvailable, status: 'True', type: Progressing}
  observedGeneration: 1
  readyReplicas: 1
  replicas: 1
  updatedReplicas: 1
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations: {deployment.kubernetes.io/revision: '1', internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/1', serving.kserve.io/deploymentMode: Standard}
  creationTimestamp: '2027-01-09T14:17:01Z'
  generation: 1
  labels: {app: isvc.iris-predictor, component: predictor, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor
  namespace: demo
  ownerReferences:
  - {apiVersion: serving.kserve.io/v1beta1, blockOwnerDeletion: true, controller: true, kind: InferenceService, name: iris, uid: cae8e1c9-792f-4029-b191-88b30cea19bd}
  uid: 9ebbfbbb-ab50-4565-8104-d4c78491479a
spec:
  progressDeadlineSeconds: 600
  replicas: 1
  revisionHistoryLimit: 10
  selector:
    matchLabels: {app: isvc.iris-predictor}
  strategy:
    rollingUpdate: {maxSurge: 25%, maxUnavailable: 25%}
    type: RollingUpdate
  template:
    metadata:
      annotations: {internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/1', serving.kserve.io/deploymentMode: Standard}
      labels: {app: isvc.iris-predictor, component: predictor, serving.kserve.io/inferenceservice: iris}
      name: iris-predictor
      namespace: demo
    spec:
      containers:
      - args: [--model_name=iris]
        env:
        - {name: INFERENCE_SERVICE_NAME, value: iris}
        image: registry.example.com/kserve:1
        imagePullPolicy: IfNotPresent
        name: kserve-container
        readinessProbe:
          failureThreshold: 3
          periodSeconds: 10
          successThreshold: 1
          tcpSocket: {port: 8080}
          timeoutSeconds: 1
        resources: {}
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
      dnsPolicy: ClusterFirst
      restartPolicy: Always
      schedulerName: default-scheduler
      securityContext: {}
      terminationGracePeriodSeconds: 30
status:
  availableReplicas: 1
  conditions:
  - {lastTransitionTime: '2027-01-09T14:17:20Z', lastUpdateTime: '2027-01-09T14:17:20Z', message: Deployment has minimum availability., reason: MinimumReplicasAvailable,
    status: 'True', type: Available}
  - {lastTransitionTime: '2027-01-09T14:17:02Z', lastUpdateTime: '2027-01-09T14:17:20Z', message: ReplicaSet "iris-predictor-84f5479846" has successfully progressed.,
    reason: NewReplicaSetAvailable, status: 'True', type: Progressing}
  observedGeneration: 1
  readyReplicas: 1
  replicas: 1
  updatedReplicas: 1
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  annotations: {deployment.kubernetes.io/desired-replicas: '1', deployment.kubernetes.io/max-replicas: '2', deployment.kubernetes.io/revision: '1', internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/2',
    serving.kserve.io/deploymentMode: Standard}
  creationTimestamp: '2027-01-09T14:17:01Z'
  generation: 1
  labels: {app: isvc.iris-blue-predictor, component: predictor, pod-template-hash: fcbf97d7f, serving.kserve.io/inferenceservice: iris}
  name: iris-blue-predictor-fcbf97d7f
  namespace: demo
  ownerReferences:
  - {apiVersion: apps/v1, blockOwnerDeletion: true, controller: true, kind: Deployment, name: iris-blue-predictor, uid: 6e5b77f6-ea46-49e1-9197-3de27950419d}
  uid: d7fa823b-9136-46dc-a815-f9f1fdf43240
spec: {replicas: 1}
status: {availableReplicas: 1, fullyLabeledReplicas: 1, observedGeneration: 1, readyReplicas: 1, replicas: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  annotations: {deployment.kubernetes.io/desired-replicas: '1', deployment.kubernetes.io/max-replicas: '2', deployment.kubernetes.io/revision: '1', internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/1',
    serving.kserve.io/deploymentMode: Standard}
  creationTimestamp: '2027-01-09T14:17:01Z'
  generation: 1
  labels: {app: isvc.iris-predictor, component: predictor, pod-template-hash: 84f5479846, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor-84f5479846
  namespace: demo
  ownerReferences:
  - {apiVersion: apps/v1, blockOwnerDeletion: true, controller: true, kind: Deployment, name: iris-predictor, uid: 9ebbfbbb-ab50-4565-8104-d4c78491479a}
  uid: ed8da73e-481c-43bc-a3d3-c69f14971bb0
spec: {replicas: 1}
status: {availableReplicas: 1, fullyLabeledReplicas: 1, observedGeneration: 1, readyReplicas: 1, replicas: 1}
---
apiVersion: v1
kind: Pod
metadata:
  annotations: {internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/2', serving.kserve.io/deploymentMode: Standard, serving.kserve.io/enable-metric-aggregation: 'false',
    serving.kserve.io/enable-prometheus-scraping: 'false'}
  creationTimestamp: '2027-01-09T14:17:01Z'
  generateName: iris-blue-predictor-fcbf97d7f-
  generation: 1
  labels: {app: isvc.iris-blue-predictor, component: predictor, pod-template-hash: fcbf97d7f, serving.kserve.io/inferenceservice: iris}
  name: iris-blue-predictor-fcbf97d7f-bj2kc
  namespace: demo
  ownerReferences:
  - {apiVersion: apps/v1, blockOwnerDeletion: true, controller: true, kind: ReplicaSet, name: iris-blue-predictor-fcbf97d7f, uid: d7fa823b-9136-46dc-a815-f9f1fdf43240}
  uid: 1251ffc9-e62f-4758-befa-9851ab6d102c
spec:
  containers:
  - args: [--model_name=iris]
    env:
    - {name: INFERENCE_SERVICE_NAME, value: iris}
    image: registry.example.com/kserve:1
    imagePullPolicy: IfNotPresent
    name: kserve-container
    readinessProbe:
      failureThreshold: 3
      periodSeconds: 10
      successThreshold: 1
      tcpSocket: {port: 8080}
      timeoutSeconds: 1
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - {mountPath: /mnt/models, name: kserve-provision-location, readOnly: true}
  dnsPolicy: ClusterFirst
  enableServiceLinks: true
  initContainers:
  - args: ['gs://models/iris/2', /mnt/models]
    env:
    - {name: HF_HUB_ENABLE_HF_TRANSFER, value: '1'}
    - {name: HF_XET_HIGH_PERFORMANCE, value: '1'}
    - {name: HF_XET_NUM_CONCURRENT_RANGE_GETS, value: '8'}
    image: kserve/storage-initializer:latest
    imagePullPolicy: IfNotPresent
    name: storage-initializer
    resources:
      limits: {cpu: '1', memory: 1Gi}
      requests: {cpu: 100m, memory: 100Mi}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - {mountPath: /mnt/models, name: kserve-provision-location}
  nodeName: node
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  terminationGracePeriodSeconds: 30
  tolerations:
  - {effect: NoExecute, key: node.kubernetes.io/not-ready, operator: Exists, tolerationSeconds: 300}
  - {effect: NoExecute, key: node.kubernetes.io/unreachable, operator: Exists, tolerationSeconds: 300}
  volumes:
  - emptyDir: {}
    name: kserve-provision-location
status:
  conditions:
  - {lastProbeTime: null, lastTransitionTime: '2027-01-09T14:17:01Z', status: 'True', type: PodScheduled}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-09T14:17:02Z', status: 'True', type: PodReadyToStartContainers}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-09T14:17:03Z', status: 'True', type: Initialized}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-09T14:17:19Z', status: 'True', type: ContainersReady}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-09T14:17:19Z', status: 'True', type: Ready}
  containerStatuses:
  - image: registry.example.com/kserve:1
    imageID: registry.example.com/kserve:1
    lastState: {}
    name: kserve-container
    ready: true
    restartCount: 0
    started: true
    state:
      running: {startedAt: '2027-01-09T14:17:03Z'}
  hostIP: 10.244.0.1
  hostIPs:
  - {ip: 10.244.0.1}
  initContainerStatuses:
  - image: kserve/storage-initializer:latest
    imageID: kserve/storage-initializer:latest
    lastState: {}
    name: storage-initializer
    ready: true
    restartCount: 0
    started: false
    state:
      terminated: {exitCode: 0, finishedAt: '2027-01-09T14:17:02Z', reason: Completed, startedAt: '2027-01-09T14:17:02Z'}
  phase: Running
  podIP: 10.244.1.4
  podIPs:
  - {ip: 10.244.1.4}
  qosClass: Burstable
  startTime: '2027-01-09T14:17:01Z'
---
apiVersion: v1
kind: Pod
metadata:
  annotations: {internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/1', serving.kserve.io/deploymentMode: Standard, serving.kserve.io/enable-metric-aggregation: 'false',
    serving.kserve.io/enable-prometheus-scraping: 'false'}
  creationTimestamp: '2027-01-09T14:17:02Z'
  generateName: iris-predictor-84f5479846-
  generation: 1
  labels: {app: isvc.iris-predictor, component: predictor, pod-template-hash: 84f5479846, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor-84f5479846-zkd4g
  namespace: demo
  ownerReferences:
  - {apiVersion: apps/v1, blockOwnerDeletion: true, controller: true, kind: ReplicaSet, name: iris-predictor-84f5479846, uid: ed8da73e-481c-43bc-a3d3-c69f14971bb0}
  uid: b83a7add-5dac-4d15-8d05-eed7a210bb15
spec:
  containers:
  - args: [--model_name=iris]
    env:
    - {name: INFERENCE_SERVICE_NAME, value: iris}
    image: registry.example.com/kserve:1
    imagePullPolicy: IfNotPresent
    name: kserve-container
    readinessProbe:
      failureThreshold: 3
      periodSeconds: 10
      successThreshold: 1
      tcpSocket: {port: 8080}
      timeoutSeconds: 1
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - {mountPath: /mnt/models, name: kserve-provision-location, readOnly: true}
  dnsPolicy: ClusterFirst
  enableServiceLinks: true
  initContainers:
  - args: ['gs://models/iris/1', /mnt/models]
    env:
    - {name: HF_HUB_ENABLE_HF_TRANSFER, value: '1'}
    - {name: HF_XET_HIGH_PERFORMANCE, value: '1'}
    - {name: HF_XET_NUM_CONCURRENT_RANGE_GETS, value: '8'}
    image: kserve/storage-initializer:latest
    imagePullPolicy: IfNotPresent
    name: storage-initializer
    resources:
      limits: {cpu: '1', memory: 1Gi}
      requests: {cpu: 100m, memory: 100Mi}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - {mountPath: /mnt/models, name: kserve-provision-location}
  nodeName: node
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  terminationGracePeriodSeconds: 30
  tolerations:
  - {effect: NoExecute, key: node.kubernetes.io/not-ready, operator: Exists, tolerationSeconds: 300}
  - {effect: NoExecute, key: node.kubernetes.io/unreachable, operator: Exists, tolerationSeconds: 300}
  volumes:
  - emptyDir: {}
    name: kserve-provision-location
status:
  conditions:
  - {lastProbeTime: null, lastTransitionTime: '2027-01-09T14:17:02Z', status: 'True', type: PodScheduled}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-09T14:17:02Z', status: 'True', type: PodReadyToStartContainers}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-09T14:17:03Z', status: 'True', type: Initialized}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-09T14:17:20Z', status: 'True', type: ContainersReady}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-09T14:17:20Z', status: 'True', type: Ready}
  containerStatuses:
  - image: registry.example.com/kserve:1
    imageID: registry.example.com/kserve:1
    lastState: {}
    name: kserve-container
    ready: true
    restartCount: 0
    started: true
    state:
      running: {startedAt: '2027-01-09T14:17:03Z'}
  hostIP: 10.244.0.1
  hostIPs:
  - {ip: 10.244.0.1}
  initContainerStatuses:
  - image: kserve/storage-initializer:latest
    imageID: kserve/storage-initializer:latest
    lastState: {}
    name: storage-initializer
    ready: true
    restartCount: 0
    started: false
    state:
      terminated: {exitCode: 0, finishedAt: '2027-01-09T14:17:03Z', reason: Completed, startedAt: '2027-01-09T14:17:02Z'}
  phase: Running
  podIP: 10.244.1.5
  podIPs:
  - {ip: 10.244.1.5}
  qosClass: Burstable
  startTime: '2027-01-09T14:17:02Z'
---
apiVersion: v1
kind: Service
metadata:
  annotations: {internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/2', serving.kserve.io/deploymentMode: Standard}
  creationTimestamp: '2027-01-09T14:17:01Z'
  labels: {app: isvc.iris-blue-predictor, component: predictor, serving.kserve.io/inferenceservice: iris}
  name: iris-blue-predictor
  namespace: demo
  ownerReferences:
  - {apiVersion: serving.kserve.io/v1beta1, blockOwnerDeletion: true, controller: true, kind: InferenceService, name: iris, uid: cae8e1c9-792f-4029-b191-88b30cea19bd}
  uid: ea9a533d-bada-41d3-8b80-d12c957fac8e
spec:
  clusterIP: 10.96.38.81
  clusterIPs: [10.96.38.81]
  internalTrafficPolicy: Cluster
  ipFamilies: [IPv4]
  ipFamilyPolicy: SingleStack
  ports:
  - {name: iris-blue-predictor, port: 80, protocol: TCP, targetPort: 8080}
  selector: {app: isvc.iris-blue-predictor}
  sessionAffinity: None
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: v1
kind: Service
metadata:
  annotations: {internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/1', serving.kserve.io/deploymentMode: Standard}
  creationTimestamp: '2027-01-09T14:17:01Z'
  labels: {app: isvc.iris-predictor, component: predictor, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor
  namespace: demo
  ownerReferences:
  - {apiVersion: serving.kserve.io/v1beta1, blockOwnerDeletion: true, controller: true, kind: InferenceService, name: iris, uid: cae8e1c9-792f-4029-b191-88b30cea19bd}
  uid: 968507f7-0dac-426e-94f4-4d7f73e7956c
spec:
  clusterIP: 10.96.175.150
  clusterIPs: [10.96.175.150]
  internalTrafficPolicy: Cluster
  ipFamilies: [IPv4]
  ipFamilyPolicy: SingleStack
  ports:
  - {name: iris-predictor, port: 80, protocol: TCP, targetPort: 8080}
  selector: {app: isvc.iris-predictor}
  sessionAffinity: None
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  annotations: {serving.kserve.io/deploymentMode: Standard}
  creationTimestamp: '2027-01-09T14:17:20Z'
  generation: 1
  name: iris
  namespace: demo
  ownerReferences:
  - {apiVersion: serving.kserve.io/v1beta1, blockOwnerDeletion: true, controller: true, kind: InferenceService, name: iris, uid: cae8e1c9-792f-4029-b191-88b30cea19bd}
  uid: 62504dad-fc46-487f-9d9e-5ff49b79652d
spec:
  hostnames: [iris-demo.example.com]
  parentRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: kserve-ingress-gateway, namespace: kserve}
  rules:
  - backendRefs:
    - {group: '', kind: Service, name: iris-predictor, namespace: demo, port: 80, weight: 70}
    - {group: '', kind: Service, name: iris-blue-predictor, namespace: demo, port: 80, weight: 30}
    filters:
    - requestHeaderModifier:
        set:
        - {name: KServe-Isvc-Name, value: iris}
        - {name: KServe-Isvc-Namespace, value: demo}
      type: RequestHeaderModifier
    matches:
    - path: {type: RegularExpression, value: ^/.*$}
    timeouts: {request: 60s}
status:
  parents:
  - conditions:
    - {lastTransitionTime: '2027-01-09T14:17:20Z', message: Route is accepted, observedGeneration: 1, reason: Accepted, status: 'True', type: Accepted}
    - {lastTransitionTime: '2027-01-09T14:17:20Z', message: Resolved all the Object references for the Route, observedGeneration: 1, reason: ResolvedRefs, status: 'True',
      type: ResolvedRefs}
    controllerName: gateway.envoyproxy.io/gatewayclass-controller
    parentRef: {group: gateway.networking.k8s.io, kind: Gateway, name: kserve-ingress-gateway, namespace: kserve}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  annotations: {serving.kserve.io/deploymentMode: Standard}
  creationTimestamp: '2027-01-09T14:17:20Z'
  generation: 1
  name: iris-predictor
  namespace: demo
  ownerReferences:
  - {apiVersion: serving.kserve.io/v1beta1, blockOwnerDeletion: true, controller: true, kind: InferenceService, name: iris, uid: cae8e1c9-792f-4029-b191-88b30cea19bd}
  uid: ddd794bf-c911-45c7-8909-57f440b78e00
spec:
  hostnames: [iris-predictor-demo.example.com]
  parentRefs:
  - {group: gateway.networking.k8s.io, kind: Gateway, name: kserve-ingress-gateway, namespace: kserve}
  rules:
  - backendRefs:
    - {group: '', kind: Service, name: iris-predictor, namespace: demo, port: 80, weight: 70}
    - {group: '', kind: Service, name: iris-blue-predictor, namespace: demo, port: 80, weight: 30}
    filters:
    - requestHeaderModifier:
        set:
        - {name: KServe-Isvc-Name, value: iris}
        - {name: KServe-Isvc-Namespace, value: demo}
      type: RequestHeaderModifier
    matches:
    - path: {type: RegularExpression, value: ^/.*$}
    timeouts: {request: 60s}
status:
  parents:
  - conditions:
    - {lastTransitionTime: '2027-01-09T14:17:20Z', message: Route is accepted, observedGeneration: 1, reason: Accepted, status: 'True', type: Accepted}
    - {lastTransitionTime: '2027-01-09T14:17:20Z', message: Resolved all the Object references for the Route, observedGeneration: 1, reason: ResolvedRefs, status: 'True',
      type: ResolvedRefs}
    controllerName: gateway.envoyproxy.io/gatewayclass-controller
    parentRef: {group: gateway.networking.k8s.io, kind: Gateway, name: kserve-ingress-gateway, namespace: kserve}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {creationTimestamp: '2027-01-09T14:15:49Z', generation: 1, name: kserve-ingress-gateway, namespace: kserve, uid: b9aae196-dcd2-4d24-82f3-5c5ac28b7800}
spec:
  gatewayClassName: eg
  listeners:
  - allowedRoutes:
      namespaces: {from: All}
    name: http
    port: 80
    protocol: HTTP
status:
  addresses:
  - {type: IPAddress, value: 10.96.0.100}
  conditions:
  - {lastTransitionTime: '2027-01-09T14:17:20Z', message: The Gateway has been scheduled by Envoy Gateway, observedGeneration: 1, reason: Accepted, status: 'True',
    type: Accepted}
  - {lastTransitionTime: '2027-01-09T14:17:20Z', message: 'Address assigned to the Gateway, 1/1 envoy replicas available', observedGeneration: 1, reason: Programmed,
    status: 'True', type: Programmed}
  listeners:
  - attachedRoutes: 2
    conditions:
    - {lastTransitionTime: '2027-01-09T14:17:20Z', message: Sending translated listener configuration to the data plane, observedGeneration: 1, reason: Programmed,
      status: 'True', type: Programmed}
    - {lastTransitionTime: '2027-01-09T14:17:20Z', message: Listener has been successfully translated, observedGeneration: 1, reason: Accepted, status: 'True', type: Accepted}
    - {lastTransitionTime: '2027-01-09T14:17:20Z', message: Listener references have been resolved, observedGeneration: 1, reason: ResolvedRefs, status: 'True', type: ResolvedRefs}
    name: http
    supportedKinds:
    - {group: gateway.networking.k8s.io, kind: HTTPRoute}
    - {group: gateway.networking.k8s.io, kind: GRPCRoute}
---
apiVersion: v1
data: {inferenceService: '{}', deploy: '{"defaultDeploymentMode": "Standard"}', ingress: '{"enableGatewayApi": true, "kserveIngressGateway": "kserve/kserve-ingress-gateway", "ingressGateway":
    "knative-serving/knative-ingress-gateway", "localGateway": "knative-serving/knative-local-gateway", "localGatewayService": "knative-local-gateway.istio-system.svc.cluster.local",
    "ingressDomain": "example.com", "ingressClassName": "istio", "domainTemplate": "{{ .Name }}-{{ .Namespace }}.{{ .IngressDomain }}", "urlScheme": "http", "disableIstioVirtualHost":
    false, "disableIngressCreation": false, "disableHTTPRouteTimeout": false}'}
kind: ConfigMap
metadata: {creationTimestamp: '2027-01-09T14:16:24Z', name: inferenceservice-config, namespace: kserve, uid: ba217910-e1df-491d-8c70-ef5143d6dedd}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations: {deployment.kubernetes.io/revision: '1'}
  creationTimestamp: '2027-01-09T14:16:29Z'
  generation: 1
  labels: {app.kubernetes.io/component: kserve, app.kubernetes.io/name: kserve, control-plane: kserve-controller-manager, controller-tools.k8s.io: '1.0'}
  name: kserve-controller-manager
  namespace: kserve
  uid: 4d23dd3d-d159-4c31-ad9e-a448a9ba85fd
spec:
  progressDeadlineSeconds: 600
  replicas: 1
  revisionHistoryLimit: 10
  selector:
    matchLabels: {control-plane: kserve-controller-manager, controller-tools.k8s.io: '1.0'}
  strategy:
    rollingUpdate: {maxSurge: 25%, maxUnavailable: 25%}
    type: RollingUpdate
  template:
    metadata:
      annotations: {kubectl.kubernetes.io/default-container: manager}
      labels: {app.kubernetes.io/name: kserve-controller-manager, control-plane: kserve-controller-manager, controller-tools.k8s.io: '1.0'}
    spec:
      containers:
      - {image: 'kserve/kserve-controller:v0.21.0', name: manager}
status:
  availableReplicas: 1
  conditions:
  - {lastTransitionTime: '2027-01-09T14:16:36Z', lastUpdateTime: '2027-01-09T14:16:36Z', message: Deployment has minimum availability., reason: MinimumReplicasAvailable,
    status: 'True', type: Available}
  - {lastTransitionTime: '2027-01-09T14:16:29Z', lastUpdateTime: '2027-01-09T14:16:36Z', message: ReplicaSet "kserve-controller-manager-7cf46c78c8" has successfully
      progressed., reason: NewReplicaSetAvailable, status: 'True', type: Progressing}
  observedGeneration: 1
  readyReplicas: 1
  replicas: 1
  updatedReplicas: 1
