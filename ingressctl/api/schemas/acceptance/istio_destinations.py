"""The schema of Istio's DestinationRule. The rules of locality load balancing are not checked."""

import math
from collections.abc import Iterator

from ingressctl.api.refs import Raw
from ingressctl.api.schemas.acceptance import istio_values, kubernetes
from ingressctl.api.schemas.acceptance.istio_values import DURATION, STRINGS, UINT32, is_host
from ingressctl.api.schemas.acceptance.kubernetes import PORT
from ingressctl.api.schemas.acceptance.schema import (
    ANY,
    BOOLEAN,
    TEXT,
    Problem,
    at_least_one,
    at_most_one,
    choice,
    integer,
    list_of,
    map_of,
    matching,
    number,
    reject_if,
    struct,
    text,
    text_that,
    unique,
)

_FILES = ("caCertificates", "caCrl", "clientCertificate", "privateKey")
_MAX_MAGLEV_SIZE = 5_000_010


def _check_tls(tls: Raw) -> Iterator[Problem]:
    """Check that the TLS settings agree on how to verify the server and identify the client."""
    mode = tls.get("mode")
    if mode not in ("SIMPLE", "MUTUAL"):
        return
    if tls.get("insecureSkipVerify"):
        verifiers = ["caCertificates", "subjectAltNames"]
        if mode == "SIMPLE":  # without a client certificate, the Secret can only hold a CA
            verifiers.append("credentialName")
        for field in filter(tls.get, verifiers):
            yield Problem(f"has both insecureSkipVerify and {field}", "remove insecureSkipVerify")
    if tls.get("credentialName"):
        for field in filter(tls.get, _FILES):
            yield Problem(f"has both credentialName and {field}", "remove one of them")
    elif mode == "MUTUAL" and not (tls.get("clientCertificate") and tls.get("privateKey")):
        remedy = "use ISTIO_MUTUAL for the mesh's certificates, or set credentialName"
        yield Problem("has mode MUTUAL but no certificate", remedy)


def _is_composite(size: int) -> bool:
    """Return whether a Maglev table size has a divisor. The size must be prime."""
    limit = math.isqrt(min(max(size, 0), _MAX_MAGLEV_SIZE))
    return any(size % factor == 0 for factor in range(2, limit + 1))


def _is_idle_timeout(value: str) -> bool:
    """Return whether a duration is in whole milliseconds, or is below one, as ``0s`` is."""
    if istio_values.is_whole(value):
        return True
    nanoseconds = istio_values.parse_duration(value)
    return nanoseconds is not None and 0 <= nanoseconds < istio_values.MILLISECOND


def _has_unsplit_local_failures(detection: Raw) -> bool:
    counts_local = bool(detection.get("consecutiveLocalOriginFailures"))
    return counts_local and not detection.get("splitExternalLocalOriginErrors")


