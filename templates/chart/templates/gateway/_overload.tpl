{{/* Overload manager configuration: shed load before the container reaches its memory limit. */}}
{{- define "ingressctl.gateway.overloadManager" -}}
{{- include "ingressctl.applyDefaults" . -}}
{{- $limit := include "ingressctl.memoryLimit" (dict "resources" .Values.gateway.resources "path" "gateway") | int64 -}}
{{- $heap := mul .Values.gateway.limits.maxHeapMiB 1048576 | default (div (mul $limit 4) 5) -}}
{{- if and $limit (ge $heap $limit) -}}
{{- fail "gateway.limits.maxHeapMiB must be below gateway.resources.limits.memory: lower it, or set it to 0 to derive it from the limit" -}}
{{- end -}}
refresh_interval: 0.05s
resource_monitors:
- name: envoy.resource_monitors.global_downstream_max_connections
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.resource_monitors.downstream_connections.v3.DownstreamConnectionsConfig
    max_active_downstream_connections: {{ int64 .Values.gateway.limits.maxConnections }}
{{- if $heap }}
- name: envoy.resource_monitors.fixed_heap
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.resource_monitors.fixed_heap.v3.FixedHeapConfig
    max_heap_size_bytes: {{ $heap }}
# Only HTTP/2 streams that buffer at least 256 KiB can be reset.
buffer_factory_config: {minimum_account_to_track_power_of_two: 18}
actions:
- name: envoy.overload_actions.shrink_heap
  triggers: [{name: envoy.resource_monitors.fixed_heap, threshold: {value: 0.85}}]
- name: envoy.overload_actions.stop_accepting_requests
  triggers: [{name: envoy.resource_monitors.fixed_heap, threshold: {value: 0.95}}]
- name: envoy.overload_actions.reset_high_memory_stream
  triggers: [{name: envoy.resource_monitors.fixed_heap, threshold: {value: 0.99}}]
# The actions do not cover requests whose headers or bodies are still arriving.
loadshed_points:
{{- range list "tcp_listener_accept" "http1_server_abort_dispatch" "http2_server_go_away_on_dispatch" }}
- name: envoy.load_shed_points.{{ . }}
  triggers: [{name: envoy.resource_monitors.fixed_heap, threshold: {value: 0.99}}]
{{- end }}
{{- end }}
{{- end -}}
