"""Read the objects that deploy a path of a repository: Kustomization, HelmRelease, Application.

Every setting is applied, is known to leave the objects alone, or keeps a change from being checked.

These settings keep the following from being checked, if it may affect a model:

- Any other field of a deployer or HelmRelease, such as a plugin, or the `selector` of a generator
  that is nested or reads clusters: every change to the path or chart. Its objects are left out,
  with a notice.
- A variable of Argo CD other than the Application's name, namespace, project and source; values
  from another repository; `upgrade.preserveValues`; a `targetPath` that competes with another
  value: every change to the path or chart.
- `lookup`, or a computed capability test, in a template that may write a routing object: every
  change to the chart.
- A test for a named API, for the Kubernetes version or for an upgrade: a change to an object that
  depends on the answer. Helm renders the chart for each answer.
- `targetRevision`, `tagPrefix`, `managedNamespaceMetadata`, `storageNamespace`, another generator,
  a Secret with variables or values, another path's patch of such a ConfigMap, or a hook annotation:
  an edit of that setting.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import lru_cache
from typing import TYPE_CHECKING, Any

import msgspec

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import ARGO_APPLICATION, FLUX_HELM_RELEASE, FLUX_KUSTOMIZATION
from ingressctl.plan.manifests import helm_releases, ignored_fields, values
from ingressctl.plan.repository import deployer_fields

if TYPE_CHECKING:
    from ingressctl.plan.repository import argo_sources
else:
    argo_sources = DeferredModule("ingressctl.plan.repository.argo_sources")

MENTION = re.compile(rb"kustomize\.toolkit\.fluxcd\.io/v1|kind[\"']?: *[\"']?Application(?:Set)?\b")
HELM_CHART = ("source.toolkit.fluxcd.io", "HelmChart")
IN_CLUSTER = "in-cluster"
UNRESOLVED = "{{"
"""Starts a parameter of an ApplicationSet whose value is unknown."""

_SUBSTITUTE_KEY = "kustomize.toolkit.fluxcd.io/substitute"
_SHARED_FIELDS = ("namePrefix", "nameSuffix", "patches")
_CHART_FIELD = re.compile(rb"""\bchart["']?: *["']?([\w./$-][^\s"',]*)""")
_IMAGE = re.compile(r"(?:([^=]+)=)?([^@]+?)(?::([^:/@]+))?(?:@(.+))?")


class Variables(Record):
    """Flux's postBuild. `sources` has the kind and name of the objects with more variables."""

    inline: Mapping[str, str]
    sources: tuple[tuple[str, str], ...]
    is_always_applied: bool


class Deployer(Record):
    """A path, and the changes that a controller makes to the manifests in it."""

    name: str
    repository: str
    """Argo CD's URL, or ``KIND/NAME`` of Flux's source."""
    path: str
    overlay: Mapping[str, Any] = msgspec.field(default_factory=dict)
    """The fields that the controller writes into the path's kustomization."""
    components: tuple[str, ...] = ()
    skips_missing_components: bool = False
    default_namespace: str = ""
    cluster: str = ""
    """The destination, or "" for the cluster that has the deployer."""
    metadata: Raw = msgspec.field(default_factory=dict)
    """The labels and annotations that Flux adds to every object."""
    ignore_rules: tuple[Raw, ...] = ()
    """The fields that it does not update, in the form of Flux's `spec.ignore`."""
    variables: Variables | None = None
    argo_source: Raw | None = None
    argo_environment: Mapping[str, str] = msgspec.field(default_factory=dict)
    helm_release: Raw | None = None
    unsupported: Mapping[str, Any] = msgspec.field(default_factory=dict)
    """The settings that make the objects unknown, with their values."""
    unresolved: tuple[str, ...] = ()
    """The variables and files that the build lacks, so that no change of it is checked."""
    unread: Mapping[str, Any] = msgspec.field(default_factory=dict)
    """The settings that the build does not need. Only an edit of them is not checked."""


@lru_cache(maxsize=8192)
def is_mentioned(data: bytes) -> bool:
    """Return whether a file may contain a Kustomization, an Application or an ApplicationSet."""
    return bool(MENTION.search(data))


@lru_cache(maxsize=8192)
def list_chart_paths(data: bytes) -> list[str]:
    """Return the paths that the HelmReleases in a file may take from a Git repository."""
    found = _CHART_FIELD.findall(data) if b"GitRepository" in data else ()
    return [path.decode(errors="replace") for path in found]


def read(obj: Raw) -> Iterator[Deployer]:
    """Yield what an object deploys, other than charts from a registry."""
    ref, spec = ref_of(obj), get_mapping(obj, "spec")
    if ref.group_kind == FLUX_KUSTOMIZATION:
        yield _read_flux(get_text(obj, "metadata", "name"), spec)
    elif ref.group_kind == FLUX_HELM_RELEASE:
        yield from _read_helm_release(obj, spec)
    elif ref.group_kind == ARGO_APPLICATION:
        for source in list_sources(obj):
            if source.get("path") and not source.get("chart"):
                yield _read_application(obj, source)


