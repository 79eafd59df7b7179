# Default values. values.schema.json rejects unknown keys. The files in values/ override them for
# each kind of installation; see docs/install/helm.md.

# -- Routing providers the controller may use: istio, ingress, gateway_api, envoy, contour,
# openshift, traefik, and the names in templateProviders and pluginProviders. Each adds a ClusterRole.
providers: [istio]

# -- Provider for both deployment modes, overriding KServe's configuration. Must be listed in
# providers. If empty, the configuration decides.
provider: ""

# -- Custom template providers by name. Each has `files`, a map from file name to content, and
# optionally `extraRules`, RBAC rules in addition to those for the kinds in its provider.yaml.
templateProviders: {}

# -- Python providers in the controller's image, by name. Each has the `kinds` that it writes, with
# their `group`, `kind` and irregular `plural`. It may also have `extraReads`, kinds that it only
# reads, and `extraRules`. See docs/gateways/custom.md.
pluginProviders: {}

# -- What the controller manages: routes, workloads and rollouts. Include workloads only if KServe
# does not manage them, and rollouts to run plans on the revisions of a KServe in Knative mode.
# With only rollouts, the providers write the aliases of Standard mode and no other routes.
write: [routes]

# -- Set to "kserve" if KServe manages the workloads; ingressctl then ignores the settings that
# disable KServe's routing. Set to "" if KServe is not running.
beside: kserve

# -- Reconcile without writing to the cluster. The roles grant no write permissions.
dryRun: false

# -- Namespace of KServe's inferenceservice-config ConfigMap. It must already exist. Empty means
# the release namespace. If kserve has no such ConfigMap, Helm looks in kubeflow, opendatahub and
# redhat-ods-applications.
configNamespace: kserve

# -- Install with workloads in `write` although KServe's controller is running.
ignoreKServe: false

# -- The cluster's DNS domain, such as cluster.local. If empty, the controller detects it.
clusterDomain: ""

# -- Whether the cluster is OpenShift, which assigns the pods' user and group IDs. Null detects it.
openShift: null

# The inferenceservice-config ConfigMap, for clusters without KServe.
configuration:
  # -- Create the ConfigMap in configNamespace. Leave disabled if KServe is installed.
  create: false
  # -- Default deployment mode for InferenceServices and InferenceGraphs: Standard or Knative.
  deploymentMode: Standard
  # -- The ConfigMap's `ingress` key in KServe's format: domain, gateways and templates.
  # `modelHost` serves all language models at one host; see docs/guides/language-models.md.
  ingress: {ingressDomain: example.com, ingressGateway: istio-system/gateway}
  router:
    # -- InferenceGraph router image. Defaults to the controller image.
    image: ""
    # -- How routers receive their graph. ConfigMap mounts it, which allows larger graphs.
    # Argument passes it on the command line, as KServe does.
    graphSource: ConfigMap
    # -- Resource requests and limits for each router.
    resources:
      requests: {cpu: 100m, memory: 100Mi}
      limits: {cpu: "1", memory: 1Gi}
  # KServe's images that the pod webhook injects.
  images:
    # -- Image of the init container that downloads a storageUri. From v0.22, it refuses http(s)
    # models on private addresses.
    storageInitializer: docker.io/kserve/storage-initializer:v0.21.0
    # -- Image of the sidecar for loggers and batchers.
    agent: docker.io/kserve/agent:v0.21.0
  # -- Further keys of the ConfigMap, such as `credentials` or `storageInitializer`. Each is a map
  # that is merged over what the chart generates and stored as JSON.
  extra: {}

# ClusterServingRuntimes for KServe's model server images.
runtimes:
  # -- Create the runtimes. Leave disabled if KServe's are installed.
  create: false
  images:
    # -- Image of kserve-sklearnserver. Empty omits the runtime.
    sklearn: docker.io/kserve/sklearnserver:v0.21.0
    # -- Image of kserve-xgbserver. Empty omits the runtime.
    xgboost: docker.io/kserve/xgbserver:v0.21.0
    # -- Image of kserve-huggingfaceserver. Empty omits the runtime. Services that request a GPU get
    # the tag with a -gpu suffix.
    huggingface: docker.io/kserve/huggingfaceserver:v0.21.0

