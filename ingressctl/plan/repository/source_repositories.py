"""Distinguish this repository from others that its deployers read, which may have the same paths.

The Git remote decides if a deployer names it. Mirrors and forks have other URLs, so otherwise the
evidence is Flux's bootstrap source, and then the number of paths that exist here.

Another URL may be a former name of this repository. Its path is followed too, with a notice, if
that has routing objects here and no other deployer names it.
"""

import os.path
import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, field

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.kinds import ARGO_APPLICATION_SET
from ingressctl.plan.repository import deployers, path_patterns
from ingressctl.plan.repository.deployers import Deployer
from ingressctl.plan.repository.tree import Tree

_MENTION = re.compile(deployers.MENTION.pattern + rb"|source\.toolkit\.fluxcd\.io/v1|GitRepository")
"""Matches the files that `survey` needs."""

_BOOTSTRAP_SOURCE = "GitRepository/flux-system"
_FLUX_SOURCE = re.compile(r"(?:GitRepository|OCIRepository|Bucket|ExternalArtifact)/[^/]*")
_HOST = re.compile(r"^(?:[a-z+]+://[^/]*/|[^/:]*:)")


@dataclass(slots=True)
class Repositories:
    """The repositories that deployers name, each identified by its URL if that is known."""

    urls: dict[str, str] = field(default_factory=dict)
    ignore_rules: dict[str, str] = field(default_factory=dict)
    """The URL and `spec.ignore` of Flux's sources, by ``KIND/NAME``."""
    charts: list[Raw] = field(default_factory=list)
    """Flux's HelmCharts that read a Git repository. A HelmRelease in any file may refer to one."""
    own: str = ""
    own_paths: set[str] = field(default_factory=set)
    is_confirmed: bool = False
    """Whether `own` is this repository for certain."""
    has_remote: bool = False
    is_remote: bool = False
    """Whether `own` is a Git remote, so that its root is that of the Git repository."""

    def identify(self, repository: str) -> str:
        """Return ``owner/name`` for a URL, whatever its protocol, or else a source's name."""
        url = self.urls.get(repository, repository)
        if _FLUX_SOURCE.fullmatch(url):
            return url
        return _HOST.sub("", url.lower()).strip("/").removesuffix(".git")

    def is_other(self, repository: str) -> bool:
        """Return whether a repository is certainly not this one."""
        identity = self.identify(repository)
        is_named = not any(map(_is_opaque, (identity, self.own)))
        return self.is_confirmed and is_named and identity != self.own

    def has(self, deployer: Deployer) -> bool:
        """Return whether a deployer's path, if it exists here, is the one that it means."""
        identity, path = self.identify(deployer.repository), _normalize(deployer.path)
        if not path:  # every repository has a root
            is_doubted = self.has_remote and not self.is_confirmed and not _is_opaque(identity)
            return identity == self.own and not is_doubted
        if identity == self.own:
            return True
        return not (self.is_other(deployer.repository) or path in self.own_paths)

    def may_have(self, deployer: Deployer) -> bool:
        """Return whether another URL may be a former one, since no own deployer has its path."""
        return _normalize(deployer.path) not in ("", *self.own_paths)


def is_mentioned(content: bytes) -> bool:
    """Return whether a file may name a repository, and so is worth parsing."""
    return bool(_MENTION.search(content))


def survey(objects: Iterable[Raw], tree: Tree) -> Repositories:
    """Find this repository among those that the deployers and Flux's sources name."""
    result = Repositories()
    found: list[Deployer] = []
    for obj in objects:
        ref, url = ref_of(obj), get_text(obj, "spec", "url")
        if ref.group_kind == ("source.toolkit.fluxcd.io", "GitRepository") and url:
            result.urls[f"{ref.kind}/{ref.name}"] = url
            result.ignore_rules[f"{ref.kind}/{ref.name}"] = get_text(obj, "spec", "ignore")
        elif ref.group_kind == deployers.HELM_CHART:
            if get_text(obj, "spec", "sourceRef", "kind") == "GitRepository":
                result.charts.append(obj)
                found += deployers.read_chart(obj)
        elif ref.group_kind == ARGO_APPLICATION_SET:
            spec = get_mapping(obj, "spec", "template", "spec")
            found += deployers.read({**obj, "kind": "Application", "spec": spec})
        else:
            found += deployers.read(obj)
    paths: dict[str, set[str]] = defaultdict(set)
    for item in found:
        paths[result.identify(item.repository)].add(_normalize(item.path))
    remotes = set(map(result.identify, tree.list_remotes())) if paths else set()
    bootstrap = result.identify(_BOOTSTRAP_SOURCE)

    def rank(identity: str) -> tuple[bool, bool, int]:
        existing = (path for path in paths[identity] if path and _exists(path, tree))
        return identity in remotes, identity == bootstrap, sum(1 for _ in existing)

    result.own = max(paths, key=rank, default="")
    result.own_paths = paths[result.own]
    result.is_confirmed = result.own in (*remotes, bootstrap)
    result.has_remote, result.is_remote = bool(remotes), result.own in remotes
    return result


def _is_opaque(identity: str) -> bool:
    """Return whether a repository's URL is a parameter or is defined elsewhere."""
    return not identity or "{" in identity or bool(_FLUX_SOURCE.fullmatch(identity))


def _normalize(path: str) -> str:
    normalized = os.path.normpath(path.lstrip("/") or ".")
    return "" if normalized == "." else normalized


def _exists(path: str, tree: Tree) -> bool:
    directory = path_patterns.get_fixed_directory(f"{path}/")
    roots = tree.list_roots() if directory else ()
    return any(tree.list_files(os.path.normpath(os.path.join(root, directory))) for root in roots)