def list_sources(application: Raw) -> list[Raw]:
    """Return the sources of an Application."""
    spec = get_mapping(application, "spec")
    single = get_mapping(spec, "sourceHydrator", "drySource") or spec.get("source")
    return [get_mapping(source) for source in get_list(spec, "sources") or [single]]


def list_releases(
    application: Raw, read: helm_releases.PatternReader
) -> Iterator[helm_releases.Release]:
    """Yield the charts of an Application. `read` takes a path from the root of the repository."""
    namespace = get_text(application, "spec", "destination", "namespace")
    known = "" if UNRESOLVED in namespace else namespace
    for written in list_sources(application):
        environment = argo_sources.build_environment(application, written)
        source, _ = argo_sources.substitute(argo_sources.drop_defaults(written), environment)
        if release := helm_releases.read_source(source, known, read):
            release.settings |= deployer_fields.find_unknown(source, deployer_fields.ARGO_SOURCE)
            release.settings |= _describe_value_sources(application)
            yield release


def get_revision(source: Raw | None) -> str:
    """Return the Git revision that a source of an Application selects."""
    return get_text(source, "tagPrefix") + get_text(source, "targetRevision")


def get_cluster(application: Raw) -> str:
    """Return the name or the host of an Application's destination, or "" if it is unknown."""
    destination = get_mapping(application, "spec", "destination")
    text = get_text(destination, "name") or get_text(destination, "server")
    name = text.rpartition("://")[2].rstrip("/").removesuffix(":443").replace("/", "-")
    if name in ("kubernetes.default.svc", "kubernetes.default.svc.cluster.local"):
        return IN_CLUSTER
    return "" if UNRESOLVED in name else name


def override(deployer: Deployer, overrides: Raw) -> Deployer:
    """Apply an ``.argocd-source.yaml``."""
    overrides, unknown = argo_sources.substitute(overrides, deployer.argo_environment)
    deployer = replace(deployer, unresolved=(*deployer.unresolved, *unknown))
    return _apply_source(deployer, values.merge(deployer.argo_source, overrides))


def resolve_chart_reference(release: Raw, charts: Iterable[Raw]) -> Raw:
    """Return a HelmRelease with the HelmChart that its `chartRef` names written into it.

    The first of the `charts` that fits is used. One without a namespace may get any.
    """
    spec = get_mapping(release, "spec")
    if get_text(spec, "chartRef", "kind") != "HelmChart":
        return release
    namespace = get_text(spec, "chartRef", "namespace") or ref_of(release).namespace
    name = get_text(spec, "chartRef", "name")
    for obj in charts:
        ref = ref_of(obj)
        is_in_namespace = not namespace or ref.namespace in ("", namespace)
        if ref.group_kind == HELM_CHART and ref.name == name and is_in_namespace:
            return {**release, "spec": {**spec, "chart": {"spec": obj.get("spec")}}}
    return release


def read_chart(chart: Raw) -> Iterator[Deployer]:
    """Yield the path that a HelmChart reads, as if a release with default settings used it."""
    return _read_helm_release(chart, {"chart": {"spec": chart.get("spec")}})


def is_substituted(obj: Raw) -> bool:
    """Return False if an object opts out of Flux's variables, with a label or an annotation."""
    return all(
        get_text(obj, "metadata", key, _SUBSTITUTE_KEY) != "disabled"
        for key in ("labels", "annotations")
    )


def _read_flux(name: str, spec: Raw) -> Deployer:
    overlay = {key: spec.get(key) for key in (*_SHARED_FIELDS, "images")}
    overlay["namespace"] = spec.get("targetNamespace")
    post_build = get_mapping(spec, "postBuild")
    inline = get_mapping(post_build, "substitute")
    variables = Variables(
        {key: get_text(inline, key) for key in inline},
        tuple(
            (get_text(item, "kind"), get_text(item, "name"))
            for item in get_list(post_build, "substituteFrom")
        ),
        post_build.get("substituteStrategy") == "Always",
    )
    kind = get_text(spec, "sourceRef", "kind") or "GitRepository"
    return Deployer(
        name,
        f"{kind}/{get_text(spec, 'sourceRef', 'name')}",
        get_text(spec, "path") or ".",
        {key: value for key, value in overlay.items() if value},
        tuple(map(str, get_list(spec, "components"))),
        spec.get("ignoreMissingComponents") is True,
        cluster=_get_flux_cluster(spec),
        metadata=get_mapping(spec, "commonMetadata"),
        ignore_rules=tuple(list_items(spec, "ignore")),
        variables=variables if post_build else None,
        unsupported=deployer_fields.find_unknown(spec, deployer_fields.FLUX_KUSTOMIZATION),
    )


