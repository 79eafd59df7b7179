{{- include "ingressctl.applyDefaults" . }}
{{- if and .Values.networkPolicy.enabled .Values.gateway.enabled }}
{{- $mine := dict "root" . "component" "gateway" }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "ingressctl.fullname" . }}-gateway
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $mine | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "ingressctl.selector" $mine | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
  - ports:
    - port: http
    {{- if include "ingressctl.gateway.servesHttps" . }}
    - port: https
    {{- end }}
    {{- if and .Values.gateway.secondHop.enabled .Values.gateway.secondHop.allowFrom }}
    from:
      {{- toYaml .Values.gateway.secondHop.allowFrom | nindent 4 }}
    {{- end }}
  # Istio's ambient mode tunnels all traffic from pods to this port.
  - ports:
    - port: 15008
    from:
    - namespaceSelector: {}
  # This port serves the metrics, which name every backend, and the kubelet's probes.
  - ports:
    - port: health
    {{- with .Values.networkPolicy.metricsFrom }}
    from:
      {{- toYaml . | nindent 4 }}
      {{- include "ingressctl.mesh.ambientProbeSources" . | nindent 4 }}
    {{- if not $.Values.prometheusUrl }}
    # The controller reads them for rollout gates.
    - podSelector:
        matchLabels:
          {{- include "ingressctl.selector" (dict "root" $ "component" "controller") | nindent 10 }}
    {{- end }}
    {{- end }}
  {{- if include "ingressctl.gateway.internalHost" . }}
  # Only pods may reach cluster-local hosts, even where pod IPs are routable from outside.
  - ports:
    - port: internal
    {{- if include "ingressctl.gateway.servesInternalHttps" . }}
    - port: internal-https
    {{- end }}
    from:
    - namespaceSelector: {}
  {{- end }}
{{- end }}
