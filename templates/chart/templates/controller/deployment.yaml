{{- include "ingressctl.check" . }}
{{- $mine := dict "root" . "component" "controller" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "ingressctl.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $mine | nindent 4 }}
  annotations:
    ingressctl.dev/keeps-image-names: "true" # see ingressctl.modelImage
    ingressctl.dev/components: {{ include "ingressctl.components" . | quote }} # see ingressctl.check.removals
    {{- if has "rollouts" .Values.write }}
    ingressctl.dev/pins-routes: sized # without it, the webhook of 0.12.0 warns of the upgrade
    {{- end }}
    {{- with include "ingressctl.gateway.listedNamespaces" . }}
    ingressctl.dev/secret-namespaces: {{ quote . }} # for `ingressctl check`
    {{- end }}
spec:
  replicas: {{ .Values.replicas }}
  {{- if .Values.webhook.hostNetwork }}
  # A node has room for one replica's ports, so a new pod may have to wait for an old one to stop.
  strategy:
    rollingUpdate: {maxUnavailable: 1}
  {{- end }}
  selector:
    matchLabels:
      {{- include "ingressctl.selector" $mine | nindent 6 }}
  template:
    metadata:
      {{- $checksums := dict }}
      {{- with .Values.templateProviders }}
      {{- /* The controller reads templates only at startup, so a change must roll the pods. */}}
      {{- $_ := set $checksums "checksum/template-providers" (toJson . | sha256sum) }}
      {{- end }}
      {{- include "ingressctl.podMetadata" (dict "root" . "component" "controller" "labels" .Values.podLabels "annotations" .Values.podAnnotations "checksums" $checksums) | nindent 6 }}
    spec:
      serviceAccountName: {{ include "ingressctl.serviceAccountName" . }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      {{- if .Values.webhook.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      securityContext:
        {{- include "ingressctl.podSecurity" . | nindent 8 }}
      containers:
      - name: controller
        image: {{ include "ingressctl.image" . | quote }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        args:
        - run
        - --config-namespace={{ include "ingressctl.configNamespace" . }}
        {{- with .Values.clusterDomain }}
        - --cluster-domain={{ . }}
        {{- end }}
        - --write={{ join "," .Values.write }}
        {{- with .Values.beside }}
        - --beside={{ . }}
        {{- end }}
        - --providers={{ join "," .Values.providers }}
        {{- with .Values.provider }}
        - --provider={{ . }}
        {{- end }}
        {{- if .Values.templateProviders }}
        - --templates=/etc/ingressctl/providers
        {{- end }}
        - --{{ if not (include "ingressctl.watchesKnative" .) }}no-{{ end }}knative
        {{- with include "ingressctl.kserve.awaitedConfigMaps" . }}
        - --knative-config-maps={{ . }}
        {{- end }}
        {{- with .Values.knative.ingressClasses }}
        - --knative-ingress-class={{ join "," . }}
        {{- end }}
        {{- if .Values.llmServices.enabled }}
        - --llm-services
        {{- end }}
        {{- if .Values.knativeServing.enabled }}
        - --knative-serving
        - --activator-service={{ .Release.Namespace }}/{{ include "ingressctl.activator.name" . }}
        {{- with .Values.knativeServing.allowedRegistries }}
        - {{ printf "--allowed-registries=%s" (join "," .) | quote }}
        {{- end }}
        {{- end }}
        - --compat={{ .Values.compat }}
        {{- range .Values.namespaces }}
        - --namespace={{ . }}
        {{- end }}
        {{- if .Values.namespaces }}
        - --{{ if not .Values.clusterScopedReads }}no-{{ end }}cluster-scoped
        {{- end }}
        {{- with .Values.controllers }}
        - --controllers={{ join "," . }}
        {{- end }}
        {{- with .Values.selector }}
        - {{ printf "--selector=%s" . | quote }}
        {{- end }}
        {{- if .Values.dryRun }}
        - --dry-run
        {{- end }}
        - --{{ if not .Values.leaderElection }}no-{{ end }}leader-elect
        {{- if not (kindIs "invalid" .Values.settleSeconds) }}
        - --settle-seconds={{ .Values.settleSeconds }}
        {{- end }}
        {{- with .Values.prometheusUrl }}
        - {{ printf "--prometheus-url=%s" . | quote }}
        {{- end }}
        {{- with .Values.prometheusTokenFile }}
        - {{ printf "--prometheus-token-file=%s" . | quote }}
        {{- end }}
        {{- with .Values.prometheusCaFile }}
        - {{ printf "--prometheus-ca-file=%s" . | quote }}
        {{- end }}
        {{- range .Values.rolloutGateways }}
        - {{ printf "--rollout-gateway=%s" . | quote }}
        {{- end }}
        {{- if eq .Values.mesh.mode "sidecar" }}
        - --mesh-proxy-port={{ include "ingressctl.mesh.proxyPort" . }}
        {{- end }}
        {{- if hasKey .Values "massChangeGuard" }}
        - --{{ if not .Values.massChangeGuard.enabled }}no-{{ end }}mass-change-guard
        - --mass-change-percent={{ int .Values.massChangeGuard.percent }}
        - --mass-change-min-services={{ int .Values.massChangeGuard.minServices }}
        {{- end }}
        {{- range .Values.probeGateways }}
        - {{ printf "--probe-gateway=%s" . | quote }}
        {{- end }}
        {{- if and (include "ingressctl.tls.isSelfSigned" .) (not .Values.dryRun) }}
        - --self-signed-secret={{ include "ingressctl.gatewayNamespace" . }}/{{ include "ingressctl.tls.secretName" . }}
        {{- end }}
        - --health-port=8081
        - --metrics-port=9090
        {{- if has "envoy" .Values.providers }}
        - --xds-port=18000
        - --xds-replicas={{ include "ingressctl.xdsReplicas" . }}.{{ .Release.Namespace }}.svc:18000
        - {{ printf "--gateway-address=%s" .Values.gateway.address | quote }}
        {{- include "ingressctl.gateway.controllerArgs" . | nindent 8 }}
        {{- end }}
        {{- if .Values.webhook.enabled }}
        {{- include "ingressctl.webhook.args" . | nindent 8 }}
        {{- end }}
        - --log-format={{ .Values.log.format }}
        - --log-level={{ .Values.log.level }}
        {{- include "ingressctl.items" .Values.extraArgs | nindent 8 }}
        env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        {{- include "ingressctl.items" .Values.extraEnv | nindent 8 }}
        ports:
        - {name: health, containerPort: 8081}
        - {name: metrics, containerPort: 9090}
        {{- if has "envoy" .Values.providers }}
        - {name: xds, containerPort: 18000}
        {{- end }}
        {{- if .Values.webhook.enabled }}
        {{- include "ingressctl.webhook.ports" . | nindent 8 }}
        {{- end }}
        startupProbe:
          {{- include "ingressctl.startupProbe" . | nindent 10 }}
        livenessProbe:
          httpGet: {path: /healthz, port: health}
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          httpGet: {path: /readyz, port: health}
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          {{- toYaml .Values.resources | nindent 10 }}
        securityContext:
          {{- include "ingressctl.containerSecurity" . | nindent 10 }}
        volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- if .Values.templateProviders }}
        - {name: template-providers, mountPath: /etc/ingressctl/providers, readOnly: true}
        {{- end }}
        {{- if .Values.webhook.enabled }}
        {{- include "ingressctl.webhook.volumeMounts" . | nindent 8 }}
        {{- end }}
        {{- include "ingressctl.items" .Values.extraVolumeMounts | nindent 8 }}
      volumes:
      - name: tmp
        emptyDir: {}
      {{- if .Values.templateProviders }}
      {{- include "ingressctl.templateProviders.volume" . | nindent 6 }}
      {{- end }}
      {{- if .Values.webhook.enabled }}
      {{- include "ingressctl.webhook.volumes" . | nindent 6 }}
      {{- end }}
      {{- include "ingressctl.items" .Values.extraVolumes | nindent 6 }}
      {{- $scheduling := dict
        "priorityClassName" .Values.controller.priorityClassName
        "nodeSelector" .Values.controller.nodeSelector
        "tolerations" .Values.controller.tolerations
        "affinity" .Values.controller.affinity
        "topologySpreadConstraints" .Values.controller.topologySpreadConstraints }}
      {{- include "ingressctl.scheduling" (dict "root" . "component" "controller" "own" $scheduling) | nindent 6 }}
