"""Read one key of KServe's ConfigMap, inferenceservice-config, without parsing it."""

import json
from functools import cache

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX
from ingressctl.api.refs import Kind, Raw, Ref, controller_ref, ref_of, uid_of
from ingressctl.core.kinds import CONFIG_MAP, HTTP_ROUTE, INGRESS
from ingressctl.core.snapshot import Reader


def read(reader: Reader, key: str) -> str | None:
    """Return a key's value, or KServe's default if the whole ConfigMap is missing."""
    namespace = reader.settings.config_namespace
    text = reader.config(namespace, configmaps.NAME, key)
    if text is not None or reader.exists(Ref(*CONFIG_MAP, namespace, configmaps.NAME)):
        return text
    if key == "ingress" and CONFIG_MAP in reader.settings.forbidden:
        return reader.derived("inferred-ingress", _infer_ingress)
    return _get_default(key)


def _infer_ingress(reader: Reader) -> str | None:
    """Return the `ingress` key that the stored routes suggest, for a user who may not read it.

    KServe's default selects an Ingress, which cannot split traffic. That is assumed only on
    evidence, because every canary would be reported as getting none.
    """
    routes = _list_stored(HTTP_ROUTE, reader)
    if HTTP_ROUTE in reader.settings.absent or (not routes and _list_stored(INGRESS, reader)):
        return _get_default("ingress")
    values = {**configmaps.KSERVE_DEFAULTS["ingress"], "enableGatewayApi": True}
    for route in routes[:1]:
        for parent in list_items(route.get("spec"), "parentRefs")[:1]:
            namespace = parent.get("namespace") or ref_of(route).namespace
            values["kserveIngressGateway"] = f"{namespace}/{parent.get('name')}"
    return json.dumps(values)


def _list_stored(kind: Kind, reader: Reader) -> list[Raw]:
    """Return the routes that a controller has written for services, except those of aliases."""
    return [
        obj
        for obj in reader.list(kind)
        if uid_of(obj) and not ref_of(obj).name.endswith(ALIAS_SUFFIX)
        if (owner := controller_ref(obj)) and owner.group_kind == inferenceservices.KIND
    ]


@cache
def _get_default(key: str) -> str | None:
    values = configmaps.KSERVE_DEFAULTS.get(key)
    return None if values is None else json.dumps(values)