webhook:
  # -- Serve the admission webhooks, which refuse invalid objects and harmful edits. Workloads in
  # `write` require them, because they add the model download, logger and batcher to model pods.
  # A dry run has none, and neither has a release whose only controller is kingress.
  enabled: true
  # -- The pods' port. Private GKE clusters let the API server reach only 443 and 10250 by default.
  port: 9443
  # -- Run the controller in the node's network, for an API server that cannot reach pods, as on EKS
  # with an overlay CNI. Each replica then needs its own node, and no NetworkPolicy guards its ports.
  hostNetwork: false
  # -- Fail or Ignore: what the API server does with a model pod, an edit of Knative's kinds, or an
  # edit under a rollout plan if no replica responds. Other writes are always admitted then. With
  # rollouts in `write`, an edit under a plan always fails.
  failurePolicy: Fail
  # -- Seconds that the API server waits for a response.
  timeoutSeconds: 10
  # -- NetworkPolicy peers (`from`) that may call the webhooks. Empty allows all sources.
  allowFrom: []
  certManager:
    # -- Have cert-manager issue the serving certificate instead of the controller.
    enabled: false
    # -- The issuer to use. If empty, the chart creates one.
    issuerRef: {}

# HTTPS on the built-in gateway (gateway.enabled) or on the Gateway that the chart creates
# (gatewayResource.create).
tls:
  # -- Serve HTTPS in addition to HTTP, and report https URLs in the status.
  enabled: false
  # -- A kubernetes.io/tls Secret in the gateway's namespace. Requires `enabled`. If empty, the
  # controller issues a self-signed certificate for the domains in configuration.ingress.
  secretName: ""
  # -- Further namespaces whose TLS Secrets the built-in gateway may serve. The controller can read
  # every Secret in them and in the release namespace.
  namespaces: []

# A Gateway object for the istio or gateway_api provider, or one for each during a move.
gatewayResource:
  # -- Create the Gateway and select it in the ConfigMap. Requires configuration.create.
  create: false
  # -- The providers that get a Gateway: istio, gateway_api or both. Empty means `provider` and those
  # in configuration.ingress.additionalProviders. See docs/guides/move-gateways.md.
  providers: []
  # -- Namespace of the Gateway, which must exist. For Istio, use that of the ingress gateway pods,
  # which read the certificate from there. Empty means the release namespace.
  namespace: ""
  # -- The GatewayClass. Required for gateway_api.
  className: ""
  # -- The namespace of Envoy Gateway's proxy pods, in which the chart creates Services.
  proxyNamespace: envoy-gateway-system
  # -- Labels of Istio's ingress gateway pods. Empty means `istio: ingressgateway`.
  selector: {}
  # -- The hosts of an Istio Gateway. Empty means the domains in configuration.ingress, and those
  # that the mass-change guard holds.
  hosts: []
  # -- Additional labels for the Gateways that the chart creates, such as `istio.io/rev`.
  labels: {}
  # -- Annotations for those Gateways.
  annotations: {}

# The cluster-local gateway, through which calls inside the cluster reach a canary. The chart creates
# it on Istio and Envoy Gateway, unless one exists. See docs/reference/canaries.md.
localGateway:
  # -- Create it. Knative mode has one regardless.
  create: true
  # -- Its pods, or their minimum if they have an autoscaler. An Istio Gateway uses the pods of the
  # ingress gateway instead.
  replicas: 2
  # -- The ports that it serves besides 80. List your predictors' gRPC ports.
  grpcPorts: [7070, 8001, 8081, 8500, 9000]

# An Istio mesh that contains the model pods. See docs/install/istio-mesh.md.
mesh:
  # -- Put the release's pods into the mesh: sidecar or ambient. Empty leaves that to the labels of
  # the namespace.
  mode: ""
  # -- AuthorizationPolicy sources that may call the activator and a ClusterIP built-in gateway,
  # such as `{namespaces: [istio-system]}`. If empty, the chart creates no AuthorizationPolicy.
  allowFrom: []

