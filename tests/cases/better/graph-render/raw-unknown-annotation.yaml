reason: |
  Q45: the mode is decided once; an annotation that names none is ignored, with a finding.
expected: |
  apiVersion: v1
  kind: Service
  metadata:
    name: d-ig
    namespace: default
    labels:
      serving.kserve.io/inferencegraph: d-ig
      app: isvc.d-ig
    annotations:
      serving.kserve.io/deploymentMode: Foo
  spec:
    selector:
      app: isvc.d-ig
    ports:
    - name: d-ig
      protocol: TCP
      port: 80
      targetPort: 8080
  ---
  apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: d-ig
    namespace: default
    labels:
      serving.kserve.io/inferencegraph: d-ig
      app: isvc.d-ig
    annotations:
      serving.kserve.io/deploymentMode: Foo
  spec:
    selector:
      matchLabels:
        app: isvc.d-ig
    strategy:
      type: RollingUpdate
      rollingUpdate:
        maxUnavailable: 25%
        maxSurge: 25%
    revisionHistoryLimit: 10
    progressDeadlineSeconds: 600
    template:
      metadata:
        name: d-ig
        namespace: default
        labels:
          serving.kserve.io/inferencegraph: d-ig
          app: isvc.d-ig
        annotations:
          serving.kserve.io/deploymentMode: Foo
      spec:
        containers:
        - name: d-ig
          image: kserve/router:v0.10.0
          imagePullPolicy: IfNotPresent
          args:
          - --graph-json
          - '{"nodes":{"root":{"routerType":"Sequence","steps":[{"serviceUrl":"http://someservice.example.com"}]}},"resources":{}}'
          env:
          - name: PROPAGATE_HEADERS
            value: Authorization,Intuit_tid
          resources:
            limits:
              cpu: 100m
              memory: 500Mi
            requests:
              cpu: 100m
              memory: 100Mi
          readinessProbe:
            httpGet:
              path: /readyz
              port: 8080
              scheme: HTTP
            initialDelaySeconds: 5
            timeoutSeconds: 2
            periodSeconds: 5
            successThreshold: 1
            failureThreshold: 3
          securityContext:
            privileged: false
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            seccompProfile: {type: RuntimeDefault}
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        automountServiceAccountToken: false
        dnsPolicy: ClusterFirst
        restartPolicy: Always
        terminationGracePeriodSeconds: 30
        securityContext: {}
        schedulerName: default-scheduler
  ---
  apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  metadata:
    name: d-ig
    namespace: default
    labels:
      serving.kserve.io/inferencegraph: d-ig
      app: isvc.d-ig
    annotations:
      serving.kserve.io/deploymentMode: Foo
  spec:
    scaleTargetRef:
      apiVersion: apps/v1
      kind: Deployment
      name: d-ig
    minReplicas: 1
    maxReplicas: 1
    metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: 80
    behavior: {}
