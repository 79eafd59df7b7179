"""Give the storage initializer the CA certificates of a private object store or registry.

The cluster's bundle is a ConfigMap next to inferenceservice-config. A pod can mount only
ConfigMaps in its own namespace, so the bundle is copied there when a pod needs it.
"""

import posixpath

from ingressctl.api.kserve.config import pod_config
from ingressctl.api.refs import Raw, Ref, controller_of
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.sources.kserve.pods import credentials, editing
from ingressctl.sources.kserve.pods.context import PodContext, PodError
from ingressctl.sources.kserve.pods.editing import Container, PodSpec

COPY = "global-ca-bundle"
KEY = "cabundle.crt"
VOLUME = "cabundle-cert"
NAME_VARIABLE = "CA_BUNDLE_CONFIGMAP_NAME"
PATH_VARIABLE = "CA_BUNDLE_VOLUME_MOUNT_POINT"


def mount(spec: PodSpec, container: Container, context: PodContext) -> None:
    """Mount the CA bundle that the credentials name, or else the cluster's, if there is one."""
    config = context.load_config(pod_config.StorageInitializerConfig)
    name = config.caBundleConfigMapName
    if name and context.namespace != context.reader.settings.config_namespace:
        name = COPY
    name = editing.get_env(container, credentials.CA_CONFIG_MAP) or name
    if not name or editing.find_named(container.get("volumeMounts"), VOLUME):
        return
    path = posixpath.dirname(editing.get_env(container, credentials.CA_FILE))
    path = path or config.caBundleVolumeMountPath
    editing.add_named(container, "env", editing.build_env(NAME_VARIABLE, name))
    editing.add_named(container, "env", editing.build_env(PATH_VARIABLE, path))
    volume = {"name": VOLUME, "configMap": {"name": name}}
    editing.mount(spec, [container], volume, path, read_only=True)


def list_copies(spec: PodSpec, context: PodContext) -> tuple[Raw, ...]:
    """Return the copy that the pod mounts if it is missing or outdated. Raises PodError."""
    volume = editing.find_named(spec.get("volumes"), VOLUME) or {}
    if (volume.get("configMap") or {}).get("name") != COPY:
        return ()
    name = context.load_config(pod_config.StorageInitializerConfig).caBundleConfigMapName
    source = Ref(*CONFIG_MAP, context.reader.settings.config_namespace, name)
    if not name or source.namespace == context.namespace:
        return ()
    bundle = context.reader.config(source.namespace, name, KEY)
    stored = context.fetch(CONFIG_MAP, [COPY])[0]
    if bundle is None and stored is None:
        raise PodError(f"storageInitializer.caBundleConfigMapName: {source} has no key {KEY}")
    if stored is not None and (
        controller_of(stored) or bundle in (None, (stored.get("data") or {}).get(KEY))
    ):
        return ()
    metadata = {"name": COPY, "namespace": context.namespace}
    return ({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {KEY: bundle}},)
