"""Turn a provider's probes into one request per gateway pod, and judge the results."""

from collections.abc import Container, Iterable, Iterator
from functools import partial
from itertools import islice
from typing import NamedTuple, Protocol

from ingressctl.api.knative import keys
from ingressctl.api.knative.ingresses import CLUSTER_LOCAL, EXTERNAL, KIngress, Path
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import ENDPOINT_SLICE
from ingressctl.core.results.probes import ProbeRequest, ProbeResult, ProbeResults
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.extensions.kingress.adapter import Probe

SERVICE_LABEL = "kubernetes.io/service-name"
HEALTH_PATH = "/healthz"
MAX_REPORTED_PODS = 3


class Readiness(Value, frozen=True):
    """Whether all probes passed, what the failing ones answered, and the requests to send."""

    is_ready: bool
    detail: str = ""
    requests: tuple[ProbeRequest, ...] = ()


class Gateways(Protocol):
    """The probe results of the gateways that serve one KIngress."""

    def has_passed(self, key: str, version: str) -> bool:
        """Return whether the probes with this key and version passed on every pod."""
        ...

    def check(self, ingress: KIngress, probes: tuple[Probe, ...], reader: Reader) -> Readiness:
        """Return the state of the probes."""
        ...


class AssumedGateways:
    """Gateways that are not probed, because the KIngress is only simulated."""

    def has_passed(self, key: str, version: str) -> bool:
        """Return True, so that a change with several steps reaches its final state."""
        return True

    def check(self, ingress: KIngress, probes: tuple[Probe, ...], reader: Reader) -> Readiness:
        """Return ready if readiness is assumed or there is nothing to probe."""
        return Readiness(not probes or reader.assumes_ready(ingress.owner.ref))


class ProbedGateways:
    """Gateways whose pods the controller probes."""

    def __init__(self, results: ProbeResults) -> None:
        self._results = results

    def has_passed(self, key: str, version: str) -> bool:
        """Return whether the probes with this key and version passed on every pod."""
        results = [
            result
            for request, result in self._results.items()
            if (request.key, request.version) == (key, version)
        ]
        return bool(results) and all(map(_is_passed, results))

    def check(self, ingress: KIngress, probes: tuple[Probe, ...], reader: Reader) -> Readiness:
        """Return the state of the probes. A gateway without a ready pod is not ready."""
        requests: dict[ProbeRequest, None] = {}
        empty: dict[str, None] = {}
        deniable = _list_deniable_hosts(ingress, probes)
        for probe in (probe for probe in probes if probe.hosts):
            pods = _list_pods(probe, reader)
            requests |= dict.fromkeys(_build_requests(ingress, probe, pods, deniable))
            if not pods:
                empty[_describe_empty_gateway(probe, reader)] = None
        results = {request: self._results.get(request) for request in requests}
        is_ready = not empty and all(map(_is_passed, results.values()))
        return Readiness(is_ready, "; ".join((*empty, *_describe_failures(results))), (*requests,))


class _Pod(NamedTuple):
    name: str
    address: str
    port: int


def _list_pods(probe: Probe, reader: Reader) -> tuple[_Pod, ...]:
    if probe.service is None:
        return tuple(_Pod("gateway", address, probe.port) for address in probe.addresses)
    key = ("gateway-pods", probe.service, probe.port)
    return reader.derived(key, partial(_resolve_pods, probe.service, probe.port))


def _resolve_pods(service: Ref, port: int, reader: Reader) -> tuple[_Pod, ...]:
    """Return the ready pods. A dual-stack pod is probed once, preferably over IPv4."""
    slices = reader.list(ENDPOINT_SLICE, service.namespace, {SERVICE_LABEL: service.name})
    pods: dict[str, _Pod] = {}
    for item in sorted(slices, key=lambda item: str(item.get("addressType"))):
        if number := _find_target_port(service, port, item, reader):
            for name, address in _iter_ready_endpoints(item):
                pods.setdefault(name or address, _Pod(f"pod {name}".strip(), address, number))
    return tuple(sorted(pods.values()))


