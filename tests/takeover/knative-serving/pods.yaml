apiVersion: v1
kind: List
items:
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubectl.kubernetes.io/default-container: user-container
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:09Z'
    generateName: warm-00001-deployment-57f8fbc967-
    generation: 1
    labels:
      app: warm-00001
      pod-template-hash: 57f8fbc967
      serving.knative.dev/configuration: warm
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 354a5916-a8dc-4172-b044-2f742bdd42b8
      serving.knative.dev/revision: warm-00001
      serving.knative.dev/revisionUID: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
      serving.knative.dev/service: warm
      serving.knative.dev/serviceUID: 761d3d7d-087e-474d-921c-2719a1cb80ba
    name: warm-00001-deployment-57f8fbc967-jk6gg
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: warm-00001-deployment-57f8fbc967
      uid: f74476c0-a3d5-4c19-8312-f394ac769af6
    resourceVersion: '1568'
    uid: b093af69-f03d-418b-9293-2b05833cc648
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
    nodeName: bed-0
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 300
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: '2026-11-30T03:58:10Z'
      status: 'True'
      type: PodScheduled
    - lastProbeTime: null
      lastTransitionTime: '2026-11-30T03:58:10Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-11-30T03:58:10Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-11-30T03:58:10Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-11-30T03:58:10Z'
      status: 'True'
      type: Ready
    containerStatuses:
    - containerID: sim://warm-00001-deployment-57f8fbc967-jk6gg/user-container
      image: dev.local/app:v1
      imageID: dev.local/app:v1
      lastState: {}
      name: user-container
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-11-30T03:58:10Z'
    - containerID: sim://warm-00001-deployment-57f8fbc967-jk6gg/queue-proxy
      image: dev.local/queue:v1
      imageID: dev.local/queue:v1
      lastState: {}
      name: queue-proxy
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-11-30T03:58:10Z'
    hostIP: 10.244.0.1
    hostIPs:
    - ip: 10.244.0.1
    phase: Running
    podIP: 10.244.1.35
    podIPs:
    - ip: 10.244.1.35
    qosClass: Burstable
    startTime: '2026-11-30T03:58:10Z'
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubectl.kubernetes.io/default-container: user-container
      serving.knative.dev/creator: admin
    creationTimestamp: '2026-11-30T03:58:06Z'
    generateName: warm-00001-deployment-57f8fbc967-
    generation: 1
    labels:
      app: warm-00001
      pod-template-hash: 57f8fbc967
      serving.knative.dev/configuration: warm
      serving.knative.dev/configurationGeneration: '1'
      serving.knative.dev/configurationUID: 354a5916-a8dc-4172-b044-2f742bdd42b8
      serving.knative.dev/revision: warm-00001
      serving.knative.dev/revisionUID: f2f50eff-f91a-4695-93f2-f0c2e77c10cd
      serving.knative.dev/service: warm
      serving.knative.dev/serviceUID: 761d3d7d-087e-474d-921c-2719a1cb80ba
    name: warm-00001-deployment-57f8fbc967-sh2qq
    namespace: shop
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: ReplicaSet
      name: warm-00001-deployment-57f8fbc967
      uid: f74476c0-a3d5-4c19-8312-f394ac769af6
    resourceVersion: '1279'
    uid: 4baccbb7-10ca-460e-a991-8dd05235786b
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
    nodeName: bed-0
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext: {}
    terminationGracePeriodSeconds: 300
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: '2026-11-30T03:58:06Z'
      status: 'True'
      type: PodScheduled
    - lastProbeTime: null
      lastTransitionTime: '2026-11-30T03:58:06Z'
      status: 'True'
      type: PodReadyToStartContainers
    - lastProbeTime: null
      lastTransitionTime: '2026-11-30T03:58:06Z'
      status: 'True'
      type: Initialized
    - lastProbeTime: null
      lastTransitionTime: '2026-11-30T03:58:06Z'
      status: 'True'
      type: ContainersReady
    - lastProbeTime: null
      lastTransitionTime: '2026-11-30T03:58:06Z'
      status: 'True'
      type: Ready
    containerStatuses:
    - containerID: sim://warm-00001-deployment-57f8fbc967-sh2qq/user-container
      image: dev.local/app:v1
      imageID: dev.local/app:v1
      lastState: {}
      name: user-container
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-11-30T03:58:06Z'
    - containerID: sim://warm-00001-deployment-57f8fbc967-sh2qq/queue-proxy
      image: dev.local/queue:v1
      imageID: dev.local/queue:v1
      lastState: {}
      name: queue-proxy
      ready: true
      restartCount: 0
      started: true
      state:
        running:
          startedAt: '2026-11-30T03:58:06Z'
    hostIP: 10.244.0.1
    hostIPs:
    - ip: 10.244.0.1
    phase: Running
    podIP: 10.244.1.29
    podIPs:
    - ip: 10.244.1.29
    qosClass: Burstable
    startTime: '2026-11-30T03:58:06Z'
