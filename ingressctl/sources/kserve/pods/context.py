"""The inputs shared by all steps that complete a pod."""

import base64
from collections.abc import Iterable, Mapping

from ingressctl.api.kserve.config import pod_config
from ingressctl.api.kserve.config.configmaps import ConfigModel
from ingressctl.api.records import Record
from ingressctl.api.refs import Kind, Raw, Ref
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.pod_mutation import Fetched
from ingressctl.sources.kserve.common import configuration


class PodError(ValueError):
    """The pod cannot be completed. The message never contains data from a Secret."""


class NotFetchedError(Exception):
    """The step needs objects that have not been fetched yet."""

    def __init__(self, refs: tuple[Ref, ...]) -> None:
        super().__init__(refs)
        self.refs = refs


class PodContext(Record):
    """The pod's namespace and annotations, and access to the objects that it depends on.

    `fetched` is None while building a pod template, because a reconcile cannot read Secrets.
    """

    namespace: str
    annotations: Mapping[str, str]
    reader: Reader
    fetched: Fetched | None = None

    def load_config[C: ConfigModel](self, model: type[C]) -> C:
        """Return a key of inferenceservice-config. Raises ConfigError."""
        config: C = pod_config.parse(model, self.read_config(pod_config.KEYS[model]))
        return config

    def read_config(self, key: str) -> str | None:
        """Return the text of a key of inferenceservice-config, or None."""
        return self.reader.config(self.reader.settings.config_namespace, configuration.NAME, key)

    def fetch(self, kind: Kind, names: Iterable[str]) -> list[Raw | None]:
        """Return objects from the pod's namespace. Raises NotFetchedError."""
        refs = [Ref(*kind, self.namespace, name) for name in names]
        fetched = self.fetched or {}
        if missing := tuple(dict.fromkeys(ref for ref in refs if ref not in fetched)):
            raise NotFetchedError(missing)
        return [fetched[ref] for ref in refs]


def decode_secret(secret: Raw) -> dict[str, str]:
    """Return a Secret's data as text."""
    return {
        key: base64.b64decode(value or "").decode(errors="replace")
        for key, value in (secret.get("data") or {}).items()
    }
