reason: |
  W15, F7: the canary inherits the predictor's metrics and maximum, and the predictor keeps its minimum.
expected: |
  apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: s3://b/v2
      serving.kserve.io/autoscalerClass: keda
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-b-predictor
      component: predictor
      serving.kserve.io/inferenceservice: foo
    name: foo-b-predictor
    namespace: default
  spec:
    progressDeadlineSeconds: 600
    revisionHistoryLimit: 10
    selector:
      matchLabels:
        app: isvc.foo-b-predictor
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 25%
      type: RollingUpdate
    template:
      metadata:
        annotations:
          internal.serving.kserve.io/storage-initializer-sourceuri: s3://b/v2
          serving.kserve.io/autoscalerClass: keda
          serving.kserve.io/deploymentMode: Standard
        labels:
          app: isvc.foo-b-predictor
          component: predictor
          serving.kserve.io/inferenceservice: foo
        name: foo-b-predictor
        namespace: default
      spec:
        containers:
        - env:
          - name: INFERENCE_SERVICE_NAME
            value: foo
          image: example/rt:1
          imagePullPolicy: IfNotPresent
          name: kserve-container
          readinessProbe:
            failureThreshold: 3
            periodSeconds: 10
            successThreshold: 1
            tcpSocket:
              port: 8080
            timeoutSeconds: 1
  ---
  apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: s3://bucket/model
      serving.kserve.io/autoscalerClass: keda
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-predictor
      component: predictor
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
          internal.serving.kserve.io/storage-initializer-sourceuri: s3://bucket/model
          serving.kserve.io/autoscalerClass: keda
          serving.kserve.io/deploymentMode: Standard
        labels:
          app: isvc.foo-predictor
          component: predictor
          serving.kserve.io/inferenceservice: foo
        name: foo-predictor
        namespace: default
      spec:
        containers:
        - env:
          - name: INFERENCE_SERVICE_NAME
            value: foo
          image: example/rt:1
          imagePullPolicy: IfNotPresent
          name: kserve-container
          readinessProbe:
            failureThreshold: 3
            periodSeconds: 10
            successThreshold: 1
            tcpSocket:
              port: 8080
            timeoutSeconds: 1
  ---
  apiVersion: v1
  kind: Service
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: s3://b/v2
      serving.kserve.io/autoscalerClass: keda
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-b-predictor
      component: predictor
      serving.kserve.io/inferenceservice: foo
    name: foo-b-predictor
    namespace: default
  spec:
    ports:
    - name: foo-b-predictor
      port: 80
      protocol: TCP
      targetPort: 8080
    selector:
      app: isvc.foo-b-predictor
  ---
  apiVersion: v1
  kind: Service
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: s3://bucket/model
      serving.kserve.io/autoscalerClass: keda
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-predictor
      component: predictor
      serving.kserve.io/inferenceservice: foo
    name: foo-predictor
    namespace: default
  spec:
    ports:
    - name: foo-predictor
      port: 80
      protocol: TCP
      targetPort: 8080
    selector:
      app: isvc.foo-predictor
  ---
  apiVersion: keda.sh/v1alpha1
  kind: ScaledObject
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: s3://b/v2
      serving.kserve.io/autoscalerClass: keda
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-b-predictor
      component: predictor
      serving.kserve.io/inferenceservice: foo
    name: foo-b-predictor
    namespace: default
  spec:
    advanced:
      horizontalPodAutoscalerConfig:
        behavior:
          scaleDown:
            stabilizationWindowSeconds: 300
          scaleUp:
            stabilizationWindowSeconds: 0
      scalingModifiers: {}
    maxReplicaCount: 4
    minReplicaCount: 1
    scaleTargetRef:
      name: foo-b-predictor
    triggers:
    - metadata:
        value: '60'
      metricType: Utilization
      type: cpu
  ---
  apiVersion: keda.sh/v1alpha1
  kind: ScaledObject
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: s3://bucket/model
      serving.kserve.io/autoscalerClass: keda
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-predictor
      component: predictor
      serving.kserve.io/inferenceservice: foo
    name: foo-predictor
    namespace: default
  spec:
    advanced:
      horizontalPodAutoscalerConfig:
        behavior:
          scaleDown:
            stabilizationWindowSeconds: 300
          scaleUp:
            stabilizationWindowSeconds: 0
      scalingModifiers: {}
    maxReplicaCount: 4
    minReplicaCount: 2
    scaleTargetRef:
      name: foo-predictor
    triggers:
    - metadata:
        value: '60'
      metricType: Utilization
      type: cpu
