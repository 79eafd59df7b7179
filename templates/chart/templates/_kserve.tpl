{{/* Find KServe in the cluster. `helm template` cannot look anything up, so it finds nothing. */}}

{{/* The namespaces into which KServe's chart, Kubeflow, Open Data Hub and OpenShift AI install it. */}}
{{- define "ingressctl.kserve.namespaces" -}}kserve kubeflow opendatahub redhat-ods-applications{{- end -}}

{{/* The first of those namespaces that has KServe's ConfigMap, or else "kserve". */}}
{{- define "ingressctl.kserve.configNamespace" -}}
{{- $found := "" -}}
{{- range include "ingressctl.kserve.namespaces" . | splitList " " -}}
{{- if and (not $found) (lookup "v1" "ConfigMap" . "inferenceservice-config") }}{{ $found = . }}{{ end -}}
{{- end -}}
{{- $found | default "kserve" -}}
{{- end -}}

{{/* "true" if Helm knows the cluster's APIs, since it sees KServe's, and Knative is not among them. */}}
{{- define "ingressctl.kserve.lacksKnative" -}}
{{- $apis := .Capabilities.APIVersions -}}
{{- $isAbsent := and ($apis.Has "serving.kserve.io/v1beta1") (not ($apis.Has "serving.knative.dev/v1")) -}}
{{- if and $isAbsent (not .Values.knativeServing.enabled) (not .Values.knative.ingressClasses) }}true{{ end -}}
{{- end -}}

{{/*
Refuse a first install that would put a second controller on KServe's workloads. Whoever installs
a release without cluster-scoped roles may not be allowed to look.
*/}}
{{- define "ingressctl.check.kserve" -}}
{{- $mayLook := or (not .Values.namespaces) .Values.clusterScopedReads -}}
{{- if and .Release.IsInstall $mayLook (has "workloads" .Values.write) (not .Values.dryRun) (not .Values.ignoreKServe) -}}
{{- range include "ingressctl.kserve.namespaces" . | splitList " " -}}
{{- if lookup "apps/v1" "Deployment" . "kserve-controller-manager" | dig "spec" "replicas" 0 -}}
{{- fail (printf "KServe's controller runs in namespace %s, and these values are for a cluster without it, so both would write the same workloads: follow docs/install/from-kserve.md, or set ignoreKServe=true if it manages other services" .) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
