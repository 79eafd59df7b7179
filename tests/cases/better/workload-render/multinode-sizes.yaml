reason: |
  Q6: the objects are the same, and are not recreated.
expected: |
  apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: pvc://claim/m
      serving.kserve.io/autoscalerClass: none
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-predictor
      component: predictor
      isvc.generation: '1'
      serving.kserve.io/inferenceservice: foo
    name: foo-predictor
    namespace: default
  spec:
    progressDeadlineSeconds: 600
    revisionHistoryLimit: 10
    selector:
      matchLabels:
        app: isvc.foo-predictor
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 25%
      type: RollingUpdate
    template:
      metadata:
        annotations:
          internal.serving.kserve.io/storage-initializer-sourceuri: pvc://claim/m
          serving.kserve.io/autoscalerClass: none
          serving.kserve.io/deploymentMode: Standard
        labels:
          app: isvc.foo-predictor
          component: predictor
          isvc.generation: '1'
          serving.kserve.io/inferenceservice: foo
        name: foo-predictor
        namespace: default
      spec:
        containers:
        - args:
          - head
          env:
          - name: INFERENCE_SERVICE_NAME
            value: foo
          - name: PIPELINE_PARALLEL_SIZE
            value: '3'
          - name: TENSOR_PARALLEL_SIZE
            value: '4'
          - name: RAY_NODE_COUNT
            value: '3'
          - name: REQUEST_GPU_COUNT
            value: '4'
          - name: MODEL_NAME
            value: foo
          - name: MODEL_DIR
            value: /mnt/models
          image: example/server:1
          imagePullPolicy: IfNotPresent
          name: kserve-container
          ports:
          - containerPort: 8080
            name: http1
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            periodSeconds: 10
            successThreshold: 1
            tcpSocket:
              port: 8080
            timeoutSeconds: 1
          resources:
            limits:
              nvidia.com/gpu: '4'
            requests:
              nvidia.com/gpu: '4'
  ---
  apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: pvc://claim/m
      serving.kserve.io/autoscalerClass: none
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-predictor-worker
      component: predictor
      isvc.generation: '1'
      serving.kserve.io/inferenceservice: foo
    name: foo-predictor-worker
    namespace: default
  spec:
    progressDeadlineSeconds: 600
    replicas: 2
    revisionHistoryLimit: 10
    selector:
      matchLabels:
        app: isvc.foo-predictor-worker
    strategy:
      rollingUpdate:
        maxSurge: 100%
        maxUnavailable: 0%
      type: RollingUpdate
    template:
      metadata:
        annotations:
          internal.serving.kserve.io/storage-initializer-sourceuri: pvc://claim/m
          serving.kserve.io/autoscalerClass: none
          serving.kserve.io/deploymentMode: Standard
        labels:
          app: isvc.foo-predictor-worker
          component: predictor
          isvc.generation: '1'
          serving.kserve.io/inferenceservice: foo
        name: foo-predictor-worker
        namespace: default
      spec:
        containers:
        - args:
          - worker
          env:
          - name: RAY_NODE_COUNT
            value: '3'
          - name: REQUEST_GPU_COUNT
            value: '4'
          - name: PIPELINE_PARALLEL_SIZE
            value: '3'
          - name: TENSOR_PARALLEL_SIZE
            value: '4'
          - name: ISVC_NAME
            value: foo
          - name: HEAD_SVC
            value: foo-head-1
          - name: WORKER_SVC
            value: foo-workers-1
          image: example/server:1
          imagePullPolicy: IfNotPresent
          name: worker-container
          resources:
            limits:
              cpu: '1'
              nvidia.com/gpu: '4'
            requests:
              nvidia.com/gpu: '4'
  ---
  apiVersion: v1
  kind: Service
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: pvc://claim/m
      serving.kserve.io/autoscalerClass: none
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-predictor
      component: predictor
      isvc.generation: '1'
      multinode/role: head
      serving.kserve.io/inferenceservice: foo
    name: foo-head-1
    namespace: default
  spec:
    clusterIP: None
    publishNotReadyAddresses: true
    selector:
      app: isvc.foo-predictor
      isvc.generation: '1'
  ---
  apiVersion: v1
  kind: Service
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: pvc://claim/m
      serving.kserve.io/autoscalerClass: none
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-predictor
      component: predictor
      isvc.generation: '1'
      serving.kserve.io/inferenceservice: foo
    name: foo-predictor
    namespace: default
  spec:
    ports:
    - name: http1
      port: 80
      protocol: TCP
      targetPort: 8080
    selector:
      app: isvc.foo-predictor
  ---
  apiVersion: v1
  kind: Service
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: pvc://claim/m
      serving.kserve.io/autoscalerClass: none
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-predictor
      component: predictor
      isvc.generation: '1'
      multinode/role: worker
      serving.kserve.io/inferenceservice: foo
    name: foo-workers-1
    namespace: default
  spec:
    clusterIP: None
    publishNotReadyAddresses: true
    selector:
      app: isvc.foo-predictor-worker
      isvc.generation: '1'
