# Where a setting changes nothing. A test checks every entry, and that no other entry is needed.
# `settings` is WHERE, a colon and glob patterns. `cells` lists modes, providers, pairs of both, or *.
# An entry is either `reported`, if it changes the findings, or `inert` for a reason. The first match applies.

# The ingress key
- settings: "ingress:httpsRedirect"
  cells: ingress
  reported: true
- settings: "ingress:pathTemplate"
  cells: Standard/ingress Standard/contour
  reported: true
- {settings: "ingress:jwtKeyServers", cells: Standard/ingress, reported: true}
- settings: "ingress:cors"
  cells: ingress
  reported: true
- settings: "ingress:enableLLM* modelBased* lora* routeRuleNaming"
  cells: "*"
  inert: It applies only to LLMInferenceServices.
- settings: "ingress:enableGatewayApi ingressDomain domainTemplate disableIngressCreation"
  cells: Knative
  inert: Knative creates the hosts and their routes from its own ConfigMaps.
- settings: "ingress:localGateway* knativeLocalGatewayService disableIstioVirtualHost"
  cells: Standard
  inert: A route in Standard mode leads directly to a component's Service.
- settings: "ingress:localGateway ingressGateway"
  cells: gateway_api ingress contour envoy
  inert: It names an Istio Gateway.
- {settings: "ingress:kserveIngressGateway", cells: Standard/ingress, reported: true}
- settings: "ingress:kserveIngressGateway httpRoutePathMatchType gatewayImplementation"
  cells: istio ingress contour envoy
  inert: It applies to HTTPRoutes.
- settings: "ingress:localGatewayService knativeLocalGatewayService"
  cells: Knative/ingress
  reported: true
- settings: "ingress:ingressClassName ingressAnnotations ingressTLS* additionalIngressDomains disableHTTP*"
  cells: Knative/ingress
  inert: &no-route An Ingress cannot rewrite the host, so the service's route is dropped, which is reported.
- settings: "ingress:knativeLocalGatewayService"
  cells: Knative/contour
  inert: The service's route is dropped on Contour, which is reported.
- settings: "ingress:httpProxyClassName"
  cells: ingress istio gateway_api envoy Knative/contour
  inert: No HTTPProxy takes its class from this ConfigMap.
- settings: "ingress:ingressClassName"
  cells: istio gateway_api envoy Knative/contour
  inert: Neither an Ingress nor an HTTPProxy is generated.
- settings: "ingress:ingressAnnotations"
  cells: istio gateway_api contour envoy
  inert: No Ingress is generated.
- settings: "ingress:disableHTTPRouteTimeout"
  cells: Standard/ingress
  inert: As in KServe, an Ingress has no timeout.
- settings: "ingress:disableHTTPRouteTimeout"
  cells: Knative/istio Knative/contour Knative/envoy
  inert: The route has no timeout, because the revision's applies.
- settings: "ingress:ingressTLSSecretName"
  cells: istio gateway_api
  inert: &gateway-certificates The Gateway holds the certificates.
- settings: "ingress:gatewayCertificates"
  cells: istio gateway_api ingress contour
  inert: It configures the built-in gateway.
- settings: "ingress:secondHop"
  cells: Standard/envoy
  inert: The built-in gateway is already the first hop.
- settings: "ingress:ingressGateways"
  cells: ingress contour envoy
  inert: &unsupported It refines a feature that the provider lacks, which is reported.
- settings: "ingress:pathTemplateHosts"
  cells: ingress contour
  inert: *unsupported
- settings: "ingress:modelHost modelMaxRequestMiB modelExtraPaths"
  cells: ingress
  inert: *unsupported
- settings: "ingress:secondHop"
  cells: Standard/ingress
  inert: *unsupported

# Workloads and pods
- settings: "deploy:deploymentRolloutStrategy"
  cells: Knative
  inert: &knative-workloads Knative creates the Deployments, Services and autoscalers.
- {settings: "service:*", cells: Knative, inert: *knative-workloads}
- {settings: "autoscaler:*", cells: Knative, inert: *knative-workloads}
- {settings: "opentelemetryCollector:*", cells: Knative, inert: *knative-workloads}
- settings: "inferenceService:serviceLabelDisallowedList"
  cells: Standard/istio Standard/ingress
  inert: As in KServe, a Deployment and an Ingress get every label, and so does a VirtualService.
- settings: "logger:cpu* memory*"
  cells: "*"
  inert: &agent The logger and the batcher run in the agent, which has its own resources.
- {settings: "batcher:cpu* memory*", cells: "*", inert: *agent}
- settings: "logger:storage"
  cells: "*"
  inert: As in KServe, it applies only if a component other than the predictor has the logger.

# Knative's ConfigMaps
- {settings: "config-network:namespace-wildcard-cert-selector", cells: "*", reported: true}
- settings: "config-*:*"
  cells: Standard
  inert: Standard mode does not use Knative.
- settings: "config-deployment:digest-resolution-timeout registries-skipping-tag-resolving"
  cells: Knative
  inert: It applies to requests to an image registry, which a simulation does not send.
- settings: "config-deployment:pod-is-always-schedulable"
  cells: Knative
  inert: It applies to the status of a pod that cannot be scheduled.
