{{- if and (include "ingressctl.webhook.enabled" .) (or (ne .Values.beside "kserve") .Values.knativeServing.enabled (has "rollouts" .Values.write)) }}
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  {{- $metadata := include "ingressctl.webhook.metadata" . | fromYaml }}
  {{- if has "rollouts" .Values.write }}
  {{- /* While this is set, release-rollouts leaves the pins alone. */}}
  {{- $metadata = merge $metadata (dict "annotations" (dict "ingressctl.dev/pins-routes" "sized")) }}
  {{- end }}
  {{- toYaml $metadata | nindent 2 }}
webhooks:
{{- include "ingressctl.webhook.resources" (dict "root" . "path" "/mutate") }}
{{- if has "rollouts" .Values.write }}
{{ include "ingressctl.webhook.rollouts" (dict "root" . "path" "/mutate-rollouts") }}
{{- end }}
{{- if has "workloads" .Values.write }}
{{- range $source, $label := (include "ingressctl.webhook.registry" . | fromYaml).podLabels }}
{{ include "ingressctl.webhook.entry" (dict "root" $ "name" (printf "%s-pods" $source) "path" "/mutate-pods" "sideEffects" "NoneOnDryRun") }}
  rules:
  - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}
  objectSelector:
    matchExpressions:
    - {key: {{ $label }}, operator: Exists}
{{- end }}
{{- end }}
{{- end }}
