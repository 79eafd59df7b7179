"""Find the backends that a change breaks while the routes to them stay the same.

Files show only part of a cluster, so an absent Service proves little. One that the change removes,
or separates from its pods or its port, is known to be broken.
"""

from typing import NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping
from ingressctl.api.inference_pools import Pool
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_of, is_alias, labels_of, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE, NAMESPACE, NETWORK_POLICY, SERVICE
from ingressctl.core.model import Service, Target, WeightedBackend
from ingressctl.core.routing.headless import is_headless
from ingressctl.core.snapshot import Reader
from ingressctl.plan.checks import knative_services
from ingressctl.plan.explain import pool_members
from ingressctl.plan.routing import connection_ends, pod_templates


class _PoolChange(NamedTuple):
    """Why an InferencePool stops answering, and where it leads now. Either may be ""."""

    loss: str
    move: str


class BackendChanges:
    """Compares the Services, pools, pods and NetworkPolicies of two snapshots."""

    def __init__(self, before: Reader, after: Reader) -> None:
        self._before, self._after = before, after
        self._is_changed: dict[Service, bool] = {}
        self._pools: dict[Target, _PoolChange] = {}
        self.unknown: dict[Ref, str] = {}
        """Why each changed backend, among those asked about, may or may not answer."""
        has_policies = before.has_any(NETWORK_POLICY) or after.has_any(NETWORK_POLICY)
        self.affects_policies = has_policies and _read_selected(before) != _read_selected(after)
        """Whether NetworkPolicies may admit other connections than before."""

    def is_changed(self, split: WeightedBackend) -> bool:
        """Return whether requests to a backend may end differently."""
        target = split.target
        if not isinstance(target, Service):
            return any(self._compare_pool(target))
        if target not in self._is_changed:
            self._is_changed[target] = self._compare_service(target)
        return self._is_changed[target]

    def _compare_service(self, target: Service) -> bool:
        """Return whether an existing Service is deleted, edited or separated from its pods."""
        old, new = self._before.snapshot.get(target.ref), self._after.snapshot.get(target.ref)
        if old is None:
            return False
        return new is None or old.get("spec") != new.get("spec") or self._has_lost_pods(old, new)

    def find_loss(self, split: WeightedBackend) -> str:
        """Return why a backend stops answering, or ""."""
        target = split.target
        if not isinstance(target, Service):
            return self._compare_pool(target).loss
        if not self.is_changed(split):
            return ""
        ref = target.ref
        old, new = self._before.snapshot.get(ref) or {}, self._after.snapshot.get(ref)
        if new is None:
            is_kept = knative_services.is_generated(ref, self._after.snapshot)
            return "" if is_kept else f"{ref} is deleted"
        ports = _list_ports(new)
        if split.port and ports and split.port not in ports and ports != _list_ports(old):
            return f"{ref} has no port {split.port}"
        if self._has_lost_pods(old, new):
            return f"{ref} selects no pods"
        # A user's new selector may match pods that the input lacks.
        has_new_selector = pod_templates.get_selector(new) != pod_templates.get_selector(old)
        if has_new_selector and not controller_of(new) and not _has_pods(new, self._after):
            self.unknown[ref] = "its selector changes, and the input lacks the pods that it selects"
        return ""

    def describe_move(self, split: WeightedBackend) -> str:
        """Return the new pods, ports and picker of an InferencePool if they change, or else ""."""
        return "" if isinstance(split.target, Service) else self._compare_pool(split.target).move

    def _compare_pool(self, target: Target) -> _PoolChange:
        if target not in self._pools:
            old = pool_members.find(target, self._before)
            new = pool_members.find(target, self._after)
            loss = self._find_pool_loss(old, new) if old else ""
            move = ""
            # Neither the failure mode nor the API group changes where requests go.
            if old and new and replace(old, fails_open=new.fails_open, ref=new.ref) != new:
                move = pool_members.describe(new, self._after)
            self._pools[target] = _PoolChange(loss, move)
        return self._pools[target]

    def _find_pool_loss(self, old: Pool, new: Pool | None) -> str:
        before, after = self._before, self._after
        if new is None:
            return f"{old.ref} is deleted"
        if pod_templates.can_evaluate(new.selector) and (
            pool_members.list_servers(old, before) and not pool_members.list_servers(new, after)
        ):
            return f"{new.ref} selects no pods"
        is_deleted = new.picker and before.exists(new.picker) and not after.exists(new.picker)
        return f"{new.picker} is deleted" if is_deleted and not new.fails_open else ""

    def _has_lost_pods(self, old: Raw, new: Raw) -> bool:
        if controller_of(new) or is_alias(new):
            return False
        is_decided = pod_templates.can_evaluate(pod_templates.get_selector(new))
        return is_decided and _has_pods(old, self._before) and not _has_pods(new, self._after)


def _has_pods(service: Raw, reader: Reader) -> bool:
    selector = pod_templates.get_selector(service)
    return bool(connection_ends.find_templates(selector, ref_of(service).namespace, reader))


def _list_ports(service: Raw) -> set[object]:
    ports = [get_mapping(item) for item in get_list(service.get("spec"), "ports")]
    keys = ("port", "targetPort") if is_headless(service) else ("port",)
    return set() if is_alias(service) else {item.get(key) for item in ports for key in keys}


def _read_selected(reader: Reader) -> tuple[object, ...]:
    """Return the policies, and everything that they select by."""
    snapshot = reader.snapshot
    return (
        [(ref_of(obj), obj.get("spec")) for obj in snapshot.list(NETWORK_POLICY)],
        [(ref_of(obj), labels_of(obj)) for obj in snapshot.list(NAMESPACE)],
        [labels_of(get_mapping(obj, "spec", "template")) for obj in snapshot.list(KNATIVE_SERVICE)],
        [(ref_of(obj), labels_of(obj)) for obj in snapshot.list(SERVICE)],
        pod_templates.list_templates(reader),
    )
