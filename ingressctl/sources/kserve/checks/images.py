"""Check that the containers of a Standard-mode service have images.

KServe admits a container without one, but the API server rejects the generated Deployment.
In Knative mode, `plan.checks.knative_rejections` reports the same mistake.
"""

from __future__ import annotations

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.inferenceservices import InferenceService
from ingressctl.api.refs import Raw
from ingressctl.core.finding_codes import codes
from ingressctl.core.results.outcome import Finding
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import models


def check(context: KServeContext) -> Iterator[Finding]:
    """Report each container that has no image and cannot inherit one."""
    for service in context.services:
        if context.get_mode(service) != "Standard":
            continue
        for path, component in _iter_components(service):
            if _inherits_images(component):
                continue
            for index, container in enumerate(component.get("containers") or ()):
                if not container.get("image"):
                    field = f"{path}.containers[{index}]"
                    yield Finding.of(
                        codes.CONTAINER_WITHOUT_IMAGE, service.ref, path=field, container=field
                    )


def _iter_components(service: InferenceService) -> Iterator[tuple[str, Raw]]:
    """Yield the path and the spec of each component and canary."""
    spec = get_mapping(service.raw, "spec")
    for name, _ in service.components:
        yield f"spec.{name}", get_mapping(spec, name)
    for index, canary in enumerate(spec.get("canary") or ()):
        yield f"spec.canary[{index}].predictor", get_mapping(canary, "predictor")


def _inherits_images(component: Raw) -> bool:
    """Return whether a runtime or the built-in explainer may supply the images."""
    _, model = models.find_model_spec(component)
    return model is not None or "art" in component
