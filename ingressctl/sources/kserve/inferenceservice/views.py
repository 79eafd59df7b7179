"""Cache typed InferenceService views per snapshot.

Host claims and reconciles share the views. Objects are immutable and each view keeps its object
alive, so `id(obj)` is a safe key.
"""

from contextlib import suppress

from ingressctl.api.kserve import held_canaries
from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import LEGACY_SUFFIX, InferenceService
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.sources.kserve.common import deployment_modes, release_gaps

DISABLE_AUTO_UPDATE = "serving.kserve.io/disable-auto-update"


def read(obj: Raw, reader: Reader) -> InferenceService:
    """Return the service as the cluster's controller understands it. Raises FieldTypeError."""
    controller = reader.settings.controller
    obj = held_canaries.strip(obj) if controller.routes.reads_extensions else obj
    service = get_view(obj, reader.snapshot)
    if controller.release is None:
        return service
    mode = ""
    with suppress(ConfigError):  # the reconciler reports it
        mode = deployment_modes.resolve(service, reader)
    known = release_gaps.drop_unknown_fields(obj, reader)
    can_stop = controller.has(release_gaps.select_stop_feature(obj, mode))
    legacy = () if controller.has(Feature.PLAIN_NAMES) else _list_legacy(service, mode, reader)
    if known is obj and can_stop and not legacy:
        return service
    return InferenceService(known, can_stop=can_stop, legacy=legacy)


def _list_legacy(service: InferenceService, mode: str, reader: Reader) -> list[str]:
    """Return the components for which KServe finds an object with the suffix ``-default``."""
    kind = SERVICE if mode == "Standard" else KNATIVE_SERVICE
    return [
        name
        for name, _ in service.components
        if reader.exists(Ref(*kind, service.namespace, f"{service.name}-{name}{LEGACY_SUFFIX}"))
    ]


def get_view(obj: Raw, snapshot: Snapshot) -> InferenceService:
    """Return the object's cached view. Raises FieldTypeError."""
    key = (InferenceService, id(obj))
    service: InferenceService | None = snapshot.memo.get(key)
    if service is None:
        service = snapshot.memo[key] = InferenceService(obj)
    return service
