"""Detection of unknown InferenceService and InferenceGraph fields.

The API server prunes such a field, unless a newer CRD has it. Known names come from the
admission models and from the inlined Kubernetes pod and container types. Fields nested inside other
pod fields are not checked.
"""

import re
from collections.abc import Iterator, Mapping
from itertools import islice
from typing import Any, NamedTuple

from ingressctl.api import limits
from ingressctl.api.formats.messages import spelling
from ingressctl.api.kserve.inferenceservices import FRAMEWORKS
from ingressctl.api.kserve.models import inferencegraphs as graphs
from ingressctl.api.kserve.models import inferenceservices as models
from ingressctl.api.kserve.models import pods
from ingressctl.api.refs import Raw

_OBJECT = frozenset({"apiVersion", "kind", "metadata", "spec", "status"})
_METADATA = frozenset(
    "annotations creationTimestamp deletionGracePeriodSeconds deletionTimestamp finalizers "
    "generateName generation labels managedFields name namespace ownerReferences "
    "resourceVersion selfLink uid".split()
)
_POD = frozenset(
    "activeDeadlineSeconds affinity automountServiceAccountToken containers dnsConfig dnsPolicy "
    "enableServiceLinks ephemeralContainers hostAliases hostIPC hostNetwork hostPID hostUsers "
    "hostname hostnameOverride imagePullSecrets initContainers nodeName nodeSelector os overhead "
    "preemptionPolicy priority priorityClassName readinessGates resourceClaims resources "
    "restartPolicy runtimeClassName schedulerName schedulingGates schedulingGroup "
    "securityContext serviceAccount serviceAccountName setHostnameAsFQDN shareProcessNamespace "
    "subdomain terminationGracePeriodSeconds tolerations topologySpreadConstraints volumes "
    "workloadRef".split()
)
_CONTAINER = frozenset(
    "args command env envFrom image imagePullPolicy lifecycle livenessProbe name ports "
    "readinessProbe resizePolicy resources restartPolicy restartPolicyRules securityContext "
    "startupProbe stdin stdinOnce terminationMessagePath terminationMessagePolicy tty "
    "volumeDevices volumeMounts workingDir".split()
)
_EXTRA_COMPONENT_FIELDS = frozenset({"scaleMetricType", "storageContainerName"})
"""Valid component fields that the admission models do not declare."""


class FieldTree(NamedTuple):
    """The valid field names at one level, and the subtrees to check below them.

    For a map with arbitrary keys, `each` is the subtree for every value. An open level accepts any
    name, and checks only its `children`.
    """

    names: frozenset[str]
    children: Mapping[str, FieldTree]
    each: FieldTree | None = None
    is_open: bool = False


class UnknownField(NamedTuple):
    """An unknown field. `known` is the closest valid name, or "" if none is close."""

    path: str
    name: str
    known: str


def find(obj: Raw, tree: FieldTree | None = None) -> Iterator[UnknownField]:
    """Yield the object's unknown fields in document order. KServe kinds need no `tree`."""
    found = _find_in(obj, tree or FIELD_TREES.get(str(obj.get("kind")), UNCHECKED), "")
    return islice(found, limits.MAX_FINDINGS)


def may_be_newer(field: UnknownField, tree: FieldTree) -> bool:
    """Return whether a field is named like an API field, and resembles none at any level."""
    is_camel_case = field.name[:1].islower() and field.name.isalnum()
    return is_camel_case and not field.known and not _has_name(tree, field.name)


def find_home(field: UnknownField, tree: FieldTree) -> str:
    """Return the nearest path at which a field of this name is valid, or ""."""
    written = re.sub(r"\[\d+\]", "", field.path).split(".")

    def count_moves(path: list[str]) -> int:
        shared = sum(path[: end + 1] == written[: end + 1] for end in range(len(path)))
        return len(path) + len(written) - 2 * shared

    nearest = min(_iter_paths(tree, field.name), key=count_moves, default=None)
    return ".".join(nearest or ())


def _iter_paths(level: FieldTree, name: str) -> Iterator[list[str]]:
    if name in level.names:
        yield [name]
    below = {"*": level.each} if level.each else level.children
    for key, inner in below.items():
        yield from ([key, *path] for path in _iter_paths(inner, name))


def prune_container(container: Raw) -> Raw:
    """Drop the misspelled and misplaced fields of a service's container, as the API server does."""
    if container.keys() <= _CONTAINER:
        return container
    tree = FIELD_TREES["InferenceService"]
    unknown = find(container, _make_tree(_MODEL_FIELDS))
    dropped = {field.name for field in unknown if not may_be_newer(field, tree)}
    kept = container.keys() - dropped - (_MODEL_FIELDS - _CONTAINER)
    return {name: value for name, value in container.items() if name in kept}