- settings: "config-autoscaler:pod-autoscaler-class min-scale"
  cells: Knative
  inert: Each component of an InferenceService has an annotation that takes precedence.
- settings: "config-autoscaler:allow-zero-initial-scale requests-per-second-target-default"
  cells: Knative
  inert: It applies only to a revision with the corresponding autoscaling annotation.
- settings: "config-autoscaler:*scale-to-zero* max-scale max-scale-*-rate *target-percentage *threshold-* scale-down-delay"
  cells: Knative
  inert: &under-load The autoscaler reads it while requests arrive.
- settings: "config-gc:*"
  cells: Knative
  inert: It applies to old revisions, which a new service does not have.
- settings: "config-features:*-volumes-* *-persistent-volume-* *-fieldref *-addcapabilities multi-container"
  cells: Knative
  inert: It admits a kind of volume or container, and changes nothing for a service without one.
- {settings: "config-features:kubernetes.*", cells: Knative, reported: true}
- {settings: "config-autoscaler:max-scale-limit", cells: Knative, reported: true}
- {settings: "config-defaults:allow-* *max-*", cells: Knative, reported: true}
- settings: "config-defaults:*container-name-template"
  cells: Knative
  inert: The containers of an InferenceService already have names.
- settings: "config-features:domainmapping-*"
  cells: Knative
  inert: It applies to DomainMappings.
- settings: "config-network:autocreate*"
  cells: Knative
  inert: It applies to DomainMappings.
- settings: "config-network:rollout*"
  cells: Knative
  inert: &rollout It applies when a new revision replaces one that has traffic.
- settings: "config-network:mesh-compatibility-mode"
  cells: Knative
  inert: It decides how the autoscaler and the activator reach running pods.

# ingressctl's annotations
- {settings: "annotation:ingressctl.dev/approve-change", cells: "*", reported: true}
- settings: "annotation:ingressctl.dev/waive-gateway-protection"
  cells: "*"
  inert: It applies when a service with a SecurityPolicy moves to another provider.
- {settings: "annotation:ingressctl.dev/https-redirect", cells: ingress contour, reported: true}
- {settings: "annotation:*/cors", cells: ingress, reported: true}
- settings: "annotation:ingressctl.dev/rate-limit */mirror */sticky-cookie */tag-header"
  cells: Standard/ingress
  reported: true
- {settings: "annotation:ingressctl.dev/weights", cells: Knative/contour, reported: true}
- settings: "annotation:*/client-rate-limit */protect-in-cluster */sticky-seconds"
  cells: Standard/ingress
  inert: *unsupported
- {settings: "annotation:ingressctl.dev/model-*", cells: ingress, inert: *unsupported}
- settings: "annotation:*/sticky-seconds"
  cells: Knative
  inert: It applies only while traffic is split between revisions, and a new service has one.
- settings: "annotation:*/split-in-cluster"
  cells: Knative
  inert: Knative always splits requests from inside the cluster.
- settings: "annotation:ingressctl.dev/paused"
  cells: "*"
  inert: &on-update It decides how an existing object is updated, not what is generated.
- {settings: "annotation:ingressctl.dev/weights", cells: Knative Standard/ingress, inert: *on-update}
- settings: "annotation:ingressctl.dev/ignore"
  cells: "*"
  inert: It only suppresses findings.
- settings: "annotation:ingressctl.dev/allow-edit"
  cells: "*"
  inert: It only lets one edit pass admission.

# KServe's and Knative's labels and annotations
- {settings: "annotation:*.knative.dev/*", cells: Standard, reported: true}
- settings: "annotation:*/m??-scale */minScale networking.knative.dev/* */rolloutDuration */autoscalerClass"
  cells: Knative
  reported: true
- settings: "annotation:*/activation-scale */maxScale autoscaling.*/metric?* */panic*hreshold* autoscaling.*/scale* autoscaling.*/target*tilization*"
  cells: Knative
  inert: *under-load
- settings: "annotation:*/no-gc */rollout-duration"
  cells: Knative
  inert: *rollout
- settings: "annotation:serving.kserve.io/metrics serving.kserve.io/targetUtilizationPercentage"
  cells: "*"
  reported: true
- settings: "annotation:serving.kserve.io/ingress-tls-secret"
  cells: istio gateway_api
  inert: *gateway-certificates
- {settings: "annotation:*/ingress-tls-secret", cells: Knative/ingress, inert: *no-route}
- settings: "annotation:serving.kserve.io/s3-*"
  cells: "*"
  inert: It belongs on a Secret.
- settings: "annotation:*/disable-localmodel */nodegroup"
  cells: "*"
  inert: It applies to KServe's cache of models on nodes.
- settings: "annotation:*/gpu-resource-types"
  cells: "*"
  inert: It applies to the validation of a model that spans several nodes.
- settings: "annotation:*/disable-auto-update"
  cells: Standard
  reported: true
- settings: "annotation:serving.kserve.io/inferenceservice"
  cells: "*"
  inert: It is a label that selects a service's pods.
- settings: "annotation:*/enable-metric-aggregation"
  cells: Standard
  inert: It configures Knative's queue-proxy.
