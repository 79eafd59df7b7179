"""A namespace in which the Service, Configuration and labeler logic runs one step at a time."""

import copy
from datetime import UTC, datetime, timedelta

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.knative import keys
from ingressctl.api.refs import Ref, annotations_of, labels_of, ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.status import conditions
from ingressctl.extensions.serving.resources import CONFIGURATION, KSERVICE, REVISION, ROUTE
from ingressctl.reconcile.served import visibility
from ingressctl.reconcile.served.state import Served
from ingressctl.sources.knative.common import labeler
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.configuration import reconcile as configuration
from ingressctl.sources.knative.service import reconcile as service
from ingressctl.sources.knative.service import source

NAME, NAMESPACE = "model", "team"


def template(image="app:1", name="", **pod):
    metadata = {"metadata": {"name": name}} if name else {}
    return {**metadata, "spec": {"containers": [{"image": image}], **pod}}


def pinned(name, percent=100, **more):
    return {"revisionName": name, "percent": percent, **more}


def _run_labeler(function):
    def reconcile(obj, *, reader, now):
        state = Reconciliation(obj, (), reader, now)
        function(state)
        return state.finish()

    return reconcile


RECONCILERS = {
    KSERVICE: service.reconcile,
    CONFIGURATION: configuration.reconcile,
    ROUTE: _run_labeler(labeler.add_route),
    REVISION: _run_labeler(labeler.remove_stale_routes),
}


class Cluster:
    """The statuses of Revisions and Routes change only when a test sets them."""

    def __init__(self):
        self.objects, self.now, self._uids = {}, datetime(2026, 1, 1, tzinfo=UTC), 0

    def get(self, resource, name=NAME):
        return self.objects.get(Ref(*resource.identity, NAMESPACE, name))

    def put(self, resource, name=NAME, metadata=None, **spec):
        version = resource.api_version(resource.versions[0])
        meta = {"name": name, "namespace": NAMESPACE, **(metadata or {})}
        self._store({"apiVersion": version, "kind": resource.kind, "metadata": meta, "spec": spec})

    def delete(self, resource, name=NAME):
        del self.objects[ref_of(self.get(resource, name))]

    def configure(self, name, data):
        metadata = {"name": name, "namespace": "knative-serving"}
        obj = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}
        self.objects[ref_of(obj)] = obj

    def report(self, resource, name=NAME, ready="True", message="", **status):
        obj = self.get(resource, name)
        condition = {"type": "Ready", "status": ready, "message": message}
        generation = obj["metadata"]["generation"]
        obj["status"] = {"observedGeneration": generation, "conditions": [condition], **status}

    def reconcile(self, resource, name=NAME):
        obj = self.get(resource, name)
        settings = Settings(write=frozenset({"serving"}))
        reads = Reader(Snapshot(copy.deepcopy(self.objects)), settings, providers={})
        outcome = RECONCILERS[resource](copy.deepcopy(obj), reader=reads, now=self.now)
        if resource == KSERVICE:
            outcome = visibility.restrict(Served(obj, source.SERVICE, outcome, ()), reads).outcome
        if resource in (KSERVICE, CONFIGURATION) and outcome.status is not None:
            obj["status"] = outcome.status
        for child in outcome.children:
            self._store(child.body)
        for patch in outcome.patches:
            self.objects[patch.ref] = apply_merge_patch(self.objects[patch.ref], patch.body)
        for ref in outcome.deletes:
            del self.objects[ref]
        return outcome

    def settle(self):
        for _ in range(10):
            before = copy.deepcopy(self.objects)
            for resource in RECONCILERS:
                for name in self.list_names(resource):
                    self.reconcile(resource, name)
            if self.objects == before:
                return
        raise AssertionError("the reconcilers keep writing")

    def deploy(self, image, name=""):
        """Roll out a template completely, and return the name of its Revision."""
        self.now += timedelta(hours=1)
        self.put(KSERVICE, template=template(image, name))
        self.settle()
        revision = self.get(CONFIGURATION)["status"]["latestCreatedRevisionName"]
        self.report(REVISION, revision)
        self.report(ROUTE, traffic=[pinned(revision, latestRevision=True)])
        self.settle()
        return revision

    def list_names(self, resource):
        return sorted(ref.name for ref in self.objects if ref[:2] == resource.identity)

    def get_condition(self, resource, kind="Ready", name=NAME):
        found = conditions.get_condition(self.get(resource, name)["status"], kind)
        return found["status"], found.get("reason", "")

    def get_routing(self, name):
        revision = self.get(REVISION, name)
        return labels_of(revision)[keys.ROUTING_STATE], annotations_of(revision).get(keys.ROUTES)

    def _store(self, obj):
        self._uids += 1
        created = {"uid": f"uid-{self._uids}", "creationTimestamp": self.now.isoformat()}
        old = self.objects.get(ref_of(obj)) or {"metadata": {**created, "generation": 0}}
        system = {key: old["metadata"][key] for key in created}
        system["generation"] = old["metadata"]["generation"] + (old.get("spec") != obj["spec"])
        stored = {**old, **copy.deepcopy(obj)}
        self.objects[ref_of(obj)] = {**stored, "metadata": {**stored["metadata"], **system}}
