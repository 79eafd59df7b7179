"""Move an HTTPRoute to new backends without failing requests.

A gateway may apply a route before it has the endpoints of the route's backends. The update
therefore takes three steps, each of which waits for the probes of the one before:

1. ``ep-HASH``: the old rules, plus a probe rule for each old and new backend.
2. ``tr-HASH``: the new rules, with the same probe rules, which keep the old backends loaded.
3. ``HASH``: the new rules alone.

The current step is read from the stored HTTPRoute, so an update survives a restart.

On Envoy Gateway, a probe rule loads no backend for the other rules. The first step still shows that
the new backends answer, and `rule_positions` then takes the place of the second.
"""

from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple

from ingressctl.api.knative import ingresses
from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.refs import Raw
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import routes
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.providers.gateway_api import inactive_rules
from ingressctl.providers.gateway_api.inactive_rules import is_probe
from ingressctl.providers.gateway_api.knative import rules
from ingressctl.providers.gateway_api.overflow import MAX_RULES

Backends = dict[str, Raw]
"""backendRefs by Service name."""


class Step(NamedTuple):
    """The rules to write and the version that they report.

    `probe_paths` lead to the new backends. They are empty in the last step.
    """

    rules: Sequence[Raw]
    version: str
    probe_paths: tuple[str, ...] = ()


def select_step(
    ingress: KIngress,
    rule: ingresses.Rule,
    *,
    desired: Sequence[Raw],
    stored: Sequence[Raw],
    has_passed: Callable[[str], bool],
    reader: Reader,
    is_staged: bool = False,
) -> Step:
    """Return the next step from the `stored` rules to the `desired` ones."""
    final, current = Step(desired, ingress.hash), rules.get_version(stored)
    warming, shifting = f"ep-{ingress.hash}", f"tr-{ingress.hash}"
    if not stored or current == ingress.hash or has_passed(shifting):
        return final
    if is_staged and has_passed(warming):
        return final
    needed, old = _list_probed_backends(rule, reader), _list_stored_backends(stored)
    stored = [rule for rule in stored if not inactive_rules.is_inactive(rule)]
    if current == shifting:
        paths = _list_probe_paths(stored, needed)
        return Step(stored, shifting, paths) if paths else final
    new = {name: needed[name] for name in sorted(needed) if name not in old}
    version = shifting if has_passed(warming) else warming
    kept = (
        desired
        if version == shifting
        else [rule for rule in stored if not rules.get_endpoint_path(rule)]
    )
    if not new or len(kept) + len(new) > MAX_RULES:
        return final
    probes = [
        rules.build_endpoint_probe(backend, ingress.namespace, version)
        for backend in (new | old).values()
    ]
    combined = [*(rules.set_version(rule, version) for rule in kept), *probes][:MAX_RULES]
    return Step(combined, version, _list_probe_paths(combined, needed))


def _list_probed_backends(rule: ingresses.Rule, reader: Reader) -> Backends:
    """Return the backends that must pass a probe before they get traffic.

    An ACME solver does not answer probes, and a backend without traffic need not. The backend of a
    host rewrite is a gateway, which has no route for the probe's host. A route to the second hop
    must not wait, because it replaces an open one.
    """
    backends: Backends = {}
    for path in rule.paths:
        for split in path.splits:
            is_gateway = path.rewrite_host or envoy_hop.is_hop(
                routes.get_service_ref(split), reader
            )
            if split.percent and not (rules.is_challenge(path) or is_gateway):
                backends.setdefault(split.service_name, rules.build_backend(split, reader))
    return backends


def _list_stored_backends(stored: Iterable[Raw]) -> Backends:
    backends: Backends = {}
    for rule in stored:
        for backend in () if is_probe(rule) else rule.get("backendRefs") or ():
            backends.setdefault(str(backend.get("name")), backend)
    return backends


def _list_probe_paths(current: Iterable[Raw], needed: Backends) -> tuple[str, ...]:
    """Return the probe paths of the backends that are still needed.

    Backends that are being replaced are not probed, because they may be broken.
    """
    paths = map(rules.get_endpoint_path, current)
    return tuple(path for path in paths if path.rpartition("/")[2] in needed)
