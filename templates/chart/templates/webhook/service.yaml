{{- if include "ingressctl.webhook.enabled" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ingressctl.webhook.service" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" (dict "root" . "component" "webhook") | nindent 4 }}
spec:
  selector:
    {{- include "ingressctl.selector" (dict "root" . "component" "controller") | nindent 4 }}
  ports:
  # A named targetPort leaves out the pods of an earlier revision that serve no webhooks.
  - {name: https-webhook, port: 443, targetPort: webhook}
{{- end }}
