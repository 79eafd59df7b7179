reason: |
  W5: the service's handler replaces the runtime's.
expected: |
  apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: s3://bucket/model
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
          image: example/server:1
          imagePullPolicy: IfNotPresent
          name: kserve-container
          readinessProbe:
            failureThreshold: 9
            periodSeconds: 5
            tcpSocket:
              port: 8080
  ---
  apiVersion: v1
  kind: Service
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: s3://bucket/model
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
  apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  metadata:
    annotations:
      internal.serving.kserve.io/storage-initializer-sourceuri: s3://bucket/model
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-predictor
      component: predictor
      serving.kserve.io/inferenceservice: foo
    name: foo-predictor
    namespace: default
  spec:
    behavior: {}
    maxReplicas: 1
    metrics:
    - resource:
        name: cpu
        target:
          averageUtilization: 80
          type: Utilization
      type: Resource
    minReplicas: 1
    scaleTargetRef:
      apiVersion: apps/v1
      kind: Deployment
      name: foo-predictor
