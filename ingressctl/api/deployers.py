"""Recognize the programs that apply whole repositories or charts."""

FLUX = "kustomize-controller"
HELM_PREFIXES = ("helm", "terraform-provider-helm")
"""Helm's field managers are named after the program that embeds it, such as helm-controller."""
ARGO_CD = "argocd-controller"

_SERVICE_ACCOUNTS = (":argocd-application-controller", ":argocd-manager")
"""With client-side apply, some releases of Argo CD send kubectl's field manager."""


def is_deployer(field_manager: str, user: str) -> bool:
    """Return whether a write comes from Flux, Argo CD or Helm."""
    is_known = field_manager in (FLUX, ARGO_CD) or field_manager.startswith(HELM_PREFIXES)
    return is_known or user.endswith(_SERVICE_ACCOUNTS)
