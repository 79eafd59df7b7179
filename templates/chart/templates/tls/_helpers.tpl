{{- define "ingressctl.tls.secretName" -}}
{{- .Values.tls.secretName | default (printf "%s-self-signed" (include "ingressctl.gatewayResource.name" .)) -}}
{{- end -}}

{{/*
JSON with what the mass-change guard may hold after a change of domains: the accepted `hosts` that
are no longer configured, and the `data` and `annotation` of their self-signed certificate.
*/}}
{{- define "ingressctl.tls.held" -}}
{{- $held := dict "hosts" list -}}
{{- $stored := dict -}}
{{- if .Values.configuration.create -}}
{{- $stored = lookup "v1" "ConfigMap" (include "ingressctl.configNamespace" .) "ingressctl-routing-baseline" -}}
{{- end -}}
{{- $inputs := (dig "data" .Release.Namespace "{}" $stored | fromJson).inputs | default dict -}}
{{- $ingress := $inputs.ingress | default "{}" | fromJson -}}
{{- if $ingress.ingressDomain -}}
{{- $context := dict "Values" (dict "configuration" (dict "ingress" $ingress)) -}}
{{- $accepted := include "ingressctl.configuration.hosts" $context | fromJsonArray -}}
{{- $hosts := $accepted -}}
{{- range include "ingressctl.configuration.hosts" . | fromJsonArray }}{{ $hosts = without $hosts . }}{{ end -}}
{{- $_ := set $held "hosts" $hosts -}}
{{- if and $hosts .Values.tls.enabled (not .Values.tls.secretName) -}}
{{- $_ := set $held "annotation" (join "," $accepted) -}}
{{- $_ := set $held "data" (include "ingressctl.tls.findSelfSigned" (dict "root" . "hosts" $accepted) | fromJson) -}}
{{- end -}}
{{- end -}}
{{- toJson $held -}}
{{- end -}}

{{- define "ingressctl.tls.heldSecretName" -}}
{{- include "ingressctl.tls.secretName" . }}-held
{{- end -}}

{{/* JSON with the data of the release's self-signed certificate for exactly these `hosts`, if any. */}}
{{- define "ingressctl.tls.findSelfSigned" -}}
{{- $data := dict -}}
{{- range list "ingressctl.tls.heldSecretName" "ingressctl.tls.secretName" -}}
{{- $secret := lookup "v1" "Secret" (include "ingressctl.gatewayNamespace" $.root) (include . $.root) -}}
{{- if eq (dig "metadata" "annotations" "ingressctl.dev/hosts" "" $secret) (join "," $.hosts) -}}
{{- $data = $secret.data -}}
{{- end -}}
{{- end -}}
{{- toJson $data -}}
{{- end -}}
