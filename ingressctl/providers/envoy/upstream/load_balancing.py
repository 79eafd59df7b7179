"""Endpoint selection: least-request balancing, outlier detection and retry host selection.

The three depend on each other. An endpoint that fails immediately has no active requests, so
least-request prefers it. Retries must avoid it until outlier detection ejects it.

Envoy stops using a pod for 5 to 30 seconds after three consecutive connection failures, resets or
timeouts, or after five consecutive 502, 503 or 504 responses.
"""

from functools import cache

from envoy.config.cluster.v3 import cluster_pb2, outlier_detection_pb2
from envoy.config.route.v3 import route_components_pb2
from envoy.extensions.retry.host.previous_hosts.v3 import previous_hosts_pb2

from ingressctl.extensions.serving.activator import affinity

RETRIES = 3

CHOICE_COUNT = 3
"""Envoy samples with replacement, so the busier of two endpoints gets 1 in 2**3 requests.
A full scan would return the same failed endpoint on every reselection."""

RESELECTIONS = 500
"""Attempts to pick an endpoint that the request has not tried. Each is an in-memory lookup.
Many are needed because the working endpoint is the busiest and thus the least likely pick."""

PANIC_PERCENT = 10
"""Ejections are ignored when a smaller share of the endpoints remains."""

_OUTLIER_DETECTION = outlier_detection_pb2.OutlierDetection(
    split_external_local_origin_errors=True,
    consecutive_local_origin_failure={"value": 3},
    consecutive_gateway_failure={"value": 5},
    enforcing_consecutive_gateway_failure={"value": 100},
    # Model servers return 500 for bad input, which must not let a client eject healthy pods.
    enforcing_consecutive_5xx={"value": 0},
    enforcing_success_rate={"value": 0},
    enforcing_local_origin_success_rate={"value": 0},
    interval={"seconds": 5},
    base_ejection_time={"seconds": 5},
    max_ejection_time={"seconds": 30},
    # A lower cap would keep a dead endpoint in rotation while a recovered one is still ejected.
    max_ejection_percent={"value": 100},
)


def configure_cluster(cluster: cluster_pb2.Cluster) -> None:
    """Prefer endpoints with few active requests and eject those that keep failing."""
    cluster.lb_policy = cluster_pb2.Cluster.LEAST_REQUEST
    cluster.least_request_lb_config.choice_count.value = CHOICE_COUNT
    cluster.common_lb_config.healthy_panic_threshold.value = PANIC_PERCENT
    # By default, workers learn of an ejection up to a second late.
    cluster.common_lb_config.update_merge_window.SetInParent()
    cluster.outlier_detection.CopyFrom(_OUTLIER_DETECTION)


def enable_affinity(cluster: cluster_pb2.Cluster, *, is_bounded: bool = True) -> None:
    """Choose by consistent hash, and choose the same pod as the activator."""
    cluster.lb_policy = cluster_pb2.Cluster.MAGLEV
    cluster.maglev_lb_config.table_size.value = affinity.TABLE_SIZE
    if is_bounded:
        hashing = cluster.common_lb_config.consistent_hashing_lb_config
        hashing.hash_balance_factor.value = affinity.BALANCE_PERCENT


@cache
def build_retry_policy(retry_on: str, retries: int = RETRIES) -> route_components_pb2.RetryPolicy:
    """Build a policy that retries on a different endpoint. Do not modify the shared result."""
    policy = route_components_pb2.RetryPolicy(
        retry_on=retry_on,
        num_retries={"value": retries},
        host_selection_retry_max_attempts=RESELECTIONS,
    )
    predicate = policy.retry_host_predicate.add(name="envoy.retry_host_predicates.previous_hosts")
    predicate.typed_config.Pack(previous_hosts_pb2.PreviousHostsPredicate())
    return policy
