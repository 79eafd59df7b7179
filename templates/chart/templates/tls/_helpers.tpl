{{- define "ingressctl.tls.secretName" -}}
{{- .Values.tls.secretName | default (printf "%s-self-signed" (include "ingressctl.gatewayResource.name" .)) -}}
{{- end -}}
