apiVersion: v1
kind: List
items:
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:15Z'
    generation: 2
    labels:
      app: failing-00001
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/deployment-hash: 1gq4niz
      serving.knative.dev/revision: failing-00001
      serving.knative.dev/revisionUID: f0c41ed4-e51b-4f08-bdad-b5a52fcd1a82
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00001-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: failing-00001
      uid: f0c41ed4-e51b-4f08-bdad-b5a52fcd1a82
    resourceVersion: '3625'
    uid: 0211af58-68bf-4890-a2e1-ade25f7ab15a
  spec:
    progressDeadlineSeconds: 15
    replicas: 0
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: f0c41ed4-e51b-4f08-bdad-b5a52fcd1a82
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
          serving.knative.dev/progress-deadline: 15s
        labels:
          app: failing-00001
          serving.knative.dev/configuration: failing
          serving.knative.dev/configurationGeneration: '1'
          serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
          serving.knative.dev/revision: failing-00001
          serving.knative.dev/revisionUID: f0c41ed4-e51b-4f08-bdad-b5a52fcd1a82
          serving.knative.dev/service: failing
          serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: failing-00001
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: V
            value: '1'
          - name: PORT
            value: '8080'
          - name: K_REVISION
            value: failing-00001
          - name: K_CONFIGURATION
            value: failing
          - name: K_SERVICE
            value: failing
          image: dev.local/app:v1
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 8080
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
            value: failing
          - name: SERVING_CONFIGURATION
            value: failing
          - name: SERVING_REVISION
            value: failing-00001
          - name: QUEUE_SERVING_PORT
            value: '8012'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '8080'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":8080,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8012
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8012
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:17Z'
      lastUpdateTime: '2026-11-30T03:58:17Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    - lastTransitionTime: '2026-11-30T03:58:16Z'
      lastUpdateTime: '2026-11-30T03:58:17Z'
      message: ReplicaSet "failing-00001-deployment-744cc969d7" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    observedGeneration: 2
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
      serving.knative.dev/progress-deadline: 15s
    creationTimestamp: '2026-11-30T03:58:35Z'
    generation: 2
    labels:
      app: failing-00002
      serving.knative.dev/configuration: failing
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
      serving.knative.dev/deployment-hash: 1ejxpje
      serving.knative.dev/revision: failing-00002
      serving.knative.dev/revisionUID: 8c26a251-8a48-4806-ab17-3f026fa0b317
      serving.knative.dev/service: failing
      serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
    name: failing-00002-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: failing-00002
      uid: 8c26a251-8a48-4806-ab17-3f026fa0b317
    resourceVersion: '4805'
    uid: 73bfdca3-149f-4960-991c-41cb67d3aaf0
  spec:
    progressDeadlineSeconds: 15
    replicas: 0
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: 8c26a251-8a48-4806-ab17-3f026fa0b317
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
          serving.knative.dev/progress-deadline: 15s
        labels:
          app: failing-00002
          serving.knative.dev/configuration: failing
          serving.knative.dev/configurationGeneration: '2'
          serving.knative.dev/configurationUID: 098e03f3-a24e-4474-9af3-52e15b9dd52c
          serving.knative.dev/revision: failing-00002
          serving.knative.dev/revisionUID: 8c26a251-8a48-4806-ab17-3f026fa0b317
          serving.knative.dev/service: failing
          serving.knative.dev/serviceUID: 499605b5-2c6f-4e12-9db6-c5068a28146d
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: failing-00002
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: V
            value: '2'
          - name: PORT
            value: '8080'
          - name: K_REVISION
            value: failing-00002
          - name: K_CONFIGURATION
            value: failing
          - name: K_SERVICE
            value: failing
          image: dev.local/broken:v2
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 8080
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
            value: failing
          - name: SERVING_CONFIGURATION
            value: failing
          - name: SERVING_REVISION
            value: failing-00002
          - name: QUEUE_SERVING_PORT
            value: '8012'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '8080'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":8080,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8012
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8012
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:59:21Z'
      lastUpdateTime: '2026-11-30T03:59:21Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    - lastTransitionTime: '2026-11-30T03:59:21Z'
      lastUpdateTime: '2026-11-30T03:59:21Z'
      message: ReplicaSet "failing-00002-deployment-7687cc5595" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    observedGeneration: 2
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:02Z'
    generation: 2
    labels:
      app: grpc-00001
      serving.knative.dev/configuration: grpc
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 02247fe2-b719-4c28-b345-db860d0e314f
      serving.knative.dev/deployment-hash: xu3gza
      serving.knative.dev/revision: grpc-00001
      serving.knative.dev/revisionUID: e0729054-1d75-48a0-811a-e58be266ca34
      serving.knative.dev/service: grpc
      serving.knative.dev/serviceUID: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
    name: grpc-00001-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: grpc-00001
      uid: e0729054-1d75-48a0-811a-e58be266ca34
    resourceVersion: '2630'
    uid: 7d9f1e7d-52ab-4b31-82bd-bbb031e4f206
  spec:
    progressDeadlineSeconds: 600
    replicas: 0
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: e0729054-1d75-48a0-811a-e58be266ca34
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
        labels:
          app: grpc-00001
          serving.knative.dev/configuration: grpc
          serving.knative.dev/configurationGeneration: '1'
          serving.knative.dev/configurationUID: 02247fe2-b719-4c28-b345-db860d0e314f
          serving.knative.dev/revision: grpc-00001
          serving.knative.dev/revisionUID: e0729054-1d75-48a0-811a-e58be266ca34
          serving.knative.dev/service: grpc
          serving.knative.dev/serviceUID: 3570bd9d-6a9a-4aeb-957f-0893c60b374d
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: grpc-00001
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: V
            value: '1'
          - name: PORT
            value: '9000'
          - name: K_REVISION
            value: grpc-00001
          - name: K_CONFIGURATION
            value: grpc
          - name: K_SERVICE
            value: grpc
          image: dev.local/app:v1
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 9000
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
            value: grpc
          - name: SERVING_CONFIGURATION
            value: grpc
          - name: SERVING_REVISION
            value: grpc-00001
          - name: QUEUE_SERVING_PORT
            value: '8013'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '9000'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":9000,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8013
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8013
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:03Z'
      lastUpdateTime: '2026-11-30T03:58:03Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    - lastTransitionTime: '2026-11-30T03:58:02Z'
      lastUpdateTime: '2026-11-30T03:58:03Z'
      message: ReplicaSet "grpc-00001-deployment-5fd49f7bdb" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    observedGeneration: 2
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:04Z'
    generation: 2
    labels:
      app: rolling-00001
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/deployment-hash: xd4cb9
      serving.knative.dev/revision: rolling-00001
      serving.knative.dev/revisionUID: 84c646b4-70b5-410e-8d30-1fda9cc8dfd5
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00001-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: rolling-00001
      uid: 84c646b4-70b5-410e-8d30-1fda9cc8dfd5
    resourceVersion: '2747'
    uid: 343df775-3bb5-41db-be55-1a2025448e07
  spec:
    progressDeadlineSeconds: 600
    replicas: 0
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: 84c646b4-70b5-410e-8d30-1fda9cc8dfd5
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
        labels:
          app: rolling-00001
          serving.knative.dev/configuration: rolling
          serving.knative.dev/configurationGeneration: '1'
          serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
          serving.knative.dev/revision: rolling-00001
          serving.knative.dev/revisionUID: 84c646b4-70b5-410e-8d30-1fda9cc8dfd5
          serving.knative.dev/service: rolling
          serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: rolling-00001
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: V
            value: '1'
          - name: PORT
            value: '8080'
          - name: K_REVISION
            value: rolling-00001
          - name: K_CONFIGURATION
            value: rolling
          - name: K_SERVICE
            value: rolling
          image: dev.local/app:v1
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 8080
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
            value: rolling
          - name: SERVING_CONFIGURATION
            value: rolling
          - name: SERVING_REVISION
            value: rolling-00001
          - name: QUEUE_SERVING_PORT
            value: '8012'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '8080'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":8080,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8012
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8012
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:05Z'
      lastUpdateTime: '2026-11-30T03:58:05Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    - lastTransitionTime: '2026-11-30T03:58:04Z'
      lastUpdateTime: '2026-11-30T03:58:05Z'
      message: ReplicaSet "rolling-00001-deployment-56f94d669d" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    observedGeneration: 2
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:48Z'
    generation: 2
    labels:
      app: rolling-00002
      serving.knative.dev/configuration: rolling
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
      serving.knative.dev/deployment-hash: 9cpaa5
      serving.knative.dev/revision: rolling-00002
      serving.knative.dev/revisionUID: 28c7a532-8cfb-49f0-8407-f169086db66b
      serving.knative.dev/service: rolling
      serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
    name: rolling-00002-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: rolling-00002
      uid: 28c7a532-8cfb-49f0-8407-f169086db66b
    resourceVersion: '4730'
    uid: 75872871-4638-4591-8de3-4eb3a373fbb8
  spec:
    progressDeadlineSeconds: 600
    replicas: 0
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: 28c7a532-8cfb-49f0-8407-f169086db66b
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
        labels:
          app: rolling-00002
          serving.knative.dev/configuration: rolling
          serving.knative.dev/configurationGeneration: '2'
          serving.knative.dev/configurationUID: bb2454e5-9aba-4f2d-bf8d-8abbe7f38754
          serving.knative.dev/revision: rolling-00002
          serving.knative.dev/revisionUID: 28c7a532-8cfb-49f0-8407-f169086db66b
          serving.knative.dev/service: rolling
          serving.knative.dev/serviceUID: c2d30c9b-04e2-4bb6-ad11-c24def2767e2
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: rolling-00002
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: V
            value: '2'
          - name: PORT
            value: '8080'
          - name: K_REVISION
            value: rolling-00002
          - name: K_CONFIGURATION
            value: rolling
          - name: K_SERVICE
            value: rolling
          image: dev.local/app:v1
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 8080
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
            value: rolling
          - name: SERVING_CONFIGURATION
            value: rolling
          - name: SERVING_REVISION
            value: rolling-00002
          - name: QUEUE_SERVING_PORT
            value: '8012'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '8080'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":8080,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8012
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8012
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      lastUpdateTime: '2026-11-30T03:58:48Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    - lastTransitionTime: '2026-11-30T03:58:48Z'
      lastUpdateTime: '2026-11-30T03:58:48Z'
      message: ReplicaSet "rolling-00002-deployment-86788b697f" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    observedGeneration: 2
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:00Z'
    generation: 2
    labels:
      app: split-v1
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/deployment-hash: 4smuta
      serving.knative.dev/revision: split-v1
      serving.knative.dev/revisionUID: dc28003f-eeb3-47d8-9709-0e34ff777c18
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v1-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: split-v1
      uid: dc28003f-eeb3-47d8-9709-0e34ff777c18
    resourceVersion: '2373'
    uid: 81f1dc16-48ad-4731-a673-c81ee47869b1
  spec:
    progressDeadlineSeconds: 600
    replicas: 0
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: dc28003f-eeb3-47d8-9709-0e34ff777c18
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
        labels:
          app: split-v1
          serving.knative.dev/configuration: split
          serving.knative.dev/configurationGeneration: '1'
          serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
          serving.knative.dev/revision: split-v1
          serving.knative.dev/revisionUID: dc28003f-eeb3-47d8-9709-0e34ff777c18
          serving.knative.dev/service: split
          serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: split-v1
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: V
            value: '1'
          - name: PORT
            value: '8080'
          - name: K_REVISION
            value: split-v1
          - name: K_CONFIGURATION
            value: split
          - name: K_SERVICE
            value: split
          image: dev.local/app:v1
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 8080
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
            value: split
          - name: SERVING_CONFIGURATION
            value: split
          - name: SERVING_REVISION
            value: split-v1
          - name: QUEUE_SERVING_PORT
            value: '8012'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '8080'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":8080,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8012
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8012
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:00Z'
      lastUpdateTime: '2026-11-30T03:58:00Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    - lastTransitionTime: '2026-11-30T03:58:00Z'
      lastUpdateTime: '2026-11-30T03:58:00Z'
      message: ReplicaSet "split-v1-deployment-64c6d99649" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    observedGeneration: 2
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:33Z'
    generation: 2
    labels:
      app: split-v2
      serving.knative.dev/configuration: split
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
      serving.knative.dev/deployment-hash: 179feei
      serving.knative.dev/revision: split-v2
      serving.knative.dev/revisionUID: 32e35ad4-6ccd-4050-922e-0be33646e81a
      serving.knative.dev/service: split
      serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
    name: split-v2-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: split-v2
      uid: 32e35ad4-6ccd-4050-922e-0be33646e81a
    resourceVersion: '4261'
    uid: c2160689-5b32-4f5a-afe9-f7f730b7a86c
  spec:
    progressDeadlineSeconds: 600
    replicas: 0
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: 32e35ad4-6ccd-4050-922e-0be33646e81a
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
        labels:
          app: split-v2
          serving.knative.dev/configuration: split
          serving.knative.dev/configurationGeneration: '2'
          serving.knative.dev/configurationUID: 84da06b5-c7a5-4424-b73c-f28e0dd60944
          serving.knative.dev/revision: split-v2
          serving.knative.dev/revisionUID: 32e35ad4-6ccd-4050-922e-0be33646e81a
          serving.knative.dev/service: split
          serving.knative.dev/serviceUID: afd9b2c0-d4fd-43a2-a21e-d23c7cc467e3
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: split-v2
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: V
            value: '2'
          - name: PORT
            value: '8080'
          - name: K_REVISION
            value: split-v2
          - name: K_CONFIGURATION
            value: split
          - name: K_SERVICE
            value: split
          image: dev.local/app:v1
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 8080
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
            value: split
          - name: SERVING_CONFIGURATION
            value: split
          - name: SERVING_REVISION
            value: split-v2
          - name: QUEUE_SERVING_PORT
            value: '8012'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '8080'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":8080,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8012
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8012
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:33Z'
      lastUpdateTime: '2026-11-30T03:58:33Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    - lastTransitionTime: '2026-11-30T03:58:33Z'
      lastUpdateTime: '2026-11-30T03:58:33Z'
      message: ReplicaSet "split-v2-deployment-f7c9f97c6" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    observedGeneration: 2
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:16Z'
    generation: 2
    labels:
      app: tag-local-00001
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/deployment-hash: s9es19
      serving.knative.dev/revision: tag-local-00001
      serving.knative.dev/revisionUID: 752980a0-524b-433f-83c2-a2ae0ead3be1
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00001-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: tag-local-00001
      uid: 752980a0-524b-433f-83c2-a2ae0ead3be1
    resourceVersion: '3900'
    uid: 2fe00565-ef48-49c9-83cc-aafeab2e70c6
  spec:
    progressDeadlineSeconds: 600
    replicas: 0
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: 752980a0-524b-433f-83c2-a2ae0ead3be1
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
        labels:
          app: tag-local-00001
          serving.knative.dev/configuration: tag-local
          serving.knative.dev/configurationGeneration: '1'
          serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
          serving.knative.dev/revision: tag-local-00001
          serving.knative.dev/revisionUID: 752980a0-524b-433f-83c2-a2ae0ead3be1
          serving.knative.dev/service: tag-local
          serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: tag-local-00001
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: V
            value: '1'
          - name: PORT
            value: '8080'
          - name: K_REVISION
            value: tag-local-00001
          - name: K_CONFIGURATION
            value: tag-local
          - name: K_SERVICE
            value: tag-local
          image: dev.local/app:v1
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 8080
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
            value: tag-local
          - name: SERVING_CONFIGURATION
            value: tag-local
          - name: SERVING_REVISION
            value: tag-local-00001
          - name: QUEUE_SERVING_PORT
            value: '8012'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '8080'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":8080,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8012
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8012
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:18Z'
      lastUpdateTime: '2026-11-30T03:58:18Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    - lastTransitionTime: '2026-11-30T03:58:16Z'
      lastUpdateTime: '2026-11-30T03:58:18Z'
      message: ReplicaSet "tag-local-00001-deployment-85b74988b7" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    observedGeneration: 2
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:35Z'
    generation: 2
    labels:
      app: tag-local-00002
      serving.knative.dev/configuration: tag-local
      serving.knative.dev/configurationGeneration: '2'
      serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
      serving.knative.dev/deployment-hash: t4gz25
      serving.knative.dev/revision: tag-local-00002
      serving.knative.dev/revisionUID: 32563bc4-c5c6-483b-9012-4b4161639b4e
      serving.knative.dev/service: tag-local
      serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
    name: tag-local-00002-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: tag-local-00002
      uid: 32563bc4-c5c6-483b-9012-4b4161639b4e
    resourceVersion: '4564'
    uid: 5b935d4d-586f-4189-a26c-f46387bf47ad
  spec:
    progressDeadlineSeconds: 600
    replicas: 0
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: 32563bc4-c5c6-483b-9012-4b4161639b4e
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
        labels:
          app: tag-local-00002
          serving.knative.dev/configuration: tag-local
          serving.knative.dev/configurationGeneration: '2'
          serving.knative.dev/configurationUID: cccea65a-dd79-4302-a300-cff57352a572
          serving.knative.dev/revision: tag-local-00002
          serving.knative.dev/revisionUID: 32563bc4-c5c6-483b-9012-4b4161639b4e
          serving.knative.dev/service: tag-local
          serving.knative.dev/serviceUID: b715d81e-3a90-4016-aa91-ef63426867c7
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: tag-local-00002
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: V
            value: '2'
          - name: PORT
            value: '8080'
          - name: K_REVISION
            value: tag-local-00002
          - name: K_CONFIGURATION
            value: tag-local
          - name: K_SERVICE
            value: tag-local
          image: dev.local/app:v1
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 8080
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
            value: tag-local
          - name: SERVING_CONFIGURATION
            value: tag-local
          - name: SERVING_REVISION
            value: tag-local-00002
          - name: QUEUE_SERVING_PORT
            value: '8012'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '8080'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":8080,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8012
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8012
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:36Z'
      lastUpdateTime: '2026-11-30T03:58:36Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    - lastTransitionTime: '2026-11-30T03:58:35Z'
      lastUpdateTime: '2026-11-30T03:58:36Z'
      message: ReplicaSet "tag-local-00002-deployment-7999759bf8" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    observedGeneration: 2
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:06Z'
    generation: 2
    labels:
      app: warm-00001
      serving.knative.dev/configuration: warm
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 354a5916-a8dc-4172-b044-2f742bdd42b8
      serving.knative.dev/deployment-hash: vowijv
      serving.knative.dev/revision: warm-00001
      serving.knative.dev/revisionUID: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
      serving.knative.dev/service: warm
      serving.knative.dev/serviceUID: 761d3d7d-087e-474d-921c-2719a1cb80ba
    name: warm-00001-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: warm-00001
      uid: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
    resourceVersion: '1577'
    uid: 5161e12f-ae0a-4b2a-9461-766543b5f8db
  spec:
    progressDeadlineSeconds: 600
    replicas: 2
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
        labels:
          app: warm-00001
          serving.knative.dev/configuration: warm
          serving.knative.dev/configurationGeneration: '1'
          serving.knative.dev/configurationUID: 354a5916-a8dc-4172-b044-2f742bdd42b8
          serving.knative.dev/revision: warm-00001
          serving.knative.dev/revisionUID: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
          serving.knative.dev/service: warm
          serving.knative.dev/serviceUID: 761d3d7d-087e-474d-921c-2719a1cb80ba
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: warm-00001
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: V
            value: '1'
          - name: PORT
            value: '8080'
          - name: K_REVISION
            value: warm-00001
          - name: K_CONFIGURATION
            value: warm
          - name: K_SERVICE
            value: warm
          image: dev.local/app:v1
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 8080
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
            value: warm
          - name: SERVING_CONFIGURATION
            value: warm
          - name: SERVING_REVISION
            value: warm-00001
          - name: QUEUE_SERVING_PORT
            value: '8012'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '8080'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":8080,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8012
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8012
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    availableReplicas: 2
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:06Z'
      lastUpdateTime: '2026-11-30T03:58:07Z'
      message: ReplicaSet "warm-00001-deployment-57f8fbc967" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    - lastTransitionTime: '2026-11-30T03:58:10Z'
      lastUpdateTime: '2026-11-30T03:58:10Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    observedGeneration: 2
    readyReplicas: 2
    replicas: 2
    terminatingReplicas: 0
    updatedReplicas: 2
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:14Z'
    generation: 2
    labels:
      app: web-a-00001
      serving.knative.dev/configuration: web-a
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d20390ea-b2d6-485e-9d0d-31205bd456bd
      serving.knative.dev/deployment-hash: 1ps15l3
      serving.knative.dev/revision: web-a-00001
      serving.knative.dev/revisionUID: 5cd51559-3b98-4274-b147-d1b4b25488a6
    name: web-a-00001-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: web-a-00001
      uid: 5cd51559-3b98-4274-b147-d1b4b25488a6
    resourceVersion: '2943'
    uid: 2329ce22-306c-4411-89ec-3f34c029d82a
  spec:
    progressDeadlineSeconds: 600
    replicas: 0
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: 5cd51559-3b98-4274-b147-d1b4b25488a6
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
        labels:
          app: web-a-00001
          serving.knative.dev/configuration: web-a
          serving.knative.dev/configurationGeneration: '1'
          serving.knative.dev/configurationUID: d20390ea-b2d6-485e-9d0d-31205bd456bd
          serving.knative.dev/revision: web-a-00001
          serving.knative.dev/revisionUID: 5cd51559-3b98-4274-b147-d1b4b25488a6
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: web-a-00001
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: PORT
            value: '8080'
          - name: K_REVISION
            value: web-a-00001
          - name: K_CONFIGURATION
            value: web-a
          - name: K_SERVICE
          image: dev.local/app:v1
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 8080
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
          - name: SERVING_CONFIGURATION
            value: web-a
          - name: SERVING_REVISION
            value: web-a-00001
          - name: QUEUE_SERVING_PORT
            value: '8012'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '8080'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":8080,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8012
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8012
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:15Z'
      lastUpdateTime: '2026-11-30T03:58:15Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    - lastTransitionTime: '2026-11-30T03:58:14Z'
      lastUpdateTime: '2026-11-30T03:58:15Z'
      message: ReplicaSet "web-a-00001-deployment-586896d898" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    observedGeneration: 2
    terminatingReplicas: 0
