{{- include "ingressctl.applyDefaults" . }}
{{- if .Values.gateway.enabled }}
{{- $mine := dict "root" . "component" "gateway" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "ingressctl.fullname" . }}-gateway
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $mine | nindent 4 }}
  {{- $replicas := include "ingressctl.gateway.replicas" . }}
  {{- if not $replicas }}
  annotations:
    ingressctl.dev/autoscaled: "true"
  {{- end }}
spec:
  {{- with $replicas }}
  replicas: {{ . }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "ingressctl.selector" $mine | nindent 6 }}
  template:
    metadata:
      {{- /* Envoy reads its bootstrap only at startup, so a change must roll the pods. */}}
      {{- /* Only the data counts, because the labels have the chart's version. */}}
      {{- $bootstrap := include (print $.Template.BasePath "/gateway/bootstrap.yaml") . | fromYaml }}
      {{- $checksums := dict "checksum/bootstrap" (required "the gateway's bootstrap is invalid" $bootstrap.data | toJson | sha256sum) }}
      {{- include "ingressctl.podMetadata" (dict "root" . "component" "gateway" "labels" .Values.gateway.podLabels "annotations" .Values.gateway.podAnnotations "checksums" $checksums) | nindent 6 }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The extra seconds cover starting the preStop hook and stopping Envoy.
      terminationGracePeriodSeconds: {{ add .Values.gateway.drain.delaySeconds .Values.gateway.drain.timeoutSeconds 10 }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      securityContext:
        {{- include "ingressctl.podSecurity" . | nindent 8 }}
      initContainers:
      # See files/wait.yaml.
      - name: wait-for-certificates
        image: {{ .Values.gateway.image }}
        args: [--config-path, /etc/ingressctl/bootstrap/wait.yaml, --disable-hot-restart, --concurrency, "1", --log-level, error]
        resources:
          {{- toYaml .Values.gateway.resources | nindent 10 }}
        securityContext:
          {{- include "ingressctl.containerSecurity" . | nindent 10 }}
        volumeMounts:
        - {name: bootstrap, mountPath: /etc/ingressctl/bootstrap, readOnly: true}
        - {name: certificates, mountPath: /etc/ingressctl/certificates, readOnly: true}
        - {name: tmp, mountPath: /tmp}
      containers:
      - name: envoy
        image: {{ .Values.gateway.image }}
        args:
        - --config-path
        - /etc/ingressctl/bootstrap/envoy.yaml
        - --service-cluster
        - ingressctl
        - --service-node
        - $(POD_NAMESPACE).$(POD_NAME)
        - --disable-hot-restart
        {{- with .Values.gateway.workers }}
        - --concurrency
        - {{ quote . }}
        {{- end }}
        # How long requests may continue on a listener that a settings change has replaced.
        - --drain-time-s
        - {{ max 600 .Values.gateway.drain.timeoutSeconds | quote }}
        - --file-flush-interval-msec
        - "1000"
        {{- if not (join " " .Values.gateway.extraArgs | contains "--component-log-level") }}
        # Envoy would warn once for every API key that its filter's API may still change.
        - --component-log-level
        - misc:error
        {{- end }}
        {{- include "ingressctl.items" .Values.gateway.extraArgs | nindent 8 }}
        env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        - {name: DRAIN_DELAY_SECONDS, value: {{ quote .Values.gateway.drain.delaySeconds }}}
        - {name: DRAIN_TIMEOUT_SECONDS, value: {{ quote .Values.gateway.drain.timeoutSeconds }}}
        {{- include "ingressctl.items" .Values.gateway.extraEnv | nindent 8 }}
        ports:
        - {name: http, containerPort: 8080}
        {{- if include "ingressctl.gateway.servesHttps" . }}
        - {name: https, containerPort: 8443}
        {{- end }}
        - {name: health, containerPort: 8081}
        {{- if .Values.gateway.internal.enabled }}
        - {name: internal, containerPort: 8082}
        {{- end }}
        {{- if include "ingressctl.gateway.servesInternalHttps" . }}
        - {name: internal-https, containerPort: 8444}
        {{- end }}
        # Envoy exits immediately on SIGTERM, so drain it first. See files/drain.yaml.
        lifecycle:
          preStop:
            exec:
              command:
              - envoy
              - --config-path
              - /etc/ingressctl/bootstrap/drain.yaml
              - --disable-hot-restart
              - --concurrency
              - "1"
              - --log-level
              - error
        # The pod is ready once Envoy has received its initial configuration.
        readinessProbe:
          httpGet: {path: /ready, port: health}
          periodSeconds: 5
        resources:
          {{- toYaml .Values.gateway.resources | nindent 10 }}
        securityContext:
          {{- include "ingressctl.containerSecurity" . | nindent 10 }}
        volumeMounts:
        - {name: bootstrap, mountPath: /etc/ingressctl/bootstrap, readOnly: true}
        - {name: certificates, mountPath: /etc/ingressctl/certificates, readOnly: true}
        - {name: tmp, mountPath: /tmp}
        {{- include "ingressctl.items" .Values.gateway.extraVolumeMounts | nindent 8 }}
      volumes:
      - name: bootstrap
        configMap:
          name: {{ include "ingressctl.fullname" . }}-gateway
      # The controller writes this Secret. Mount only the CA certificate and client credentials.
      - name: certificates
        secret:
          secretName: ingressctl-xds-certificates
          optional: true
          defaultMode: 0440
          items:
          - {key: ca.crt, path: ca.crt}
          - {key: client.crt, path: client.crt}
          - {key: client.key, path: client.key}
      - name: tmp
        emptyDir: {}
      {{- include "ingressctl.items" .Values.gateway.extraVolumes | nindent 6 }}
      {{- $scheduling := dict
        "priorityClassName" .Values.gateway.priorityClassName
        "nodeSelector" .Values.gateway.nodeSelector
        "tolerations" .Values.gateway.tolerations
        "affinity" .Values.gateway.affinity
        "topologySpreadConstraints" .Values.gateway.topologySpreadConstraints }}
      {{- include "ingressctl.scheduling" (dict "root" . "component" "gateway" "own" $scheduling) | nindent 6 }}
{{- end }}
