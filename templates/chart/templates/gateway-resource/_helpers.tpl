{{/* The namespace of the release's gateway and of its certificate. */}}
{{- define "ingressctl.gatewayNamespace" -}}
{{- .Values.gatewayResource.create | ternary .Values.gatewayResource.namespace "" | default .Release.Namespace -}}
{{- end -}}

{{- define "ingressctl.gatewayResource.name" -}}
{{- $isOwnNamespace := eq (include "ingressctl.gatewayNamespace" .) .Release.Namespace -}}
{{- include ($isOwnNamespace | ternary "ingressctl.fullname" "ingressctl.outsideName") . -}}
{{- end -}}

{{/* "true" if the chart creates a Gateway for a provider. The argument is (list ROOT PROVIDER). */}}
{{- define "ingressctl.gatewayResource.has" -}}
{{- $values := (first .).Values.gatewayResource -}}
{{- $providers := $values.providers | default (include "ingressctl.providersInUse" (first .) | splitList " ") -}}
{{- if and $values.create (has (last .) $providers) }}true{{ end -}}
{{- end -}}

{{/* The labels and annotations of the Gateways that the chart creates. */}}
{{- define "ingressctl.gatewayResource.metadata" -}}
{{- $labels := include "ingressctl.labels" (dict "root" . "component" "gateway-resource") | fromYaml -}}
labels:
  {{- merge $labels (.Values.gatewayResource.labels | default dict) | toYaml | nindent 2 }}
{{- with .Values.gatewayResource.annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/*
A JSON list of the hosts of Istio's Gateway. By default these are the configured ones, and the
accepted ones that the mass-change guard may hold after a change of domains.
*/}}
{{- define "ingressctl.gatewayResource.hosts" -}}
{{- $hosts := .Values.gatewayResource.hosts -}}
{{- if not $hosts -}}
{{- $hosts = include "ingressctl.configuration.hosts" . | fromJsonArray -}}
{{- $stored := lookup "v1" "ConfigMap" (include "ingressctl.configNamespace" .) "ingressctl-routing-baseline" -}}
{{- $inputs := (dig "data" .Release.Namespace "{}" $stored | fromJson).inputs | default dict -}}
{{- $ingress := $inputs.ingress | default "{}" | fromJson -}}
{{- if $ingress.ingressDomain -}}
{{- $context := dict "Values" (dict "configuration" (dict "ingress" $ingress)) -}}
{{- $hosts = concat $hosts (include "ingressctl.configuration.hosts" $context | fromJsonArray) -}}
{{- end -}}
{{- end -}}
{{- uniq $hosts | toJson -}}
{{- end -}}

{{/* Accept routes from the namespaces that the controller watches. */}}
{{- define "ingressctl.gatewayResource.allowedRoutes" -}}
{{- $namespaces := dict "from" "All" -}}
{{- with .Values.namespaces -}}
{{- /* The route that forwards the model host to a second hop is in the release namespace. */ -}}
{{- $names := $.Values.gateway.secondHop.enabled | ternary (append . $.Release.Namespace | uniq) . -}}
{{- $term := dict "key" "kubernetes.io/metadata.name" "operator" "In" "values" $names -}}
{{- $namespaces = dict "from" "Selector" "selector" (dict "matchExpressions" (list $term)) -}}
{{- end -}}
{{- dict "namespaces" $namespaces | toJson -}}
{{- end -}}
