"""Name and build the HTTPRoutes of a KIngress, one for each rule."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from ingressctl.api import dns
from ingressctl.api.knative.ingresses import INGRESS_LABEL, KIngress, Rule, read_tag_hosts
from ingressctl.api.knative.keys import LAST_APPLIED
from ingressctl.api.refs import Raw
from ingressctl.core.model import GatewayRef
from ingressctl.extensions.kingress import children
from ingressctl.providers.gateway_api import emit

VISIBILITY_LABEL = "networking.knative.dev/visibility"
TAG_LABEL = "networking.knative.dev/tag"


def iter_names(ingress: KIngress) -> Iterator[str]:
    """Yield each rule's HTTPRoute name: its alphabetically last host, numbered if repeated."""
    seen: Counter[str] = Counter()
    for rule in ingress.rules:
        name = children.to_object_name(max(rule.hosts, default=ingress.name))
        seen[name] += 1
        yield add_suffix(name, f"-{seen[name]}" if seen[name] > 1 else "")


def add_suffix(name: str, suffix: str) -> str:
    """Return a valid object name with the suffix."""
    return dns.cut(name + suffix, dns.SUBDOMAIN_LIMIT)


def build(
    ingress: KIngress, rule: Rule, name: str, parents: Iterable[GatewayRef], rules: Sequence[Raw]
) -> Raw:
    """Return an HTTPRoute for the rule's hosts."""
    annotations = {key: text for key, text in ingress.annotations.items() if key != LAST_APPLIED}
    hosts = [] if "*" in rule.hosts else sorted(host.lower() for host in rule.hosts)
    return {
        "apiVersion": emit.API_VERSION,
        "kind": "HTTPRoute",
        "metadata": ingress.owner.build_child_metadata(
            name, labels=_build_labels(ingress, rule), annotations=annotations
        ),
        "spec": {
            "parentRefs": [emit.build_parent_ref(parent) for parent in parents],
            **({"hostnames": hosts} if hosts else {}),
            "rules": list(rules),
        },
    }


def _build_labels(ingress: KIngress, rule: Rule) -> dict[str, str]:
    labels = {
        **ingress.labels,
        INGRESS_LABEL: ingress.name,
        VISIBILITY_LABEL: "cluster-local" if rule.is_local else "",
    }
    tag = _find_tag(ingress, rule)
    return {**labels, TAG_LABEL: tag} if tag else labels


def _find_tag(ingress: KIngress, rule: Rule) -> str:
    hosts = read_tag_hosts(ingress.annotations)
    tags = (tag for tag in sorted(hosts) if not set(rule.hosts).isdisjoint(hosts[tag]))
    return next((tag for tag in tags if not dns.label_fault(tag)), "")
