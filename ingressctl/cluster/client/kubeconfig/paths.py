"""Locate kubeconfig files. Offline commands import this module, so keep its imports cheap."""

import os

DEFAULT_KUBECONFIG = "~/.kube/config"


def list_search_paths(explicit: str = "") -> list[str]:
    """Return the files to load, highest precedence first. They need not exist."""
    if explicit and os.path.exists(explicit):
        return [explicit]
    paths = explicit or os.environ.get("KUBECONFIG") or DEFAULT_KUBECONFIG
    return [os.path.expanduser(path) for path in dict.fromkeys(paths.split(os.pathsep)) if path]
