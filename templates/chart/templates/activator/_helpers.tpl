{{/* "true" if the release deploys the activator. A dry run sends it no requests. */}}
{{- define "ingressctl.activator.enabled" -}}
{{- include "ingressctl.applyDefaults" . -}}
{{- if and .Values.knativeServing.enabled (not .Values.dryRun) }}true{{ end -}}
{{- end -}}

{{- define "ingressctl.activator.name" -}}
{{ include "ingressctl.fullname" . }}-activator
{{- end -}}

{{/* The common fields of the containers that run `ingressctl activator`. */}}
{{- define "ingressctl.activator.container" -}}
image: {{ include "ingressctl.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources:
  {{- toYaml .Values.knativeServing.activator.resources | nindent 2 }}
securityContext:
  {{- include "ingressctl.containerSecurity" . | nindent 2 }}
volumeMounts:
- {name: run, mountPath: /run/activator}
- {name: tmp, mountPath: /tmp}
{{ include "ingressctl.items" .Values.knativeServing.activator.extraVolumeMounts }}
{{- end -}}
