"""List the warnings that are harmless, among those whose effect no request can show.

Requests decide for the codes in `symptoms.TRACED`. Any other warning counts as harm until it is
added here.
"""

from ingressctl.finding_codes import codes

_WITHOUT_EFFECT = (
    codes.UNKNOWN_CONFIG_KEY,
    codes.SETTING_IN_EXAMPLE,
    codes.CONFIG_KEY_WRONG_CASE,
    codes.SETTING_PARTLY_IGNORED,
    codes.UNKNOWN_KIND,
    codes.ANNOTATION_WITHOUT_EFFECT,
    codes.INGRESS_ANNOTATIONS_IGNORED,
    codes.CONFIG_IN_UNREAD_NAMESPACE,
    codes.UNKNOWN_DEPLOYMENT_MODE,
    codes.CONFIG_KEY_IGNORED,
    codes.SETTING_FOR_OTHER_MODE,
    codes.WORKLOAD_SETTING_HAS_NO_EFFECT,
    codes.DUPLICATE_OBJECT,
    codes.DEPLOYMENT_MODE_CANNOT_CHANGE,
    codes.DEPLOYED_PATH_MISSING,
    codes.ANNOTATION_NOT_ALLOWED,
    codes.PATH_TEMPLATE_IGNORED,
    codes.HOST_HAS_ANOTHER_HTTPS_LISTENER,
    codes.GRAPH_SETTING_HAS_NO_EFFECT,
    codes.INVALID_INITIAL_SCALE,
    codes.PERCENT_OVERRIDDEN,
    codes.MAX_SURGE_IGNORED,
)
"""A setting is ignored. If that loses or opens a URL, another finding reports it."""

_ASSUMPTIONS = (
    codes.UNSUBSTITUTED_VARIABLE,
    codes.NO_DEFAULT_DEPLOYMENT_MODE,
    codes.NOT_EVALUATED,
    codes.SUBSET_NOT_DEFINED,
    codes.ROUTE_NOT_EXPORTED,
    codes.NETWORK_POLICY_MAY_BLOCK,
    codes.SUBSET_SELECTS_NO_PODS,
    codes.REDIRECT_NEEDS_STANDARD_PORTS,
    codes.UNSUPPORTED_BY_GATEWAY_CLASS,
    codes.INGRESS_GENERATED_FOR_ISTIO,
    codes.PROBED_SERVICE_SELECTS_NO_PODS,
    codes.LLM_ROUTES_NOT_PREDICTED,
    codes.POOL_SELECTS_NO_PODS,
)
"""The input lacks something that the cluster may have. A URL that worked before is compared."""

_CLOSED_HOSTS = (
    codes.VISIBILITY_LABEL_IGNORED_BY_KSERVE,
    codes.DOMAIN_IS_CLUSTER_LOCAL,
    codes.LOCAL_HOST_IN_PUBLIC_RULE,
    codes.TAG_HAS_NO_HOST,
    codes.GATEWAY_REQUIRES_LOGIN,
    codes.HOST_STAYS_WITH_CLASS,
)
"""A host is less open than its owner may expect. Closing one that answered has its own finding."""

_ADVICE = (
    codes.CANARY_TOO_SMALL,
    codes.CLUSTER_WARNS,
    codes.KNATIVE_SETTING_IS_DISCOURAGED,
    codes.SCHEME_DIFFERS_FROM_KNATIVE,
    codes.PUBLISHED_URL_IS_REDIRECTED,
    codes.EARLIER_TIMEOUT_SHORTER,
    codes.IMPLICIT_RETRIES,
    codes.CALLER_TIMEOUT_TOO_SHORT,
    codes.GATEWAY_DEFAULT_TIMEOUT,
    codes.STREAMS_END_EARLY,
    codes.AGENT_MISSES_HTTP_PORT,
    codes.STEP_CALLS_PUBLIC_HOST,
    codes.HANDOVER_RESTARTS_ROUTER,
    codes.GATE_MISSES_GRPC_ERRORS,
    codes.PLAN_REACHES_PODS,
    codes.RELEASE_REJECTS_UPDATES,
    codes.CANARY_BLOCKS_UPDATES,
    codes.STORED_SPEC_REJECTED,
)
"""Requests work, but a timeout, a scheme or another setting deserves a review."""

_CLUSTER_STATE = (
    codes.ROUTE_FAILED_AT_GATEWAY,
    codes.GATEWAY_HAS_NO_EXTERNAL_ADDRESS,
    codes.NO_CONTROLLER_INSTALLED,
    codes.CERTIFICATE_EXPIRES_SOON,
    codes.FIELD_MANAGER_CONFLICT,
    codes.STORED_OBJECT_DIFFERS,
    codes.MASS_CHANGE_HELD,
    codes.KEPT_PRIVATE_AFTER_UPGRADE,
    codes.KSERVE_IGNORES_ROLLOUT,
    codes.ROLLOUT_LACKS_PODS,
)
"""The cluster is in a state that the change did not cause."""

_CAUTIOUS_ROLLOUTS = (
    codes.COMPARISON_BLOCKED,
    codes.CANARY_NOT_SIZED,
    codes.GATE_WITHOUT_METRICS,
    codes.LATENCY_LIMIT_ROUNDED,
    codes.MODEL_ROLLED_BACK,
    codes.ROLLOUT_BLOCKED,
    codes.EDIT_REACHES_REJECTED_MODEL,
    codes.PROMOTION_LACKS_ROOM,
)
"""A rollout may stall or be stricter than planned, while an accepted model keeps serving."""

_ROUTINE_EDITS = (
    codes.CLASS_CHANGE_MAY_FAIL_REQUESTS,
    codes.COMPONENTS_MISMATCHED,
    codes.GRACE_PERIOD_CUTS_REQUESTS,
    codes.BACKEND_DELETED_BEFORE_ROUTE,
    codes.TAG_DROPPED_BEFORE_ROUTE,
)
"""A few requests may fail during an edit that must stay possible, such as removing a canary."""

HARMLESS_WARNINGS = frozenset(
    (
        *_WITHOUT_EFFECT,
        *_ASSUMPTIONS,
        *_CLOSED_HOSTS,
        *_ADVICE,
        *_CLUSTER_STATE,
        *_CAUTIOUS_ROLLOUTS,
        *_ROUTINE_EDITS,
    )
)