knative:
  # -- Watch Knative Services and the ConfigMaps in the knative-serving namespace, which must exist.
  # Disable if Knative is not installed. Beside KServe, the chart detects that, and the controller
  # follows a Knative that is installed later. With rollouts in `write`, it does so in any case.
  enabled: true
  # -- Be Knative's network layer for these ingress classes: istio, gateway-api, contour or kourier
  # (the built-in gateway). Uninstall Knative's own adapter for each of them.
  ingressClasses: []

# Revisions and scale to zero without Knative's own controllers. See docs/knative/scale-to-zero.md.
knativeServing:
  # -- Reconcile Knative Serving's resources and deploy the activator. Requires webhook.enabled and
  # the CRDs in crds/knative/, or Knative's. It turns on knative.enabled, and an empty
  # knative.ingressClasses becomes the class of `provider`.
  enabled: false
  # -- Create the knative-serving namespace and Knative's ConfigMaps. Leave disabled to keep those
  # of an earlier Knative installation.
  createConfig: false
  # -- Image of the queue-proxy sidecar, if createConfig is set. Setting it restarts the pods of
  # every revision. If empty, new revisions get that of Knative 1.24.2, and the others keep theirs.
  queueProxyImage: ""
  # -- Registries that the controller may contact to resolve image tags, such as `ghcr.io` or
  # `*.example.com:5000`. Other images keep their tags. If empty, it contacts any registry.
  allowedRegistries: []
  # -- Keys of Knative's ConfigMaps, by name without the `config-` prefix, such as
  # `autoscaler: {stable-window: 120s}`. They are merged over what the chart generates.
  config: {}
  activator:
    # -- Number of activator replicas.
    replicas: 2
    # -- Maximum held and running requests per revision and replica. Further ones get 503.
    maxRequests: 10000
    # -- Resource requests and limits for the activator container.
    resources:
      requests: {cpu: 100m, memory: 128Mi}
      limits: {memory: 512Mi}
    envoy:
      # -- Worker threads of the activator's Envoy, which uses gateway.image.
      workers: 2
      # -- Resource requests and limits for the Envoy container.
      resources:
        requests: {cpu: 100m, memory: 128Mi}
        limits: {memory: 1Gi}
    drain:
      # -- A terminating pod keeps serving until no request has arrived for this many seconds.
      delaySeconds: 15
      # -- Maximum seconds to wait for its requests after that. Cover the longest revision timeout.
      timeoutSeconds: 600
    # -- NetworkPolicy peers (`from`) that may send requests to the activator, which reaches every
    # revision. They must include the gateways. Empty allows all pods.
    allowFrom: []
    # -- With an empty allowFrom, also allow sources that are not pods, such as host-network gateways,
    # Cilium's gateway and cloud load balancers. Null does so for the gateway_api provider.
    allowAllSources: null
    # -- PriorityClass for activator pods. Empty uses the top-level value, as do the next four.
    priorityClassName: ""
    # -- Node selector for activator pods.
    nodeSelector: {}
    # -- Tolerations for activator pods.
    tolerations: []
    # -- Affinity for activator pods.
    affinity: {}
    # -- Topology spread constraints for activator pods.
    topologySpreadConstraints: []
    # -- Additional labels for activator pods.
    podLabels: {}
    # -- Additional annotations for activator pods.
    podAnnotations: {}
    # -- Additional environment variables for the activator container.
    extraEnv: []
    # -- Additional flags for `ingressctl activator`.
    extraArgs: []
    # -- Additional volumes for activator pods.
    extraVolumes: []
    # -- Additional volume mounts for the activator container.
    extraVolumeMounts: []

# -- Namespaces to watch, using Roles instead of ClusterRoles. Empty means all namespaces.
namespaces: []

# -- When namespaces is set, still grant a ClusterRole to read ClusterServingRuntimes,
# ClusterStorageContainers and IngressClasses.
clusterScopedReads: true

llmServices:
  # -- Watch LLMInferenceServices, and publish the annotated ones at the model host. Requires envoy
  # in providers, or gateway.secondHop.enabled. See docs/guides/llm-services.md.
  enabled: false

