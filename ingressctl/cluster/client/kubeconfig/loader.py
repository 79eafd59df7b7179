"""Merge kubeconfig files and select a cluster and a user, as client-go's clientcmd does."""

import os
from collections.abc import Sequence
from pathlib import Path

from kubernetes.aio.config import incluster_config

from ingressctl.api.records import Record
from ingressctl.cluster.client.kubeconfig.errors import KubeconfigError
from ingressctl.cluster.client.kubeconfig.files import read_kubeconfig
from ingressctl.cluster.client.kubeconfig.paths import list_search_paths
from ingressctl.cluster.client.kubeconfig.schema import (
    Cluster,
    Context,
    Kubeconfig,
    NamedEntry,
    NamedUser,
    User,
)


class ResolvedContext(Record):
    """The selected cluster and user. `source` says where they are defined, for messages."""

    cluster: Cluster
    user: User
    namespace: str
    source: str
    name: str = ""


def load_context(
    kubeconfig: str = "", context: str = "", cluster: str = "", user: str = ""
) -> ResolvedContext:
    """Resolve kubectl's flags of the same names. Raises KubeconfigError."""
    paths = list_search_paths(kubeconfig)
    source = f"kubeconfig {os.pathsep.join(paths)}"
    files = [config for path in paths if (config := read_kubeconfig(path))]
    if not files and (kubeconfig or not is_in_cluster()):
        raise KubeconfigError(f"no kubeconfig found at {os.pathsep.join(paths)}")
    config = _merge(files)
    name = context or config.current_context
    if not (name or cluster or user) and is_in_cluster():
        return _load_in_cluster()
    if not (name or cluster):
        problem = "has no current context: choose one with --context"
        raise KubeconfigError(f"{source} {'is empty' if config == Kubeconfig() else problem}")
    selected = _find(config.contexts, "context", name, source).context if name else Context()
    server = _find(config.clusters, "cluster", cluster or selected.cluster, source)
    # kubectl connects anonymously if the context, unlike --user, names an undefined user.
    users = config.users if user else (*config.users, NamedUser(selected.user, server.source))
    account = _find(users, "user", user or selected.user, source)
    user_source = "" if account.source == server.source else f" from {account.source}"
    return ResolvedContext(
        server.cluster,
        account.user,
        selected.namespace or _read_pod_namespace(),
        f"kubeconfig {server.source} (cluster {server.name!r}, user {account.name!r}{user_source})",
        name,
    )


def _merge(files: Sequence[Kubeconfig]) -> Kubeconfig:
    """Concatenate the files. The first entry of a name wins as a whole; fields never mix."""
    return Kubeconfig(
        current_context=next((file.current_context for file in files if file.current_context), ""),
        clusters=tuple(entry for file in files for entry in file.clusters),
        users=tuple(entry for file in files for entry in file.users),
        contexts=tuple(entry for file in files for entry in file.contexts),
    )


def _find[Entry: NamedEntry](entries: Sequence[Entry], kind: str, name: str, source: str) -> Entry:
    for entry in entries:
        if entry.name == name:
            return entry
    raise KubeconfigError(
        f"{source}: {kind} {name!r} does not exist; see `kubectl config get-{kind}s`"
    )


def is_in_cluster() -> bool:
    """Return whether this process runs in a pod with a service account."""
    return bool(
        os.environ.get(incluster_config.SERVICE_HOST_ENV_NAME)
        and os.environ.get(incluster_config.SERVICE_PORT_ENV_NAME)
        and os.path.isfile(incluster_config.SERVICE_TOKEN_FILENAME)
    )


def _load_in_cluster() -> ResolvedContext:
    host = os.environ[incluster_config.SERVICE_HOST_ENV_NAME]
    port = os.environ[incluster_config.SERVICE_PORT_ENV_NAME]
    cluster = Cluster(
        server=f"https://[{host}]:{port}" if ":" in host else f"https://{host}:{port}",
        certificate_authority=incluster_config.SERVICE_CERT_FILENAME,
    )
    user = User(token_file=incluster_config.SERVICE_TOKEN_FILENAME)
    return ResolvedContext(cluster, user, _read_pod_namespace(), "in-cluster configuration")


def _read_pod_namespace() -> str:
    if not is_in_cluster():
        return ""
    file = Path(incluster_config.SERVICE_TOKEN_FILENAME).with_name("namespace")
    try:
        return os.environ.get("POD_NAMESPACE") or file.read_text().strip()
    except OSError:
        return ""
