{{- $isEnabled := include "ingressctl.webhook.enabled" . }}
{{- $isBeside := eq .Values.beside "kserve" }}
{{- $holdsTraffic := and $isBeside (include "ingressctl.watchesKnative" .) }}
{{- $holdsHosts := and (include "ingressctl.gatewayResource.has" (list . "istio")) (not .Values.gatewayResource.hosts) .Values.massChangeGuard.enabled }}
{{- if $isEnabled }}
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
{{ include "ingressctl.webhook.plans" (dict "root" . "name" "rollouts" "path" "/mutate-rollouts" "required" true) }}
{{ include "ingressctl.webhook.pins" (dict "root" . "name" "redundant-pins" "isRedundant" true) }}
{{- end }}
{{- if $isBeside }}
# Adds the fields that KServe's CRD requires of a canary. From 0.21, KServe's own webhook leaves
# them out of most updates. It also keeps a removed canary until its traffic has left.
{{ include "ingressctl.webhook.entry" (dict "root" . "name" "canary-fields" "path" "/mutate-canaries" "optional" true) }}
  rules:
  - {apiGroups: [serving.kserve.io], apiVersions: [v1beta1], resources: [inferenceservices], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: has-canary
    expression: >-
      has(object.spec) &&
      (has(object.spec.canary) || (oldObject != null && has(oldObject.spec) && has(oldObject.spec.canary)))
  # The controller removes held canaries. If others remain, it asks the webhook to do so.
  - name: has-new-spec
    expression: >-
      has(request.options.fieldManager) && request.options.fieldManager == 'ingressctl-inferenceservice'
      ? has(object.status) && has(object.status.annotations) && 'ingressctl.dev/released-canaries' in object.status.annotations
      : oldObject == null || !has(oldObject.spec) || object.spec != oldObject.spec
{{- end }}
{{- if $holdsTraffic }}
# Keeps the traffic off an abandoned canary while KServe's next revision starts. Without a replica,
# KServe's own split applies.
{{ include "ingressctl.webhook.entry" (dict "root" . "name" "canary-traffic" "path" "/mutate-traffic" "optional" true) }}
  rules:
  - {apiGroups: [serving.knative.dev], apiVersions: [v1], resources: [services], operations: [UPDATE]}
  objectSelector:
    matchExpressions:
    - {key: serving.kserve.io/inferenceservice, operator: Exists}
  matchConditions:
  - name: has-canary
    expression: has(oldObject.spec.traffic) && oldObject.spec.traffic.exists(target, has(target.revisionName))
  # KServe applies Knative's defaults with a dry run, so only its real update shows a new template.
  - name: not-dry-run
    expression: "!has(request.dryRun) || !request.dryRun"
{{- end }}
{{- if $holdsHosts }}
# Keeps the hosts that the mass-change guard holds on a Gateway that was rendered without a cluster.
{{ include "ingressctl.webhook.entry" (dict "root" . "name" "held-hosts" "path" "/mutate-gateway" "optional" true "namespaces" (list (include "ingressctl.gatewayNamespace" .))) }}
  rules:
  - {apiGroups: [networking.istio.io], apiVersions: [v1], resources: [gateways], operations: [UPDATE]}
  matchConditions:
  - name: is-own-gateway
    expression: object.metadata.name == '{{ include "ingressctl.gatewayResource.name" . }}'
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
