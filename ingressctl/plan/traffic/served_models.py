"""Name the model, or else the image, that a backend serves.

Specs are preferred to workloads, because KServe may be the one that updates those, and because the
image of an assumed runtime is only a guess. A backend whose model is not known gets no name.
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.formats.messages import masking
from ingressctl.api.knative import names
from ingressctl.api.knative.names import build_deployment_name
from ingressctl.api.kserve import inferencegraphs, inferenceservices, model_names
from ingressctl.api.kserve.inferenceservices import SOURCE_URI_ANNOTATION
from ingressctl.api.kserve.pod_texts import STORAGE_PATH_PREFIX
from ingressctl.api.refs import Kind, Raw, Ref, controller_ref, ref_of, uid_of
from ingressctl.core.calls import backends
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import (
    DEPLOYMENT,
    KNATIVE_REVISION,
    KNATIVE_SERVICE,
    LLM_INFERENCE_SERVICE,
)
from ingressctl.core.model import Service, Target, WeightedBackend
from ingressctl.core.snapshot import Reader
from ingressctl.plan.explain import pool_members
from ingressctl.plan.routing import gateway_topology, pod_templates
from ingressctl.plan.simulate import revision_history
from ingressctl.plan.traffic import graph_shares
from ingressctl.plan.traffic.model import TrafficChange
from ingressctl.providers.istio import subsets

if TYPE_CHECKING:
    from ingressctl.plan.describe import traffic_splits
else:
    traffic_splits = DeferredModule("ingressctl.plan.describe.traffic_splits")


class ModelChange(NamedTuple):
    """A backend's model before and after a change. Either is "" if it is absent or unknown."""

    old: str
    new: str

    @property
    def is_known(self) -> bool:
        """Whether the model is known before or after the change."""
        return bool(self.old or self.new)

    def __str__(self) -> str:
        """Format the model, or ``old -> new`` if the backend gets another one."""
        if self.old and self.new and self.old != self.new:
            return f"{self.old} -> {self.new}"
        return self.new or self.old or "(model unknown)"


