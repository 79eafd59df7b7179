{{- /* KServe's ConfigMap, for clusters without KServe. */}}
{{- if .Values.configuration.create }}
{{- include "ingressctl.applyDefaults" . }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: inferenceservice-config
  namespace: {{ include "ingressctl.configNamespace" . }}
  labels:
    {{- include "ingressctl.labels" (dict "root" . "component" "configuration") | nindent 4 }}
data:
  {{- $data := dict
    "deploy" (dict "defaultDeploymentMode" .Values.configuration.deploymentMode)
    "ingress" (include "ingressctl.configuration.ingress" . | fromJson)
    "router" (include "ingressctl.configuration.router" . | fromJson) }}
  {{- if .Values.webhook.enabled }}
  {{- $object := list "v1" "ConfigMap" (include "ingressctl.configNamespace" .) "inferenceservice-config" }}
  {{- $initializer := include "ingressctl.modelImage" (dict "root" . "image" .Values.configuration.images.storageInitializer "object" $object) }}
  {{- $_ := set $data "storageInitializer" (dict "image" $initializer "enableModelcar" true) }}
  {{- $_ := set $data "agent" (dict "image" .Values.configuration.images.agent) }}
  {{- end }}
  {{- range $key, $value := mergeOverwrite $data (deepCopy .Values.configuration.extra) }}
  {{ $key }}: {{ toJson $value | quote }}
  {{- end }}
{{- end }}
