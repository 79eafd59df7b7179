"""Find the controllers that manifests install: as Deployments, Helm releases or remote bases."""

import re
from collections.abc import Iterator, Sequence

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.kserve import kserve_controller, releases
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, annotations_of, kind_of, ref_of
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.plan.installation import controllers, kserve_release, setup_detection
from ingressctl.plan.installation.kserve_release import FoundRelease
from ingressctl.plan.installation.setup_detection import Evidence
from ingressctl.plan.manifests import kserve_chart, partial_config
from ingressctl.plan.manifests.helm_releases import Release
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.repository.unrendered import Unrendered

_KSERVE_URL = (
    r"/kserve/kserve(?:\.git)?/(?:"
    r"(?:releases/download|[^\s,]*install)/(?P<folder>[^/]+)/kserve(?:_kubeflow)?\.yaml"
    r"|/?config/(?:default|overlays/kubeflow)/?\?(?:ref|version)=(?P<ref>[\w.-]+))"
)
"""Matches KServe's install manifest or its kustomize base, and captures the version."""


class DeclaredControllers(Record):
    """The controllers that one version of the files installs."""

    kserve: FoundRelease | None = None
    ingressctl: Evidence | None = None


def read(documents: Sequence[Document], installers: Sequence[Unrendered]) -> DeclaredControllers:
    """Return the controllers. ingressctl counts only if exactly one of them routes the services."""
    deployments = [item.obj for item in documents if kind_of(item.obj) == DEPLOYMENT]
    kserve = (
        FoundRelease(version.removeprefix("v"), source)
        if releases.is_version(version)
        else replace(kserve_release.ASSUMED, source=source)
        for version, source in _iter_kserve(documents, deployments, installers)
    )
    ingressctl = list(_iter_ingressctl(deployments, installers))
    return DeclaredControllers(
        min(kserve, key=lambda release: release.is_assumed, default=None),
        ingressctl[0] if len(ingressctl) == 1 else None,
    )


def _iter_kserve(
    documents: Sequence[Document], deployments: Sequence[Raw], installers: Sequence[Unrendered]
) -> Iterator[tuple[str, str]]:
    """Yield the version, which may be unknown, and a description of each installation."""
    for document in documents:
        version = str(annotations_of(document.obj).get(partial_config.ANNOTATION, ""))
        if releases.is_version(version):
            yield version, f"the chart in {document.origin.file}"
    for deployment in filter(kserve_controller.is_running, deployments):
        yield kserve_controller.read_version(deployment), str(ref_of(deployment))
    for item in installers:
        if item.release and kserve_chart.is_kserve(item.release):
            yield kserve_chart.read_version(item.release), f"the chart in {_get_file(item)}"
        elif match := re.search(_KSERVE_URL, item.source):
            yield match["folder"] or match["ref"], f"the remote base in {_get_file(item)}"


def _iter_ingressctl(
    deployments: Sequence[Raw], installers: Sequence[Unrendered]
) -> Iterator[Evidence]:
    for deployment in filter(controllers.is_controller, deployments):
        if evidence := _describe(deployment):
            yield evidence
    for item in installers:
        if item.release is None or item.release.chart_name != "ingressctl":
            continue
        if evidence := _describe(build_deployment(item.release)):
            # Values that cannot be read may set any flag.
            controller = None if item.release.unknown else evidence.controller
            yield replace(evidence, source=f"the chart in {_get_file(item)}", controller=controller)


def _describe(deployment: Raw) -> Evidence | None:
    controller = controllers.parse(deployment)
    if setup_detection.routes_services(controller) or setup_detection.steers_revisions(controller):
        return setup_detection.describe_controller(controller)
    return None


def build_deployment(release: Release) -> Raw:
    """Return the Deployment of ingressctl's chart, with only the flags that select a platform."""
    values = release.values
    classes = get_list(get_mapping(values, "knative"), "ingressClasses")
    args = [
        "run",
        f"--write={','.join(map(str, get_list(values, 'write')))}",
        f"--beside={values.get('beside', 'kserve') or ''}",
        f"--provider={get_text(values, 'provider')}",
        f"--compat={get_text(values, 'compat')}",
        f"--knative-ingress-class={','.join(map(str, classes))}",
        *get_list(values, "extraArgs"),
    ]
    if values.get("dryRun"):
        args.append("--dry-run")
    if get_mapping(values, "massChangeGuard").get("enabled") is False:
        args.append("--no-mass-change-guard")
    if get_mapping(values, "gateway", "secondHop").get("enabled"):
        args.append("--second-hop")
        args += ["--gateway-sidecar"] if get_text(values, "mesh", "mode") == "sidecar" else []
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "ingressctl", "namespace": release.namespace},
        "spec": {"template": {"spec": {"containers": [{"args": args}]}}},
    }


def _get_file(installer: Unrendered) -> str:
    return installer.parts["settings"].origin.file
