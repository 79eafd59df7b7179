"""Build the ConfigMap that lists the models of a multi-model server."""

from ingressctl.api.refs import Raw, Ref, annotations_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.pods import names

NAME_ANNOTATION = f"{names.INTERNAL}configVolumeName"


def build_missing(scope: ServiceScope, work: Workload) -> Raw | None:
    """Return an empty list for a workload that is about to need one, or else None.

    The ConfigMap is not watched, and KServe may have filled it from TrainedModels. It is therefore
    written only together with the pod template that first refers to it.
    """
    name, reader = work.annotations.get(NAME_ANNOTATION), scope.reader
    if name is None or "workloads" not in reader.settings.write:
        return None
    template = work.get_stored_template(reader, standard=scope.is_standard)
    ref = Ref(*CONFIG_MAP, scope.service.namespace, name)
    if NAME_ANNOTATION in annotations_of(template) or reader.exists(ref):
        return None
    owners = [scope.service.owner.reference()]
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": name, "namespace": ref.namespace, "ownerReferences": owners},
        "data": {"models.json": "[]"},
    }
