{{- include "ingressctl.applyDefaults" . }}
{{- if .Values.gateway.enabled }}
{{- $mine := dict "root" . "component" "gateway" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ingressctl.fullname" . }}-gateway-peers
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $mine | nindent 4 }}
spec:
  # Each Envoy counts the ready pods in this Service's DNS records, to divide shared rate limits.
  clusterIP: None
  selector:
    {{- include "ingressctl.selector" $mine | nindent 4 }}
  ports:
  - {name: tcp-peers, port: 8081, targetPort: health}
{{- end }}
