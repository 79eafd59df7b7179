"""Print the requests that select each version of a service, and why a tag is missing."""

from collections.abc import Iterator

from ingressctl.api.kserve.inferenceservices import PREVIOUS_TAG, TAG_ANNOTATION
from ingressctl.api.refs import annotations_of
from ingressctl.cli.canary.target import UP_ADDRESS, Target
from ingressctl.cli.output import describe_format
from ingressctl.cli.output.console import Printer
from ingressctl.plan.describe import proxied_routes, tag_routes, traffic_splits
from ingressctl.plan.describe.inspector import Description


def show(service: Target, output_format: str, printer: Printer) -> None:
    """Print a request for each way to reach a tag. Raises CommandError."""
    description = service.reconcile(printer)
    tags = description.tags
    proxied = list(_list_proxied(description)) if service.context.on_cluster else []
    for sentence in traffic_splits.explain_unread_tags(service.obj, service.read()):
        printer.info(f"warning: {sentence}")
    if output_format != "text":
        value = {
            "object": service.ref._asdict(),
            "tags": list(map(describe_format.tag_to_json, tags)),
            "throughApiServer": list(map(describe_format.tag_to_json, proxied)),
        }
        printer.print_objects([value], output_format)
        return
    printer.print_lines(tag_routes.format_lines(tags))
    if proxied:
        title = "# Without a tag or a gateway, run `kubectl proxy` and send:"
        printer.print_lines([title, *tag_routes.format_lines(proxied)])
    if not tags:
        printer.info(f"notice: {_explain_no_tags(service, description)}")
    elif service.is_inference_service and _lacks_latest(tags):
        printer.info(
            f"notice: no request selects the new revision of {service.ref}; the tag latest needs "
            f'the annotation {TAG_ANNOTATION}: "true"'
        )
    if not service.context.on_cluster and any(map(_is_plain_http, tags)):
        printer.print_lines([f"# to reach `ingressctl up`, add --connect-to ::{UP_ADDRESS}"])


def _list_proxied(description: Description) -> Iterator[tag_routes.TagRoute]:
    """Yield a route through the API server for each version. Its proxy does not carry gRPC."""
    for split in (split for split in description.splits if len(split.shares) > 1):
        shares = [share for share in split.shares if share.backend]
        routes = proxied_routes.build(description, split, shares).values()
        yield from (route for route in routes if not route.grpc_method)


def _is_plain_http(tag: tag_routes.TagRoute) -> bool:
    return tag.scheme == "http" and not (tag.grpc_method or tag.is_local)


def _lacks_latest(tags: tuple[tag_routes.TagRoute, ...]) -> bool:
    """Return whether a component has only the tag that KServe adds without the annotation."""
    by_component: dict[str, set[str]] = {}
    for item in tags:
        by_component.setdefault(item.call.component if item.call else "", set()).add(item.tag)
    return {PREVIOUS_TAG} in by_component.values()


def _explain_no_tags(service: Target, description: Description) -> str:
    ref = service.ref
    if not service.is_inference_service:
        return f"{ref} has no tags; they need a tag in spec.traffic"
    is_standard = any(share.role for split in description.splits for share in split.shares)
    if is_standard and not service.context.settings.controller.routes.routes_standard_tags:
        return f"{ref} has no tags, because KServe routes none in Standard mode"
    if annotations_of(service.obj).get(TAG_ANNOTATION) == "true":
        return f"found no tags of {ref}; they need a ready predictor whose runtime can be read"
    return (
        f'{ref} has no tags; they need the annotation {TAG_ANNOTATION}: "true" '
        "and a ready predictor"
    )
