{{/* Reject conflicting values. */}}
{{- define "ingressctl.check" -}}
{{- include "ingressctl.applyDefaults" . -}}
{{- include "ingressctl.check.providers" . -}}
{{- include "ingressctl.check.gateways" . -}}
{{- include "ingressctl.check.serving" . -}}
{{- include "ingressctl.check.rollouts" . -}}
{{- include "ingressctl.check.removals" . -}}
{{- include "ingressctl.check.moves" . -}}
{{- include "ingressctl.check.kserve" . -}}
{{- if and (gt (int .Values.replicas) 1) (not .Values.leaderElection) -}}
{{- fail "multiple replicas require leader election: enable leaderElection, or set replicas to 1" -}}
{{- end -}}
{{- if and .Values.mesh.allowFrom (not .Values.mesh.mode) -}}
{{- fail "mesh.allowFrom needs mesh.mode, because only pods in the mesh enforce it: set that to sidecar or ambient" -}}
{{- end -}}
{{- if and (eq .Values.beside "kserve") .Values.configuration.create -}}
{{- fail "KServe manages inferenceservice-config when beside=kserve: set configuration.create to false, or beside to \"\"" -}}
{{- end -}}
{{- if and (eq .Values.beside "kserve") (has "workloads" .Values.write) -}}
{{- fail "KServe manages the workloads when beside=kserve: set beside to \"\" or leave workloads out of the write list" -}}
{{- end -}}
{{- if and (has "workloads" .Values.write) (not (or .Values.webhook.enabled .Values.dryRun)) -}}
{{- fail "workloads in the write list needs webhook.enabled, without which pods start without their model: add --set webhook.enabled=true" -}}
{{- end -}}
{{- if and (eq .Values.beside "kserve") .Values.runtimes.create -}}
{{- fail "KServe installs its own runtimes when beside=kserve: set runtimes.create to false, or beside to \"\"" -}}
{{- end -}}
{{- if and .Values.runtimes.create .Values.namespaces (not .Values.clusterScopedReads) -}}
{{- fail "the controller cannot read ClusterServingRuntimes without clusterScopedReads: enable it, or set runtimes.create to false" -}}
{{- end -}}
{{- end -}}

{{- define "ingressctl.check.providers" -}}
{{- $known := keys .Values.templateProviders .Values.pluginProviders -}}
{{- range (.Files.Get "rights.yaml" | fromYaml).roles -}}
{{- range .when }}{{ if hasPrefix "provider:" . }}{{ $known = append $known (trimPrefix "provider:" .) }}{{ end }}{{ end -}}
{{- end -}}
{{- range .Values.providers -}}
{{- if not (has . $known) -}}
{{- fail (printf "providers: unknown provider %q; choose from %s, or define it in templateProviders or pluginProviders" . (uniq $known | sortAlpha | join ", ")) -}}
{{- end -}}
{{- end -}}
{{- range $key := list "templateProviders" "pluginProviders" -}}
{{- range $name, $_ := get $.Values $key -}}
{{- if not (has $name $.Values.providers) -}}
{{- fail (printf "%s.%s is not among providers: add it to that list" $key $name) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $providerByClass := include "ingressctl.providerByClass" . | fromYaml -}}
{{- range .Values.knative.ingressClasses -}}
{{- if not (has (get $providerByClass .) $.Values.providers) -}}
{{- fail (printf "knative.ingressClasses: %s needs %s among providers: add it to that list" . (get $providerByClass .)) -}}
{{- end -}}
{{- end -}}
{{- if and .Values.knative.ingressClasses (not .Values.knative.enabled) -}}
{{- fail "knative.ingressClasses needs knative.enabled, to read Knative's ConfigMaps" -}}
{{- end -}}
{{- if and .Values.provider (not (has .Values.provider .Values.providers)) -}}
{{- fail (printf "provider %s is not among providers: add it to that list to grant its RBAC permissions" .Values.provider) -}}
{{- end -}}
{{- end -}}

