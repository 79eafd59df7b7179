"""Keep the pod templates that another controller wrote, until an edit changes the pods anyway.

KServe's releases and earlier releases of ingressctl build slightly different templates from the
same spec; see `pod_formats`. Rewriting them at a take-over or an upgrade would restart every
such model. So if a stored template is not the desired one, the service's components are built again
in each former format. If one of them gives the stored template, that one stays the desired one.

A match alone does not show that the spec is unchanged: a format without tracing also matches after
the user has turned tracing on. Therefore formats are tried only in a service's first reconcile,
which then writes `ANNOTATION` to the status, even if it is empty. For each kept template, that has
the format and a hash of the template that ingressctl would have written. Any edit that changes the
hash ends the exception. Only the format of `--compat kserve` is also tried later, because a user
may leave that mode at any time, and that format leaves out no field of the spec.

A template is not kept if its pods failed to become ready and ingressctl would probe another port. A
switch that changes what a pod loads, such as `mount-claim-subpath`, also applies at once.
"""

from collections.abc import Callable

import msgspec

from ingressctl.api.formats.digests import hash_value
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, kind_of, ref_of, uid_of
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.results.outcome import Finding
from ingressctl.core.status import route_status, workload_progress
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.inferenceservice import pod_formats
from ingressctl.sources.kserve.inferenceservice.phase_result import ComponentsResult
from ingressctl.sources.kserve.inferenceservice.podspec import pods
from ingressctl.sources.kserve.inferenceservice.reconcile_state import StatusDraft
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.inferenceservice.workloads.timeouts import grace_periods
from ingressctl.sources.kserve.pods import strategic_merge

ANNOTATION = "ingressctl.dev/kept-templates"

_CURRENT = ""
"""Stands for ingressctl's own format among the names of `pod_formats.FORMER`."""


class _Kept(msgspec.Struct, frozen=True):
    """The writer of a kept template, and the hash of the template that it stands in for."""

    writer: str
    hash: str


class TemplateKeeper:
    """The kept templates of one service during one reconcile."""

    def __init__(
        self, scope: ServiceScope, build: Callable[[ServiceScope], ComponentsResult]
    ) -> None:
        """`build` returns the components of a scope, without keeping any template."""
        self._scope = scope
        self._build = build
        self._recorded = _read(scope.service.status)
        self._kept: dict[str, _Kept] = {}
        self._trials: dict[str, ComponentsResult] = {}

    def keep(self, desired: Raw) -> Raw:
        """Return a Deployment or Knative Service, with a former template if that one stays."""
        ref = ref_of(desired)
        stored = self._scope.reader.get(ref)
        if stored is None or not uid_of(stored):
            return desired
        writers = self._list_writers(stored, desired)
        if not writers or _is_current(stored, desired):
            return desired
        for writer in writers:
            former = self._build_former(writer, ref)
            if former is None or not workloads.has_desired_template(stored, former):
                continue
            if writer == _CURRENT or _has_failing_probe(stored, former, desired):
                return desired
            self._kept[ref.name] = _Kept(writer, _hash(desired))
            return {**desired, "spec": {**desired["spec"], "template": pods.get_template(former)}}
        return desired

    def report(self, result: ComponentsResult) -> None:
        """Add a finding for each kept template, and record them if all workloads were built."""
        scope = self._scope
        result.findings += (
            Finding.of(codes.FORMER_TEMPLATE_KEPT, scope.service.ref, name=name, writer=kept.writer)
            for name, kept in self._kept.items()
        )
        if scope.reader.snapshot.is_live and not result.errors:
            unbuilt = {
                name: kept for name, kept in (self._recorded or {}).items() if name in result.kept
            }
            text = msgspec.json.encode(unbuilt | self._kept, order="sorted").decode()
            scope.draft.fields = route_status.annotate(scope.draft.fields, ANNOTATION, text)

    def _list_writers(self, stored: Raw, desired: Raw) -> tuple[str, ...]:
        if self._recorded is None:
            return (_CURRENT, *pod_formats.FORMER)
        kept = self._recorded.get(ref_of(stored).name)
        is_unchanged = kept and kept.writer in pod_formats.FORMER and kept.hash == _hash(desired)
        if kept and is_unchanged:
            return (kept.writer,)
        may_lose_flag = self._scope.pod_format.replaces_arguments and _repeats_flag(stored)
        if may_lose_flag and not workload_progress.has_failed(stored):
            return (pod_formats.KSERVE_COMPAT,)
        return ()

    def _build_former(self, writer: str, ref: Ref) -> Raw | None:
        if writer not in self._trials:
            scope, pod_format = self._scope, pod_formats.FORMER.get(writer)
            reader = scope.reader
            if pod_format and pod_format.is_kserve:
                reader = reader.without_switches(pod_formats.KSERVE_LACKS)
            draft = StatusDraft.of(scope.service, reader)
            draft.alias_wait = scope.draft.alias_wait
            trial = replace(scope, draft=draft, reader=reader, former_format=pod_format)
            self._trials[writer] = self._build(trial)
        return self._trials[writer].find_body(ref)


def is_enabled(scope: ServiceScope) -> bool:
    """Return whether ingressctl writes the workloads, rather than predicting KServe's."""
    return scope.reader.settings.manages_workloads and not scope.pod_format.is_kserve


def _read(status: Raw) -> dict[str, _Kept] | None:
    """Return the recorded templates by workload, or None before the first reconcile."""
    text = get_mapping(status, "annotations").get(ANNOTATION)
    try:
        return msgspec.json.decode(text, type=dict[str, _Kept]) if isinstance(text, str) else None
    except ValueError, RecursionError:
        return None


def _hash(workload: Raw) -> str:
    return hash_value(pods.get_template(workload))


def _is_current(stored: Raw, desired: Raw) -> bool:
    """Recognize the most common templates of ingressctl without building the components again."""
    if kind_of(stored) == DEPLOYMENT:
        desired = grace_periods.keep_stored(desired, stored)
    return workloads.has_desired_template(stored, desired)


def _repeats_flag(workload: Raw) -> bool:
    """Return whether a container gets a flag twice, as from both its runtime and its service."""
    for container in pods.list_containers(workload):
        arguments = container.get("args") or ()
        flags = [flag for item in arguments for flag in strategic_merge.list_flags([item])]
        if len(flags) > len(set(flags)):
            return True
    return False


def _has_failing_probe(stored: Raw, former: Raw, desired: Raw) -> bool:
    """Return whether the former template never became ready, and ingressctl's has other probes."""
    old, new = (
        [container.get("readinessProbe") for container in pods.list_containers(workload)]
        for workload in (former, desired)
    )
    return old != new and workload_progress.has_failed(stored)