# -- Kinds to reconcile. Prefix a kind with "-" to exclude it. Empty means all kinds.
controllers: []

# -- Label selector for the objects to reconcile, such as "team=a,stage=live". Empty means all.
selector: ""

# -- KServe compatibility mode: better or kserve, optionally with switches, such as "better,-Q4".
compat: better

# -- Seconds to wait for a route change to reach the gateway before first reporting Ready or
# deleting old backends. Null uses the controller's default.
settleSeconds: null

# -- Prometheus server that evaluates the gates of progressive rollouts, such as
# `http://prometheus.monitoring:9090`. Without it, built-in gates read the gateway's pods.
prometheusUrl: ""

# -- Services (NAMESPACE/NAME) of the Istio or Kourier gateways that gates read without Prometheus.
# Empty means those that Knative and KServe are configured with. Each must exist. With `namespaces`,
# list them to grant access to their pods.
rolloutGateways: []

# -- File in the controller's container with a bearer token for Prometheus.
prometheusTokenFile: ""

# -- File in the controller's container with the CA certificates of Prometheus.
prometheusCaFile: ""

massChangeGuard:
  # -- Require approval before a configuration change, flag change or upgrade removes served hosts
  # or paths.
  enabled: true
  # -- Hold a change that removes hosts from more than this percentage of services.
  percent: 0
  # -- Never hold a change that removes hosts from fewer services than this.
  minServices: 1

# -- Gateways to probe for a route's host before first reporting Ready. Use NAMESPACE/NAME for the
# address in the Gateway's status, or NAMESPACE/NAME=HOST:PORT.
probeGateways: []

log:
  # -- Log format: json or text.
  format: json
  # -- Log level: debug, info, warning or error.
  level: info

image:
  # -- Controller image repository. No image is published: build the Containerfile and push it to
  # your own registry.
  repository: ingressctl
  # -- Image tag. Defaults to the chart's appVersion.
  tag: ""
  # -- Image digest, such as sha256:0123... If set, it decides which image runs, whatever the tag.
  digest: ""
  # -- Image pull policy: Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent

# -- Names of image pull Secrets.
imagePullSecrets: []

# -- Number of controller replicas. Only the leader writes; all replicas serve xDS.
replicas: 2

# -- Enable leader election. Required for more than one replica.
leaderElection: true

# -- Resource requests and limits for the controller container.
resources:
  requests: {cpu: 250m, memory: 256Mi}
  limits: {memory: 1Gi}

# -- Additional environment variables for the controller container, such as HTTPS_PROXY.
extraEnv: []

# -- Additional flags for `ingressctl run`.
extraArgs: []

# -- Additional volumes for controller pods.
extraVolumes: []

# -- Additional volume mounts for the controller container.
extraVolumeMounts: []

# -- Fields that replace those of the security context of controller, gateway and activator pods.
# An empty string removes a field.
podSecurityContext: {}

# -- The same for the security context of their containers.
containerSecurityContext: {}

# -- Node selector for controller, gateway and activator pods.
nodeSelector: {}

# -- Tolerations for controller, gateway and activator pods.
tolerations: []

# -- PriorityClass for controller, gateway and activator pods.
priorityClassName: ""

# -- Affinity for controller, gateway and activator pods. Unless it has podAntiAffinity, the pods of
# each workload prefer different nodes.
affinity: {}

# -- Topology spread constraints for controller, gateway and activator pods. One without a
# labelSelector selects its own workload. Empty spreads over zones and nodes where possible.
topologySpreadConstraints: []

# Scheduling of the controller's pods alone.
controller:
  # -- PriorityClass for controller pods. Empty uses the top-level value, as do the next four.
  priorityClassName: ""
  # -- Node selector for controller pods.
  nodeSelector: {}
  # -- Tolerations for controller pods.
  tolerations: []
  # -- Affinity for controller pods.
  affinity: {}
  # -- Topology spread constraints for controller pods.
  topologySpreadConstraints: []

# -- Labels for every object and pod of the release. They cannot replace the chart's own.
commonLabels: {}

# -- Components that an upgrade may remove although services still need them: activator, gateway,
# gatewayResource, provider or webhook. See docs/install/helm.md.
allowRemoval: []

