"""Recognize the programs that apply whole repositories or charts."""

import re

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.refs import Raw

FLUX = "kustomize-controller"
HELM_PREFIXES = ("helm", "terraform-provider-helm")
"""Helm's field managers are named after the program that embeds it, such as helm-controller."""
ARGO_CD = "argocd-controller"
_ARGO_CD_PROGRAM = "argocd-application-controller"
"""The field manager that the API server records with `Replace=true`, where Argo CD sends none."""

_SERVICE_ACCOUNT = re.compile(
    r"system:serviceaccount:.+:(?:.+-)?argocd-(?:application-controller|manager)"
)
"""Argo CD's accounts, which its operator prefixes with the name of the instance.

Some releases of Argo CD send the field manager of kubectl.
"""


def is_deployer(field_manager: str, user: str) -> bool:
    """Return whether a write comes from Flux, Argo CD or Helm."""
    return (
        field_manager in (FLUX, ARGO_CD, _ARGO_CD_PROGRAM)
        or field_manager.startswith(HELM_PREFIXES)
        or bool(_SERVICE_ACCOUNT.fullmatch(user))
    )


def infer_field_manager(obj: Raw, old: Raw | None) -> str:
    """Return the field manager of a write that names none, or "".

    The API server takes it from the User-Agent, and stamps its entry before it calls a webhook.
    """
    stamped = _list_stamps(obj) - _list_stamps(old)
    return stamped.pop()[0] if len(stamped) == 1 else ""


def _list_stamps(obj: Raw | None) -> set[tuple[str, str]]:
    entries = list_items(get_mapping(obj, "metadata"), "managedFields")
    return {(get_text(entry, "manager"), get_text(entry, "time")) for entry in entries}
