{{- if include "ingressctl.activator.enabled" . }}
{{- $component := dict "root" . "component" "activator" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "ingressctl.activator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $component | nindent 4 }}
spec:
  selector:
    {{- include "ingressctl.selector" $component | nindent 4 }}
  ports:
  # The endpoints are copied to the Services of revisions, whose ports have these names.
  - {name: http, port: 80, targetPort: http}
  - {name: http2, port: 81, targetPort: http2}
  - {name: metrics, port: 9090, targetPort: metrics}
{{- end }}