readerRole:
  # -- Create a ClusterRole with what the CLI reads, except Secrets. See docs/reference/rbac.md.
  create: true
  # -- Groups that may read what all tenants share, such as runtimes and the configuration, and
  # whether the controller is running. They get no access to any tenant's objects.
  groups: []

# -- Additional labels for controller pods.
podLabels: {}

# -- Additional annotations for controller pods.
podAnnotations: {}

serviceAccount:
  # -- Create the ServiceAccount. If false, it must already exist.
  create: true
  # -- ServiceAccount name. Defaults to the release's full name.
  name: ""
  # -- Annotations for the ServiceAccount.
  annotations: {}

podDisruptionBudget:
  # -- Create a PodDisruptionBudget (maxUnavailable: 1) for each Deployment with two or more
  # replicas.
  enabled: true

networkPolicy:
  # -- Create NetworkPolicies that allow ingress only to the pods' declared ports.
  enabled: true
  # -- NetworkPolicy peers (`from`) that may scrape the metrics of the controller, the activator and
  # the gateway, which name every team's services. Empty allows all sources.
  metricsFrom: []
  # -- Admit the controller to Knative's own activator, for the comparisons of rollout plans. Null does
  # so if Helm finds Kubeflow's policy for the activator. Set true only if another NetworkPolicy selects
  # the activator, because the first one to do so blocks all other clients.
  knativeActivator: null
  # -- Admit the controller to the counters of the gateways in `istio-system`, for rollout gates
  # without Prometheus. Null does so if Helm finds Kubeflow's policy for that namespace. Set true only
  # if another NetworkPolicy isolates all of its pods, because the first one blocks all other clients.
  istioGateways: null

serviceMonitor:
  # -- Create a ServiceMonitor. Its CRD must be installed.
  enabled: false
  # -- Scrape interval.
  interval: 30s
  # -- Labels that Prometheus uses to select the ServiceMonitor.
  labels: {}
  # -- Relabelings of the targets. The alerts and the dashboard need `namespace`, `job` and `pod`.
  relabelings: []
  # -- Relabelings of the scraped series.
  metricRelabelings: []

podMonitor:
  # -- Create a PodMonitor for the built-in gateway, whose metrics rollout gates, alerts and the
  # dashboard read. Its CRD must be installed.
  enabled: false
  # -- Scrape interval.
  interval: 30s
  # -- Labels that Prometheus uses to select the PodMonitor.
  labels: {}
  # -- Relabelings of the targets. The alerts and the dashboard need `namespace`, `job` and `pod`.
  relabelings: []
  # -- Relabelings of the scraped series.
  metricRelabelings: []

# Alerts and a dashboard for the monitors' metrics. See docs/operations/monitoring.md.
prometheusRule:
  # -- Create a PrometheusRule with alerts. Its CRD must be installed. Requires serviceMonitor.
  enabled: false
  # -- Labels that Prometheus uses to select the PrometheusRule.
  labels: {}
  # -- Labels to add to every alert, such as those by which Alertmanager routes it.
  alertLabels: {}
  # -- Names of alerts to leave out.
  disabled: []
  # -- Where your team reads the manual's monitoring page. Each alert links to its section there.
  runbookUrl: docs/operations/monitoring.md

grafanaDashboard:
  # -- Create a ConfigMap with the dashboard.
  enabled: false
  # -- Namespace of the ConfigMap. Empty uses the release's.
  namespace: ""
  # -- Labels by which Grafana's sidecar finds the ConfigMap. Empty uses `grafana_dashboard: "1"`.
  labels: {}

