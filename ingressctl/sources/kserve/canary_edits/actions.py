"""Choose between editing `spec.canary` and `canaryTrafficPercent`."""

from __future__ import annotations

from ingressctl.api.kserve import configmaps
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.canary_edits import CanaryError, Edit, Request
from ingressctl.sources.kserve.canary_edits import knative_mode, standard_mode
from ingressctl.sources.kserve.common import configuration, deployment_modes


def apply(obj: Raw, request: Request, *, stored: Raw, reader: Reader) -> Edit:
    """Return an edited copy of an InferenceService. Raises CanaryError."""
    service = InferenceService(stored)
    if service.canaries:
        return standard_mode.apply(obj, service, request, reader)
    try:
        mode = deployment_modes.resolve(service, configuration.load(reader), reader)
    except configmaps.ConfigError as error:
        raise CanaryError(str(error), "correct the ConfigMap inferenceservice-config") from None
    if mode != "Knative":
        raise CanaryError(
            f"there is no canary: spec.canary is empty and the mode is {mode or 'unset'}",
            "add an entry to spec.canary in Standard mode; canaryTrafficPercent needs Knative mode",
        )
    return knative_mode.apply(obj, service, request, reader)
