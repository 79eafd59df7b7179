# The alerts of the PrometheusRule. Each has a section in docs/operations/monitoring.md.
#
# templates/metrics/_queries.tpl replaces the words in capitals, and defines the features that
# `needs` may list. Prometheus renames a metric's own `namespace` to `exported_namespace`. Alerts keep
# the release's `namespace`, by which Alertmanager routes them.
#
# An alert is critical if clients' requests fail, or are about to.
- alert: IngressctlGatewayDown
  needs: [gateway-metrics]
  severity: critical
  for: 1m
  expr: absent(up{GATEWAY} == 1)
  summary: No gateway pod answers, so all requests fail.
  description: "`ingressctl check` shows whether a pod is ready in the namespace NAMESPACE."

- alert: IngressctlRequestsFailing
  needs: [responses]
  severity: critical
  for: 2m
  # For a backend without endpoints, Envoy Gateway sends a 503 that only its listener counts.
  expr: >-
    sum by (exported_namespace, name) (FAILURES) / sum by (exported_namespace, name) (RESPONSES) > 0.05
    or (max by (exported_namespace, name) (ingressctl_service_without_endpoints{CONTROLLER}) == 1
    and on () rate(envoy_http_downstream_rq_xx{envoy_response_code_class="5", envoy_http_conn_manager_prefix=~"https?-.+"}[2m]) > 0)
  summary: More than 5% of a service's requests get a 5xx response, or none.
  description: >-
    {{ $value | humanizePercentage }} of the requests to {{ $labels.exported_namespace }}/{{ $labels.name }}
    fail. `ingressctl describe` shows whether its pods are ready.

- alert: IngressctlCertificateExpired
  needs: [gateway]
  severity: critical
  for: 2m
  expr: >-
    min by (namespace, exported_namespace, secret)
    (ingressctl_gateway_certificate_expiry_timestamp_seconds{CONTROLLER}) - time() < 0
  summary: A certificate of the gateway has expired or is missing, so HTTPS requests fail.
  description: Renew the Secret {{ $labels.exported_namespace }}/{{ $labels.secret }}.

- alert: IngressctlCertificateExpiring
  needs: [gateway]
  severity: warning
  for: 10m
  expr: >-
    min by (namespace, exported_namespace, secret)
    (ingressctl_gateway_certificate_expiry_timestamp_seconds{CONTROLLER}) - time() >= 0 < 1209600
  summary: A certificate of the gateway expires within 14 days.
  description: >-
    Renew the Secret {{ $labels.exported_namespace }}/{{ $labels.secret }}, which expires in
    {{ $value | humanizeDuration }}.

- alert: IngressctlGatewayNotConfigured
  needs: [gateway, routes]
  severity: critical
  for: 5m
  expr: max by (namespace) (ingressctl_xds_serving{CONTROLLER}) == 0
  summary: No controller configures the gateway, so requests fail once a pod is replaced.
  description: Run `ingressctl check` to see the invalid setting or the missing permission.

- alert: IngressctlNamespaceUnreadable
  severity: warning
  for: 5m
  expr: max by (namespace, exported_namespace) (ingressctl_namespace_unreadable{CONTROLLER}) > 0
  summary: The controller cannot read a team's namespace, so that team's models fail closed.
  description: >-
    The namespace {{ $labels.exported_namespace }} is gone or lacks the chart's Role.
    `ingressctl check` names the permission.

- alert: IngressctlCanaryNotServing
  severity: warning
  for: 15m
  expr: >-
    max by (namespace, exported_namespace, name, variant) (ingressctl_service_served_weight{CONTROLLER}) == 0
    and max by (namespace, exported_namespace, name, variant) (ingressctl_service_desired_weight{CONTROLLER}) > 0
  summary: A canary should get traffic, but gets none.
  description: >-
    `ingressctl canary {{ $labels.name }} status -n {{ $labels.exported_namespace }}`
    shows why {{ $labels.variant }} is not ready.

- alert: IngressctlNoLeader
  needs: [leader, writes]
  severity: critical
  for: 5m
  expr: absent(leader_election_master_status{CONTROLLER} == 1)
  summary: No controller replica is the leader, so changes are not applied and requests may fail.
  description: Check the controller's pods and their logs in the namespace NAMESPACE.

- alert: IngressctlControllerDown
  severity: warning
  for: 10m
  expr: max by (namespace, pod) (up{CONTROLLER}) == 0
  summary: Prometheus cannot scrape a controller replica.
  description: Check the pod {{ $labels.pod }}, and that networkPolicy.metricsFrom admits Prometheus.

