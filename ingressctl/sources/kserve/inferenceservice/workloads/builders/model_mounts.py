"""Add a component's `storageUris` to its pod template.

KServe also writes their credentials into the template. A reconcile cannot read Secrets, so the pod
webhook adds them instead. Those in a template that KServe wrote are kept until the URIs or the
ServiceAccount change, because removing them would restart the pods.
"""

import copy

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.sources.kserve.inferenceservice.errors import ComponentError
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workload import Workload
from ingressctl.sources.kserve.pods import (
    ca_bundle,
    credentials,
    editing,
    initializer,
    server_settings,
    storage,
)
from ingressctl.sources.kserve.pods.context import PodContext, PodError
from ingressctl.sources.kserve.pods.editing import PodSpec


def add_storage_uris(scope: ServiceScope, work: Workload) -> Workload:
    """Return the workload with its models mounted. Raises ComponentError."""
    entries = work.raw.get("storageUris")
    if not entries:
        return work
    spec = copy.deepcopy({**work.pod.fields, "containers": list(work.pod.containers)})
    context = PodContext(scope.service.namespace, work.annotations, scope.reader)
    try:
        storage.add_storage_uris(spec, entries, context)
    except PodError as error:
        is_fatal = scope.is_standard or scope.reader.is_enabled(Switch.REPORT_STORAGE_URIS_ERROR)
        if not is_fatal or "workloads" not in scope.reader.settings.write:
            return work
        text = f"fails to create NewRawKubeReconciler for {work.component}: {error}"
        raise ComponentError(
            text if scope.is_standard else f"storageUris: {error}", work.component
        ) from None
    template = work.get_stored_template(scope.reader, standard=scope.is_standard)
    _keep_credentials(spec, template.get("spec") or {})
    if work.pod_format.has_server_settings and (container := initializer.find(spec)):
        server_settings.apply(spec, container, context)
    containers = tuple(spec.pop("containers"))
    return replace(work, pod=replace(work.pod, containers=containers, fields=spec))


def _keep_credentials(spec: PodSpec, stored: Raw) -> None:
    """Copy the initializer's credentials from the stored pod spec, in their stored order."""
    new, old = initializer.find(spec), initializer.find(stored)
    if new is None or old is None or new.get("args") != old.get("args"):
        return
    if spec.get("serviceAccountName") != stored.get("serviceAccountName"):
        return
    variables = {
        item["name"]
        for item in _list_own_variables(old, stored)
        if credentials.is_credential_variable(item["name"])
    }
    volumes = set(credentials.VOLUMES)
    if credentials.CA_CONFIG_MAP in variables:
        variables |= {ca_bundle.NAME_VARIABLE, ca_bundle.PATH_VARIABLE}
        volumes.add(ca_bundle.VOLUME)
    _keep_items(new, old, "env", variables)
    _keep_items(new, old, "volumeMounts", volumes)
    _keep_items(spec, stored, "volumes", volumes)


def _list_own_variables(container: Raw, spec: Raw) -> list[Raw]:
    """Return an initializer's variables without those that KServe copied from a server.

    The copies come after the defaults. Keeping one would hide an edit of the server's token.
    """
    env = list_items(container, "env")
    defaults = (
        i for i, item in enumerate(env) if item["name"] in initializer.HUGGING_FACE_DEFAULTS
    )
    last = max(defaults, default=len(env))
    copied = [
        item for server in list_items(spec, "containers") for item in list_items(server, "env")
    ]
    return [item for index, item in enumerate(env) if index <= last or item not in copied]


def _keep_items(new: PodSpec, old: Raw, field: str, names: set[str]) -> None:
    for index, item in enumerate(old.get(field) or ()):
        if item.get("name") in names and not editing.find_named(new.get(field), item["name"]):
            new.setdefault(field, []).insert(index, item)
