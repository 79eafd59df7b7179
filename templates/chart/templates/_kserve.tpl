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

{{/* "true" if Knative is installed. Helm knows the cluster's APIs only if it sees KServe's. */}}
{{- define "ingressctl.kserve.hasKnative" -}}
{{- include "ingressctl.applyDefaults" . -}}
{{- $apis := .Capabilities.APIVersions -}}
{{- $isAbsent := and .Values.beside ($apis.Has "serving.kserve.io/v1beta1") (not ($apis.Has "serving.knative.dev/v1")) -}}
{{- if and .Values.knative.enabled (or (not $isAbsent) .Values.knativeServing.enabled .Values.knative.ingressClasses) }}true{{ end -}}
{{- end -}}

{{/*
The ConfigMaps that the controller watches by name, in case Knative is installed later. A Role needs
Knative's namespace to exist, so a ClusterRole grants them, and no other ConfigMap.
*/}}
{{- define "ingressctl.kserve.awaitedConfigMaps" -}}
{{- if and (include "ingressctl.watchesKnative" .) (not (include "ingressctl.kserve.hasKnative" .)) -}}
config-autoscaler,config-contour,config-defaults,config-deployment,config-domain,config-features,config-gateway,config-gc,config-istio,config-kourier,config-logging,config-network,config-observability
{{- end -}}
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
