reason: |
  W20: the path in the claim is the subPath of its mount.
expected: |
  apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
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
          volumeMounts:
          - mountPath: /mnt/data
            name: mnt-data
            readOnly: true
            subPath: sub
          - mountPath: /mnt/models
            name: mnt-models
            readOnly: true
        initContainers:
        - args:
          - s3://b/m
          - /mnt/models
          env:
          - name: HF_HUB_ENABLE_HF_TRANSFER
            value: '1'
          - name: HF_XET_HIGH_PERFORMANCE
            value: '1'
          - name: HF_XET_NUM_CONCURRENT_RANGE_GETS
            value: '8'
          image: kserve/storage-initializer:latest
          name: storage-initializer
          resources:
            limits:
              cpu: '1'
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 100Mi
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
          - mountPath: /mnt/models
            name: mnt-models
        volumes:
        - name: mnt-data
          persistentVolumeClaim:
            claimName: claim
        - emptyDir: {}
          name: mnt-models
  ---
  apiVersion: v1
  kind: Service
  metadata:
    annotations:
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
