{{- include "ingressctl.applyDefaults" . }}
{{- if .Values.gateway.enabled }}
{{- $mine := dict "root" . "component" "gateway" }}
{{- $host := printf "%s.%s.svc" (include "ingressctl.xdsService" .) .Release.Namespace }}
{{- $peers := printf "%s-gateway-peers.%s.svc" (include "ingressctl.fullname" .) .Release.Namespace }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "ingressctl.fullname" . }}-gateway
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "ingressctl.labels" $mine | nindent 4 }}
data:
  # Envoy watches the certificate files because the controller rotates them. It reads them when
  # the kubelet replaces `..data`. On a first install, the links beside `..data` come only later.
  client.yaml: |
    resources:
    - "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret
      name: client
      tls_certificate:
        certificate_chain: {filename: /etc/ingressctl/certificates/..data/client.crt}
        private_key: {filename: /etc/ingressctl/certificates/..data/client.key}
        watched_directory: {path: /etc/ingressctl/certificates}
  authority.yaml: |
    resources:
    - "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret
      name: authority
      validation_context:
        trusted_ca: {filename: /etc/ingressctl/certificates/..data/ca.crt}
        watched_directory: {path: /etc/ingressctl/certificates}
        match_typed_subject_alt_names:
        - {san_type: DNS, matcher: {exact: {{ $host }}}}
  drain.yaml: |
    {{- .Files.Get "files/drain.yaml" | trim | nindent 4 }}
  wait.yaml: |
    {{- .Files.Get "files/wait.yaml" | replace "XDS_HOST" $host | trim | nindent 4 }}
  envoy.yaml: |
    admin:
      address: {pipe: {path: /tmp/admin.sock}}
      ignore_global_conn_limit: true
    overload_manager:
      {{- include "ingressctl.gateway.overloadManager" . | nindent 6 }}
    cluster_manager:
      enable_deferred_cluster_creation: true
      local_cluster_name: peers
      # Reports active requests, which the controller asks for only while a backend drains.
      load_stats_config:
        api_type: GRPC
        transport_api_version: V3
        grpc_services: [{envoy_grpc: {cluster_name: xds}}]
    deferred_stat_options: {enable_deferred_creation_stats: true}
    {{- if .Values.gateway.minimalMetrics }}
    stats_config:
      stats_matcher:
        inclusion_list:
          patterns:
          # Every name that does not start with `cluster.`
          - safe_regex: {regex: '([^c]|c[^l]|cl[^u]|clu[^s]|clus[^t]|clust[^e]|cluste[^r]|cluster[^.]).*'}
          - prefix: cluster.xds.
          # Shared rate limits read the local cluster's membership_total.
          - safe_regex: {regex: 'cluster\.[^.]+\.membership_(healthy|total)'}
          - safe_regex: {regex: 'cluster\.[^.]+\.upstream_cx_(active|connect_fail)'}
          - safe_regex: {regex: 'cluster\.[^.]+\.upstream_rq_([0-9]xx|active|(active|pending)_overflow|retry|time|(per_try_)?timeout|total)'}
    {{- end }}
    {{- if has "kourier" .Values.knative.ingressClasses }}
    # Collect statistics only when scraped. With thousands of hosts, doing so every five seconds
    # delays route changes.
    stats_flush_on_admin: true
    {{- end }}
    dynamic_resources:
      ads_config:
        api_type: DELTA_GRPC
        transport_api_version: V3
        set_node_on_first_message_only: true
        grpc_services:
        - envoy_grpc:
            cluster_name: xds
            # Reconnect quickly: a restarted controller waits only briefly for proxies.
            retry_policy: {retry_back_off: {base_interval: 0.5s, max_interval: 5s}}
      # Wait indefinitely, or Envoy would become ready without any configuration.
      cds_config: {resource_api_version: V3, ads: {}, initial_fetch_timeout: 0s}
      lds_config: {resource_api_version: V3, ads: {}, initial_fetch_timeout: 0s}
    bootstrap_extensions:
    - name: envoy.bootstrap.internal_listener
      typed_config:
        "@type": type.googleapis.com/envoy.extensions.bootstrap.internal_listener.v3.InternalListener
        # The default lets each upload queue 1 MiB between the two hops of a request.
        buffer_size_kb: 32
    static_resources:
      clusters:
      - name: xds
        type: STRICT_DNS
        connect_timeout: 5s
        load_assignment:
          cluster_name: xds
          endpoints:
          - lb_endpoints:
            - endpoint: {address: {socket_address: {address: {{ $host }}, port_value: 18000}}}
        typed_extension_protocol_options:
          envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
            "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
            explicit_http_config:
              http2_protocol_options:
                connection_keepalive: {interval: 30s, timeout: 5s}
        transport_socket:
          name: envoy.transport_sockets.tls
          typed_config:
            "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
            sni: {{ $host }}
            common_tls_context:
              alpn_protocols: [h2]
              tls_certificate_sds_secret_configs:
              - name: client
                sds_config:
                  resource_api_version: V3
                  path_config_source: {path: /etc/ingressctl/bootstrap/client.yaml}
              validation_context_sds_secret_config:
                name: authority
                sds_config:
                  resource_api_version: V3
                  path_config_source: {path: /etc/ingressctl/bootstrap/authority.yaml}
      # Only its size is used. Envoy never connects to it, and starts without waiting for DNS.
      - name: peers
        type: STRICT_DNS
        wait_for_warm_on_init: false
        load_assignment:
          cluster_name: peers
          endpoints:
          - lb_endpoints:
            - endpoint: {address: {socket_address: {address: {{ $peers }}, port_value: 8081}}}
      - name: admin
        type: STATIC
        load_assignment:
          cluster_name: admin
          endpoints:
          - lb_endpoints:
            - endpoint: {address: {pipe: {path: /tmp/admin.sock}}}
      # Expose only /ready and /stats/prometheus from the admin interface.
      listeners:
      - name: health
        # Probes and metrics must keep working under overload.
        ignore_global_conn_limit: true
        bypass_overload_manager: true
        address:
          socket_address:
            address: {{ .Values.gateway.address | quote }}
            port_value: 8081
            {{- if eq .Values.gateway.address "::" }}
            ipv4_compat: true
            {{- end }}
        filter_chains:
        - filters:
          - name: envoy.filters.network.http_connection_manager
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
              stat_prefix: health
              request_headers_timeout: 10s
              http_filters:
              - name: envoy.filters.http.router
                typed_config:
                  "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
              route_config:
                virtual_hosts:
                - name: health
                  domains: ["*"]
                  routes:
                  - match: {path: /ready, headers: [{name: ":method", string_match: {exact: GET}}]}
                    route: {cluster: admin}
                  - match: {path: /stats/prometheus, headers: [{name: ":method", string_match: {exact: GET}}]}
                    route: {cluster: admin}
{{- end }}
