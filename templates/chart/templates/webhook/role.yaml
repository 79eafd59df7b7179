{{- /* Not in rights.yaml, because the name of the configurations depends on the release. */}}
{{- if and (include "ingressctl.webhook.enabled" .) (not (include "ingressctl.webhook.certManager" .)) }}
{{- $name := include "ingressctl.outsideName" . }}
{{- $names := list $name }}
{{- if has "rollouts" .Values.write }}
{{- $names = append $names (include "ingressctl.webhook.routePins" .) }}
{{- end }}
{{- $rule := dict
  "apiGroups" (list "admissionregistration.k8s.io")
  "resources" (list "mutatingwebhookconfigurations" "validatingwebhookconfigurations")
  "resourceNames" $names
  "verbs" (list "get" "patch") }}
{{ include "ingressctl.role" (dict "root" . "name" (printf "%s-webhook-ca-bundle" $name) "namespace" "" "rules" (toYaml (list $rule))) }}
{{- end }}