def _has_name(level: FieldTree, name: str) -> bool:
    below = (*level.children.values(), *filter(None, [level.each]))
    is_here = name in level.names or bool(spelling.find_other_number(name, level.names))
    return is_here or any(_has_name(inner, name) for inner in below)


def _suggest(name: str, level: FieldTree) -> str:
    return spelling.find_other_number(name, level.names) or spelling.suggest(name, level.names)


def _find_in(value: Any, level: FieldTree, path: str) -> Iterator[UnknownField]:
    if isinstance(value, list):
        for index, item in enumerate(value):
            yield from _find_in(item, level, f"{path}[{index}]")
    if not isinstance(value, Mapping):
        return
    for name, inner in value.items():
        field_path = f"{path}.{name}" if path else str(name)
        if level.each is not None:
            yield from _find_in(inner, level.each, field_path)
        elif not level.is_open and name not in level.names:
            yield UnknownField(field_path, str(name), _suggest(str(name), level))
        elif name in level.children:
            yield from _find_in(inner, level.children[name], field_path)


def _make_tree(names: frozenset[str], **children: FieldTree) -> FieldTree:
    return FieldTree(names, children)


def build_tree(leaves: str = "", /, **children: FieldTree) -> FieldTree:
    """Build a tree from space-separated leaf names and named subtrees."""
    return FieldTree(frozenset((*leaves.split(), *children)), children)


def build_object_tree(spec: FieldTree) -> FieldTree:
    """Return the tree of a Kubernetes object with the given spec."""
    return _make_tree(_OBJECT, metadata=METADATA, spec=spec)


def _get_field_names(*kinds: type[pods.StrictModel]) -> frozenset[str]:
    return frozenset(name for kind in kinds for name in kind.model_fields)


def _build_component_tree(kind: type[models.Component], **children: FieldTree) -> FieldTree:
    names = _get_field_names(kind) | _POD | _EXTRA_COMPONENT_FIELDS
    return _make_tree(names, **POD_SPEC.children, **children)


def _build_predictor_tree() -> FieldTree:
    framework = _make_tree(_get_field_names(models.Framework) | _CONTAINER)
    model = _make_tree(_MODEL_FIELDS, modelFormat=_make_tree(_get_field_names(models.ModelFormat)))
    workers = _make_tree(
        _get_field_names(pods.WorkerSpec) | _POD, containers=_make_tree(_CONTAINER)
    )
    kinds = dict.fromkeys(FRAMEWORKS, framework)
    return _build_component_tree(models.Predictor, model=model, workerSpec=workers, **kinds)


def _build_service_tree() -> FieldTree:
    predictor = _build_predictor_tree()
    art = _make_tree(_get_field_names(models.Framework) | _CONTAINER | {"type", "config"})
    spec = _make_tree(
        _get_field_names(models.Spec),
        predictor=predictor,
        tracing=_make_tree(_get_field_names(models.Tracing)),
        transformer=_build_component_tree(models.Transformer),
        explainer=_build_component_tree(models.Explainer, art=art),
        canary=_make_tree(_get_field_names(models.Canary), predictor=predictor),
    )
    return build_object_tree(spec)


def _build_graph_tree() -> FieldTree:
    step = _make_tree(
        _get_field_names(graphs.Step),
        retries=_make_tree(_get_field_names(graphs.Retries)),
        fallback=_make_tree(_get_field_names(graphs.Fallback)),
    )
    node = _make_tree(_get_field_names(graphs.Node), steps=step)
    spec = _make_tree(
        _get_field_names(graphs.Spec),
        nodes=FieldTree(frozenset(), {}, node),
        routerTimeouts=_make_tree(_get_field_names(graphs.RouterTimeouts)),
        resources=_make_tree(frozenset({"requests", "limits", "claims"})),
    )
    return build_object_tree(spec)


_MODEL_FIELDS = _get_field_names(models.Model) | _CONTAINER
UNCHECKED = FieldTree(frozenset(), {}, is_open=True)
METADATA = _make_tree(_METADATA)
POD_SPEC = _make_tree(
    _POD, containers=_make_tree(_CONTAINER), initContainers=_make_tree(_CONTAINER)
)
FIELD_TREES: Mapping[str, FieldTree] = {
    "InferenceService": _build_service_tree(),
    "InferenceGraph": _build_graph_tree(),
}
