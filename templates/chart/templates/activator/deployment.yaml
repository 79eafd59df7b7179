{{- if include "ingressctl.activator.enabled" . }}
{{- $component := dict "root" . "component" "activator" }}
{{- $memory := include "ingressctl.memoryLimit" (dict "resources" .Values.knativeServing.activator.envoy.resources "path" "knativeServing.activator.envoy") | int64 }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "ingressctl.activator.name" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $component | nindent 4 }}
spec:
  replicas: {{ .Values.knativeServing.activator.replicas }}
  strategy:
    rollingUpdate: {maxUnavailable: 0}
  selector:
    matchLabels:
      {{- include "ingressctl.selector" $component | nindent 6 }}
  template:
    metadata:
      {{- include "ingressctl.podMetadata" (dict "root" . "component" "activator" "labels" .Values.knativeServing.activator.podLabels "annotations" .Values.knativeServing.activator.podAnnotations) | nindent 6 }}
    spec:
      serviceAccountName: {{ include "ingressctl.activator.name" . }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add .Values.knativeServing.activator.drain.delaySeconds .Values.knativeServing.activator.drain.timeoutSeconds }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      securityContext:
        {{- include "ingressctl.podSecurity" . | nindent 8 }}
      initContainers:
      - name: envoy-config
        {{- include "ingressctl.activator.container" . | nindent 8 }}
        args:
        - activator
        - --run-dir=/run/activator
        - --write-envoy-config
        # Envoy refuses new requests at 80% of its memory limit.
        - --max-heap-mib={{ div (mul $memory 4) (mul 5 1048576) }}
      containers:
      - name: activator
        {{- include "ingressctl.activator.container" . | nindent 8 }}
        args:
        - activator
        - --run-dir=/run/activator
        - --pod-ip=$(POD_IP)
        {{- range .Values.namespaces }}
        - --namespace={{ . }}
        {{- end }}
        - --max-requests={{ int .Values.knativeServing.activator.maxRequests }}
        - --request-memory-mib={{ div (mul $memory 5) (mul 8 1048576) }}
        - --drain-seconds={{ .Values.knativeServing.activator.drain.delaySeconds }}
        - --compat={{ .Values.compat }}
        - --log-format={{ .Values.log.format }}
        - --log-level={{ .Values.log.level }}
        {{- include "ingressctl.items" .Values.knativeServing.activator.extraArgs | nindent 8 }}
        env:
        - name: POD_IP
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
        {{- include "ingressctl.items" .Values.knativeServing.activator.extraEnv | nindent 8 }}
        ports:
        - {name: stats, containerPort: 8014}
        - {name: health, containerPort: 8081}
        - {name: metrics, containerPort: 9090}
        startupProbe:
          {{- include "ingressctl.startupProbe" . | nindent 10 }}
        # A restart fails every held request, so a busy activator gets a minute to answer.
        livenessProbe:
          httpGet: {path: /healthz, port: health}
          timeoutSeconds: 5
          failureThreshold: 6
      - name: envoy
        image: {{ .Values.gateway.image }}
        args:
        - --config-path
        - /run/activator/envoy.json
        - --disable-hot-restart
        - --concurrency
        - {{ quote .Values.knativeServing.activator.envoy.workers }}
        ports:
        - {name: http, containerPort: 8012}
        - {name: http2, containerPort: 8013}
        # The activator answers through Envoy, so this probe covers both containers.
        readinessProbe:
          httpGet:
            path: /healthz
            port: http
            httpHeaders: [{name: K-Kubelet-Probe, value: activator}]
          periodSeconds: 2
          timeoutSeconds: 5
          failureThreshold: 5
        # Envoy exits immediately on SIGTERM, so it waits until the activator has drained.
        lifecycle:
          preStop:
            httpGet: {path: /wait-for-drain, port: 8081}
        resources:
          {{- toYaml .Values.knativeServing.activator.envoy.resources | nindent 10 }}
        securityContext:
          {{- include "ingressctl.containerSecurity" . | nindent 10 }}
        volumeMounts:
        - {name: run, mountPath: /run/activator}
      volumes:
      - {name: run, emptyDir: {}}
      - {name: tmp, emptyDir: {}}
      {{- include "ingressctl.items" .Values.knativeServing.activator.extraVolumes | nindent 6 }}
      {{- $scheduling := dict
        "priorityClassName" .Values.knativeServing.activator.priorityClassName
        "nodeSelector" .Values.knativeServing.activator.nodeSelector
        "tolerations" .Values.knativeServing.activator.tolerations
        "affinity" .Values.knativeServing.activator.affinity
        "topologySpreadConstraints" .Values.knativeServing.activator.topologySpreadConstraints }}
      {{- include "ingressctl.scheduling" (dict "root" . "component" "activator" "own" $scheduling) | nindent 6 }}
{{- end }}
