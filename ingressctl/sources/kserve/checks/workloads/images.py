"""Check that the containers of a Standard-mode service have images.

KServe admits a container without one, but the API server rejects the generated Deployment.
In Knative mode, `plan.checks.knative_rejections` reports the same mistake.
"""

from collections.abc import Iterator

from ingressctl.api.refs import Raw
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import models


def check(context: KServeContext) -> Iterator[Finding]:
    """Report each container that has no image and cannot inherit one."""
    for service in context.services:
        if context.get_mode(service) != "Standard":
            continue
        for path, component in service.get_component_specs().items():
            if _inherits_images(component):
                continue
            for index, container in enumerate(component.get("containers") or ()):
                if not container.get("image"):
                    field = f"{path}.containers[{index}]"
                    yield Finding.of(
                        codes.CONTAINER_WITHOUT_IMAGE, service.ref, path=field, container=field
                    )


def _inherits_images(component: Raw) -> bool:
    """Return whether a runtime or the built-in explainer may supply the images."""
    _, model = models.find_model_spec(component)
    return model is not None or "art" in component
