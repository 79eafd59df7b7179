{{- /*
Keep the traffic of the Routes that a rollout plan has pinned. A webhook that fails keeps it too, so
this configuration outlives an uninstall or a rollback, until release-rollouts deletes it.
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
{{ include "ingressctl.webhook.entry" (dict "root" . "name" "route-pins" "path" "/mutate-routes" "required" true) }}
  rules:
  - {apiGroups: [serving.knative.dev], apiVersions: [v1], resources: [routes], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: is-pinned
    expression: >-
      (has(object.metadata.annotations) && 'ingressctl.dev/pinned-revision' in object.metadata.annotations) ||
      (oldObject != null && has(oldObject.metadata.annotations) && 'ingressctl.dev/pinned-revision' in oldObject.metadata.annotations)
  - name: not-terminating
    expression: oldObject == null || !has(oldObject.metadata.deletionTimestamp)
  # A rollback and release-rollouts must work while no replica responds.
  - name: not-written-by-rollout
    expression: >-
      !has(request.options.fieldManager) ||
      !(request.options.fieldManager in ['ingressctl-inferenceservice', 'ingressctl-release'])
{{- end }}
