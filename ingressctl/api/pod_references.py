"""Find the ConfigMaps and Secrets that the pods of a spec read."""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_text, list_items
from ingressctl.api.kinds import CONFIG_MAP, SECRET
from ingressctl.api.refs import Kind

_KINDS_BY_FIELD = {
    **dict.fromkeys(("configMap", "configMapRef", "configMapKeyRef"), CONFIG_MAP),
    **dict.fromkeys(("secret", "secretRef", "secretKeyRef"), SECRET),
}
"""The fields of volumes, `envFrom` and `env` that name such an object."""


class PodReference(NamedTuple):
    """A pod's reference to an object in its namespace. Without `keys`, it reads all of them."""

    kind: Kind
    name: str
    keys: frozenset[str]


def find(spec: object) -> Iterator[PodReference]:
    """Yield the references at any depth of a spec, or of a list of specs."""
    if isinstance(spec, list | tuple):
        for item in spec:
            yield from find(item)
    elif isinstance(spec, Mapping):
        for field, item in spec.items():
            name = get_text(item, "name") or get_text(item, "secretName")
            if name and field in _KINDS_BY_FIELD:
                keys = (get_text(part, "key") for part in (item, *list_items(item, "items")))
                yield PodReference(_KINDS_BY_FIELD[field], name, frozenset(filter(None, keys)))
            else:
                yield from find(item)
