{{- /*
A rollout's comparison calls revisions through Knative's activator, to which Kubeflow admits only its
gateways. Where no other policy selects the activator, this one would lock the gateways out.
*/}}
{{- include "ingressctl.applyDefaults" . }}
{{- $isNeeded := .Values.networkPolicy.knativeActivator }}
{{- $mayLook := or (not .Values.namespaces) .Values.clusterScopedReads }}
{{- if not (kindIs "bool" $isNeeded) }}
{{- $runsPlans := and (or (has "rollouts" .Values.write) (has "workloads" .Values.write)) (not .Values.dryRun) }}
{{- if and $mayLook $runsPlans .Values.networkPolicy.enabled .Values.knative.enabled (not .Values.knativeServing.enabled) }}
{{- $isNeeded = lookup "networking.k8s.io/v1" "NetworkPolicy" "knative-serving" "allow-istio-gateways-to-activator" }}
{{- end }}
{{- else if and $isNeeded $mayLook }}
{{- if and (lookup "v1" "Namespace" "" "knative-serving") (not (lookup "networking.k8s.io/v1" "NetworkPolicy" "knative-serving" "").items) }}
{{- fail "namespace knative-serving has no NetworkPolicy, so the controller can already reach the activator, and a first policy would block the gateways: unset networkPolicy.knativeActivator" }}
{{- end }}
{{- end }}
{{- if $isNeeded }}
{{- $controller := dict "root" . "component" "controller" }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Namespace }}-{{ include "ingressctl.fullname" . }}-comparisons
  namespace: knative-serving
  labels:
    {{- include "ingressctl.labels" $controller | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app: activator
  policyTypes: [Ingress]
  ingress:
  - ports:
    - port: 8012
    - port: 15008 # Istio's ambient mode tunnels all traffic to this port
    from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: {{ quote .Release.Namespace }}
      podSelector:
        matchLabels:
          {{- include "ingressctl.selector" $controller | nindent 10 }}
{{- end }}
