{{- include "ingressctl.applyDefaults" . }}
{{- if and .Values.gatewayResource.create (eq .Values.provider "istio") }}
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  name: {{ include "ingressctl.gatewayResource.name" . }}
  namespace: {{ include "ingressctl.gatewayNamespace" . }}
  labels:
    {{- include "ingressctl.labels" (dict "root" . "component" "gateway-resource") | nindent 4 }}
spec:
  selector: {{ .Values.gatewayResource.selector | default (dict "istio" "ingressgateway") | toJson }}
  servers:
  - port: {name: http, number: 80, protocol: HTTP}
    hosts: {{ include "ingressctl.configuration.hosts" . }}
  {{- if .Values.tls.enabled }}
  - port: {name: https, number: 443, protocol: HTTPS}
    hosts: {{ include "ingressctl.configuration.hosts" . }}
    tls: {mode: SIMPLE, credentialName: {{ include "ingressctl.tls.secretName" . | quote }}}
  {{- end }}
{{- end }}
