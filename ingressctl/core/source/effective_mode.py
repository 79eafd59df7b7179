"""Resolve the deployment mode of a service or graph with the configuration in a snapshot."""

from functools import partial

from ingressctl.api.kserve.config import mode_resolution
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import kserve_keys


def resolve(obj: Raw, reader: Reader) -> str:
    """Return the mode in which the cluster's controller runs an object, or "" if it has none."""
    lacking = reader.settings.controller.lacking
    mode = mode_resolution.resolve(obj, partial(kserve_keys.read, reader), lacking)
    return mode or ("Knative" if reader.is_enabled(Switch.OPTIONAL_DEPLOY_CONFIG) else "")


def read_annotated(obj: Raw, reader: Reader) -> str:
    """Return the annotated mode, or "" if the cluster's controller ignores the annotation."""
    lacking = reader.settings.controller.lacking
    return mode_resolution.read_annotated(obj, partial(kserve_keys.read, reader), lacking)
