reason: |
  IG-D6: the router takes the timeout of its graph as the deadline of a request, so the objects
  are the same; the route has the same limit.
expected: |
  apiVersion: v1
  kind: Service
  metadata:
    name: t-ig
    namespace: default
    labels:
      serving.kserve.io/inferencegraph: t-ig
      app: isvc.t-ig
    annotations:
      serving.kserve.io/deploymentMode: Standard
  spec:
    selector:
      app: isvc.t-ig
    ports:
    - name: t-ig
      protocol: TCP
      port: 80
      targetPort: 8080
  ---
  apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: t-ig
    namespace: default
    labels:
      serving.kserve.io/inferencegraph: t-ig
      app: isvc.t-ig
    annotations:
      serving.kserve.io/deploymentMode: Standard
  spec:
    selector:
      matchLabels:
        app: isvc.t-ig
    strategy:
      type: RollingUpdate
      rollingUpdate:
        maxUnavailable: 25%
        maxSurge: 25%
    revisionHistoryLimit: 10
    progressDeadlineSeconds: 600
    template:
      metadata:
        name: t-ig
        namespace: default
        labels:
          serving.kserve.io/inferencegraph: t-ig
          app: isvc.t-ig
        annotations:
          serving.kserve.io/deploymentMode: Standard
      spec:
        containers:
        - name: t-ig
          image: kserve/router:v0.10.0
          imagePullPolicy: IfNotPresent
          args:
          - --graph-json
          - '{"nodes":{"root":{"routerType":"Sequence","steps":[{"serviceUrl":"http://someservice.example.com"}]}},"resources":{},"timeout":120}'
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
    name: t-ig
    namespace: default
    labels:
      serving.kserve.io/inferencegraph: t-ig
      app: isvc.t-ig
    annotations:
      serving.kserve.io/deploymentMode: Standard
  spec:
    scaleTargetRef:
      apiVersion: apps/v1
      kind: Deployment
      name: t-ig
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
