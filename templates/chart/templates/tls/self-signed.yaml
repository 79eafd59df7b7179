{{- include "ingressctl.applyDefaults" . }}
{{- if and .Values.tls.enabled (not .Values.tls.secretName) }}
{{- $hosts := include "ingressctl.configuration.hosts" . | fromJsonArray }}
{{- /* Clients trust this very certificate, so an upgrade keeps it unless the hosts change. */}}
{{- $data := include "ingressctl.tls.findSelfSigned" (dict "root" . "hosts" $hosts) | fromJson }}
{{- if not $data }}
{{- $certificate := genSelfSignedCert "ingressctl self-signed" nil $hosts 825 }}
{{- $data = dict "tls.crt" (b64enc $certificate.Cert) "tls.key" (b64enc $certificate.Key) }}
{{- end }}
{{- $secrets := dict (include "ingressctl.tls.secretName" .) (dict "annotation" (join "," $hosts) "data" $data) }}
{{- $held := include "ingressctl.tls.held" . | fromJson }}
{{- if $held.data }}{{ $_ := set $secrets (include "ingressctl.tls.heldSecretName" .) $held }}{{ end }}
{{- range $name, $secret := $secrets }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ include "ingressctl.gatewayNamespace" $ }}
  labels:
    {{- include "ingressctl.labels" (dict "root" $ "component" "tls") | nindent 4 }}
  annotations:
    ingressctl.dev/hosts: {{ quote $secret.annotation }}
type: kubernetes.io/tls
data:
  {{- toYaml $secret.data | nindent 2 }}
{{- end }}
{{- end }}
