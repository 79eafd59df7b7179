"""Compatibility switches: where ingressctl deliberately differs from KServe and Knative.

``--compat better`` turns all switches on, and ``--compat kserve`` only those that the cluster's
release of KServe has adopted. Code tests one with ``reads.is_enabled(Switch.PRUNE_STALE_ROUTES)``.
See docs/reference/compatibility.md.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from difflib import get_close_matches

from ingressctl.api.kserve import releases
from ingressctl.api.records import replace
from ingressctl.api.switches import Switch
from ingressctl.core.compat.difference_tables import graphs, kingress, routes, serving, workloads
from ingressctl.core.compat.difference_tables.difference import Difference


class UnknownSwitchError(ValueError):
    """A ``--compat`` value is malformed or names an unknown switch."""


class _SwitchStates(dict[str, bool]):
    """Switch states as a plain dict lookup, because each reconcile tests about fifty."""

    def __missing__(self, key: str) -> bool:
        raise UnknownSwitchError(f"unknown compatibility switch {key!r}")


@dataclass(frozen=True, slots=True)
class Compat:
    """The IDs of the enabled switches and the ``--compat`` value they were parsed from."""

    on: frozenset[str]
    text: str
    declined: frozenset[str] = frozenset()
    """The switches that the value turns off by name, even if KServe has adopted them."""
    is_enabled: Callable[[str], bool] = field(init=False, repr=False, compare=False)
    """Return whether a switch is on, given its constant, name, ID or alias."""

    def __post_init__(self) -> None:
        states = _SwitchStates({key: row.id in self.on for key, row in _OPTIONAL.items()})
        states.update(dict.fromkeys(_ALWAYS, True))
        object.__setattr__(self, "is_enabled", states.__getitem__)

    def bind_release(self, version: str) -> Callable[[str], bool]:
        """Return `is_enabled` for a version of KServe, whose adopted switches are on."""
        adopted = {
            key
            for row in _ADOPTED
            if row.id not in self.on
            and row.id not in self.declined
            and releases.is_at_least(version, row.adopted)
            for key in (*row.ids, row.name)
        }
        return (lambda key: self.is_enabled(key) or key in adopted) if adopted else self.is_enabled

    def record_into(self, consulted: set[str]) -> Compat:
        """Return an equal value that adds the ID of each switch that is tested to `consulted`."""

        def is_enabled(key: str) -> bool:
            if key in _OPTIONAL:
                consulted.add(_OPTIONAL[key].id)
            return self.is_enabled(key)

        recording = replace(self)
        object.__setattr__(recording, "is_enabled", is_enabled)
        return recording

    @staticmethod
    def parse(text: str) -> Compat:
        """Parse a value such as ``kserve`` or ``better,-prune-stale-routes``."""
        base, *changes = [part.strip() for part in text.split(",")]
        if base not in ("kserve", "better"):
            raise UnknownSwitchError(f"compat must start with kserve or better, not {base!r}")
        on = set() if base == "kserve" else {row.id for row in TABLE}
        named = set()
        for change in changes:
            sign, key = change[:1], change[1:]
            if sign not in ("+", "-") or not is_known(key):
                raise UnknownSwitchError(_describe_invalid_change(change))
            if key in _OPTIONAL:
                (on.add if sign == "+" else on.discard)(_OPTIONAL[key].id)
                named.add(_OPTIONAL[key].id)
            elif sign == "-":
                raise UnknownSwitchError(f"{key} cannot be switched off")
        return Compat(frozenset(on), text, frozenset(named - on))


def is_known(identity: str) -> bool:
    """Return whether a string is the name, ID or alias of a switch."""
    return identity in _OPTIONAL or identity in _ALWAYS


def get_name(key: str) -> str:
    """Return the name for a switch ID or alias. An ID from a plug-in is returned as it is."""
    row = _OPTIONAL.get(key) or _ALWAYS.get(key)
    return row.name if row else key


def _describe_invalid_change(change: str) -> str:
    if is_known(change):
        return f"{change!r} needs a sign: +{change} turns it on and -{change} turns it off"
    similar = get_close_matches(change.lstrip("+-"), [row.name for row in TABLE], n=1)
    hint = f"did you mean {similar[0]}?" if similar else "use +NAME or -NAME"
    return f"{change!r} is not a known compatibility switch; {hint}"


TABLE: tuple[Difference, ...] = (
    *routes.DIFFERENCES,
    *workloads.DIFFERENCES,
    *graphs.DIFFERENCES,
    *(replace(row, upstream="Knative") for row in (*kingress.DIFFERENCES, *serving.DIFFERENCES)),
)

ALWAYS: tuple[Difference, ...] = (
    Difference(
        (Switch.PROTECT_FOREIGN_OBJECTS, "F110"),
        "An object with the same name and a different owner is overwritten.",
        "The object is left unchanged, and a condition and a finding name it.",
        "A new model must not take another application down.",
    ),
    Difference(
        (Switch.ISTIO_OMIT_DISABLED_SERVER,),
        "For a KIngress with TLS and an empty httpOption, net-istio adds a null Gateway server.",
        "The Gateway has only its HTTPS servers.",
        "A null server is invalid.",
    ),
    Difference(
        (Switch.ISTIO_PROBE_CONFIGURED_SERVICE,),
        "net-istio probes the first Service in any namespace whose labels match a Gateway's "
        "selector.",
        "The Service that config-istio names is probed.",
        "An unrelated Service must not decide readiness.",
    ),
    Difference(
        (Switch.GATEWAY_API_UNIQUE_ROUTE_NAMES,),
        "In net-gateway-api, two rules with the same last host overwrite each other's HTTPRoute.",
        "The later rule's HTTPRoute gets a number in its name.",
        "A host can be both public and cluster-local.",
    ),
    Difference(
        (Switch.GATEWAY_API_PROBE_NEW_BACKENDS,),
        "During an update, net-gateway-api also waits for the old backends and ACME solvers.",
        "Only the backends that will receive traffic are probed.",
        "A broken revision must not block its own replacement.",
    ),
    Difference(
        (Switch.CONTOUR_ONE_PROXY_PER_HOST,),
        "net-contour builds an HTTPProxy again for each rule or short name that repeats a host.",
        "Each host has one HTTPProxy per class, in which the first rule wins.",
        "The copies fail to be created or overwrite each other.",
    ),
    Difference(
        (Switch.EXCLUSIVE_OBJECTS,),
        "Two services that generate the same object overwrite each other indefinitely.",
        "The older service owns the object. A condition and a finding name both services and the "
        "object.",
        "Routes must not flap.",
    ),
    Difference(
        (Switch.KEEP_UNOWNED_ROUTE_ON_STOP, "F58"),
        "Stopping a service panics if its VirtualService has no owner.",
        "A VirtualService without an owner is left unchanged.",
        "ingressctl deletes only objects that it owns.",
    ),
    Difference(
        (Switch.SKIP_UNCHANGED_WRITES, "F32"),
        "Objects are written in every reconcile, even if they have not changed.",
        "Unchanged objects are not written.",
        "An idle cluster should cause no API writes.",
    ),
    Difference(
        (Switch.KOURIER_INDEPENDENT_LISTENERS, "K-4"),
        "Cluster-local TLS turns off the PROXY protocol on Kourier's public HTTPS port, and its "
        "probe listener collides with the public one.",
        "Each listener has its own settings, and probes use the ports that serve traffic.",
        "A cluster-local certificate must not break public traffic.",
    ),
    Difference(
        (Switch.KOURIER_DOCUMENTED_AUTHZ_KEYS,),
        "Kourier ignores the documented key extauthz-pack-as-byte, and requires extauthz-protocol "
        "although it documents a default.",
        "Both spellings of the key work, and the protocol defaults to grpc.",
        "The documented configuration should work.",
    ),
    Difference(
        (Switch.KOURIER_CLUSTER_PER_PORT,),
        "KIngresses that use one Service share a Kourier cluster, with the port and protocol of "
        "any one of them.",
        "Each port and protocol of a Service has its own cluster.",
        "An annotation on one KIngress must not affect another.",
    ),
    Difference(
        (Switch.KINGRESS_STRICT_PROBES,),
        "A KIngress probe passes on any status except 404 and 503, and if there is no gateway pod.",
        "Every ready gateway pod must answer 200, and the condition names those that do not. A "
        "public gateway may demand credentials if a cluster-local one answers 200.",
        "A 401 or 500 alone does not show that the gateway has the new routes.",
    ),
)
"""Differences that cannot be switched off."""

_OPTIONAL = {key: row for row in TABLE for key in (*row.ids, row.name)}
_ADOPTED = tuple(row for row in TABLE if row.adopted)
_ALWAYS = {key: row for row in ALWAYS for key in (*row.ids, row.name)}

KSERVE = Compat.parse("kserve")
BETTER = Compat.parse("better")
