{{- /* Extend the built-in view, edit and admin roles to Knative's resources, as Knative does. */}}
{{- include "ingressctl.applyDefaults" . }}
{{- if and .Values.knativeServing.enabled (not .Values.namespaces) }}
{{- $labels := include "ingressctl.labels" (dict "root" . "component" "user-roles") }}
{{- $serving := "[services, configurations, revisions, routes, domainmappings]" }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "ingressctl.outsideName" . }}-serving-viewer
  labels:
    {{- $labels | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    # Lets Knative Eventing resolve the addresses of sinks.
    duck.knative.dev/addressable: "true"
rules:
- apiGroups: [serving.knative.dev]
  resources: {{ $serving }}
  verbs: [get, list, watch]
- apiGroups: [autoscaling.internal.knative.dev]
  resources: [podautoscalers, metrics]
  verbs: [get, list, watch]
- apiGroups: [networking.internal.knative.dev]
  resources: [ingresses, serverlessservices, certificates]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "ingressctl.outsideName" . }}-serving-editor
  labels:
    {{- $labels | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
- apiGroups: [serving.knative.dev]
  resources: {{ $serving }}
  verbs: [create, update, patch, delete, deletecollection]
{{- end }}
