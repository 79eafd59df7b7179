{{- include "ingressctl.applyDefaults" . }}
{{- if .Values.runtimes.create }}
{{- $images := dict
  "sklearn" .Values.runtimes.images.sklearn
  "xgboost" .Values.runtimes.images.xgboost
  "huggingface" .Values.runtimes.images.huggingface }}
{{- range $format, $runtime := .Files.Get "files/runtimes.yaml" | fromYaml }}
{{- with $image := get $images $format }}
---
apiVersion: serving.kserve.io/v1alpha1
kind: ClusterServingRuntime
metadata:
  name: kserve-{{ $runtime.server }}
  labels:
    {{- include "ingressctl.labels" (dict "root" $ "component" "runtime") | nindent 4 }}
  annotations:
    serving.kserve.io/server-type: {{ $runtime.server }}
spec:
  supportedModelFormats:
  - {name: {{ $format }}, version: {{ quote $runtime.formatVersion }}, autoSelect: true, priority: 1}
  protocolVersions: {{ toJson $runtime.protocols }}
  annotations:
    prometheus.kserve.io/port: "8080"
    prometheus.kserve.io/path: /metrics
  containers:
  - name: kserve-container
    {{- $object := list "serving.kserve.io/v1alpha1" "ClusterServingRuntime" "" (printf "kserve-%s" $runtime.server) }}
    image: {{ include "ingressctl.modelImage" (dict "root" $ "image" $image "object" $object) | quote }}
    args:
    - --model_name={{ "{{.Name}}" }}
    - --model_dir=/mnt/models
    - --http_port=8080
    resources:
      requests: {{ toJson $runtime.requests }}
    securityContext:
      runAsNonRoot: true
      allowPrivilegeEscalation: false
      capabilities: {drop: [ALL]}
      seccompProfile: {type: RuntimeDefault}
  {{- if $runtime.sharedMemory }}
    volumeMounts:
    - {name: shared-memory, mountPath: /dev/shm}
  volumes:
  - name: shared-memory
    emptyDir: {medium: Memory}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
