{{/*
The `replicas` of the gateway's Deployment, or nothing if the field is left to the autoscaler.

Helm stores the manifest for rollbacks, so it must not contain the live count. But a field that
leaves the manifest is reset, which scales a running gateway to one pod. Where that would happen,
the field stays at maxReplicas, with which neither an upgrade nor a rollback removes a pod.
*/}}
{{- define "ingressctl.gateway.replicas" -}}
{{- if not .Values.gateway.autoscaling.enabled -}}
{{- .Values.gateway.replicas -}}
{{- else if not (include "ingressctl.gateway.canOmitReplicas" .) -}}
{{- .Values.gateway.autoscaling.maxReplicas -}}
{{- end -}}
{{- end -}}

{{/* "true" if a manifest without `replicas` keeps the pods that are running. */}}
{{- define "ingressctl.gateway.canOmitReplicas" -}}
{{- $name := printf "%s-gateway" (include "ingressctl.fullname" .) -}}
{{- $stored := lookup "apps/v1" "Deployment" .Release.Namespace $name -}}
{{- if le (dig "spec" "replicas" 1 $stored | int) 1 -}}
true
{{- else if dig "metadata" "annotations" "ingressctl.dev/autoscaled" "" $stored -}}
true
{{- else if and (eq .Release.Revision 2) (lookup "autoscaling/v2" "HorizontalPodAutoscaler" .Release.Namespace $name | dig "metadata" "annotations" "meta.helm.sh/release-name" "") -}}
{{- /* Chart 0.4.0 had no annotation, and left the field out of its first revision only. */ -}}
true
{{- else if not (hasPrefix "v3" .Capabilities.HelmVersion.Version) -}}
{{- /* Server-side apply keeps a field that the autoscaler has written. */ -}}
{{- $isApplied := false -}}
{{- $isScaled := false -}}
{{- range $stored.metadata.managedFields -}}
{{- if hasPrefix "helm" .manager -}}
{{- $isApplied = or $isApplied (eq .operation "Apply") -}}
{{- else if hasKey (dig "fieldsV1" "f:spec" dict .) "f:replicas" -}}
{{- $isScaled = true -}}
{{- end -}}
{{- end -}}
{{- if and $isApplied $isScaled }}true{{ end -}}
{{- end -}}
{{- end -}}
