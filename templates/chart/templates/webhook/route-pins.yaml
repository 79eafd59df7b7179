{{- /*
Keep the traffic of the Routes whose pin holds an unaccepted revision back. This configuration
outlives an uninstall, a rollback and the deletion of the other webhooks, until release-rollouts
deletes it.
*/}}
{{- if and (include "ingressctl.webhook.enabled" .) (has "rollouts" .Values.write) }}
{{- $metadata := dict "name" (include "ingressctl.webhook.routePins" .) "annotations" (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false") }}
{{- $_ := set $metadata "labels" (dict "app.kubernetes.io/component" "route-pins") }}
{{- with .Values.selector }}
{{- $_ := set $metadata.annotations "ingressctl.dev/selector" . }}
{{- end }}
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  {{- include "ingressctl.webhook.metadata" . | fromYaml | merge $metadata | toYaml | nindent 2 }}
webhooks:
{{ include "ingressctl.webhook.pins" (dict "root" . "name" "route-pins" "isRedundant" false) }}
{{- end }}