- alert: IngressctlListFailing
  severity: warning
  for: 10m
  expr: >-
    max by (namespace, group, kind) (ingressctl_list_failing{CONTROLLER}
    unless ignoring (exported_namespace) ingressctl_namespace_unreadable{CONTROLLER}) > 0
  summary: The controller cannot list a resource, so it deletes nothing that depends on it.
  description: The controller's log says why {{ $labels.kind }} cannot be listed.

- alert: IngressctlRouteNotReady
  severity: warning
  for: 15m
  expr: max by (namespace, exported_namespace, route) (ingressctl_route_ready{CONTROLLER}) == 0
  summary: The routes of a service are not ready.
  description: >-
    {{ $labels.exported_namespace }}/{{ $labels.route }} is not ready.
    `ingressctl describe` names the cause.

- alert: IngressctlErrorFindings
  severity: warning
  for: 15m
  expr: max by (namespace, code) (ingressctl_findings{CONTROLLER, level="error"}) > 0
  summary: The controller has found an error in an object or in its configuration.
  description: Run `ingressctl check` to see the objects with {{ $labels.code }} and the fix.

- alert: IngressctlMassChangeHeld
  severity: warning
  for: 1m
  expr: max by (namespace) (ingressctl_mass_change_held_services{CONTROLLER}) > 0
  summary: A change that removes many hosts awaits approval.
  description: "{{ $value }} services would lose a host. Revert the change or approve it."

- alert: IngressctlRolloutRolledBack
  severity: warning
  expr: >-
    count by (namespace, exported_namespace, name)
    (ingressctl_rollout_stage{CONTROLLER, stage="RolledBack"}) > 0
  summary: A canary was rolled back.
  description: >-
    `ingressctl canary {{ $labels.name }} status -n {{ $labels.exported_namespace }}`
    shows the reason.

- alert: IngressctlRollbackStuck
  severity: critical
  for: 2m
  expr: >-
    count by (namespace, exported_namespace, name)
    (ingressctl_rollout_stage{CONTROLLER, stage="RollingBack", wait!="Pods"}
    or (ingressctl_rollout_stage{CONTROLLER, stage="RollingBack"}
    and on (exported_namespace, name, canary)
    ingressctl_rollout_stage{CONTROLLER, stage="RollingBack"} offset 30m)) > 0
  summary: A rejected model still gets traffic.
  description: >-
    `ingressctl canary {{ $labels.name }} status -n {{ $labels.exported_namespace }}`
    shows its share.

- alert: IngressctlRolloutBypassed
  severity: warning
  expr: max by (namespace, exported_namespace, name) (ingressctl_rollout_bypassed{CONTROLLER}) > 0
  summary: A model serves that its rollout plan has not accepted.
  description: >-
    `ingressctl canary {{ $labels.name }} status -n {{ $labels.exported_namespace }}`
    shows the reason.

- alert: IngressctlWebhookCertificateExpiring
  needs: [webhook]
  severity: critical
  for: 10m
  expr: >-
    min by (namespace, pod) (ingressctl_webhook_certificate_expiry_timestamp_seconds{CONTROLLER})
    - time() < 43200
  summary: The webhooks' certificate expires within 12 hours.
  description: The log of {{ $labels.pod }} says why it was not renewed.

- alert: IngressctlAutoscalerLimited
  needs: [serving, writes]
  severity: warning
  for: 15m
  expr: >-
    max by (namespace, exported_namespace, revision, limit)
    (ingressctl_autoscaler_limited{CONTROLLER, limit=~"max-scale|missing-metrics"}) > 0
  summary: A revision does not have the size that its load calls for.
  description: >-
    {{ $labels.exported_namespace }}/{{ $labels.revision }} is limited by {{ $labels.limit }}.

- alert: IngressctlActivatorRequestsFailing
  needs: [serving, writes]
  severity: critical
  for: 5m
  expr: >-
    sum by (namespace, exported_namespace, revision, result)
    (rate(ingressctl_activator_requests_total{ACTIVATOR, result=~"timeout|unavailable"}[5m])) > 0
  summary: The activator fails requests that wait for a pod.
  description: >-
    Requests for {{ $labels.exported_namespace }}/{{ $labels.revision }} end with the result
    {{ $labels.result }}.

- alert: IngressctlActivatorDisconnected
  needs: [serving, writes]
  severity: critical
  for: 5m
  expr: max by (namespace, pod) (ingressctl_activator_stats_clients{ACTIVATOR}) == 0
  summary: No autoscaler reads an activator's load, so its requests start no pods.
  description: Check that the controller has a leader, and can reach port 8014 of {{ $labels.pod }}.