class ServedModels:
    """Finds the models of backends in a snapshot. `earlier` is the state before a change."""

    def __init__(self, reader: Reader, earlier: ServedModels | None = None) -> None:
        self._reader = reader
        self.earlier = earlier
        self._found: dict[tuple[Target, str], str] = {}

    def find(self, backend: WeightedBackend) -> str:
        """Return a backend's model or image without credentials, or "" if it is unknown."""
        key = (backend.target, backend.subset)
        if key not in self._found:
            self._found[key] = masking.mask_text(self._describe(backend))
        return self._found[key]

    def find_by_name(self, namespace: str, name: str) -> str:
        """Return the model of a Service or a Revision, or "" if it is unknown."""
        return self.find(WeightedBackend(Service(namespace, name), port=80))

    def find_outdated(self, namespace: str, name: str, pods: Iterable[Raw]) -> str:
        """Return the models of a component's pods that differ from that in its spec, or ""."""
        component = self._find_component(Service(namespace, name)) or {}
        outdated = {_describe_template(pod) for pod in pods if not _runs(pod, component)}
        return masking.mask_text(", ".join(sorted(outdated)))

    def find_saved(self, service: Ref) -> str:
        """Return the stable model that a stopped InferenceService resumes with, or ""."""
        template = traffic_splits.read_saved_predictor(
            get_mapping(self._reader.get(service), "status")
        )
        return masking.mask_text(_describe_template(template or {}))

    def compare(self, change: TrafficChange) -> dict[str, ModelChange]:
        """Return the models of the backends whose share or model a change alters, by name.

        A new URL counts only if it leads to a new model. A backend whose model is unknown is listed
        only beside one whose model is known.
        """
        if change.kind == "step":
            found = self._compare_steps(change)
        elif change.kind in ("backend", "weight", "new"):
            found = self._compare_backends(change)
        elif change.workload and self.earlier:
            workload = change.workload
            model = ModelChange(
                self.earlier._describe_workload(workload), self._describe_workload(workload)
            )
            found = {workload.name: model} if model.old != model.new else {}
        else:
            return {}
        has_known_model = any(model.is_known for model in found.values())
        return found if has_known_model else {}

    def _compare_backends(self, change: TrafficChange) -> dict[str, ModelChange]:
        found = {}
        for destination in filter(None, (change.before, change.after)):
            for name, backend in destination.targets:
                old = self.earlier.find(backend) if self.earlier else ""
                model = ModelChange(old, self.find(backend))
                is_worth_showing = change.kind != "new" or model.old != model.new
                if is_worth_showing or not model.is_known:
                    found[name] = model
        return found

    def _compare_steps(self, change: TrafficChange) -> dict[str, ModelChange]:
        """Return the models of the InferenceServices that a graph's node calls."""
        earlier = self.earlier or self
        found = {}
        for shift in graph_shares.list_shifts(change.owner, earlier._reader, self._reader):
            is_reported = (shift.subject, shift.describe()) == (change.subject, change.detail)
            targets = dict(shift.before + shift.after) if is_reported else {}
            for name in targets:
                ref = Ref(*inferenceservices.KIND, change.owner.namespace, name)
                found[name] = ModelChange(
                    earlier._describe_predictor(ref), self._describe_predictor(ref)
                )
        return found

    def _describe_workload(self, ref: Ref) -> str:
        """Return the model of a workload whose pods are replaced behind the same backend."""
        if ref.group_kind == LLM_INFERENCE_SERVICE:
            return masking.mask_text(get_text(self._reader.get(ref), "spec", "model", "uri"))
        if ref.group_kind != DEPLOYMENT:
            return ""
        return self.find(WeightedBackend(Service(ref.namespace, ref.name), 0))

    def _describe_predictor(self, service: Ref) -> str:
        """Return a service's model, or "" while a canary shares its requests with another."""
        spec = get_mapping(self._reader.get(service), "spec")
        predictor = get_mapping(spec, "predictor")
        has_canary = spec.get("canary") or predictor.get("canaryTrafficPercent") in range(100)
        return "" if has_canary else masking.mask_text(model_names.describe_spec(predictor))

    def _describe(self, backend: WeightedBackend) -> str:
        target = backend.target
        if not isinstance(target, Service):
            pool = pool_members.find(target, self._reader)
            return self._describe_pods(pool.ref, pool.selector) if pool else ""
        if (revision := self._describe_revision(target)) is not None:
            return revision
        if component := self._find_component(target):
            return model_names.describe_spec(component)
        selector = pod_templates.get_selector(self._reader.get(target.ref) or {})
        if backend.subset:
            host = gateway_topology.get_dns_name(target, self._reader)
            labels = next(iter(subsets.list_labels(backend.subset, host, self._reader)), {})
            selector = {**selector, **labels} if selector and labels else {}
        return self._describe_pods(target.ref, selector)

    def _describe_revision(self, target: Service) -> str | None:
        """Return a Knative revision's model, "" if it is unknown, or None for another backend."""
        # A revision never changes, so what it served before is still right.
        if self.earlier and (known := self.earlier._describe_revision(target)):
            return known
        stored = self._find_revision_template(target)
        # The current spec describes only the latest revision, and only if Knative has applied it.
        for service in self._iter_prefixes(KNATIVE_SERVICE, target):
            if _get_latest_revision(service) == target.name:
                return self._describe_knative_service(service, stored)
        if stored:
            is_unknown = self._is_router(target) or revision_history.is_predecessor(stored)
            return "" if is_unknown else _describe_template(stored)
        # A Knative Service's own name stands for all of its revisions.
        is_knative = self._reader.exists(Ref(*KNATIVE_SERVICE, target.namespace, target.name))
        return "" if is_knative else None

    def _describe_knative_service(self, service: Raw, revision: Raw) -> str:
        """Describe the component that a Knative Service runs, or else its own template."""
        ref, template = ref_of(service), get_mapping(service, "spec", "template")
        if not controller_ref(service):
            return _describe_template(revision if uid_of(revision) else template)
        component = self._find_component(Service(ref.namespace, ref.name)) or {}
        if uid_of(revision) and not _runs(revision, component):
            return _describe_template(revision)
        return model_names.describe_spec(component)

    def _find_revision_template(self, target: Service) -> Raw:
        """Return a Revision, or else its Deployment's template. A dump may have only the latter."""
        if revision := self._reader.get(Ref(*KNATIVE_REVISION, target.namespace, target.name)):
            return revision
        deployment = self._reader.get(
            Ref(*DEPLOYMENT, target.namespace, build_deployment_name(target.name))
        )
        owner = controller_ref(deployment or {})
        is_revisions = owner is not None and owner.group_kind == KNATIVE_REVISION
        return get_mapping(deployment, "spec", "template") if is_revisions else {}

    def _is_router(self, revision: Service) -> bool:
        """Return whether a revision runs the router of a graph, which serves no model itself."""
        found = backends.identify(revision.ref, self._reader)
        return found is not None and found.owner.group_kind == inferencegraphs.KIND

    def _find_component(self, target: Service) -> Raw | None:
        """Return the spec of the InferenceService's component or canary that has this name."""
        found = backends.identify(target.ref, self._reader)
        if found is None or found.service != target.name:
            return None
        spec = get_mapping(self._reader.get(found.owner), "spec")
        if found.role == "component":
            return get_mapping(spec, found.component)
        for canary in list_items(spec, "canary") if found.role == "canary" else ():
            if get_text(canary, "predictor", "name") == found.variant:
                stable = get_mapping(spec, "predictor")
                return model_names.inherit_model(get_mapping(canary, "predictor"), stable)
        return None

    def _iter_prefixes(self, kind: Kind, target: Service) -> Iterator[Raw]:
        """Yield the objects whose name starts the target's, as iris does for iris-v2."""
        name = target.name
        while name := name.rpartition("-")[0]:
            if obj := self._reader.get(Ref(*kind, target.namespace, name)):
                yield obj

    def _describe_pods(self, ref: Ref, selector: Mapping[str, str]) -> str:
        """Describe the pods of a Service or an InferencePool, if they all serve the same."""
        owner = controller_ref(self._reader.get(ref) or {})
        if owner and owner.group_kind == LLM_INFERENCE_SERVICE:
            return get_text(self._reader.get(owner), "spec", "model", "uri")
        if owner or not selector:  # a generated workload may be outdated or assumed
            return ""
        templates = pod_templates.find(selector, self._reader, ref.namespace)
        workloads = (self._reader.get(template.ref) for template in templates)
        found = {_describe_template(get_mapping(obj, "spec", "template")) for obj in workloads}
        return found.pop() if len(found) == 1 else ""


def _get_latest_revision(service: Raw) -> str:
    """Return the revision that a Knative Service's template describes."""
    created = get_text(service, "status", "latestCreatedRevisionName")
    ready = get_text(service, "status", "latestReadyRevisionName")
    return created or ready or names.predict_latest_revision(service)


def _runs(revision: Raw, component: Raw) -> bool:
    """Return whether a Revision has every model and image that a component names."""
    pod = get_mapping(revision, "spec")
    containers = (*model_names.list_containers(pod), *get_list(pod, "initContainers"))
    present = {
        # For `storage.path`, KServe leaves the scheme to its webhook.
        _describe_template(revision).removeprefix(STORAGE_PATH_PREFIX),
        *model_names.describe_spec(pod).split(", "),
        *(str(argument) for item in containers for argument in get_list(item, "args")),
    }
    named = filter(None, model_names.describe_spec(component).split(", "))
    return all(name in present or name.lstrip("/") in present for name in named)


def _describe_template(template: Raw) -> str:
    """Describe a pod template or a Revision. KServe annotates its own with their model."""
    uri = get_text(template, "metadata", "annotations", SOURCE_URI_ANNOTATION)
    return uri or model_names.describe_spec(get_mapping(template, "spec"))
