"""The ways in which controllers turn the same spec into a pod template.

Releases of KServe and of ingressctl differ in details, such as the port of the default probe. A
`PodFormat` lists those details for one of them. It serves to predict KServe's pods, and to
recognize a template that another controller wrote; see `workloads.kept_templates`.
"""

from functools import lru_cache
from typing import Literal

from ingressctl.api.kserve import releases
from ingressctl.api.kserve.releases import Feature, Features
from ingressctl.api.records import Record, replace
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader

ProbeRule = Literal["declared", "first-argument", "last-argument", "served"]
"""The rule for the default readiness probe's port; see `workloads.builders.readiness_probes`."""


class PodFormat(Record, kw_only=True):
    """The details of one controller's pod templates."""

    probe: ProbeRule
    replaces_arguments: bool
    """Whether an argument of the service removes the runtime's argument of that name."""
    has_tracing: bool
    is_kserve: bool = False
    marks_fixed_replicas: bool = False
    """Whether a KEDA component without `autoScaling` gets the autoscaler class `none`."""
    has_server_settings: bool = False
    """Whether `pods.server_settings` apply to the template, instead of to each new pod."""
    omitted_fields: tuple[str, ...] = ()
    """The pod fields of a component that do not reach its pods."""


KSERVE_LACKS = (
    Switch.DEDUPLICATE_ART_ARGUMENTS,
    Switch.KEEP_CUSTOM_IMAGE,
    Switch.KEEP_EXPLAINER_PORT,
)
"""The switches that change a template, but not the model that it loads."""

_INGRESSCTL = PodFormat(probe="served", replaces_arguments=True, has_tracing=True)
_WITH_RUNTIME_ARGUMENTS = replace(_INGRESSCTL, replaces_arguments=False)


@lru_cache(maxsize=32)
def _describe_kserve(lacking: Features) -> PodFormat:
    probe: ProbeRule = "declared"
    if Feature.DECLARED_PROBE_PORT in lacking:
        probe = "first-argument" if Feature.LAST_PORT_ARGUMENT in lacking else "last-argument"
    return PodFormat(
        probe=probe,
        replaces_arguments=Feature.REPLACED_ARGUMENTS not in lacking,
        has_tracing=Feature.TRACING not in lacking,
        is_kserve=True,
        marks_fixed_replicas=Feature.FIXED_KEDA_REPLICAS not in lacking,
        has_server_settings=Feature.SERVER_SETTINGS not in lacking,
    )


_KSERVE = {_describe_kserve(row.lacking): f"KServe {row.name}" for row in releases.RELEASES}
KSERVE_COMPAT = "ingressctl with --compat kserve"
FORMER = {
    "ingressctl 0.14": PodFormat(
        probe="declared",
        replaces_arguments=False,
        has_tracing=False,
        omitted_fields=tuple(
            "ephemeralContainers evictionResponders hostUsers hostname hostnameOverride nodeName "
            "os readinessGates schedulingGates schedulingGroup serviceAccount subdomain "
            "workloadRef".split()
        ),
    ),
    **{name: pod_format for pod_format, name in _KSERVE.items()},
    KSERVE_COMPAT: _WITH_RUNTIME_ARGUMENTS,
}
"""The formats that a stored template may have, each named after the last release that wrote it."""


def select(reader: Reader) -> PodFormat:
    """Return the format of the controller that writes the workloads."""
    controller = reader.settings.controller
    if controller.workloads.varies_by_release:
        return _describe_kserve(controller.lacking)
    replaces_arguments = reader.is_enabled(Switch.REPLACE_RUNTIME_ARGUMENTS)
    return _INGRESSCTL if replaces_arguments else _WITH_RUNTIME_ARGUMENTS
