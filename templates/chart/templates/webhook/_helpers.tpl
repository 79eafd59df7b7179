{{/* The parts that the admission webhooks add to the controller's objects. */}}

{{/* Fixed across releases because the webhook's certificate is issued for this name. */}}
{{- define "ingressctl.webhook.service" -}}ingressctl-webhook{{- end -}}

{{/* The configuration of the webhook for Routes. The controller derives the same name. */}}
{{- define "ingressctl.webhook.routePins" -}}{{ include "ingressctl.outsideName" . }}-route-pins{{- end -}}

{{- define "ingressctl.webhook.enabled" -}}
{{- include "ingressctl.applyDefaults" . -}}
{{- if .Values.webhook.enabled }}true{{ end -}}
{{- end -}}

{{- define "ingressctl.webhook.certManager" -}}
{{- if and .Values.webhook.enabled .Values.webhook.certManager.enabled }}true{{ end -}}
{{- end -}}

{{/* Space-separated list of the features that the webhooks enable, as named in rights.yaml. */}}
{{- define "ingressctl.webhook.features" -}}
{{- $on := list -}}
{{- if include "ingressctl.webhook.enabled" . -}}
{{- if not (include "ingressctl.webhook.certManager" .) }}{{ $on = append $on "webhook-certificates" }}{{ end -}}
{{- if has "workloads" .Values.write }}{{ $on = append $on "pods" }}{{ end -}}
{{- end -}}
{{- join " " $on -}}
{{- end -}}

{{- define "ingressctl.webhook.args" -}}
{{- if include "ingressctl.webhook.enabled" . -}}
- --webhook-port={{ int .Values.webhook.port }}
{{- if include "ingressctl.webhook.certManager" . }}
- --webhook-cert-dir=/etc/ingressctl/webhook
{{- else }}
- --webhook-configuration={{ include "ingressctl.outsideName" . }}
{{- end }}
{{- end -}}
{{- end -}}

{{- define "ingressctl.webhook.ports" -}}
{{- if include "ingressctl.webhook.enabled" . -}}
- {name: webhook, containerPort: {{ int .Values.webhook.port }}}
{{- end -}}
{{- end -}}

{{- define "ingressctl.webhook.volumeMounts" -}}
{{- if include "ingressctl.webhook.certManager" . -}}
- {name: webhook-tls, mountPath: /etc/ingressctl/webhook, readOnly: true}
{{- end -}}
{{- end -}}

{{- define "ingressctl.webhook.volumes" -}}
{{- if include "ingressctl.webhook.certManager" . -}}
- name: webhook-tls
  secret:
    secretName: {{ include "ingressctl.webhook.service" . }}-tls
{{- end -}}
{{- end -}}

{{- define "ingressctl.webhook.ingressRule" -}}
{{- if include "ingressctl.webhook.enabled" . -}}
- ports:
  - port: webhook
  {{- with .Values.webhook.allowFrom }}
  from:
    {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}
{{- end -}}
