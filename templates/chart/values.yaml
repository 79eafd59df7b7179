# Values of the chart. values.schema.json refuses a key that is not here.

# -- Which ways of routing the controller may use: each brings one ClusterRole. Of istio,
# ingress, gateway_api, envoy, openshift, traefik.
providers: [istio]

# -- The one way of routing that overrides KServe's configuration for both deployment modes;
# empty leaves the choice to the configuration. Must be among the providers.
provider: ""

# -- What is ours to write: routes, workloads, or both. Workloads only where no KServe makes them.
write: [routes]

# -- "kserve" where KServe makes the workloads: its own switches for routing are not obeyed.
# Empty where none runs.
beside: kserve

# -- Derive everything and write nothing: the roles then hold no right to write either.
dryRun: false

# -- Where KServe's ConfigMap inferenceservice-config lies. The namespace must exist.
configNamespace: kserve

# KServe's ConfigMap inferenceservice-config, where no KServe brings one.
configuration:
  # -- Whether to make it, in configNamespace. Never beside a KServe, which has made its own.
  create: false
  # -- Standard or Knative: how models and graphs run that do not say it themselves.
  deploymentMode: Standard
  # -- Key `ingress` as KServe has it: domain, gateways, templates.
  ingress: {ingressDomain: example.com, ingressGateway: istio-system/gateway}
  router:
    # -- Image of the routers of InferenceGraphs. Empty: the controller's own.
    image: ""
    # -- ConfigMap mounts a graph, so that a change of it rolls no pods; Argument is KServe's way.
    graphSource: ConfigMap
    # -- Requests and limits of each router.
    resources:
      requests: {cpu: 100m, memory: 100Mi}
      limits: {cpu: "1", memory: 1Gi}

knative:
  # -- Whether the cluster has Knative: its Services are watched, and the ConfigMaps of
  # knative-serving, which must exist.
  enabled: true

# -- Namespaces of models to stay within: Roles there instead of ClusterRoles. Empty: every
# namespace.
namespaces: []

# -- Whether kinds outside of namespaces (ClusterServingRuntimes, ClusterStorageContainers,
# IngressClasses) may be read, by a ClusterRole, although the run stays within namespaces.
clusterScopedReads: true

# -- Kinds whose controllers run; a leading dash leaves one out. Empty: all.
controllers: []

# -- Only objects with these labels, as in "team=a,stage=live". Empty: all.
selector: ""

# -- Where to follow KServe exactly: better, kserve, or either with ids, as in "better,-Q4".
compat: better

# -- Seconds that a gateway may take to follow a route: so long wait the first Ready, and the end of
# what a route led to. Null: the program's own.
settleSeconds: null

# -- Gateways that are asked for a route's host before the first Ready: NAMESPACE/NAME, with the
# address of the Gateway's status, or NAMESPACE/NAME=HOST:PORT.
probeGateways: []

log:
  # -- json or text.
  format: json
  # -- debug, info, warning or error.
  level: info

image:
  # -- Image of the controller, built from the Containerfile of the source tree. None is published:
  # name the registry that yours is pushed to.
  repository: ingressctl
  # -- Empty: the chart's appVersion.
  tag: ""
  # -- Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent

# -- Names of Secrets for pulling images.
imagePullSecrets: []

# -- Pods of the controller: one leads and writes, all serve xDS.
replicas: 2

# -- Whether replicas elect who writes. Without it there may be one replica only.
leaderElection: true

# -- Requests and limits of the controller's container.
resources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 1Gi}

# -- Labels that nodes must have.
nodeSelector: {}

# -- Taints of nodes that are tolerated.
tolerations: []

# -- Priority class of the controller's pods.
priorityClassName: ""

# -- Further labels of the controller's pods.
podLabels: {}

# -- Further annotations of the controller's pods.
podAnnotations: {}

serviceAccount:
  # -- Whether to make it; without it the named one must exist.
  create: true
  # -- Empty: the release's own name.
  name: ""
  # -- Annotations of the ServiceAccount.
  annotations: {}

podDisruptionBudget:
  # -- Whether to keep all but one replica during drains; made from two replicas on.
  enabled: true

networkPolicy:
  # -- Whether to admit to the pods only what their ports are for.
  enabled: true
  # -- Who may read metrics, as `from` of a NetworkPolicy. Empty: everybody in the cluster.
  metricsFrom: []

serviceMonitor:
  # -- Whether to make a ServiceMonitor; its CRD must exist.
  enabled: false
  # -- How often metrics are read.
  interval: 30s
  # -- Labels by which a Prometheus selects it.
  labels: {}

# An Envoy that serves the routes of provider envoy: its whole configuration comes by xDS.
gateway:
  # -- Whether to run it. Needs envoy among the providers.
  enabled: false
  # -- Image of Envoy.
  image: envoyproxy/envoy:distroless-v1.40.0
  # -- Where Envoy listens: "::" is IPv4 and IPv6, "0.0.0.0" for nodes without IPv6.
  address: "::"
  # -- Pods of Envoy.
  replicas: 2
  # -- Requests and limits of Envoy's container.
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 1Gi}
  service:
    # -- LoadBalancer, NodePort or ClusterIP.
    type: LoadBalancer
    # -- Port that clients use.
    port: 80
    # -- Annotations, by which clouds take their orders.
    annotations: {}
  # -- Envoy worker threads per pod. 0 starts one per CPU, which uses more memory on large nodes.
  workers: 2
  # -- Log each request to stdout as JSON.
  accessLog: true
  # -- Seconds before Envoy closes an idle HTTP/1.1 connection to a model server. Keep it below the
  # server's keep-alive timeout. 0 disables the timeout.
  upstreamIdleTimeoutSeconds: 1
  internal:
    # -- Serve cluster-local hosts on a separate port, behind a ClusterIP Service.
    enabled: true
  trustedProxies:
    # -- Number of proxies in front of the gateway whose X-Forwarded-For and X-Forwarded-Proto
    # headers are trusted.
    hops: 0
    # -- Trust those headers only from these networks. A non-empty list implies at least one hop.
    cidrs: []
  drain:
    # -- Minimum seconds a terminating pod keeps serving, so that load balancers can remove it.
    delaySeconds: 10
    # -- Maximum seconds to wait for active requests after the delay.
    timeoutSeconds: 300
  limits:
    # -- Buffer per request. Larger bodies are streamed and may not be retryable.
    bufferMiB: 1
    # -- Maximum total size of a request's headers.
    maxHeadersKiB: 128
    # -- Maximum number of request headers.
    maxHeaderCount: 1000
    # -- Seconds a client has to send its request headers. 0 disables the timeout.
    headerTimeoutSeconds: 10
    # -- Seconds before a client connection with no request is closed. 0 disables the timeout.
    idleTimeoutSeconds: 900
    # -- Seconds before a request that transfers no data is ended. 0 disables the timeout.
    streamIdleTimeoutSeconds: 3600
    # -- Maximum client connections per pod.
    maxConnections: 20000
    # -- Heap budget of Envoy's overload manager. 0 uses 80% of the container's memory limit.
    maxHeapMiB: 0
