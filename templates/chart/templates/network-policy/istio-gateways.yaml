{{- /*
Without Prometheus, rollout gates read the counters of Istio's gateways, which Kubeflow isolates.
Where no other policy selects those pods, this one would lock every client out.
*/}}
{{- include "ingressctl.applyDefaults" . }}
{{- $isNeeded := .Values.networkPolicy.istioGateways }}
{{- $mayLook := or (not .Values.namespaces) .Values.clusterScopedReads }}
{{- if not (kindIs "bool" $isNeeded) }}
{{- $runsPlans := and (or (has "rollouts" .Values.write) (has "workloads" .Values.write)) (not .Values.dryRun) }}
{{- if and $mayLook $runsPlans .Values.networkPolicy.enabled (not .Values.prometheusUrl) }}
{{- $isNeeded = lookup "networking.k8s.io/v1" "NetworkPolicy" "istio-system" "default-allow-same-namespace-istio-system" }}
{{- end }}
{{- else if and $isNeeded $mayLook (lookup "v1" "Namespace" "" "istio-system") }}
{{- $isIsolated := false }}
{{- range (lookup "networking.k8s.io/v1" "NetworkPolicy" "istio-system" "").items }}
{{- if and (not .spec.podSelector) (has "Ingress" .spec.policyTypes) }}
{{- $isIsolated = true }}
{{- end }}
{{- end }}
{{- if not $isIsolated }}
{{- fail "no NetworkPolicy isolates all pods of the namespace istio-system, so this one could block the clients of a gateway: unset networkPolicy.istioGateways, and admit the controller to the port 15090 in any policy of your own" }}
{{- end }}
{{- end }}
{{- if $isNeeded }}
{{- $controller := dict "root" . "component" "controller" }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Namespace }}-{{ include "ingressctl.fullname" . }}-gates
  namespace: istio-system
  labels:
    {{- include "ingressctl.labels" $controller | nindent 4 }}
spec:
  podSelector:
    matchExpressions:
    - key: app
      operator: In
      values: [istio-ingressgateway, cluster-local-gateway]
  policyTypes: [Ingress]
  ingress:
  - ports:
    - port: 15090
    from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: {{ quote .Release.Namespace }}
      podSelector:
        matchLabels:
          {{- include "ingressctl.selector" $controller | nindent 10 }}
{{- end }}
