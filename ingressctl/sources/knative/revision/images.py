"""Pin each of a Revision's images to a digest, once, and record it in the status."""

from collections.abc import Mapping

from ingressctl.api.formats import image_references
from ingressctl.api.knative.deployment_config import DeploymentConfig
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.results.digests import DigestRequest
from ingressctl.core.results.outcome import Event
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.revision import deployment, readiness
from ingressctl.sources.knative.revision.view import Revision

_FIELDS = {"containerStatuses": "containers", "initContainerStatuses": "initContainers"}
_UNAUTHORIZED = ("requires credentials, and no imagePullSecret applies", "add an imagePullSecret")
_DISALLOWED = ("is not one of the controller's allowed registries", "use an allowed registry")


def get_digests(status: Raw) -> dict[str, str]:
    """Return the pinned images by container name. An image that keeps its tag has ""."""
    entries = (entry for field in _FIELDS for entry in status.get(field) or ())
    return {entry.get("name") or "": entry.get("imageDigest") or "" for entry in entries}


def pin(
    state: Reconciliation, revision: Revision, config: DeploymentConfig, workload: Raw | None
) -> DigestRequest | None:
    """Record the digests as soon as they are known, and return the request that is still needed.

    If the status was lost, as in a restore from a backup, the Deployment's images count.
    """
    if get_digests(state.status):
        return None
    if workload is not None:
        _record(state, revision, deployment.list_images(workload))
        return None
    request, resolver = _build_request(state, revision, config), state.reader.snapshot.digests
    if resolver is None or not request.images:
        _record(state, revision, revision.images)
        return None
    result = resolver.get_result(state.obj, request)
    if result is None:
        state.conditions.set(readiness.RESOURCES, "Unknown", "ResolvingDigests")
    elif result.error:
        state.conditions.set(readiness.HEALTHY, "False", "ContainerMissing", result.error)
    else:
        images = revision.images.items()
        _record(state, revision, {name: result.pinned.get(image, image) for name, image in images})
        state.events.extend(_warn_of_tag(image, *_UNAUTHORIZED) for image in result.unauthorized)
        state.events.extend(_warn_of_tag(image, *_DISALLOWED) for image in result.disallowed)
    return request


def _warn_of_tag(image: str, cause: str, remedy: str) -> Event:
    message = (
        f'Image "{image}" is not pinned to a digest: {image_references.get_registry(image)} '
        f"{cause}. The node pulls the tag, so later pods may run another image. To pin it, "
        f"{remedy} or name the image by digest"
    )
    return Event("Warning", "ImageNotPinned", message, f"image {image}", announces_write=True)


def _build_request(
    state: Reconciliation, revision: Revision, config: DeploymentConfig
) -> DigestRequest:
    skipped = set(map(image_references.normalize_registry, config.unresolved_registries))
    images = {
        image
        for image in revision.images.values()
        if not image_references.has_digest(image)
        and skipped.isdisjoint(("*", image_references.get_registry(image)))
    }
    secrets = revision.spec.get("imagePullSecrets") or ()
    return DigestRequest(
        images=tuple(sorted(images)),
        service_account=revision.spec.get("serviceAccountName") or "default",
        pull_secrets=tuple(secret.get("name") or "" for secret in secrets),
        timeout=config.digest_timeout,
        keeps_unauthorized_tags=state.reader.is_enabled(Switch.KEEP_UNAUTHORIZED_TAG),
    )


def _record(state: Reconciliation, revision: Revision, images: Mapping[str, str]) -> None:
    for field, spec_field in _FIELDS.items():
        names = [container.get("name") or "" for container in revision.spec.get(spec_field) or ()]
        if names:
            state.status[field] = [_build_entry(name, images.get(name, "")) for name in names]


def _build_entry(name: str, image: str) -> Raw:
    is_pinned = image_references.has_digest(image)
    return {"name": name, "imageDigest": image} if is_pinned else {"name": name}
