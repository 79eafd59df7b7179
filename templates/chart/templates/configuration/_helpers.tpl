{{/* The keys of inferenceservice-config, as JSON. */}}

{{- define "ingressctl.configuration.ingress" -}}
{{- $ingress := deepCopy .Values.configuration.ingress -}}
{{- /* Record the provider here too: CLI commands do not use the controller's flags. */ -}}
{{- with .Values.provider -}}
{{- $_ := set $ingress "provider" (dict "Standard" . "Knative" .) -}}
{{- end -}}
{{- $internal := include "ingressctl.gateway.internalHost" . -}}
{{- if and $internal (eq .Values.provider "envoy") -}}
{{- $_ := merge $ingress (dict "localGateway" "knative-serving/knative-local-gateway" "localGatewayService" $internal) -}}
{{- end -}}
{{- if .Values.gatewayResource.create -}}
{{- $gateway := printf "%s/%s" (include "ingressctl.gatewayNamespace" .) (include "ingressctl.gatewayResource.name" .) -}}
{{- if include "ingressctl.gatewayResource.has" (list . "istio") -}}
{{- $_ := set $ingress "ingressGateway" $gateway -}}
{{- end -}}
{{- if include "ingressctl.gatewayResource.has" (list . "gateway_api") -}}
{{- $_ := set $ingress "kserveIngressGateway" $gateway -}}
{{- if eq .Values.provider "gateway_api" }}{{ $_ := set $ingress "enableGatewayApi" true }}{{ end -}}
{{- end -}}
{{- end -}}
{{- if .Values.gateway.secondHop.enabled -}}
{{- $_ := set $ingress "secondHop" (printf "%s/%s-gateway" .Release.Namespace (include "ingressctl.fullname" .)) -}}
{{- end -}}
{{- if .Values.knativeServing.enabled -}}
{{- $_ := merge $ingress (include "ingressctl.serving.localGateway" . | fromYaml) -}}
{{- else if include "ingressctl.localGateway.istio" . -}}
{{- $local := include "ingressctl.localGateway.istio" . | fromJson -}}
{{- $_ := merge $ingress (dict "localGateway" (printf "%s/%s" $local.namespace $local.name) "localGatewayService" $local.service) -}}
{{- else if include "ingressctl.localGateway.api" . -}}
{{- $local := include "ingressctl.localGateway.api" . | fromJson -}}
{{- $_ := merge $ingress (dict "localGateway" (printf "%s/%s" $local.namespace $local.name) "localGatewayService" $local.host) -}}
{{- end -}}
{{- if .Values.tls.enabled -}}
{{- $_ := merge $ingress (dict "urlScheme" "https") -}}
{{- if include "ingressctl.gateway.hasCertificate" . -}}
{{- $secret := printf "%s/%s" (include "ingressctl.gatewayNamespace" .) (include "ingressctl.tls.secretName" .) -}}
{{- $_ := set $ingress "gatewayCertificates" (prepend ($ingress.gatewayCertificates | default list) $secret | uniq) -}}
{{- end -}}
{{- end -}}
{{- toJson $ingress -}}
{{- end -}}

{{- define "ingressctl.configuration.router" -}}
{{- $resources := .Values.configuration.router.resources -}}
{{- dict
  "image" (.Values.configuration.router.image | default (include "ingressctl.image" .))
  "command" (list "ingressctl" "router")
  "imagePullPolicy" .Values.image.pullPolicy
  "imagePullSecrets" .Values.imagePullSecrets
  "graphSource" .Values.configuration.router.graphSource
  "cpuRequest" $resources.requests.cpu
  "memoryRequest" $resources.requests.memory
  "cpuLimit" $resources.limits.cpu
  "memoryLimit" $resources.limits.memory
  | toJson -}}
{{- end -}}

{{/* A JSON list of the configured domains, each followed by its wildcard, and of other hosts. */}}
{{- define "ingressctl.configuration.hosts" -}}
{{- $ingress := .Values.configuration.ingress -}}
{{- $hosts := list -}}
{{- range prepend ($ingress.additionalIngressDomains | default list) ($ingress.ingressDomain | default "example.com") -}}
{{- $hosts = concat $hosts (list . (printf "*.%s" .)) -}}
{{- end -}}
{{- with $ingress.modelHost -}}
{{- if not (has (regexReplaceAll "^[^.]+" . "*") $hosts) }}{{ $hosts = append $hosts . }}{{ end -}}
{{- end -}}
{{- concat $hosts ($ingress.pathTemplateHosts | default list) | uniq | toJson -}}
{{- end -}}
