# Bootstrap of the gateway's preStop hook.
#
# The distroless Envoy image has no shell or HTTP client, and an httpGet hook would need a drain
# endpoint that other pods could call too. The hook is therefore a second, short-lived Envoy that
# uses only Unix sockets. A health check against its own listener runs the script periodically.
admin:
  address: {pipe: {path: /tmp/drain-admin.sock}}
static_resources:
  listeners:
  - name: drain
    address: {pipe: {path: /tmp/drain.sock}}
    filter_chains:
    - filters:
      - name: envoy.filters.network.http_connection_manager
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: drain
          route_config:
            virtual_hosts:
            - name: drain
              domains: ["*"]
              routes: [{match: {prefix: /}, direct_response: {status: 200}}]
          http_filters:
          - name: envoy.filters.http.lua
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
              default_source_code:
                inline_string: |
                  local DELAY = tonumber(os.getenv("DRAIN_DELAY_SECONDS"))
                  local TIMEOUT = tonumber(os.getenv("DRAIN_TIMEOUT_SECONDS"))
                  -- A finished response may still be buffered for a slow client.
                  local ACTIVITY = "/stats?usedonly&type=Gauges&filter="
                    .. "http.(public%7Cinternal).downstream_(rq_active%7Ccx_tx_bytes_buffered)"
                  local started, draining

                  -- Return the response body, or nil if the call failed.
                  local function call(handle, cluster, method, path)
                    local request = {[":method"] = method, [":path"] = path, [":authority"] = "admin"}
                    local headers, body = handle:httpCall(cluster, request, "", 5000)
                    if headers[":status"] == "200" then return body or "" end
                  end

                  local function is_idle(handle)
                    local gauges = call(handle, "gateway-admin", "GET", ACTIVITY)
                    return gauges and not gauges:find(": [1-9]")
                  end

                  function envoy_on_request(handle)
                    started = started or handle:timestamp()
                    -- This fails /ready and drains all listeners (Connection: close, GOAWAY) but
                    -- keeps them open for load balancers that have not yet removed the pod.
                    draining = draining or call(handle, "gateway-admin", "POST", "/healthcheck/fail")
                    local waited = (handle:timestamp() - started) / 1000 - DELAY
                    if waited >= TIMEOUT or (waited >= 0 and is_idle(handle)) then
                      call(handle, "hook-admin", "POST", "/quitquitquit")
                    end
                  end
          - name: envoy.filters.http.router
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
  clusters:
  - name: timer
    load_assignment:
      cluster_name: timer
      endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: /tmp/drain.sock}}}}]}]
    health_checks:
    - http_health_check: {path: /}
      interval: 0.5s
      no_traffic_interval: 0.5s
      timeout: 15s
      healthy_threshold: 1
      unhealthy_threshold: 1
  - name: gateway-admin
    load_assignment:
      cluster_name: gateway-admin
      endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: /tmp/admin.sock}}}}]}]
  - name: hook-admin
    load_assignment:
      cluster_name: hook-admin
      endpoints: [{lb_endpoints: [{endpoint: {address: {pipe: {path: /tmp/drain-admin.sock}}}}]}]
