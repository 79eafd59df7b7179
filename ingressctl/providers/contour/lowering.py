"""Rewrite routes into the subset that an HTTPProxy can express, and report what is dropped."""

from collections.abc import Iterator

from ingressctl.api.records import replace
from ingressctl.core import emitting
from ingressctl.core.model import (
    External,
    RewriteHost,
    Route,
    Rule,
    Service,
    WeightedBackend,
)
from ingressctl.core.results.outcome import Finding

PROVIDER = "contour"


def use_placeholder_services(route: Route, cluster_domain: str) -> Route:
    """Reach Knative's local gateway through the Service that Knative creates for each host.

    An HTTPProxy can only refer to Services in its own namespace.
    """
    namespace = route.ref.namespace
    suffix = f".{namespace}.svc.{cluster_domain}"

    def retarget(rule: Rule) -> Rule:
        rewrite = rule.filter(RewriteHost)
        if rewrite is None or not rewrite.host.endswith(suffix):
            return rule
        target = Service(namespace, rewrite.host.removesuffix(suffix))
        return replace(rule, splits=tuple(_retarget(split, target) for split in rule.splits))

    return route.with_groups(
        tuple(replace(group, rules=tuple(map(retarget, group.rules))) for group in route.groups)
    )


def _retarget(split: WeightedBackend, target: Service) -> WeightedBackend:
    return replace(split, target=target) if isinstance(split.target, External) else split


def report_losses(route: Route) -> Iterator[Finding]:
    """Yield a finding for each feature that `emit` leaves out."""
    for group in route.groups:
        if any(len(list_mirrors(rule)) > 1 for rule in group.rules):
            what = "shadow traffic to more than one backend"
            yield emitting.loss(route, PROVIDER, what, "mirror one variant at a time")
        for host in group.hosts if route.https_redirect else ():
            if host.reach == "public" and not find_secret(route, host.name):
                what = f"the redirect to HTTPS of host {host.name}, which has no certificate"
                yield emitting.loss(route, PROVIDER, what, "set ingress.ingressTLSSecretName")


def list_mirrors(rule: Rule) -> list[WeightedBackend]:
    """Return the mirrors that receive requests. Contour would read a weight of 0 as 100."""
    return [mirror for mirror in rule.mirrors if mirror.weight != 0]


def find_secret(route: Route, host: str) -> str:
    """Return the name of the host's TLS Secret as Contour expects it, or ""."""
    names = (
        f"{entry.namespace}/{entry.secret}" if entry.namespace else entry.secret
        for entry in route.tls
        if host in entry.hosts
    )
    return next(names, "")