{{- define "ingressctl.check.gateways" -}}
{{- if .Values.gateway.secondHop.enabled -}}
{{- if or (eq .Values.provider "envoy") (has "kourier" .Values.knative.ingressClasses) -}}
{{- fail "gateway.secondHop.enabled makes the built-in gateway private, but provider envoy and the kourier class publish through it: disable the second hop, which they do not need" -}}
{{- end -}}
{{- if not (or (has "istio" .Values.providers) (has "gateway_api" .Values.providers) (has "contour" .Values.providers) .Values.pluginProviders) -}}
{{- fail "gateway.secondHop.enabled needs istio, gateway_api or contour among providers, or a plugin, because no other can forward to it" -}}
{{- end -}}
{{- if and .Values.tls.enabled (not .Values.gatewayResource.create) -}}
{{- fail "a second hop terminates no TLS: disable tls.enabled and configure HTTPS on your own gateway, or set gatewayResource.create" -}}
{{- end -}}
{{- end -}}
{{- if and .Values.gateway.enabled (not (has "envoy" .Values.providers)) -}}
{{- fail "gateway.enabled needs envoy among providers: add envoy to that list, or set gateway.enabled to false" -}}
{{- end -}}
{{- if and .Values.gateway.enabled (has "kourier" .Values.knative.ingressClasses) (not .Values.gateway.internal.enabled) -}}
{{- fail "the kourier ingress class needs gateway.internal.enabled, because every Knative Service has a cluster-local host" -}}
{{- end -}}
{{- if and (has "kingress" .Values.controllers) (not .Values.knative.ingressClasses) -}}
{{- fail "the kingress controller needs a class in knative.ingressClasses, such as kourier or istio" -}}
{{- end -}}
{{- if and .Values.gatewayResource.create (not (or (include "ingressctl.gatewayResource.has" (list . "istio")) (include "ingressctl.gatewayResource.has" (list . "gateway_api")))) -}}
{{- fail "gatewayResource.create needs provider istio or gateway_api: set provider or gatewayResource.providers, or set gatewayResource.create to false" -}}
{{- end -}}
{{- if and (include "ingressctl.gatewayResource.has" (list . "gateway_api")) (not .Values.gatewayResource.className) -}}
{{- fail "gatewayResource.className is required: choose one of the classes that `kubectl get gatewayclasses` lists" -}}
{{- end -}}
{{- if and .Values.tls.enabled (not (or .Values.gateway.enabled .Values.gatewayResource.create)) -}}
{{- fail "tls.enabled needs a gateway of this release: set gateway.enabled or gatewayResource.create, or disable it and configure HTTPS on your own gateway" -}}
{{- end -}}
{{- if and .Values.tls.secretName (not .Values.tls.enabled) -}}
{{- fail "tls.secretName has no effect without tls.enabled, so no gateway would serve HTTPS: set tls.enabled to true, or remove tls.secretName" -}}
{{- end -}}
{{- if and .Values.gatewayResource.create .Values.configuration.ingress.gatewayCertificates (not (has "envoy" .Values.providers)) -}}
{{- fail "only the built-in gateway serves configuration.ingress.gatewayCertificates: give the chart's Gateway its certificate with tls.enabled and tls.secretName" -}}
{{- end -}}
{{- if and .Values.tls.enabled (not (or .Values.tls.secretName .Values.configuration.create)) -}}
{{- fail "tls.secretName is required without configuration.create, because the chart does not know your domains" -}}
{{- end -}}
{{- if and .Values.gateway.enabled .Values.configuration.create (not (include "ingressctl.gateway.servesHttps" .)) -}}
{{- $ingress := .Values.configuration.ingress -}}
{{- $hasProxies := or .Values.gateway.trustedProxies.hops .Values.gateway.trustedProxies.cidrs -}}
{{- if $ingress.gatewayCertificates -}}
{{- fail "configuration.ingress.gatewayCertificates needs tls.enabled, which opens the HTTPS port and lets the controller read the Secrets" -}}
{{- else if and $ingress.httpsRedirect (not $hasProxies) -}}
{{- fail "configuration.ingress.httpsRedirect would redirect every request: set tls.enabled, or gateway.trustedProxies if a load balancer terminates TLS" -}}
{{- end -}}
{{- end -}}
{{- if and .Values.llmServices.enabled (not (has "envoy" .Values.providers)) -}}
{{- fail "llmServices.enabled needs envoy among providers or gateway.secondHop.enabled, because Envoy serves the model host" -}}
{{- end -}}
{{- if and .Values.configuration.ingress.modelHost (not (and .Values.configuration.create (has "envoy" .Values.providers))) -}}
{{- fail "configuration.ingress.modelHost needs configuration.create, and envoy among providers or gateway.secondHop.enabled; with KServe's ConfigMap, set ingress.modelHost there" -}}
{{- end -}}
{{- if and .Values.gatewayResource.create (not .Values.configuration.create) -}}
{{- fail "gatewayResource.create needs configuration.create, which selects the Gateway: enable it, or create the Gateway yourself" -}}
{{- end -}}
{{- end -}}

{{- define "ingressctl.check.serving" -}}
{{- if .Values.knativeServing.enabled -}}
{{- if not .Values.knative.ingressClasses -}}
{{- fail "knativeServing.enabled needs a gateway that serves Knative: set provider to envoy, istio, gateway_api or contour, or set knative.ingressClasses" -}}
{{- end -}}
{{- if not (or .Values.webhook.enabled .Values.dryRun) -}}
{{- fail "knativeServing.enabled needs webhook.enabled, which defaults and validates Knative's resources" -}}
{{- end -}}
{{- if .Values.selector -}}
{{- fail "knativeServing.enabled cannot be combined with selector: restrict the release with namespaces instead" -}}
{{- end -}}
{{- if and .Values.knativeServing.config (not .Values.knativeServing.createConfig) -}}
{{- fail "knativeServing.config needs knativeServing.createConfig: enable it, or edit the ConfigMaps in namespace knative-serving instead" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "ingressctl.check.rollouts" -}}
{{- $hasObjects := without .Values.write "rollouts" -}}
{{- if has "rollouts" .Values.write -}}
{{- if ne .Values.beside "kserve" -}}
{{- fail "rollouts in the write list steers the revisions that KServe creates: set beside to kserve, or leave it out, since plans also run with workloads" -}}
{{- end -}}
{{- if not (or .Values.webhook.enabled .Values.dryRun) -}}
{{- fail "rollouts in the write list needs webhook.enabled to hold back new revisions" -}}
{{- end -}}
{{- $isSupported := has (sortAlpha (uniq .Values.providers) | join ",") (list "" "gateway_api" "gateway_api,istio") -}}
{{- if and (not $hasObjects) (or (not $isSupported) .Values.knativeServing.enabled) -}}
{{- fail "a release that writes only rollouts has providers only for aliases: set providers to [gateway_api, istio] or [], or add routes to the write list" -}}
{{- end -}}
{{- end -}}
{{- end -}}