_COUNT = integer(0)
_SIZE = integer(0, 2**63 - 1)
_PERCENT = integer(0, 100)
_ANY_DURATION = text_that(
    lambda value: istio_values.parse_duration(value) is not None,
    "duration",
    "add a unit, as in 30s",
)
_HTTP_POOL = struct(
    h2UpgradePolicy=choice("DEFAULT DO_NOT_UPGRADE UPGRADE"),
    http1MaxPendingRequests=_COUNT,
    http2KeepAlive=struct("interval timeout", interval=DURATION, timeout=DURATION),
    http2MaxRequests=_COUNT,
    idleTimeout=DURATION,
    maxConcurrentStreams=_COUNT,
    maxRequestsPerConnection=_COUNT,
    maxRetries=_COUNT,
    useClientProtocol=BOOLEAN,
).where(
    reject_if(
        lambda pool: pool.get("useClientProtocol") and pool.get("h2UpgradePolicy") == "UPGRADE",
        "has both useClientProtocol and the policy UPGRADE",
        "remove one of them",
    )
)
_TCP_POOL = struct(
    connectTimeout=DURATION,
    idleTimeout=text_that(
        _is_idle_timeout,
        "duration",
        "use whole milliseconds with a unit, or 0s for no timeout",
    ),
    maxConnectionDuration=DURATION,
    maxConnections=_COUNT,
    tcpKeepalive=struct(interval=DURATION, probes=UINT32, time=DURATION),
)
_COOKIE = struct(
    "name",
    attributes=list_of(struct("name", name=text(), value=TEXT)).where(unique("name")),
    name=text(),
    path=TEXT,
    ttl=_ANY_DURATION,
)
_MAGLEV_SIZE = integer(1, _MAX_MAGLEV_SIZE).where(
    reject_if(_is_composite, "is not a prime number", "use one such as 65537")
)
_CONSISTENT_HASH = struct(
    httpCookie=_COOKIE,
    httpHeaderName=TEXT,
    httpQueryParameterName=TEXT,
    maglev=struct("tableSize", tableSize=_MAGLEV_SIZE),
    minimumRingSize=_SIZE,
    ringHash=struct(minimumRingSize=_SIZE),
    useSourceIp=BOOLEAN,
).where(
    at_most_one("httpCookie httpHeaderName httpQueryParameterName useSourceIp"),
    at_most_one("maglev ringHash minimumRingSize"),
)
_LOAD_BALANCER = struct(
    backendUtilization=map_of(ANY),
    consistentHash=_CONSISTENT_HASH,
    localityLbSetting=map_of(ANY),
    simple=choice("UNSPECIFIED LEAST_CONN RANDOM PASSTHROUGH ROUND_ROBIN LEAST_REQUEST"),
    warmup=struct(
        "duration",
        aggression=number(0, math.inf).where(
            reject_if(lambda value: value == 0, "is 0", "use a positive number")
        ),
        duration=DURATION,
        minimumPercent=number(0, 100),
    ),
    warmupDurationSecs=DURATION,
    zoneAwareLbSetting=map_of(ANY),
).where(at_most_one("simple consistentHash"), at_most_one("localityLbSetting zoneAwareLbSetting"))
_OUTLIER_DETECTION = struct(
    baseEjectionTime=DURATION,
    consecutive5xxErrors=UINT32,
    consecutiveErrors=integer(),
    consecutiveGatewayErrors=UINT32,
    consecutiveLocalOriginFailures=UINT32,
    failurePercentageThreshold=_PERCENT,
    interval=DURATION,
    maxEjectionPercent=_PERCENT,
    minHealthPercent=_PERCENT,
    outlierDetectionHttpErrorCodes=list_of(integer(100, 599)),
    splitExternalLocalOriginErrors=BOOLEAN,
).where(
    reject_if(
        _has_unsplit_local_failures,
        "counts local failures without distinguishing them",
        "set splitExternalLocalOriginErrors",
    )
)
_SETTINGS = {
    "connectionPool": struct(http=_HTTP_POOL, tcp=_TCP_POOL).where(at_least_one("http tcp")),
    "loadBalancer": _LOAD_BALANCER,
    "outlierDetection": _OUTLIER_DETECTION,
    "tls": struct(
        **dict.fromkeys((*_FILES, "caCertCredentialName", "credentialName", "sni"), TEXT),
        insecureSkipVerify=BOOLEAN,
        mode=choice("DISABLE SIMPLE MUTUAL ISTIO_MUTUAL"),
        subjectAltNames=STRINGS,
    ).where(_check_tls),
}
_PORT_POLICY = struct("port", port=struct(number=UINT32), **_SETTINGS)
_POLICY_FIELDS = {
    **_SETTINGS,
    "portLevelSettings": list_of(_PORT_POLICY.where(at_least_one(" ".join(_SETTINGS))), 4096),
    "proxyProtocol": struct(version=choice("V1 V2")),
    "retryBudget": struct(
        budgetInterval=_ANY_DURATION, minRetryConcurrency=UINT32, percent=number(0, 100)
    ),
    "tunnel": struct(
        "targetHost targetPort",
        protocol=matching("(CONNECT|POST)?", "protocol", "use CONNECT or POST"),
        targetHost=text(),
        targetPort=PORT,
    ),
}
_TRAFFIC_POLICY = struct(**_POLICY_FIELDS).where(
    at_least_one(" ".join(_POLICY_FIELDS)), at_most_one("tunnel proxyProtocol")
)
_SUBSET = struct(
    "name", labels=istio_values.LABELS, name=istio_values.LABEL, trafficPolicy=_TRAFFIC_POLICY
)

DESTINATION_RULE = kubernetes.build_object(
    struct(
        "host",
        exportTo=istio_values.EXPORTS,
        host=text_that(is_host, "host", "use a Service's DNS name"),
        subsets=list_of(_SUBSET).where(unique("name")),
        trafficPolicy=_TRAFFIC_POLICY,
        workloadSelector=istio_values.SELECTOR,
    )
).where(istio_values.check_exports)
