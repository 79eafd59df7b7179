{{- /* KServe's ConfigMap, for clusters without KServe. */}}
{{- if .Values.configuration.create }}
{{- $own := printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) }}
{{- $resources := .Values.configuration.router.resources }}
{{- $settings := dict
  "image" (.Values.configuration.router.image | default $own)
  "command" (list "ingressctl" "router")
  "imagePullPolicy" .Values.image.pullPolicy
  "imagePullSecrets" .Values.imagePullSecrets
  "graphSource" .Values.configuration.router.graphSource
  "cpuRequest" $resources.requests.cpu
  "memoryRequest" $resources.requests.memory
  "cpuLimit" $resources.limits.cpu
  "memoryLimit" $resources.limits.memory }}
{{- $ingress := deepCopy .Values.configuration.ingress }}
{{- /* Record the provider here too: CLI commands cannot see the controller's flags. */}}
{{- with .Values.provider }}
{{- $_ := set $ingress "provider" (dict "Standard" . "Knative" .) }}
{{- end }}
{{- $internal := include "ingressctl.gateway.internalHost" . }}
{{- if and $internal (eq .Values.provider "envoy") }}
{{- $_ := merge $ingress (dict "localGateway" "knative-serving/knative-local-gateway" "localGatewayService" $internal) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: inferenceservice-config
  namespace: {{ .Values.configNamespace }}
  labels:
    {{- include "ingressctl.labels" (dict "root" . "component" "configuration") | nindent 4 }}
data:
  deploy: {{ dict "defaultDeploymentMode" .Values.configuration.deploymentMode | toJson | quote }}
  ingress: {{ $ingress | toJson | quote }}
  router: {{ $settings | toJson | quote }}
{{- end }}
