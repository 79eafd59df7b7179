"""Report an edited ConfigMap or Secret that the pods of a service with a rollout plan read.

A model is identified by the names of such objects. New content starts no rollout, and reaches the
stable version too.
"""

from collections.abc import Iterator

from ingressctl.api import pod_references
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kinds import SECRET
from ingressctl.api.pod_references import PodReference
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts import model_identity


def check(running: ServiceScope, before: Snapshot, after: Snapshot) -> Iterator[Finding]:
    """Report the edited objects that `running`, the service before the change, refers to."""
    service = running.service
    canaries = [item.predictor.name or "" for item in service.canaries if running.is_standard]
    runtimes = [model_identity.find_runtime(running, name) for name in (None, *canaries)]
    edited: dict[Ref, None] = {}
    for use in pod_references.find([service.raw["spec"], *runtimes]):
        ref = Ref(*use.kind, service.namespace, use.name)
        old, new = before.get(ref), after.get(ref)
        if old and new and _select_data(old, use) != _select_data(new, use):
            edited[ref] = None
    for ref in edited:
        finding = Finding.of(
            codes.MODEL_BYPASSES_PLAN,
            ref,
            service.ref,
            problem=f"the pods of {service.name} read {ref.kind} {ref.name}, whose new content "
            "reaches the stable version too, at the latest when a pod starts",
            remedy=f"put the new content in a {ref.kind} with another name, refer to that in the "
            f"{'canary' if running.is_standard else 'service'}, and keep this one until the "
            "rollout has succeeded",
        )
        yield finding.lower_if(ref.group_kind == SECRET)  # most such edits rotate a credential


def _select_data(obj: Raw, use: PodReference) -> Raw:
    parts = (get_mapping(obj, field) for field in ("data", "binaryData", "stringData"))
    data = {key: text for part in parts for key, text in part.items()}
    return {key: data.get(key) for key in use.keys or data}
