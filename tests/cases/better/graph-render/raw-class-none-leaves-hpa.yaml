reason: |
  IG-R5: the autoscaler goes. Of the Service only what is compared is looked at again.
expected: |
  apiVersion: v1
  kind: Service
  metadata:
    name: cls-ig
    namespace: default
    labels:
      serving.kserve.io/inferencegraph: cls-ig
      app: isvc.cls-ig
    annotations:
      serving.kserve.io/deploymentMode: Standard
  spec:
    selector:
      app: isvc.cls-ig
    ports:
    - name: cls-ig
      protocol: TCP
      port: 80
      targetPort: 8080
  ---
  apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: cls-ig
    namespace: default
    labels:
      serving.kserve.io/inferencegraph: cls-ig
      app: isvc.cls-ig
    annotations:
      serving.kserve.io/deploymentMode: Standard
      serving.kserve.io/autoscalerClass: none
  spec:
    replicas: 2
    selector:
      matchLabels:
        app: isvc.cls-ig
    strategy:
      type: RollingUpdate
      rollingUpdate:
        maxUnavailable: 25%
        maxSurge: 25%
    revisionHistoryLimit: 10
    progressDeadlineSeconds: 600
    template:
      metadata:
        name: cls-ig
        namespace: default
        labels:
          serving.kserve.io/inferencegraph: cls-ig
          app: isvc.cls-ig
        annotations:
          serving.kserve.io/deploymentMode: Standard
          serving.kserve.io/autoscalerClass: none
      spec:
        containers:
        - name: cls-ig
          image: kserve/router:v0.10.0
          imagePullPolicy: IfNotPresent
          args:
          - --graph-json
          - '{"nodes":{"root":{"routerType":"Sequence","steps":[{"serviceUrl":"http://someservice.example.com"}]}},"resources":{},"minReplicas":2}'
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
