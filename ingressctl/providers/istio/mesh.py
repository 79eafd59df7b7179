"""Determine whether pods are in an Istio mesh, and which TLS they require and receive."""

from collections.abc import Iterator, Mapping

import msgspec

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core.kinds import DESTINATION_RULE, PEER_AUTHENTICATION
from ingressctl.core.routing import mesh_proxies
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_age_key, get_spec
from ingressctl.core.table import patterns
from ingressctl.providers.istio import gateways, workloads
from ingressctl.providers.istio.workloads import ROOT_NAMESPACE, Workload

Mode = mesh_proxies.IstioMode


class Pods(Record):
    """The namespace of a set of pods, and the metadata that they are known to have."""

    namespace: str
    labels: Mapping[str, str] = msgspec.field(default_factory=dict)
    annotations: Mapping[str, str] = msgspec.field(default_factory=dict)
    has_all_labels: bool = False
    uses_host_network: bool = False

    @staticmethod
    def of(deployment: Raw) -> Pods:
        """Return the pods of a Deployment."""
        template = get_spec(deployment).get("template") or {}
        namespace = ref_of(deployment).namespace
        return Pods(
            namespace,
            labels_of(template),
            annotations_of(template),
            has_all_labels=True,
            uses_host_network=bool(get_spec(template).get("hostNetwork")),
        )

    @property
    def workload(self) -> Workload:
        """The pods in the form that selectors are matched with."""
        return Workload(frozenset({self.namespace}), self.labels, self.has_all_labels)


def has_sidecar(owner: Raw, reader: Reader) -> bool:
    """Return whether the pods that inherit an object's labels and annotations get a sidecar."""
    pods = Pods(ref_of(owner).namespace, labels_of(owner), annotations_of(owner))
    return get_mode(pods, reader) == "sidecar"


def get_mode(pods: Pods, reader: Reader) -> Mode:
    """Return how the pods take part in the mesh."""
    if pods.uses_host_network:
        return "outside"
    namespace = mesh_proxies.get_namespace(pods.namespace, reader)
    return mesh_proxies.get_istio_mode(namespace, pods.labels, pods.annotations)


def find_strict_policy(pods: Pods, reader: Reader, port: int = 0) -> Ref | None:
    """Return the PeerAuthentication that certainly makes the pods refuse plain text, if any.

    The most specific policy that sets a mode decides: the workload's, the namespace's, the mesh's.
    """
    mode = get_mode(pods, reader)
    if mode not in ("sidecar", "ambient") or (mode == "sidecar" and _is_bypassed(pods, port)):
        return None
    for policy, applies in _list_peer_authentications(pods, reader):
        spec = get_spec(policy)
        by_port = {str(key): mtls for key, mtls in (spec.get("portLevelMtls") or {}).items()}
        settings = [by_port.get(str(port))] if port else list(by_port.values())
        modes = [
            (setting or {}).get("mode") or "UNSET" for setting in (*settings, spec.get("mtls"))
        ]
        decided = [mode for mode in modes if mode != "UNSET"]
        if set(decided[:1] if port else decided) - {"STRICT"}:
            return None
        if decided and applies:
            return ref_of(policy)
    return None


def _is_bypassed(pods: Pods, port: int) -> bool:
    """Return whether the sidecar does not intercept an inbound port. 0 stands for any port."""
    included, excluded = (
        pods.annotations.get(f"traffic.sidecar.istio.io/{verb}InboundPorts", default)
        .replace(" ", "")
        .split(",")
        for verb, default in (("include", "*"), ("exclude", ""))
    )
    return str(port) in excluded or not {"*", str(port)}.intersection(included)


def _list_peer_authentications(pods: Pods, reader: Reader) -> Iterator[tuple[Raw, bool | None]]:
    """Yield the policies that may apply, most specific first, and whether that is certain."""
    found = workloads.list_policies(PEER_AUTHENTICATION, pods.workload, reader)
    own, root = (
        sorted((obj for obj in found if ref_of(obj).namespace == namespace), key=get_age_key)
        for namespace in (pods.namespace, ROOT_NAMESPACE)
    )
    for policy in own:
        selector = _get_selector(policy)
        if selector and (applies := pods.workload.match_labels(selector)) is not False:
            yield policy, applies
    for policies in (own, root):
        if oldest := next((policy for policy in policies if not _get_selector(policy)), None):
            yield oldest, True


def _get_selector(policy: Raw) -> Mapping[str, str]:
    return (get_spec(policy).get("selector") or {}).get("matchLabels") or {}


def find_destination_rule(
    host: str,
    namespace: str,
    caller: str,
    pods: Workload,
    reader: Reader,
    subset: str = "",
) -> Raw | None:
    """Return the rule that the `pods` in the namespace `caller` use for a Service's host.

    A rule whose `workloadSelector` may match them takes precedence over those that have none.
    """
    for candidate in dict.fromkeys((caller, namespace, ROOT_NAMESPACE)):
        by_host: dict[str, list[Raw]] = {}
        for rule in sorted(reader.list(DESTINATION_RULE, candidate), key=get_age_key):
            spec = get_spec(rule)
            may_match = candidate == caller and match_rule_selector(rule, pods) is not False
            if spec.get("workloadSelector") and not may_match:
                continue
            if gateways.list_exports(rule) & {"*", caller}:
                name = gateways.qualify_host(str(spec.get("host")), candidate, reader)
                by_host.setdefault(name, []).append(rule)
        for pattern in patterns(host):
            if rules := by_host.get(pattern):
                selecting = [rule for rule in rules if get_spec(rule).get("workloadSelector")]
                return _merge_rules(selecting or rules, subset)
    return None


def match_rule_selector(rule: Raw, pods: Workload) -> bool | None:
    """Return whether a DestinationRule selects a caller's pods, or None if that is unknown."""
    return pods.match_labels(get_mapping(rule, "spec", "workloadSelector", "matchLabels"))


def _merge_rules(rules: list[Raw], subset: str) -> Raw:
    """Merge the rules of one host as Istio does: the oldest traffic policy and subset apply.

    The result is named after the rule that a user must edit to change the TLS mode.
    """
    main = next((rule for rule in rules if get_spec(rule).get("trafficPolicy")), rules[0])
    spec = {**get_spec(main), "subsets": []}
    for rule in rules:
        for item in get_spec(rule).get("subsets") or ():
            if item.get("name") == subset:
                has_tls = (item.get("trafficPolicy") or {}).keys() & {"tls", "portLevelSettings"}
                return {**(rule if has_tls else main), "spec": {**spec, "subsets": [item]}}
    return {**main, "spec": spec}


def get_tls(rule: Raw, port: int, subset: str = "") -> Raw | None:
    """Return the TLS settings of a DestinationRule, or None if Istio chooses them."""
    spec = get_spec(rule)
    scopes = (*(item for item in spec.get("subsets") or () if item.get("name") == subset), spec)
    for policy in (scope.get("trafficPolicy") or {} for scope in scopes):
        ports = policy.get("portLevelSettings") or ()
        matching = (
            setting for setting in ports if (setting.get("port") or {}).get("number") == port
        )
        setting = next(matching, None)
        tls = (setting or policy).get("tls")
        if tls is not None:
            return get_mapping(tls)
        if setting:  # a port's settings replace all that it would inherit
            return None
    return None
