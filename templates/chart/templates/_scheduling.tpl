{{/* The scheduling fields of a pod. Each of a workload's `own` values replaces the top-level one. */}}
{{- define "ingressctl.scheduling" -}}
{{- $own := .own -}}
{{- $selector := dict "matchLabels" (include "ingressctl.selector" . | fromYaml) -}}
{{- with .root -}}
{{- $fields := dict
  "priorityClassName" ($own.priorityClassName | default .Values.priorityClassName)
  "nodeSelector" ($own.nodeSelector | default .Values.nodeSelector)
  "tolerations" ($own.tolerations | default .Values.tolerations) -}}
{{- range $key, $value := $fields }}{{ if not $value }}{{ $_ := unset $fields $key }}{{ end }}{{ end -}}

{{- /* The scheduler ignores all spread constraints on nodes without a zone, so this repeats one. */ -}}
{{- $affinity := $own.affinity | default .Values.affinity | default dict | deepCopy -}}
{{- if not (hasKey $affinity "podAntiAffinity") -}}
{{- $term := dict "weight" 100 "podAffinityTerm" (dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector) -}}
{{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list $term)) -}}
{{- end -}}
{{- $_ := set $fields "affinity" $affinity -}}

{{- $default := include "ingressctl.defaultSpread" . | fromYamlArray -}}
{{- $spread := $own.topologySpreadConstraints | default .Values.topologySpreadConstraints | default $default | deepCopy -}}
{{- range $spread }}{{ if not .labelSelector }}{{ $_ := set . "labelSelector" $selector }}{{ end }}{{ end -}}
{{- $_ := set $fields "topologySpreadConstraints" $spread -}}
{{- toYaml $fields -}}
{{- end -}}
{{- end -}}

{{/* Spread the pods of each ReplicaSet across nodes and zones where possible. */}}
{{- define "ingressctl.defaultSpread" -}}
{{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
- {maxSkew: 1, topologyKey: {{ . }}, whenUnsatisfiable: ScheduleAnyway, matchLabelKeys: [pod-template-hash]}
{{- end }}
{{- end -}}
