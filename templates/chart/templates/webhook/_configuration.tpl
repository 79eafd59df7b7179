{{/* Building blocks of the webhook configurations. */}}

{{- define "ingressctl.webhook.metadata" -}}
name: {{ include "ingressctl.outsideName" . }}
labels:
  {{- include "ingressctl.labels" (dict "root" . "component" "webhook") | nindent 2 }}
{{- if include "ingressctl.webhook.certManager" . }}
annotations:
  cert-manager.io/inject-ca-from: {{ .Release.Namespace }}/{{ include "ingressctl.webhook.service" . }}
{{- end }}
{{- end -}}

{{/*
The common fields of the webhook `name` served at `path`. An `optional` webhook is skipped while no
replica responds, and a `required` one never is. `namespaces` overrides the watched namespaces.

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
  sideEffects: {{ .sideEffects | default "None" }}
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
The webhooks at `path` for the kinds that the sources admit. The chart's own cluster-scoped objects
get an optional webhook, because Helm creates them before any replica is running. Beside KServe, its
kinds are only validated, and their webhooks are optional.
*/}}
{{- define "ingressctl.webhook.resources" -}}
{{- $registry := include "ingressctl.webhook.registry" . | fromYaml -}}
{{- $isBeside := eq .root.Values.beside "kserve" -}}
{{- $entries := list -}}
{{- if and (without .root.Values.write "rollouts") (not (and $isBeside (eq .path "/mutate"))) -}}
{{- $entries = append $entries (dict "name" "namespaced" "rules" $registry.namespaced "optional" $isBeside) -}}
{{- if or (empty .root.Values.namespaces) .root.Values.clusterScopedReads -}}
{{- $entries = append $entries (dict "name" "cluster" "rules" $registry.cluster "partOfChart" "NotIn" "optional" $isBeside) -}}
{{- $entries = append $entries (dict "name" "chart" "rules" $registry.cluster "partOfChart" "In" "optional" true) -}}
{{- end -}}
{{- end -}}
{{- if .root.Values.knativeServing.enabled -}}
{{- $entries = append $entries (dict "name" "knative-serving" "rules" $registry.serving "skipsOwnWrites" true) -}}
{{- end -}}
{{- range $entries }}
{{ include "ingressctl.webhook.entry" (merge . $) }}
  rules:
    {{- toYaml .rules | nindent 4 }}
  {{- with .partOfChart }}
  objectSelector:
    matchExpressions:
    - {key: app.kubernetes.io/part-of, operator: {{ . }}, values: [{{ $.root.Chart.Name }}]}
  {{- end }}
  # Finalizers must be removable while no replica responds.
  matchConditions:
  - name: not-terminating
    expression: oldObject == null || !has(oldObject.metadata.deletionTimestamp)
  {{- if .skipsOwnWrites }}
  # The controller defaults a Service's children itself, so a cold start never waits for the webhook.
  - name: not-written-by-controller
    expression: request.resource.resource == 'services' || request.userInfo.username != 'system:serviceaccount:{{ $.root.Release.Namespace }}:{{ include "ingressctl.serviceAccountName" $.root }}'
  {{- end }}
{{- end }}
{{- end -}}

{{/*
The webhook at `path` for the services that have a rollout plan, or had one before the write. It
fails closed, because a write that it misses could give an unchecked model traffic.
*/}}
{{- define "ingressctl.webhook.rollouts" -}}
{{ include "ingressctl.webhook.entry" (merge (dict "name" "rollouts" "required" true) .) }}
  rules:
  - {apiGroups: [serving.kserve.io], apiVersions: [v1beta1], resources: [inferenceservices], operations: [CREATE, UPDATE]}
  matchConditions:
  - name: has-plan
    expression: >-
      (has(object.metadata.annotations) && 'ingressctl.dev/rollout' in object.metadata.annotations) ||
      (oldObject != null && has(oldObject.metadata.annotations) && 'ingressctl.dev/rollout' in oldObject.metadata.annotations)
  - name: not-terminating
    expression: oldObject == null || !has(oldObject.metadata.deletionTimestamp)
  - name: not-written-by-controller
    expression: request.userInfo.username != 'system:serviceaccount:{{ .root.Release.Namespace }}:{{ include "ingressctl.serviceAccountName" .root }}'
{{- end -}}
