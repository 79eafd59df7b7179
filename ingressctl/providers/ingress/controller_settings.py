"""Find the settings in an ingress controller's own ConfigMap that may protect all its Ingresses.

Only commands read these ConfigMaps. The controller has no permission for them.
"""

import re
from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.core.access import access_settings, controller_annotations
from ingressctl.core.kinds import CONFIG_MAP, INGRESS_CLASS
from ingressctl.core.snapshot import Reader
from ingressctl.providers.ingress import read

_PREFIX_BY_CHART = {
    "ingress-nginx": "nginx.ingress.kubernetes.io",
    "nginx-ingress": "nginx.org",
    "haproxy-ingress": "haproxy-ingress.github.io",
    "kubernetes-ingress": "haproxy.org",
}
"""The name of each product's Helm chart, and the prefix of the annotations that it reads."""
_NAME, _INSTANCE = "app.kubernetes.io/name", "app.kubernetes.io/instance"
SELECTOR = f"{_NAME} in ({','.join(_PREFIX_BY_CHART)},rke2-ingress-nginx)"
_OTHER_PURPOSES = r".*-(tcp|udp|leader.*|custom-.*headers|mgmt)"


def iter_protections(ingress_class: str, reader: Reader) -> Iterator[tuple[Ref, list[str]]]:
    """Yield each ConfigMap that may configure a class, with its keys that are not harmless."""
    controller = read.find_controller({"spec": {"ingressClassName": ingress_class}}, reader)
    instance = labels_of(reader.get(Ref(*INGRESS_CLASS, "", ingress_class)) or {}).get(_INSTANCE)
    for obj in reader.list(CONFIG_MAP):
        is_other_release = instance and labels_of(obj).get(_INSTANCE, instance) != instance
        if _may_configure(obj, controller) and not is_other_release:
            data = get_mapping(obj, "data")
            effects = {key: access_settings.classify(str(key), str(data[key])) for key in data}
            keys = [key for key in effects if effects[key] != "harmless"]
            if keys:
                yield ref_of(obj), sorted(keys, key=lambda key: effects[key] != "protective")


def _may_configure(obj: Raw, controller: str) -> bool:
    name = ref_of(obj).name
    names = f"{labels_of(obj).get(_NAME, '')} {name}"
    prefixes = (prefix for chart, prefix in _PREFIX_BY_CHART.items() if chart in names)
    is_read = (controller_annotations.is_read_by(f"{prefix}/", controller) for prefix in prefixes)
    return any(result is not False for result in is_read) and not re.fullmatch(
        _OTHER_PURPOSES, name
    )
