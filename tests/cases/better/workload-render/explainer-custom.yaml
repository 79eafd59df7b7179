reason: |
  W13: --http_port is passed once.
expected: |
  apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-explainer
      component: explainer
      serving.kserve.io/inferenceservice: foo
    name: foo-explainer
    namespace: default
  spec:
    progressDeadlineSeconds: 600
    revisionHistoryLimit: 10
    selector:
      matchLabels:
        app: isvc.foo-explainer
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
          app: isvc.foo-explainer
          component: explainer
          serving.kserve.io/inferenceservice: foo
        name: foo-explainer
        namespace: default
      spec:
        containers:
        - args:
          - --http_port
          - '9000'
          - --model_name
          - foo
          - --predictor_host
          - foo-predictor.default
          image: example/server:1
          imagePullPolicy: IfNotPresent
          name: kserve-container
          readinessProbe:
            failureThreshold: 3
            periodSeconds: 10
            successThreshold: 1
            tcpSocket:
              port: 8080
            timeoutSeconds: 1
          resources: {}
  ---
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
          image: example/server:1
          imagePullPolicy: IfNotPresent
          name: kserve-container
          readinessProbe:
            failureThreshold: 3
            periodSeconds: 10
            successThreshold: 1
            tcpSocket:
              port: 8080
            timeoutSeconds: 1
          resources: {}
  ---
  apiVersion: v1
  kind: Service
  metadata:
    annotations:
      serving.kserve.io/deploymentMode: Standard
    labels:
      app: isvc.foo-explainer
      component: explainer
      serving.kserve.io/inferenceservice: foo
    name: foo-explainer
    namespace: default
  spec:
    ports:
    - name: foo-explainer
      port: 80
      protocol: TCP
      targetPort: 8080
    selector:
      app: isvc.foo-explainer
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
      app: isvc.foo-explainer
      component: explainer
      serving.kserve.io/inferenceservice: foo
    name: foo-explainer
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
      name: foo-explainer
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