def _read_helm_release(obj: Raw, spec: Raw) -> Iterator[Deployer]:
    template = get_mapping(spec, "chart", "spec")
    preserves_values = get_mapping(spec, "upgrade").get("preserveValues") is True
    if get_text(template, "sourceRef", "kind") == "GitRepository":
        yield Deployer(
            get_text(obj, "metadata", "name"),
            f"GitRepository/{get_text(template, 'sourceRef', 'name')}",
            get_text(template, "chart") or ".",
            default_namespace=get_text(spec, "targetNamespace") or ref_of(obj).namespace,
            cluster=_get_flux_cluster(spec),
            metadata=get_mapping(spec, "commonMetadata"),
            helm_release=obj,
            unsupported=deployer_fields.find_unknown(spec, deployer_fields.HELM_RELEASE),
            unresolved=("upgrade.preserveValues",) if preserves_values else (),
            # Flux uninstalls a release whose storage moves.
            unread={"storageNamespace": spec.get("storageNamespace")},
        )


def _read_application(application: Raw, written: Raw) -> Deployer:
    spec = get_mapping(application, "spec")
    environment = argo_sources.build_environment(application, written)
    source, unknown = argo_sources.substitute(argo_sources.drop_defaults(written), environment)
    namespace_metadata = get_mapping(spec, "syncPolicy", "managedNamespaceMetadata")
    deployer = Deployer(
        get_text(application, "metadata", "name"),
        get_text(source, "repoURL"),
        get_text(source, "path"),
        default_namespace=get_text(spec, "destination", "namespace"),
        cluster=get_cluster(application),
        argo_environment=environment,
        ignore_rules=tuple(ignored_fields.read_argo_rules(spec)),
        unsupported=deployer_fields.find_unknown(spec, deployer_fields.APPLICATION),
        unresolved=(*unknown, *argo_sources.iter_foreign_files(source, list_sources(application))),
        unread={
            "managedNamespaceMetadata": namespace_metadata,
            "syncSource": get_mapping(spec, "sourceHydrator", "syncSource"),
            **_describe_value_sources(application),
        },
    )
    return _apply_source(deployer, source)


def _describe_value_sources(application: Raw) -> dict[str, Any]:
    """Return the repository and the revision of each source that supplies values files."""
    return {
        f"the source ${source['ref']}": [source.get("repoURL"), get_revision(source)]
        for source in list_sources(application)
        if source.get("ref")
    }


def _get_flux_cluster(spec: Raw) -> str:
    remote = get_mapping(spec, "kubeConfig")
    return get_text(remote, "secretRef", "name") or get_text(remote, "configMapRef", "name")


def _apply_source(deployer: Deployer, source: Raw) -> Deployer:
    kustomize = get_mapping(source, "kustomize")
    fields = (*_SHARED_FIELDS, "namespace", "commonLabels", "commonAnnotations")
    overlay = {key: kustomize.get(key) for key in fields}
    overlay["images"] = list(_parse_images(get_list(kustomize, "images")))
    if kustomize.get("labelWithoutSelector") and (labels := overlay.pop("commonLabels")):
        in_templates = kustomize.get("labelIncludeTemplates") is True
        overlay["labels"] = [{"pairs": labels, "includeTemplates": in_templates}]
    unsupported = deployer_fields.find_unknown(source, deployer_fields.ARGO_SOURCE)
    if "plugin" in source:  # even without settings, Argo CD then looks for a plugin
        unsupported["plugin"] = source["plugin"]
    replicas = get_list(kustomize, "replicas")
    unread = {
        "kustomize.apiVersions": kustomize.get("apiVersions"),
        "kustomize.kubeVersion": kustomize.get("kubeVersion"),
        "kustomize.replicas": [entry for entry in replicas if get_text(entry, "count") == "0"],
    }
    return replace(
        deployer,
        overlay={key: value for key, value in overlay.items() if value},
        components=tuple(map(str, get_list(kustomize, "components"))),
        skips_missing_components=kustomize.get("ignoreMissingComponents") is True,
        argo_source=source,
        unsupported={**deployer.unsupported, **unsupported},
        unread={**deployer.unread, **unread},
    )


def _parse_images(entries: Iterable[Any]) -> Iterator[dict[str, str]]:
    """Parse ``[OLD=]NAME[:TAG][@DIGEST]``."""
    for entry in entries:
        if found := _IMAGE.fullmatch(str(entry)):
            old, name, tag, digest = found.groups()
            image = {"name": old or name, "newName": old and name, "newTag": tag, "digest": digest}
            yield {key: text for key, text in image.items() if text}
