{{- /*
Hand the services back to KServe once the controller is gone, or no longer runs rollouts, and start
each stable version that a rollout has stopped. The Job has its own account, because Helm has deleted
the controller's permissions by then.

Before an uninstall, a second Job takes the aliases off the gateway. Whoever applies the output of
`helm template` would start it with the release, so it is rendered only if Helm reads the cluster.
*/}}
{{- include "ingressctl.applyDefaults" . }}
{{- $hook := "" }}
{{- $onlyPods := false }}
{{- if has "rollouts" (include "ingressctl.components" . | splitList " ") }}
{{- $hook = "post-delete" }}
{{- else if has "rollouts" (include "ingressctl.installedComponents" . | splitList " ") }}
{{- $hook = "post-upgrade" }}
{{- else if and (has "workloads" .Values.write) (not .Values.dryRun) }}
{{- $hook = "post-delete" }}
{{- $onlyPods = true }}
{{- end }}
{{- if $hook }}
{{- $mine := dict "root" . "component" "release-rollouts" }}
{{- $name := printf "%s-release-rollouts" (include "ingressctl.fullname" .) }}
{{- $configuration := include "ingressctl.outsideName" . }}
{{- $jobs := dict $hook $name }}
{{- $hasAliases := and (eq $hook "post-delete") (include "ingressctl.addsAliases" .) }}
{{- if and $hasAliases (lookup "v1" "ConfigMap" (include "ingressctl.configNamespace" .) "inferenceservice-config") }}
{{- $_ := set $jobs "pre-delete" (printf "%s-release-aliases" (include "ingressctl.fullname" .)) }}
{{- end }}
{{- $annotations := dict "helm.sh/hook" (keys $jobs | sortAlpha | join ",") "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $role := merge (dict "account" $name "annotations" $annotations) $mine }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $mine | nindent 4 }}
  annotations:
    {{- toYaml $annotations | nindent 4 }}
{{- $rules := list
  (dict "apiGroups" (list "serving.kserve.io") "resources" (list "inferenceservices") "verbs" (list "get" "list" "patch"))
  (dict "apiGroups" (list "serving.kserve.io") "resources" (list "inferenceservices/status") "verbs" (list "get" "patch"))
  (dict "apiGroups" (list "serving.knative.dev") "resources" (list "routes" "services") "verbs" (list "get" "list" "patch"))
  (dict "apiGroups" (list "serving.knative.dev") "resources" (list "revisions") "verbs" (list "get" "list" "patch"))
  (dict "apiGroups" (list "autoscaling.internal.knative.dev") "resources" (list "podautoscalers") "verbs" (list "list" "patch"))
  (dict "apiGroups" (list "apps") "resources" (list "deployments/scale") "verbs" (list "patch"))
  (dict "apiGroups" (list "events.k8s.io") "resources" (list "events") "verbs" (list "create")) }}
{{- if $hasAliases }}
{{- $rules = append $rules (dict "apiGroups" (list "") "resources" (list "services") "verbs" (list "list" "patch")) }}
{{- end }}
{{- range .Values.namespaces | default (list "") }}
{{ include "ingressctl.role" (merge (dict "name" (printf "%s-release-rollouts" $configuration) "namespace" . "rules" (toYaml $rules)) $role) }}
{{- end }}
{{- $webhooks := dict "apiGroups" (list "admissionregistration.k8s.io") "resources" (list "mutatingwebhookconfigurations") }}
{{- $rules = list
  (merge (dict "verbs" (list "get" "list")) $webhooks)
  (merge (dict "verbs" (list "delete") "resourceNames" (list (include "ingressctl.webhook.routePins" .))) $webhooks) }}
{{ include "ingressctl.role" (merge (dict "name" (printf "%s-release-webhook" $configuration) "namespace" "" "rules" (toYaml $rules)) $role) }}
{{- range $event, $job := $jobs }}
{{- with $ }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $job }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $mine | nindent 4 }}
  annotations:
    {{- merge (dict "helm.sh/hook" $event "helm.sh/hook-weight" "1") $annotations | toYaml | nindent 4 }}
spec:
  backoffLimit: {{ eq $event "pre-delete" | ternary 0 3 }}
  template:
    metadata:
      labels:
        {{- include "ingressctl.labels" $mine | nindent 8 }}
        sidecar.istio.io/inject: "false" # a sidecar could keep the Job from completing
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      enableServiceLinks: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      securityContext:
        {{- include "ingressctl.podSecurity" . | nindent 8 }}
      containers:
      - name: release
        image: {{ include "ingressctl.image" . | quote }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        args:
        - release-rollouts
        {{- if eq $event "pre-delete" }}
        - --only-aliases
        {{- else if $onlyPods }}
        - --only-pods
        {{- else }}
        # Whoever applies the output of `helm template` starts this Job with the release.
        - --webhook-configuration={{ $configuration }}
        {{- end }}
        {{- range .Values.namespaces }}
        - --namespace={{ . }}
        {{- end }}
        {{- with .Values.selector }}
        - {{ printf "--selector=%s" . | quote }}
        {{- end }}
        resources:
          {{- toYaml .Values.resources | nindent 10 }}
        securityContext:
          {{- include "ingressctl.containerSecurity" . | nindent 10 }}
      {{- with .Values.controller.nodeSelector | default .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.controller.tolerations | default .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
