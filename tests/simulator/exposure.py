"""No anonymous request from outside reaches a model that the manifests protect.

The requests go to every host that a public gateway has loaded, so they also find the hosts of
earlier manifests. A host must be closed if every recent manifest protects it. A manifest stops
being recent once its successor has had time to propagate, whatever else is failing.
"""

from typing import NamedTuple

from ingressctl.api.refs import labels_of, uid_of
from tests.simulator.manifests import GRAPH, KNATIVE_LABEL, MAPPING, Desired

PROPAGATION_SECONDS = 30
"""Enough to give up on a failing update, and for a gateway to load the deletion instead."""


class _Edit(NamedTuple):
    desired: Desired
    time: float
    placeholder: str
    """The UID of the tag's placeholder Service if it was labeled. A new one has no label."""


class Exposure:
    def __init__(self, cluster, names):
        self._cluster, self._names, self._recent = cluster, names, []
        self._unable_at = 0.0
        """When there was last no controller, or no gateway that would load its routes."""

    def record_edit(self, desired):
        self._recent.append(_Edit(desired, self._cluster.loop.time(), self._get_placeholder()))

    def tick(self):
        """Forget the manifests whose successors have propagated."""
        cluster, now = self._cluster, self._cluster.loop.time()
        if cluster.gateway.is_away or not cluster.process:
            self._unable_at = now
        if cluster.denied:  # an edit may go unseen, but what was closed before must stay so
            self._unable_at = now
            return
        while len(self._recent) > 1:
            since = max(self._recent[1].time, self._unable_at)
            if not cluster.is_quiet and now - since < PROPAGATION_SECONDS:
                break
            del self._recent[0]

    def find_leak(self):
        """Return a description of a request that must not be answered but is, or ""."""
        network = self._cluster.network
        for host in filter(self._must_be_closed, network.list_loaded_hosts()):
            for answer in network.send_anonymous(host):
                if answer.status == 200:
                    return f"an anonymous request for {host} reaches {answer.text}"
        return self._find_explanation()

    def _find_explanation(self):
        """Every host of the service may have a rule for `:explain`."""
        recent = [edit.desired for edit in self._recent]
        if not recent or not all(
            item.private_component == "explainer" and item.explainer for item in recent
        ):
            return ""
        network, path = self._cluster.network, f"/v1/models/{self._names.name}:explain"
        for host in network.list_loaded_hosts():
            if host != MAPPING.name and not host.endswith(
                (".local", ".svc", f".{self._names.namespace}")
            ):
                for answer in network.send(host, path, has_key=False):
                    if answer.caller and answer.caller.name.startswith(
                        f"{self._names.name}-explainer"
                    ):
                        return f"an anonymous request for {host}{path} reaches the explainer"
        return ""

    def _must_be_closed(self, host):
        return bool(self._recent) and all(self._protects(edit, host) for edit in self._recent)

    def _protects(self, edit, host):
        desired, name = edit.desired, self._names.parse_host(host)
        if name == GRAPH.name:
            return bool(desired.graph_timeout) and desired.is_graph_closed
        if desired.has_keys or desired.lacks_authentication:
            return True
        if host == MAPPING.name:
            return False  # a DomainMapping publishes a private service on purpose
        is_tag_private = edit.placeholder and edit.placeholder == self._get_placeholder()
        if is_tag_private and name == self._names.private_tag.name:
            return True
        return desired.is_host_private(host)

    def _get_placeholder(self):
        stored = self._cluster.api.objects.get(self._names.private_tag) or {}
        return uid_of(stored) if KNATIVE_LABEL in labels_of(stored) else ""
