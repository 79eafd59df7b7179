"""Find what a chart asks about the cluster, which the repository cannot answer.

A question with few answers, such as whether an API is installed, yields variants for Helm to
render. The objects that differ between them are unknown. Any other question, such as `lookup`,
leaves all of its template unknown.
"""

import io
import re
import zlib
from collections.abc import Iterator
from contextlib import suppress
from functools import cache, lru_cache
from typing import NamedTuple

from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.repository.charts import MAX_BYTES, Chart
from ingressctl.reconcile.resources import kinds

MAX_TESTED_APIS = 8
"""Each costs a run of Helm. If a chart's routes depend on more, no change of it is checked."""

_KUBERNETES_VERSIONS = ("1.25.0", "1.99.0")
"""An old release, and one beyond any that a chart compares with."""
_BUILT_IN_GROUPS = ("", "apps", "autoscaling", "discovery.k8s.io", "networking.k8s.io", "policy")
_ROUTING_GROUP = re.compile(r".*\.(?:kserve\.io|knative\.dev|istio\.io|networking\.k8s\.io)")
"""Matches ``serving.kserve.io`` and ``gateway.networking.k8s.io``."""
_API_TEST = re.compile(rb'\.Capabilities\.APIVersions\.Has +"([\w./-]+)"')
_OPEN_QUESTION = re.compile(
    rb"\{\{[^{}]*?(?<![\w.$\"])(lookup|getHostByName) +[\"$.(]"
    rb'|(\.Release\.Revision|\.Capabilities(?!\.KubeVersion|\.APIVersions\.Has +"[\w./-]+"))\b'
)
_DEFINITION = re.compile(rb'\{\{-?\s*define +"([^"]+)"')
_INCLUSION = re.compile(rb'\b(?:include|template) +"([^"]+)"')
_FIXED_KIND = re.compile(rb"(?m)^kind: *[\"']?\w")
_BACKEND_KIND = re.compile(rb"(?m)^kind: *[\"']?(?:Service|\w*Policy)\b")


class Variant(NamedTuple):
    """Another cluster than the assumed one. `question` is what the chart asks about it."""

    question: str
    api_versions: frozenset[str]
    options: tuple[str, ...] = ()


@cache
def list_assumed_apis() -> frozenset[str]:
    """Return Kubernetes' own APIs and those for routing, which charts often test before use."""
    names = set()
    for resource in kinds.RESOURCES:
        if resource.group in _BUILT_IN_GROUPS or _ROUTING_GROUP.fullmatch(resource.group):
            for version in resource.versions:
                api_version = f"{resource.group}/{version}".lstrip("/")
                names |= {api_version, f"{api_version}/{resource.kind}"}
    return frozenset(names)


def iter_variants(chart: Chart) -> Iterator[Variant]:
    """Yield the clusters for which the chart may render other routing objects."""
    text, assumed = _join_routing_templates(chart), list_assumed_apis()
    tested = _list_tested_apis(text)[:MAX_TESTED_APIS]
    for name in tested:
        yield Variant(f"the test for the API {name}", assumed ^ {name})
    if len(tested) > 1:
        yield Variant("the tests for APIs", assumed.symmetric_difference(tested))
    has_version = any(option.startswith("--kube-version") for option in chart.options)
    if b".KubeVersion" in text and not has_version:
        for version in _KUBERNETES_VERSIONS:
            yield Variant(".Capabilities.KubeVersion", assumed, (f"--kube-version={version}",))
    if found := re.search(rb"\.Release\.Is(?:Install|Upgrade)", text):
        yield Variant(found[0].decode(), assumed, ("--is-upgrade",))


def list_open_questions(chart: Chart) -> list[str]:
    """Return the questions that may decide a routing object, and that no variant answers."""
    text = _join_routing_templates(chart)
    questions = {(found[1] or found[2]).decode() for found in _OPEN_QUESTION.finditer(text)}
    if len(_list_tested_apis(text)) > MAX_TESTED_APIS:
        questions.add(".Capabilities")
    return sorted(questions)


def _list_tested_apis(text: bytes) -> list[str]:
    """Return the APIs that a text tests for, except those that every cluster has."""
    names = {name.decode() for name in _API_TEST.findall(text)}
    certain = {name for name in list_assumed_apis() if not _ROUTING_GROUP.match(name)}
    return sorted(names - certain)


def _join_routing_templates(chart: Chart) -> bytes:
    """Return the templates that may write routing objects, with all that they can include."""
    # Split the named templates from the files that write objects.
    definitions: dict[bytes, bytes] = {}
    pending = [chart.files.get("values.yaml", b""), *chart.values]  # `tpl` can run them
    for name, data in _iter_templates(chart):
        _, *parts = _DEFINITION.split(data)
        for defined, body in zip(parts[::2], parts[1::2], strict=True):
            definitions[defined] = definitions.get(defined, b"") + body
        if "/_" not in name and _may_write_routing(data):
            pending.append(data)
    # Follow the inclusions. Each definition is taken once.
    texts = []
    while pending:
        texts.append(pending.pop())
        included = _INCLUSION.findall(texts[-1])
        pending += [definitions.pop(defined) for defined in included if defined in definitions]
    return b"\n".join(texts)


def _may_write_routing(template: bytes) -> bool:
    if not _FIXED_KIND.search(template):
        return True
    return folder_filter.mentions_routing(template) or bool(_BACKEND_KIND.search(template))


def _iter_templates(chart: Chart) -> Iterator[tuple[str, bytes]]:
    for path, content in chart.files.items():
        files = _unpack(content) if path.endswith(".tgz") else [(path, content)]
        for name, data in files:
            if "templates/" in name and not name.endswith("NOTES.txt"):
                yield name, data


@lru_cache(maxsize=16)
def _unpack(archive: bytes) -> list[tuple[str, bytes]]:
    """Return the files of a vendored dependency. Helm reports one that is damaged."""
    import tarfile  # noqa: PLC0415 - few inputs need it

    files = []
    with (
        suppress(tarfile.TarError, EOFError, OSError, zlib.error),
        tarfile.open(fileobj=io.BytesIO(archive)) as members,
    ):
        for member in members:
            if member.offset_data + member.size > MAX_BYTES:
                break
            if member.isfile() and (file := members.extractfile(member)):
                files.append((member.name, file.read()))
    return files