def _find_target_port(service: Ref, port: int, endpoints: Raw, reader: Reader) -> int:
    declared = ((reader.get(service) or {}).get("spec") or {}).get("ports") or ()
    names = {item.get("name") or "" for item in declared if item.get("port") == port}
    targets = (item for item in endpoints.get("ports") or () if (item.get("name") or "") in names)
    return next((item.get("port") or 0 for item in targets), 0)


def _iter_ready_endpoints(endpoints: Raw) -> Iterator[tuple[str, str]]:
    for item in endpoints.get("endpoints") or ():
        if item.get("addresses") and (item.get("conditions") or {}).get("ready") is not False:
            yield str((item.get("targetRef") or {}).get("name") or ""), item["addresses"][0]


def _list_deniable_hosts(ingress: KIngress, probes: Iterable[Probe]) -> set[str]:
    """Return the public hosts, if something else verifies the routes and the backends.

    A public gateway that requires a login tells an anonymous probe nothing about its routes. The
    evidence is a cluster-local probe or, for a DomainMapping, the readiness of its target.
    """
    local = set(ingress.list_hosts(CLUSTER_LOCAL))
    is_rewritten = any(path.rewrite_host for rule in ingress.rules for path in rule.paths)
    is_mapping = is_rewritten or keys.DOMAIN_MAPPING_NAMESPACE in ingress.labels
    is_verified = is_mapping or any(host in local for probe in probes for host in probe.hosts)
    return set(ingress.list_hosts(EXTERNAL)) - local if is_verified else set()


def _build_requests(
    ingress: KIngress, probe: Probe, pods: Iterable[_Pod], deniable: Container[str]
) -> Iterator[ProbeRequest]:
    for host in probe.hosts:
        route = _select_path(ingress, host)
        headers = (
            {} if probe.paths else {name: header.exact for name, header in route.headers.items()}
        )
        for pod in pods:
            for path in probe.paths or (route.path,):
                yield ProbeRequest(
                    probe.key,
                    probe.version or ingress.hash,
                    *pod,
                    host.replace("*", "probe"),
                    HEALTH_PATH if path in ("", "/") else path,
                    probe.scheme,
                    tuple(sorted(headers.items())),
                    probe.accepts_redirect,
                    probe.proxy_protocol,
                    accepts_denial=host in deniable,
                )


def _select_path(ingress: KIngress, host: str) -> Path:
    """Return the host's least specific path, which is usually the one that matches everything."""
    paths = (path for rule in ingress.rules if host in rule.hosts for path in rule.paths)
    return min(paths, key=lambda path: (len(path.headers), len(path.path)), default=Path())


def _describe_empty_gateway(probe: Probe, reader: Reader) -> str:
    if probe.service is None:
        return "the gateway has no address"
    namespace, watched = probe.service.namespace, reader.settings.watched_namespaces
    if watched and namespace not in watched and reader.get(probe.service) is None:
        return f"{probe.service} was not found; add {namespace} to the watched namespaces"
    return f"{probe.service} has no ready endpoint for port {probe.port}"


def _describe_failures(results: ProbeResults) -> Iterator[str]:
    """Yield how many pods are done, then the first failure of a few others."""
    failures: dict[tuple[str, str], str] = {}
    for request, result in results.items():
        if result is not None and not result.passed:
            url = f"{request.scheme}://{request.host}{request.path}"
            text = f"{request.pod} ({request.endpoint}) {result.answer} for {url}"
            failures.setdefault((request.pod, request.address), text)
    if failures:
        pods = {(request.pod, request.address) for request in results}
        waiting = {
            (result.pod, result.address) for result in results if not _is_passed(results[result])
        }
        yield f"{len(pods - waiting)}/{len(pods)} gateway pods are ready"
        yield from islice(failures.values(), MAX_REPORTED_PODS)


def _is_passed(result: ProbeResult | None) -> bool:
    return result is not None and result.passed
