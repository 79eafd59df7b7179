"""Sync a commit as Argo CD does when the API server refuses one of its objects.

Argo CD prunes first, and then applies every other object. With `PruneLast=true` it prunes only
once everything is applied. The cluster then stays between two commits until a retry succeeds.
"""

from contextlib import contextmanager
from typing import NamedTuple

from ingressctl.api import deployers
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.refs import kind_of, ref_of
from tests.simulator import installations
from tests.simulator.anonymous_callers import format_host
from tests.simulator.cluster import Cluster
from tests.simulator.gitops.webhooks import Webhooks
from tests.simulator.kserve.cluster import KServeCluster
from tests.simulator.manifests import MAPPING

HOSTS = {**{name: format_host(name) for name in "mng"}, "mapping": MAPPING.name}
REFUSED_SECONDS = 420
"""Longer than the controller keeps anything for a caller that does not finish its update."""
_WRITE_SECONDS = 0.05


class Commit(NamedTuple):
    """All manifests of an Application, before and after."""

    before: list
    after: list

    def list_changed(self):
        return [ref_of(obj) for obj in self.after if obj not in self.before]

    def list_removed(self):
        kept = set(map(ref_of, self.after))
        return [ref for ref in map(ref_of, self.before) if ref not in kept]


class Access(NamedTuple):
    """The keys of `HOSTS` that answer every request with a key, and what needs no key."""

    answered: frozenset
    anonymous: frozenset
    """Pairs of such a key and a model's version."""


class Application:
    """Applies manifests through the chart's webhooks."""

    def __init__(self, cluster, *arguments):
        self.cluster, self._webhooks = cluster, Webhooks(cluster, *arguments)

    def sync(self, commit, refused=None, *, prunes_last=False):
        """Apply a commit without the object `refused`, and let the cluster settle."""
        if not prunes_last:
            self._prune(commit)
        # Custom resources have no order by kind.
        for obj in sorted(commit.after, key=lambda obj: ref_of(obj).name):
            if ref_of(obj) != refused and ref_of(obj) in commit.list_changed():
                self.apply(obj)
                self.cluster.run(_WRITE_SECONDS)
        if prunes_last and not refused:
            self._prune(commit)
        self.cluster.run(REFUSED_SECONDS)

    def apply(self, obj):
        is_reviewed = kind_of(obj) == inferenceservices.KIND
        admitted = self._webhooks.admit(obj, deployers.ARGO_CD) if is_reviewed else obj
        self.cluster.apply({key: admitted[key] for key in obj})

    def read_access(self):
        network, answered, anonymous = self.cluster.network, set(), set()
        for name, host in HOSTS.items():
            if all(answer.status == 200 for answer in network.send(host)):
                answered.add(name)
            answers = network.send_anonymous(host)
            anonymous |= {(name, answer.text) for answer in answers if answer.status == 200}
        return Access(frozenset(answered), frozenset(anonymous))

    def _prune(self, commit):
        for ref in commit.list_removed():
            self.cluster.api.remove(ref)
            self.cluster.run(_WRITE_SECONDS)


@contextmanager
def start(manifests, setup):
    """Yield an Application whose manifests have settled, in their order."""
    is_beside = setup == "beside"
    with KServeCluster("istio") if is_beside else Cluster(installations.ISTIO) as cluster:
        cluster.is_down = False
        application = Application(cluster, *["--values=values/beside-kserve.yaml"] * is_beside)
        for obj in manifests:
            application.apply(obj)
            cluster.settle()
        yield application


def find_harms(commit, setup, *, prunes_last):
    """Return what goes wrong for each refused object, by its name, at any moment until the retry.

    A harm is a host that fails although it answers both before the commit and after all of it, or
    one that leads an anonymous request to a model that is open in neither state.
    """
    with start(commit.before, setup) as application:
        before = application.read_access()
        application.sync(commit, prunes_last=prunes_last)
        after = application.read_access()
    harms = {}
    for refused in commit.list_changed():
        with start(commit.before, setup) as application:
            seen = _observe(application, commit, refused, prunes_last)
            application.sync(commit, prunes_last=prunes_last)
            assert application.read_access() == after, "the retry does not finish the commit"
        kept = before.answered & after.answered
        public = {model for _, model in before.anonymous | after.anonymous}
        found = {f"{host} fails" for access in seen for host in kept - access.answered}
        found |= {
            f"{host} opens"
            for access in seen
            for host, model in access.anonymous
            if model not in public
        }
        if found:
            harms[refused.name] = ", ".join(sorted(found))
    return harms


def _observe(application, commit, refused, prunes_last):
    """Return each state of access during a partial sync."""
    cluster, seen = application.cluster, set()
    cluster.on_change = lambda: cluster.loop.call_soon(lambda: seen.add(application.read_access()))
    application.sync(commit, refused, prunes_last=prunes_last)
    cluster.on_change = lambda: None
    return seen | {application.read_access()}
