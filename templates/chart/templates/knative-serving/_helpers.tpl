{{/* The values that knativeServing.enabled implies. */}}
{{- define "ingressctl.serving.applyDefaults" -}}
{{- $_ := set .Values.knative "enabled" true -}}
{{- $provider := .Values.provider | default (first .Values.providers) -}}
{{- range $class, $candidate := include "ingressctl.providerByClass" . | fromYaml -}}
{{- if and (eq $candidate $provider) (not $.Values.knative.ingressClasses) -}}
{{- $_ := set $.Values.knative "ingressClasses" (list $class) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The provider of the default ingress class. */}}
{{- define "ingressctl.serving.classProvider" -}}
{{- get (include "ingressctl.providerByClass" . | fromYaml) (first .Values.knative.ingressClasses | default "") -}}
{{- end -}}

{{/* The Istio Gateway for cluster-local hosts, as an entry of config-istio. */}}
{{- define "ingressctl.serving.istioLocalGateway" -}}
{{- $name := printf "%s-local" (include "ingressctl.gatewayResource.name" . | trunc 57) -}}
{{- $namespace := include "ingressctl.gatewayNamespace" . -}}
{{- dict "name" $name "namespace" $namespace "service" (printf "%s.%s.%s" $name $namespace (include "ingressctl.serviceDomain" .)) | toYaml -}}
{{- end -}}

{{/*
The keys of KServe's `ingress` that name the cluster-local gateway, through which an InferenceService
reaches its components. Unless the chart creates that gateway, it has Knative's default name.
*/}}
{{- define "ingressctl.serving.localGateway" -}}
{{- /* During a move, it stays that of the ingress class, whichever provider is the primary one. */ -}}
{{- $provider := empty .Values.configuration.ingress.additionalProviders | ternary .Values.provider (include "ingressctl.serving.classProvider" .) -}}
{{- if and (eq $provider "istio") (include "ingressctl.gatewayResource.has" (list . "istio")) -}}
{{- $local := include "ingressctl.serving.istioLocalGateway" . | fromYaml -}}
localGateway: {{ $local.namespace }}/{{ $local.name }}
localGatewayService: {{ $local.service }}
{{- else if and (eq $provider "gateway_api") (include "ingressctl.serving.envoyGateways" .) -}}
{{- $local := (include "ingressctl.serving.envoyGateways" . | fromYaml).local -}}
localGateway: {{ include "ingressctl.gatewayNamespace" . }}/{{ $local.name }}
localGatewayService: {{ $local.service }}.{{ .Values.gatewayResource.proxyNamespace }}.{{ include "ingressctl.serviceDomain" . }}
{{- else if has $provider (list "istio" "gateway_api") -}}
localGateway: {{ eq $provider "istio" | ternary "knative-serving" "istio-system" }}/knative-local-gateway
localGatewayService: knative-local-gateway.istio-system.{{ include "ingressctl.serviceDomain" . }}
{{- else if eq $provider "contour" -}}
localGateway: knative-serving/knative-local-gateway
localGatewayService: envoy.contour-internal.{{ include "ingressctl.serviceDomain" . }}
{{- end -}}
{{- end -}}

{{/* The data of Knative's ConfigMaps, by name without the `config-` prefix. */}}
{{- define "ingressctl.serving.config" -}}
{{- $overrides := .Values.knativeServing.config | default dict -}}
{{- $network := dict "ingress-class" (printf "%s.ingress.networking.knative.dev" (first .Values.knative.ingressClasses)) -}}
{{- if .Values.tls.enabled }}{{ $_ := set $network "default-external-scheme" "https" }}{{ end -}}
{{- /* Without this, sidecars choose the pod, so the activator cannot keep containerConcurrency. */ -}}
{{- if and (eq .Values.mesh.mode "sidecar") (has "istio" .Values.knative.ingressClasses) -}}
{{- $_ := set $network "enable-mesh-pod-addressability" "true" -}}
{{- end -}}
{{- $config := dict "network" $network -}}
{{- /* These exist even if empty, so that removing a ConfigMap's last key from the values takes effect. */ -}}
{{- range list "autoscaler" "defaults" "deployment" "domain" "features" "gc" "logging" "observability" }}{{ $_ := set $config . dict }}{{ end -}}
{{- with .Values.knativeServing.queueProxyImage }}{{ $_ := set $config.deployment "queue-sidecar-image" . }}{{ end -}}
{{- if and .Values.configuration.create (not (hasKey $overrides "domain")) -}}
{{- $_ := set $config.domain (.Values.configuration.ingress.ingressDomain | default "example.com") "" -}}
{{- end -}}
{{- if .Values.gatewayResource.create -}}
{{- $name := include "ingressctl.gatewayResource.name" . -}}
{{- $namespace := include "ingressctl.gatewayNamespace" . -}}
{{- if include "ingressctl.gatewayResource.has" (list . "istio") -}}
{{- $public := dict "name" $name "namespace" $namespace "service" (printf "istio-ingressgateway.%s.%s" $namespace (include "ingressctl.serviceDomain" .)) -}}
{{- $local := include "ingressctl.serving.istioLocalGateway" . | fromYaml -}}
{{- $_ := set $config "istio" (dict "external-gateways" (list $public) "local-gateways" (list $local)) -}}
{{- end -}}
{{- if include "ingressctl.gatewayResource.has" (list . "gateway_api") -}}
{{- $_ := set $config "gateway" (include "ingressctl.serving.gatewayConfig" . | fromYaml) -}}
{{- end -}}
{{- end -}}
{{- mergeOverwrite $config (deepCopy $overrides) | toYaml -}}
{{- end -}}

{{/* The data of config-gateway for the Gateways that the chart creates. */}}
{{- define "ingressctl.serving.gatewayConfig" -}}
{{- $namespace := include "ingressctl.gatewayNamespace" . -}}
{{- $envoy := include "ingressctl.serving.envoyGateways" . | fromYaml -}}
{{- $public := dict "class" .Values.gatewayResource.className "gateway" (printf "%s/%s" $namespace (include "ingressctl.gatewayResource.name" .)) -}}
{{- /* Without this feature, the gateway's default timeout ends cold starts and streams. */ -}}
{{- if or $envoy (not .Values.configuration.ingress.disableHTTPRouteTimeout) -}}
{{- $_ := set $public "supported-features" (list "HTTPRouteRequestTimeout") -}}
{{- end -}}
{{- $config := dict "external-gateways" (list $public) -}}
{{- with $envoy -}}
{{- $proxies := $.Values.gatewayResource.proxyNamespace -}}
{{- $_ := set $public "service" (printf "%s/%s" $proxies .public.service) -}}
{{- $_ := set $public "implementation" "envoy-gateway" -}}
{{- $local := dict "gateway" (printf "%s/%s" $namespace .local.name) "service" (printf "%s/%s" $proxies .local.service) "reference-grants" true -}}
{{- $_ := set $config "local-gateways" (list (merge $local $public)) -}}
{{- end -}}
{{- toYaml $config -}}
{{- end -}}
