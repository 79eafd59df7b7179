"""Recognize the programs that apply whole repositories or charts."""

import re

FLUX = "kustomize-controller"
HELM_PREFIXES = ("helm", "terraform-provider-helm")
"""Helm's field managers are named after the program that embeds it, such as helm-controller."""
ARGO_CD = "argocd-controller"

_SERVICE_ACCOUNT = re.compile(
    r"system:serviceaccount:.+:(?:.+-)?argocd-(?:application-controller|manager)"
)
"""Argo CD's accounts, which its operator prefixes with the name of the instance.

It sends no field manager with `Replace=true`, and some releases send that of kubectl.
"""


def is_deployer(field_manager: str, user: str) -> bool:
    """Return whether a write comes from Flux, Argo CD or Helm."""
    is_known = field_manager in (FLUX, ARGO_CD) or field_manager.startswith(HELM_PREFIXES)
    return is_known or bool(_SERVICE_ACCOUNT.fullmatch(user))
