{{/* Building blocks of the webhook configurations. */}}

{{- define "ingressctl.webhook.metadata" -}}
name: {{ include "ingressctl.outsideName" . }}
labels:
  {{- include "ingressctl.labels" (dict "root" . "component" "webhook") | nindent 2 }}
annotations:
  {{- /* AKS would add to each namespaceSelector, and Helm 4 would then fail an upgrade. */}}
  admissions.enforcer/disabled: "true"
{{- if include "ingressctl.webhook.certManager" . }}
  cert-manager.io/inject-ca-from: {{ .Release.Namespace }}/{{ include "ingressctl.webhook.service" . }}
{{- end }}
{{- end -}}

{{/*
The common fields of the webhook `name` served at `path`. An `optional` webhook is skipped while no
replica responds, and a `required` one never is. `namespaces` overrides the watched namespaces. A
validation may record an Event.

There is no caBundle here: the controller or cert-manager writes it, and Helm leaves alone a field
that the chart never sets.
*/}}
{{- define "ingressctl.webhook.entry" -}}
- name: {{ .name }}.ingressctl.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service:
      name: {{ include "ingressctl.webhook.service" .root }}
      namespace: {{ .root.Release.Namespace }}
      path: {{ .path }}
      port: 443
  failurePolicy: {{ if .optional }}Ignore{{ else if .required }}Fail{{ else }}{{ .root.Values.webhook.failurePolicy }}{{ end }}
  matchPolicy: Equivalent
  sideEffects: {{ ternary "NoneOnDryRun" (.sideEffects | default "None") (hasPrefix "/validate" .path) }}
  timeoutSeconds: {{ int .root.Values.webhook.timeoutSeconds }}
  {{- if hasPrefix "/mutate" .path }}
  reinvocationPolicy: IfNeeded
  {{- end }}
  {{- with .namespaces | default .root.Values.namespaces }}
  namespaceSelector:
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: In, values: {{ toJson . }}}
  {{- end }}
{{- end -}}

{{/*
The webhooks at `path` for the kinds that the sources admit. Those for KServe's kinds are optional,
because the controller validates each object too, and one failed call would stop a deployer's whole
sync. Beside KServe, its kinds are only validated, and if KServe keeps its routes, only their
visibility labels. Where ingressctl replaces it, an edit under a rollout plan needs the webhook.
*/}}
{{- define "ingressctl.webhook.resources" -}}
{{- $registry := include "ingressctl.webhook.registry" . | fromYaml -}}
{{- $isBeside := eq .root.Values.beside "kserve" -}}
{{- $entries := list -}}
{{- if and (without .root.Values.write "rollouts") (not (and $isBeside (eq .path "/mutate"))) -}}
{{- $entries = append $entries (dict "name" "namespaced" "rules" $registry.namespaced "optional" true) -}}
{{- if or (empty .root.Values.namespaces) .root.Values.clusterScopedReads -}}
{{- $entries = append $entries (dict "name" "cluster" "rules" $registry.cluster "optional" true) -}}
{{- end -}}
{{- else if eq .path "/validate" -}}
{{- $rule := dict "apiGroups" (list "serving.kserve.io") "apiVersions" (list "v1beta1" "v1alpha1") "resources" (list "inferenceservices" "inferencegraphs") "operations" (list "CREATE" "UPDATE") -}}
{{- $entries = append $entries (dict "name" "visibility" "rules" (list $rule) "optional" true) -}}
{{- end -}}
{{- if .root.Values.knativeServing.enabled -}}
{{- $entries = append $entries (dict "name" "knative-serving" "rules" $registry.serving "skipsOwnWrites" true) -}}
{{- end -}}
{{- range $entries }}
{{ include "ingressctl.webhook.entry" (merge . $) }}
  rules:
    {{- toYaml .rules | nindent 4 }}
  # Finalizers must be removable while no replica responds.
  matchConditions:
  - name: not-terminating
    expression: oldObject == null || !has(oldObject.metadata.deletionTimestamp)
  {{- if .skipsOwnWrites }}
  {{- include "ingressctl.webhook.isChanged" true | nindent 2 }}
  # The controller defaults a Service's children itself, so a cold start never waits for the webhook.
  - name: not-written-by-controller
    expression: request.resource.resource == 'services' || request.userInfo.username != 'system:serviceaccount:{{ $.root.Release.Namespace }}:{{ include "ingressctl.serviceAccountName" $.root }}'
  {{- end }}
{{- end }}
{{- if and (not $isBeside) (without .root.Values.write "rollouts") (eq .path "/validate") }}
{{ include "ingressctl.webhook.plans" (merge (dict "name" "plans") .) }}
{{- end }}
{{- end -}}

