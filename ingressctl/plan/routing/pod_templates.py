"""Find the pods that a selector matches, among the workloads of a snapshot."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import zip_longest

from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import POD
from ingressctl.core.routing.policy_index import is_injected_label
from ingressctl.core.snapshot import Reader
from ingressctl.sources import registry

_WORKLOAD_KINDS = (
    *(("apps", kind) for kind in ("Deployment", "StatefulSet", "DaemonSet")),
    ("argoproj.io", "Rollout"),
    ("leaderworkerset.x-k8s.io", "LeaderWorkerSet"),
    POD,
)


@dataclass(frozen=True, slots=True)
class PodTemplate:
    """The labels and container ports of a workload's pods."""

    ref: Ref
    labels: Mapping[str, str]
    ports: tuple[Raw, ...]
    is_gateway: bool
    """Whether the pods are an Istio gateway for incoming traffic."""
    arguments: tuple[str, ...] = ()
    """The command lines of all containers."""


def list_templates(reader: Reader, namespace: str | None = None) -> tuple[PodTemplate, ...]:
    """Return the pod templates of one namespace, or of all."""
    return reader.derived(
        ("pod templates", namespace),
        lambda inner: tuple(
            _parse(obj, template)
            for obj in _iter_workloads(inner, namespace)
            for template in _list_pod_specs(obj)
        ),
    )


def _iter_workloads(reader: Reader, namespace: str | None) -> Iterator[Raw]:
    """Yield a namespace's workloads, and those that other controllers will create or update."""
    for kind in _WORKLOAD_KINDS:
        yield from reader.list(kind, namespace)
    for kind, source in registry.BY_KIND.items():
        if predict := source.prediction.list_workloads:
            yield from (
                predicted
                for obj in reader.list(kind, namespace)
                for predicted in predict(obj, reader)
            )


def _list_pod_specs(obj: Raw) -> list[Raw]:
    if group := get_mapping(obj.get("spec"), "leaderWorkerTemplate"):
        found = (get_mapping(group, key) for key in ("leaderTemplate", "workerTemplate"))
        return list(filter(None, found))
    return [obj if ref_of(obj).group_kind == POD else get_mapping(obj.get("spec"), "template")]


def find(selector: Mapping[str, str], reader: Reader, namespace: str | None) -> list[PodTemplate]:
    """Return the templates whose pods have all the labels."""
    if not selector:
        return list(list_templates(reader, namespace))
    index = reader.derived((_index_by_label, namespace), partial(_index_by_label, namespace))
    fewest = min((index.get((key, str(value)), ()) for key, value in selector.items()), key=len)
    return [item for item in fewest if selector.items() <= item.labels.items()]


def _index_by_label(
    namespace: str | None, reader: Reader
) -> Mapping[tuple[str, str], Sequence[PodTemplate]]:
    index: dict[tuple[str, str], list[PodTemplate]] = {}
    for template in list_templates(reader, namespace):
        for key, value in template.labels.items():
            index.setdefault((key, str(value)), []).append(template)
    return index


def list_gateways(reader: Reader) -> tuple[PodTemplate, ...]:
    """Return the templates of Istio's gateway pods."""
    return reader.derived(
        "gateway pod templates",
        lambda inner: tuple(item for item in list_templates(inner) if item.is_gateway),
    )


def get_selector(obj: Raw) -> Mapping[str, str]:
    """Return the selector of a Service or an Istio Gateway."""
    return get_mapping(obj.get("spec"), "selector")


def can_evaluate(selector: Mapping[str, str]) -> bool:
    """Return whether pod templates decide what the selector matches."""
    return bool(selector) and not any(map(is_injected_label, selector))


def format_selector(selector: Mapping[str, str]) -> str:
    """Format ``a=b,c=d``."""
    return ",".join(f"{key}={value}" for key, value in sorted(selector.items()))


def get_flag(template: PodTemplate, name: str) -> str | None:
    """Return the last value of ``--name=value`` or ``--name value``, or None."""
    found = None
    for word, following in zip_longest(template.arguments, template.arguments[1:], fillvalue=""):
        flag, has_value, value = word.partition("=")
        if flag in (f"--{name}", f"-{name}"):
            found = value if has_value else following
    return found


def _parse(obj: Raw, template: Raw) -> PodTemplate:
    ref, spec = ref_of(obj), get_mapping(template, "spec")
    containers = list_items(spec, "containers")
    sidecars = [
        mapping for mapping in list_items(spec, "initContainers") if "restartPolicy" in mapping
    ]
    lines = (item.get(key) for item in containers for key in ("command", "args"))
    return PodTemplate(
        ref,
        get_mapping(template.get("metadata"), "labels"),
        tuple(port for item in containers + sidecars for port in list_items(item, "ports")),
        [item.get("name") for item in containers] == ["istio-proxy"]
        and not any(word in ref.name for word in ("egress", "eastwest", "waypoint", "ztunnel")),
        tuple(str(word) for line in lines if isinstance(line, list) for word in line),
    )
