{{- include "ingressctl.applyDefaults" . }}
{{- if and .Values.tls.enabled (not .Values.tls.secretName) }}
{{- $name := include "ingressctl.tls.secretName" . }}
{{- $namespace := include "ingressctl.gatewayNamespace" . }}
{{- $hosts := include "ingressctl.configuration.hosts" . | fromJsonArray }}
{{- /* Clients trust this very certificate, so an upgrade keeps it unless the hosts change. */}}
{{- $existing := lookup "v1" "Secret" $namespace $name }}
{{- $data := $existing.data }}
{{- if ne (dig "metadata" "annotations" "ingressctl.dev/hosts" "" $existing) (join "," $hosts) }}
{{- $certificate := genSelfSignedCert "ingressctl self-signed" nil $hosts 825 }}
{{- $data = dict "tls.crt" (b64enc $certificate.Cert) "tls.key" (b64enc $certificate.Key) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ $namespace }}
  labels:
    {{- include "ingressctl.labels" (dict "root" . "component" "tls") | nindent 4 }}
  annotations:
    ingressctl.dev/hosts: {{ join "," $hosts | quote }}
type: kubernetes.io/tls
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}
