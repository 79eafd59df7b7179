{{- if include "ingressctl.webhook.enabled" . }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  {{- include "ingressctl.webhook.metadata" . | nindent 2 }}
webhooks:
{{- include "ingressctl.webhook.resources" (dict "root" . "path" "/validate") }}
{{- if has "rollouts" .Values.write }}
{{ include "ingressctl.webhook.plans" (dict "root" . "name" "rollouts" "path" "/validate-rollouts" "required" true) }}
# Helm runs no hook of this chart in a rollback, so this warns of the services that stay held.
{{ include "ingressctl.webhook.entry" (dict "root" . "name" "rollout-controller" "path" "/validate-rollouts" "optional" true "namespaces" (list .Release.Namespace)) }}
  rules:
  - {apiGroups: [apps], apiVersions: [v1], resources: [deployments], operations: [UPDATE]}
  objectSelector:
    matchLabels:
      {{- include "ingressctl.selector" (dict "root" . "component" "controller") | nindent 6 }}
  matchConditions:
  - name: stops-pinning-routes
    expression: >-
      !object.spec.template.spec.containers.exists(container, has(container.args) &&
      container.args.exists(arg, arg.startsWith('--write=') && arg.contains('rollouts')))
{{- end }}
{{- if without .Values.write "rollouts" }}
# Optional, because no replica is ready until this ConfigMap exists.
{{ include "ingressctl.webhook.entry" (dict "root" . "name" "configuration" "path" "/validate" "optional" true "namespaces" (list (include "ingressctl.configNamespace" .))) }}
  rules:
  - {apiGroups: [""], apiVersions: [v1], resources: [configmaps], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: inferenceservice-config
    expression: has(object.metadata.name) && object.metadata.name == 'inferenceservice-config'
{{- end }}
{{- if .Values.knativeServing.enabled }}
{{ include "ingressctl.webhook.entry" (dict "root" . "name" "knative-configuration" "path" "/validate" "optional" true "namespaces" (list "knative-serving")) }}
  rules:
  - {apiGroups: [""], apiVersions: [v1], resources: [configmaps], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: knative-config
    expression: has(object.metadata.name) && object.metadata.name.startsWith('config-')
{{- end }}
{{- end }}
