"""Load and describe the service that `ingressctl canary` works on."""

from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.kserve import inferenceservices
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.api.schemas import shapes
from ingressctl.cli import command_state, diagnostics, options, targets
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs import command_context
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.extensions.serving.resources import REVISION
from ingressctl.plan.checks import ignored_settings
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.routing.effective_state import EffectiveState
from ingressctl.plan.simulate import config_overrides
from ingressctl.sources import registry

UP_ADDRESS = "127.0.0.1:8080"
"""The default address of `ingressctl up`, which serves a service of files."""
_STANDARD = "inferenceservice-config.deploy.defaultDeploymentMode=Standard"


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

    def read(self) -> Reader:
        """Return a reader of the inputs."""
        return self.context.read(self.context.overlay.snapshot)

    def find_model(self, backend: str, snapshot: Snapshot | None = None) -> str:
        """Return the model of one of the service's Services or Revisions, or "" if unknown."""
        snapshot = self.context.overlay.snapshot if snapshot is None else snapshot
        models = command_state.find_models(snapshot, self.context)
        return models.find_by_name(self.ref.namespace, backend)

    def reconcile(self, printer: Printer) -> Description:
        """Reconcile the inputs, print warnings and describe the service. Raises CommandError."""
        context = self.context
        state = command_state.predict(context)
        if any(self.ref in item.refs for item in (*state.rejections, *state.failures)):
            diagnostics.report_failures(state, context, printer, listed=())
            raise CommandError.of(f"{self.ref} is invalid", "fix the errors reported above")
        description = self._describe(state)
        notable = tuple(filter(ignored_settings.is_notable, description.findings))
        diagnostics.report_failures(state, context, printer, listed=notable)
        reported = diagnostics.prepare_findings(notable, context, options.ExitFlags())
        printer.print_findings(reported, threshold="error")
        return description

    def describe(self, snapshot: Snapshot) -> Description:
        """Describe the service as a cluster's snapshot has it. Raises CommandError."""
        return self._describe(EffectiveState(snapshot, ()))

    def _describe(self, state: EffectiveState) -> Description:
        obj = state.snapshot.get(self.ref)
        if obj is None:
            raise CommandError.of(f"{self.ref} was deleted", "")
        return command_state.describe(obj, state, self.context)


def find(name: str, context: CommandContext, namespace: str) -> Target:
    """Find the service named ``NAME`` or ``KIND/NAME``. Raises CommandError."""
    obj = targets.find_object(name, context, context.overlay.snapshot, namespace=namespace)
    source = registry.find_source(obj)
    if source is None or source.commands.edit_canaries is None:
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
    return _assume_standard_default(target) if target.is_inference_service else target


def _assume_standard_default(target: Target) -> Target:
    """Only Standard mode has `spec.canary`, so that is the default if the files show none."""
    context, overlaid = target.context, target.context.overlay
    has_mode = inferenceservices.MODE_ANNOTATION in annotations_of(target.obj)
    if has_mode or not (context.uses_defaults and list_items(target.obj.get("spec"), "canary")):
        return target
    documents = config_overrides.build_documents([_STANDARD], overlaid.snapshot, context.settings)
    config = [document.obj for document in documents]
    overlaid = replace(
        overlaid, base=overlaid.base.overlay(config), snapshot=overlaid.snapshot.overlay(config)
    )
    return replace(target, context=replace(context, overlay=overlaid))


def with_revisions(target: Target, base: options.BaselineFlags, printer: Printer) -> Target:
    """Add the Revisions of the service's namespace in a cluster. Raises CommandError."""
    components = get_mapping(target.obj, "status", "components").values()
    has_revisions = any(get_text(status, "latestCreatedRevision") for status in components)
    missing = (REVISION,) if has_revisions or not target.is_inference_service else ()
    context = command_context.add_cluster_objects(
        target.context, missing, target.ref.namespace, base, printer
    )
    return replace(target, context=context)
