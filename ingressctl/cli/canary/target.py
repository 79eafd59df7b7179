"""Load and describe the service that `ingressctl canary` works on."""

from __future__ import annotations

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.api.schemas import shapes
from ingressctl.cli import diagnostics, options, targets
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import command_context
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.core import findings
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.core.serving.resources import REVISION
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.table import Table
from ingressctl.plan.describe import inspector
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.routing import effective_state
from ingressctl.plan.traffic.served_models import ServedModels
from ingressctl.sources import registry


class Target(Record):
    """The service as it is written, before defaulting, and the command's inputs."""

    obj: Raw
    context: CommandContext

    @property
    def ref(self) -> Ref:
        """The service's identity."""
        return ref_of(self.obj)

    @property
    def is_inference_service(self) -> bool:
        """Whether KServe's canary fields and annotations apply."""
        return self.ref.group_kind == inferenceservices.KIND

    def read(self, snapshot: Snapshot | None = None) -> Reader:
        """Return a reader of a snapshot, by default that of the inputs."""
        context = self.context
        snapshot = context.overlay.snapshot if snapshot is None else snapshot
        return Reader(snapshot, context.settings, providers=context.providers)

    def find_model(self, backend: str, snapshot: Snapshot | None = None) -> str:
        """Return the model of one of the service's Services or Revisions, or "" if unknown."""
        service = Service(self.ref.namespace, backend)
        earlier = ServedModels(self.read(self.context.overlay.base))
        return ServedModels(self.read(snapshot), earlier).find(WeightedBackend(service, port=80))

    def reconcile(self, printer: Printer) -> Description:
        """Reconcile the inputs, print warnings and describe the service. Raises CommandError."""
        context = self.context
        state = effective_state.compute(
            context.overlay, context.settings, now=context.now, providers=context.providers
        )
        diagnostics.report_failures(state, context, printer)
        if any(self.ref in item.refs for item in (*state.rejections, *state.failures)):
            raise CommandError.of(f"{self.ref} is invalid", "fix the errors reported above")
        description = self.describe(state.snapshot, state.extra_tables)
        severe = filter(findings.is_warning_or_error, description.findings)
        reported = diagnostics.prepare_findings(severe, context, options.ExitFlags())
        printer.print_findings(reported, threshold="error")
        return self._drop_unknown_revision(description)

    def _drop_unknown_revision(self, description: Description) -> Description:
        """Omit the tag `prev` if only the simulation has rolled out a revision."""
        components = (self.obj.get("status") or {}).get("components")
        variants = {share.variant for split in description.splits for share in split.shares}
        if components or "prev" in variants or not self.is_inference_service:
            return description
        tags = tuple(item for item in description.tags if item.tag != "prev")
        return replace(description, tags=tags)

    def describe(self, snapshot: Snapshot, tables: tuple[Table, ...] = ()) -> Description:
        """Describe the service in a snapshot. Raises CommandError."""
        obj, context = snapshot.get(self.ref), self.context
        if obj is None:
            raise CommandError.of(f"{self.ref} was deleted", "")
        return inspector.describe(
            obj,
            snapshot,
            context.settings,
            now=context.now,
            providers=context.providers,
            extra_tables=tables,
            forbidden=context.forbidden,
        )


def find(name: str, context: CommandContext, namespace: str) -> Target:
    """Find the service named ``NAME`` or ``KIND/NAME``. Raises CommandError."""
    obj = _find_object(name, context, namespace)
    source = registry.find_source(obj)
    if source is None or source.edit_canaries is None:
        raise CommandError.of(
            f"{ref_of(obj)} cannot have canaries", "name an InferenceService or a Knative Service"
        )
    target = Target(obj, context)
    try:
        if target.is_inference_service:
            inferenceservices.InferenceService(obj)
        elif error := shapes.find_type_error(obj):
            raise error
    except inferenceservices.FieldTypeError as error:
        raise CommandError.of(str(error), "correct the field's type") from None
    return target


def with_revisions(target: Target, base: options.BaselineFlags, printer: Printer) -> Target:
    """Add the Revisions of the service's namespace in a cluster. Raises CommandError."""
    components = get_mapping(target.obj, "status", "components").values()
    has_revisions = any(get_text(status, "latestCreatedRevision") for status in components)
    missing = (REVISION,) if has_revisions or not target.is_inference_service else ()
    context = command_context.add_cluster_objects(
        target.context, missing, target.ref.namespace, base, printer
    )
    return replace(target, context=context)


def _find_object(name: str, context: CommandContext, namespace: str) -> Raw:
    """Look up a bare name in the first kind with canaries that has it. Raises CommandError."""
    kinds = [source.short_names[0] for source in registry.SOURCES if source.edit_canaries]
    errors = []
    for text in (name,) if "/" in name else (f"{kind}/{name}" for kind in kinds):
        try:
            return targets.find_object(text, context, context.overlay.snapshot, namespace=namespace)
        except targets.NotFoundError as error:
            errors.append(error)
    raise next((error for error in errors if error.has_candidates), errors[0])