# The gateway for the envoy provider, configured over xDS. See docs/gateways/envoy.md.
gateway:
  # -- Deploy the gateway. Requires envoy in providers.
  enabled: false
  secondHop:
    # -- Deploy the gateway behind Istio, Gateway API or Contour, for the services that have
    # authentication, rate limits or models. See docs/gateways/envoy.md.
    enabled: false
    # -- NetworkPolicy peers (`from`) that may call it, such as the namespace of your gateway's pods.
    # Empty allows all sources, which can then forge a client's address.
    allowFrom: []
  # -- Envoy image. To pin it, append a digest: NAME:TAG@sha256:0123...
  image: docker.io/envoyproxy/envoy:distroless-v1.40.0
  # -- Listen address: "::" for IPv4 and IPv6, or "0.0.0.0" on nodes without IPv6.
  address: "::"
  # -- Number of gateway replicas, unless autoscaling is enabled.
  replicas: 2
  autoscaling:
    # -- Create a HorizontalPodAutoscaler. Rate limits grow with the pods unless they are `shared`.
    enabled: false
    # -- Minimum number of gateway replicas.
    minReplicas: 2
    # -- Maximum number of gateway replicas.
    maxReplicas: 10
    # -- Average CPU usage to aim for, as a percentage of the request in `resources`.
    targetCPUUtilizationPercentage: 80
    # -- The autoscaler's `behavior`, such as a longer window before it scales down.
    behavior: {}
  # -- Resource requests and limits for the Envoy container.
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 1Gi}
  service:
    # -- Type of the public Service: LoadBalancer, NodePort or ClusterIP.
    type: LoadBalancer
    # -- Port of the public Service.
    port: 80
    # -- HTTPS port of the public Service, if tls.enabled is set.
    httpsPort: 443
    # -- Annotations for the public Service, such as cloud load balancer settings.
    annotations: {}
    # -- SingleStack, PreferDualStack or RequireDualStack. Empty uses the cluster's default.
    ipFamilyPolicy: ""
    # -- Cluster or Local, which preserves client addresses. Not for the type ClusterIP.
    externalTrafficPolicy: ""
    # -- The load balancer implementation. It cannot be changed on an existing Service.
    loadBalancerClass: ""
    # -- Client networks that the load balancer admits. Empty allows all.
    loadBalancerSourceRanges: []
  # -- PriorityClass for gateway pods. Empty uses the top-level value, as do the next four.
  priorityClassName: ""
  # -- Node selector for gateway pods.
  nodeSelector: {}
  # -- Tolerations for gateway pods.
  tolerations: []
  # -- Affinity for gateway pods.
  affinity: {}
  # -- Topology spread constraints for gateway pods.
  topologySpreadConstraints: []
  # -- Additional labels for gateway pods.
  podLabels: {}
  # -- Additional annotations for gateway pods.
  podAnnotations: {}
  # -- Additional environment variables for the Envoy container.
  extraEnv: []
  # -- Additional flags for Envoy.
  extraArgs: []
  # -- Additional volumes for gateway pods.
  extraVolumes: []
  # -- Additional volume mounts for the Envoy container.
  extraVolumeMounts: []
  # -- Envoy worker threads per pod. 0 starts one per CPU, which uses more memory on large nodes.
  workers: 2
  # -- Log each request to stdout as JSON.
  accessLog: true
  # -- Keep only the statistics of each backend that gates, alerts and the dashboard use: at most 60
  # series instead of 175. See docs/reference/metrics.md.
  minimalMetrics: false
  # -- Namespaces whose services may name a Secret with API keys or JWT keys, or ["*"] for all. The
  # controller can read every Secret in them. Adding or removing a name restarts no pod.
  secretNamespaces: []
  externalAuthorization:
    # -- HOST:PORT of a service that must approve each request to the public listeners.
    address: ""
    # -- How Envoy calls it: grpc or http, both without TLS.
    protocol: grpc
    # -- Put in front of the request's path in calls over http.
    pathPrefix: ""
    # -- Request headers that only this service may set, such as x-auth-request-user. A client's own
    # are removed.
    identityHeaders: []
    # -- Seconds after which an unanswered request is denied.
    timeoutSeconds: 2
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
    timeoutSeconds: 600
  limits:
    # -- Buffer per request. Larger bodies are streamed and may not be retryable.
    bufferMiB: 1
    # -- Concurrent requests per backend and pod whose body is over 16 KiB or of unknown size.
    # Further ones get 503. 0 allows 512 per GiB of the memory limit.
    maxBackendUploads: 0
    # -- The same for all other requests. 0 allows 5,120 per GiB.
    maxBackendRequests: 0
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
