"""Find out which release of Knative Serving runs, and which feature flags it does not have yet."""

from collections.abc import Mapping

from ingressctl.api.knative import releases, serving_config, upstream
from ingressctl.api.knative.releases import Version
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot


def get_controller_ref(settings: Settings) -> Ref:
    """Return the Deployment of Knative's controller."""
    return Ref(*DEPLOYMENT, settings.knative_namespace, releases.CONTROLLER)


def find(objects: Reader | Snapshot, settings: Settings) -> Version | None:
    """Return the version, or None if it is unknown or a take-over has stopped the controller."""
    deployment = objects.get(get_controller_ref(settings))
    return releases.read_version(deployment) if deployment else None


def drop_later_flags(data: Mapping[str, str], version: Version | None) -> Mapping[str, str]:
    """Return the data of config-features without the flags that only later releases read."""
    if version is None:
        return data
    own, newest = (
        upstream.load_settings(release).config[serving_config.FEATURES]
        for release in (releases.find_nearest(version), releases.NEWEST)
    )
    return {key: value for key, value in data.items() if key in own or key not in newest}
