# `helm upgrade --reuse-values` ignores the new chart's values.yaml, so the values that an older
# release lacks need a default here too. A test keeps the two files in sync.
configuration:
  images:
    storageInitializer: docker.io/kserve/storage-initializer:v0.21.0
    agent: docker.io/kserve/agent:v0.21.0
  extra: {}
runtimes:
  create: false
  images:
    sklearn: docker.io/kserve/sklearnserver:v0.21.0
    xgboost: docker.io/kserve/xgbserver:v0.21.0
    huggingface: docker.io/kserve/huggingfaceserver:v0.21.0
templateProviders: {}
pluginProviders: {}
webhook:
  enabled: true
  failurePolicy: Fail
  timeoutSeconds: 10
  allowFrom: []
  certManager: {enabled: false, issuerRef: {}}
podMonitor: {enabled: false, interval: 30s, labels: {}}
prometheusRule: {enabled: false, labels: {}, alertLabels: {}, disabled: [], runbookUrl: docs/operations/monitoring.md}
grafanaDashboard: {enabled: false, namespace: "", labels: {}}
controller: {priorityClassName: ""}
commonLabels: {}
allowRemoval: []
ignoreKServe: false
readerRole: {create: true, groups: []}
localGateway: {create: true, replicas: 2, grpcPorts: [7070, 8001, 8081, 8500, 9000]}
mesh: {mode: "", allowFrom: []}
knative: {ingressClasses: []}
knativeServing:
  enabled: false
  createConfig: false
  queueProxyImage: ""
  config: {}
  activator:
    replicas: 2
    maxRequests: 10000
    resources:
      requests: {cpu: 100m, memory: 128Mi}
      limits: {memory: 512Mi}
    envoy:
      workers: 2
      resources:
        requests: {cpu: 100m, memory: 128Mi}
        limits: {memory: 1Gi}
    drain: {delaySeconds: 15, timeoutSeconds: 600}
    allowFrom: []
llmServices: {enabled: false}
tls: {enabled: false, secretName: "", namespaces: []}
gatewayResource: {create: false, namespace: "", className: "", proxyNamespace: envoy-gateway-system, selector: {}}
gateway:
  service: {httpsPort: 443}
  secondHop: {enabled: false, allowFrom: []}
  autoscaling: {enabled: false, minReplicas: 2, maxReplicas: 10, targetCPUUtilizationPercentage: 80}
  workers: 2
  accessLog: true
  secretNamespaces: []
  externalAuthorization: {address: "", protocol: grpc, pathPrefix: "", identityHeaders: [], timeoutSeconds: 2}
  upstreamIdleTimeoutSeconds: 1
  internal: {enabled: true}
  trustedProxies: {hops: 0, cidrs: []}
  drain: {delaySeconds: 10, timeoutSeconds: 600}
  limits:
    bufferMiB: 1
    maxBackendUploads: 0
    maxBackendRequests: 0
    maxHeadersKiB: 128
    maxHeaderCount: 1000
    headerTimeoutSeconds: 10
    idleTimeoutSeconds: 900
    streamIdleTimeoutSeconds: 3600
    maxConnections: 20000
    maxHeapMiB: 0
