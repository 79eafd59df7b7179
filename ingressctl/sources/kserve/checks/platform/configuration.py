"""Check ConfigMaps for settings that are invalid, unknown or left in `_example`."""

import re
from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import inferencegraphs, releases, upstream
from ingressctl.api.kserve.config import config_checks
from ingressctl.api.kserve.config.config_checks import ConfigNotice, InvalidKey
from ingressctl.api.kserve.config.configmaps import IngressConfig
from ingressctl.api.kserve.releases import Release
from ingressctl.api.refs import Raw, Ref, annotations_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core import naming
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.sources.kserve.checks.context import KServeContext
from ingressctl.sources.kserve.common import configuration


def check(context: KServeContext) -> Iterator[Finding]:
    """Report ineffective settings in inferenceservice-config."""
    kserve_ref = context.config_ref
    stored = context.snapshot.get(kserve_ref)
    if stored is not None:
        yield from check_kserve_config(stored, context.reader)
        errors = config_checks.find_template_errors(get_mapping(stored, "data"))
        errors += configuration.find_release_errors(context.reader)
        for error in errors or _find_url_errors(context.ingress, context.reader):
            yield configuration.build_invalid_key_finding(kserve_ref, error)


def _find_url_errors(ingress: IngressConfig, reader: Reader) -> Iterator[InvalidKey]:
    """Yield the settings that give no service a valid URL, by rendering that of a sample."""
    texts = (ingress.ingressDomain, ingress.domainTemplate, ingress.pathTemplate, ingress.urlScheme)
    if any("${" in text for text in texts):
        return  # an unsubstituted variable has its own finding
    # The sample has every label and annotation that the template may read.
    plain_keys = re.findall(r"\w+", ingress.domainTemplate)
    quoted_keys = re.findall(r'["`](.+?)["`]', ingress.domainTemplate)
    metadata = dict.fromkeys((*plain_keys, *quoted_keys), "sample.value")
    try:
        naming.render_host(
            ingress.domainTemplate,
            name="name",
            namespace="namespace",
            domain=ingress.ingressDomain,
            annotations=metadata,
            labels=metadata,
            name_missing_keys=False,
        )
    except naming.InvalidNameError as error:
        yield InvalidKey("ingress", f"no service in Standard mode can get a host: {error}")
    if ingress.pathTemplate and (problem := _find_path_error(ingress.pathTemplate, reader)):
        yield InvalidKey("ingress.pathTemplate", problem)
    if not re.fullmatch(r"[A-Za-z][A-Za-z0-9+.-]*", ingress.urlScheme):
        text = f"urlScheme {ingress.urlScheme!r} is not a scheme; use http or https"
        yield InvalidKey("ingress.urlScheme", text)


def _find_path_error(template: str, reader: Reader) -> str:
    try:
        path = naming.render_path(template, name="name", namespace="namespace")
    except naming.PathFault as error:
        return f"no service can get a path: {error}"
    sent = naming.normalize_path(path)
    if sent == path or reader.is_enabled(Switch.VALIDATE_PATH_TEMPLATE):
        return ""
    return (
        f"pathTemplate gives routes for {path!r}, but clients send {sent!r}; "
        "use only ASCII, and no dot segments"
    )


def check_kserve_config(obj: Raw, reader: Reader) -> Iterator[Finding]:
    """Report the invalid and the ineffective settings in inferenceservice-config."""
    ref, data = ref_of(obj), get_mapping(obj, "data")
    optional = reader.is_enabled(Switch.OPTIONAL_INGRESS_GATEWAY)
    graphs = reader.snapshot.has_any(inferencegraphs.KIND)
    errors = config_checks.find_errors(data, gateway_optional=optional, graphs=graphs)
    for error in errors:
        yield configuration.build_invalid_key_finding(ref, error)
    release = reader.settings.controller.release
    for notice in config_checks.find_notices(data, annotations=annotations_of(obj)):
        if not (notice.kind == "unknown" and release and _is_read_by(release, notice)):
            yield _to_finding(ref, notice)


def _is_read_by(release: Release, notice: ConfigNotice) -> bool:
    key, _, field = notice.path.partition(".")
    return upstream.load_settings(release).has_field(key, field)


def _to_finding(ref: Ref, notice: ConfigNotice) -> Finding:
    path = f"data.{notice.path}"
    key, _, written = path.rpartition(".")
    key = key.removeprefix("data.")
    match notice.kind:
        case "unknown" if any(_is_read_by(release, notice) for release in releases.RELEASES):
            return Finding.of(codes.RETIRED_CONFIG_KEY, ref, path=path, setting=notice.path)
        case "unknown":
            guess = f": did you mean {notice.known}?" if notice.known else ""
            return Finding.of(
                codes.UNKNOWN_CONFIG_KEY, ref, path=path, key=key, unknown=written, guess=guess
            )
        case "other-case" | "overridden":
            is_read = notice.kind == "other-case"
            effect = "is read as" if is_read else "has no effect: it is overridden by"
            text = f"{effect} {notice.known!r}"
            return Finding.of(
                codes.CONFIG_KEY_WRONG_CASE, ref, path=path, key=key, written=written, means=text
            )
        case "example":
            return Finding.of(
                codes.SETTING_IN_EXAMPLE, ref, path="data._example", setting=notice.path
            )
        case "dropped":
            return Finding.of(
                codes.SETTING_PARTLY_IGNORED,
                ref,
                path=path,
                key=notice.path,
                part=notice.known,
                why=notice.why,
            )
        case "ignored":
            return Finding.of(codes.CONFIG_KEY_IGNORED, ref, path=path, key=written)