- apiVersion: apps/v1
  kind: Deployment
  metadata:
    annotations:
      deployment.kubernetes.io/revision: '1'
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:15Z'
    generation: 2
    labels:
      app: web-b-00001
      serving.knative.dev/configuration: web-b
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: d7d718d7-4c41-4b4b-a3f7-8ff8aa7e870f
      serving.knative.dev/deployment-hash: szcrms
      serving.knative.dev/revision: web-b-00001
      serving.knative.dev/revisionUID: aff3f6a0-1d69-444e-bc23-efe414b0ee64
    name: web-b-00001-deployment
    namespace: shop
    ownerReferences:
    - apiVersion: serving.knative.dev/v1
      blockOwnerDeletion: true
      controller: true
      kind: Revision
      name: web-b-00001
      uid: aff3f6a0-1d69-444e-bc23-efe414b0ee64
    resourceVersion: '3675'
    uid: fd55b83a-dfd9-42a9-8d46-d8943c473d34
  spec:
    progressDeadlineSeconds: 600
    replicas: 0
    revisionHistoryLimit: 0
    selector:
      matchLabels:
        serving.knative.dev/revisionUID: aff3f6a0-1d69-444e-bc23-efe414b0ee64
    strategy:
      rollingUpdate:
        maxSurge: 25%
        maxUnavailable: 0
      type: RollingUpdate
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: user-container
          serving.knative.dev/creator: admin
        labels:
          app: web-b-00001
          serving.knative.dev/configuration: web-b
          serving.knative.dev/configurationGeneration: '1'
          serving.knative.dev/configurationUID: d7d718d7-4c41-4b4b-a3f7-8ff8aa7e870f
          serving.knative.dev/revision: web-b-00001
          serving.knative.dev/revisionUID: aff3f6a0-1d69-444e-bc23-efe414b0ee64
      spec:
        affinity:
          podAntiAffinity:
            preferredDuringSchedulingIgnoredDuringExecution:
            - podAffinityTerm:
                labelSelector:
                  matchLabels:
                    serving.knative.dev/revision: web-b-00001
                topologyKey: kubernetes.io/hostname
              weight: 100
        containers:
        - env:
          - name: PORT
            value: '8080'
          - name: K_REVISION
            value: web-b-00001
          - name: K_CONFIGURATION
            value: web-b
          - name: K_SERVICE
          image: dev.local/app:v1
          imagePullPolicy: IfNotPresent
          lifecycle:
            preStop:
              httpGet:
                path: /wait-for-drain
                port: 8022
                scheme: HTTP
          name: user-container
          ports:
          - containerPort: 8080
            name: user-port
            protocol: TCP
          resources: {}
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: FallbackToLogsOnError
        - env:
          - name: SERVING_NAMESPACE
            value: shop
          - name: SERVING_SERVICE
          - name: SERVING_CONFIGURATION
            value: web-b
          - name: SERVING_REVISION
            value: web-b-00001
          - name: QUEUE_SERVING_PORT
            value: '8012'
          - name: QUEUE_SERVING_TLS_PORT
            value: '8112'
          - name: CONTAINER_CONCURRENCY
            value: '0'
          - name: REVISION_TIMEOUT_SECONDS
            value: '300'
          - name: REVISION_RESPONSE_START_TIMEOUT_SECONDS
            value: '0'
          - name: REVISION_IDLE_TIMEOUT_SECONDS
            value: '0'
          - name: SERVING_POD
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: metadata.name
          - name: SERVING_POD_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: SERVING_LOGGING_CONFIG
          - name: SERVING_LOGGING_LEVEL
          - name: USER_PORT
            value: '8080'
          - name: SYSTEM_NAMESPACE
            value: knative-serving
          - name: SERVING_READINESS_PROBE
            value: '{"tcpSocket":{"port":8080,"host":"127.0.0.1"},"successThreshold":1}'
          - name: HOST_IP
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.hostIP
          - name: ENABLE_HTTP2_AUTO_DETECTION
            value: 'false'
          - name: ENABLE_HTTP_FULL_DUPLEX
            value: 'false'
          - name: ROOT_CA
          - name: QUEUE_PROXY_TLS_MIN_VERSION
          - name: QUEUE_PROXY_TLS_MAX_VERSION
          - name: QUEUE_PROXY_TLS_CIPHER_SUITES
          - name: QUEUE_PROXY_TLS_CURVE_PREFERENCES
          - name: ENABLE_MULTI_CONTAINER_PROBES
            value: 'false'
          - name: OBSERVABILITY_CONFIG
            value: '{"tracing":{"protocol":"none"},"metrics":{"protocol":"none"},"runtime":{"profiling":"disabled","exportInterval":15000000000},"requestMetrics":{"protocol":"none"},"requestLogTemplate":"{\"httpRequest\":
              {\"requestMethod\": \"{{.Request.Method}}\", \"requestUrl\": \"{{js .Request.RequestURI}}\", \"requestSize\": \"{{.Request.ContentLength}}\", \"status\": {{.Response.Code}}, \"responseSize\":
              \"{{.Response.Size}}\", \"userAgent\": \"{{js .Request.UserAgent}}\", \"remoteIp\": \"{{js .Request.RemoteAddr}}\", \"serverIp\": \"{{.Revision.PodIP}}\", \"referer\": \"{{js .Request.Referer}}\",
              \"latency\": \"{{.Response.Latency}}s\", \"protocol\": \"{{.Request.Proto}}\"}, \"traceId\": \"{{.TraceID}}\"}"}'
          image: dev.local/queue:v1
          imagePullPolicy: IfNotPresent
          name: queue-proxy
          ports:
          - containerPort: 9090
            name: http-autometric
            protocol: TCP
          - containerPort: 9091
            name: http-usermetric
            protocol: TCP
          - containerPort: 8012
            name: queue-port
            protocol: TCP
          - containerPort: 8112
            name: https-port
            protocol: TCP
          readinessProbe:
            failureThreshold: 3
            httpGet:
              httpHeaders:
              - name: K-Network-Probe
                value: queue
              path: /
              port: 8012
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 1
          resources:
            requests:
              cpu: 25m
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            seccompProfile:
              type: RuntimeDefault
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext: {}
        terminationGracePeriodSeconds: 300
  status:
    conditions:
    - lastTransitionTime: '2026-11-30T03:58:16Z'
      lastUpdateTime: '2026-11-30T03:58:16Z'
      message: Deployment has minimum availability.
      reason: MinimumReplicasAvailable
      status: 'True'
      type: Available
    - lastTransitionTime: '2026-11-30T03:58:16Z'
      lastUpdateTime: '2026-11-30T03:58:16Z'
      message: ReplicaSet "web-b-00001-deployment-668bfc67cc" has successfully progressed.
      reason: NewReplicaSetAvailable
      status: 'True'
      type: Progressing
    observedGeneration: 2
    terminatingReplicas: 0