{{/*
The condition that skips a write which changes nothing, since deployers dry-run every object before
they apply any. The argument says whether labels count. Helm changes some with every chart version.
*/}}
{{- define "ingressctl.webhook.isChanged" -}}
- name: is-changed
  expression: >-
    oldObject == null
    {{- range list "spec" "metadata.annotations" (and . "metadata.labels") | compact }}
    || (has(object.{{ . }}) ? object.{{ . }} : {}) != (has(oldObject.{{ . }}) ? oldObject.{{ . }} : {})
    {{- end }}
{{- end -}}

{{/*
The webhook `name` at `path` for the edits of services that have a rollout plan, or had one before.
It fails closed, because an edit that it misses could give an unchecked model traffic.
*/}}
{{- define "ingressctl.webhook.plans" -}}
{{ include "ingressctl.webhook.entry" . }}
  rules:
  - {apiGroups: [serving.kserve.io], apiVersions: [v1beta1], resources: [inferenceservices], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: has-plan
    expression: >-
      (has(object.metadata.annotations) && 'ingressctl.dev/rollout' in object.metadata.annotations) ||
      (oldObject != null && has(oldObject.metadata.annotations) && 'ingressctl.dev/rollout' in oldObject.metadata.annotations)
  {{- include "ingressctl.webhook.isChanged" .root.Values.selector | nindent 2 }}
  - name: not-terminating
    expression: oldObject == null || !has(oldObject.metadata.deletionTimestamp)
  - name: not-written-by-controller
    expression: request.userInfo.username != 'system:serviceaccount:{{ .root.Release.Namespace }}:{{ include "ingressctl.serviceAccountName" .root }}'
{{- end -}}

{{/*
The webhook `name` for the pinned Routes whose pin `isRedundant`, or else for the others. A webhook
that fails keeps their traffic too.
*/}}
{{- define "ingressctl.webhook.pins" -}}
{{ include "ingressctl.webhook.entry" (merge (dict "path" "/mutate-routes" "required" true) .) }}
  rules:
  - {apiGroups: [serving.knative.dev], apiVersions: [v1], resources: [routes], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: is-pinned
    expression: >-
      (has(object.metadata.annotations) && 'ingressctl.dev/pinned-revision' in object.metadata.annotations) ||
      (oldObject != null && has(oldObject.metadata.annotations) && 'ingressctl.dev/pinned-revision' in oldObject.metadata.annotations)
  - name: {{ ternary "is-redundant" "holds-a-revision" .isRedundant }}
    expression: >-
      {{ if not .isRedundant }}!{{ end }}(has(object.metadata.annotations) && 'ingressctl.dev/pin-is-redundant' in object.metadata.annotations)
  - name: not-terminating
    expression: oldObject == null || !has(oldObject.metadata.deletionTimestamp)
  # A rollback and release-rollouts must work while no replica responds.
  - name: not-written-by-rollout
    expression: >-
      !has(request.options.fieldManager) ||
      !(request.options.fieldManager in ['ingressctl-inferenceservice', 'ingressctl-release'])
{{- end -}}
