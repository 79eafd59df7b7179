"""Identify whose Service, host or tag an address is.

A name alone proves nothing: `a-b-predictor` is the predictor of `a-b`, or the canary `b` of `a`. So
each object that might own a Service is asked for the names that it gives out, starting with the one
that the Service's labels name.
"""

import re
from collections.abc import Iterator
from contextlib import suppress
from itertools import product
from typing import Literal

from ingressctl.api import service_hosts
from ingressctl.api.calls import Call
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.formats.messages.spelling import build_word_pattern
from ingressctl.api.formats.network import urls
from ingressctl.api.knative import keys
from ingressctl.api.kserve import route_labels
from ingressctl.api.kserve.derived_names import ALIAS_SUFFIX, APP_PREFIX
from ingressctl.api.kserve.inferenceservices import (
    COMPONENTS,
    KNATIVE_TAGS,
    LEGACY_SUFFIX,
    STABLE_TAG,
    parse_lenient,
)
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_ref, is_alias, ref_of
from ingressctl.core import naming
from ingressctl.core.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE, KNATIVE_SERVICE, SERVICE
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value

_MAX_ALIASES = 8
_OWNER_LABELS = {**route_labels.BY_KIND, KNATIVE_SERVICE: keys.SERVICE}
_REVISION_SUFFIX = re.compile(r"-\d{5}(-private)?$")

Role = Literal["address", "component", "canary", "former", "alias", "tag", "revision", "pods"]


class Identity(Value, frozen=True):
    """The part of an InferenceService, a graph or a Knative Service that an address leads to.

    The roles are:

    - address: the owner as a whole, at its own name or a public host
    - component, canary: the Service of a component or of a canary in the spec
    - former: that of a component, a canary or a named predictor that the spec does not have
    - alias: the name at which the cluster-local gateway splits the predictor's calls
    - tag, revision: one of Knative's Services for a component or the owner
    - pods: a Service that selects the owner's pods by their labels
    """

    owner: Ref
    role: Role = "address"
    component: str = ""
    variant: str = ""
    """The name of the canary or of a named predictor, the tag, or the name of the revision."""
    service: str = ""
    """The name of the Service that was identified, or "" if none was named."""

    @property
    def is_predictor(self) -> bool:
        """Whether it is the Service of one version of the predictor, in the spec or not."""
        return self.component == "predictor" and self.role in ("component", "canary", "former")


def identify(service: Ref, reader: Reader) -> Identity | None:
    """Return whose Service this is, or None. The Service does not have to exist."""
    return next(iter_identities(service, reader), None)


def identify_call(call: Call, reader: Reader) -> Identity | None:
    """Return what a call reaches, or None if that is unknown."""
    if call.target is None:
        claims = reader.claims(call.host.removesuffix(".")) if reader.claimants else ()
        owner = reader.get(claims[0].holder) if claims else None
        return identify_host(owner, call.host, reader) if owner else None
    if call.is_component and not call.host:
        owner = reader.get_manifest(call.target) or {}
        name = get_text(owner, "spec", "predictor", "name")
        return Identity(call.target, "component", "predictor", name)
    return identify(call.target, reader)


def iter_identities(target: Ref, reader: Reader) -> Iterator[Identity]:
    """Yield all that a Service or a named object may lead to, with the most likely first."""
    if target.group_kind != SERVICE:
        if reader.get_manifest(target):
            yield Identity(target)
        return
    for _ in range(_MAX_ALIASES):
        service = reader.get_manifest(target) or {}
        yield from _iter_by_name(target, reader)
        yield from _iter_by_selector(target, get_mapping(service, "spec", "selector"), reader)
        host = get_text(service, "spec", "externalName") if service and is_alias(service) else ""
        if (following := service_hosts.resolve(host, target.namespace)) is None:
            return
        target = following


def identify_own(obj: Raw, name: str) -> Identity | None:
    """Return what the name means to an InferenceService, given that the object is its own."""
    owner, spec = ref_of(obj), get_mapping(obj, "spec")
    if revision := _REVISION_SUFFIX.search(name):
        found = identify_own(obj, name[: revision.start()])
        if found and found.component:
            return Identity(owner, "revision", found.component, name.removesuffix("-private"), name)
    if name == owner.name:
        return Identity(owner, service=name)
    if not name.startswith(f"{owner.name}-"):
        return None
    suffix = name.removeprefix(owner.name)
    if suffix == ALIAS_SUFFIX:
        return Identity(owner, "alias", "predictor", service=name)
    variant, _, component = suffix.removesuffix(LEGACY_SUFFIX).rpartition("-")
    variant = variant.removeprefix("-")
    if component not in COMPONENTS or (variant and component != "predictor"):
        return None
    return Identity(owner, _find_role(spec, component, variant), component, variant, name)


def identify_host(obj: Raw, host: str, reader: Reader) -> Identity:
    """Return what a host means to the object that serves it: a tag, a canary, or else itself."""
    owner, status = ref_of(obj), get_mapping(obj, "status")
    service = service_hosts.resolve(host, owner.namespace)
    name = service.name if service and service.namespace == owner.namespace else ""
    if name and (found := _match(obj, name, dict(_iter_forms(name, reader)))):
        return found
    # The namespace or the domain can make an ordinary host contain the name of a tag.
    holders = (status, *get_mapping(status, "components").values())
    if all(urls.get_host(get_text(item, "url")) != host for item in holders):
        for name, tag in sorted(_iter_tags(obj, reader), key=lambda item: -len(item[0])):
            if name in host and re.search(build_word_pattern(name), host):
                return tag
    return Identity(owner)


def get_variant(obj: Raw, name: str) -> str:
    """Return the name of the canary or named predictor behind a service's own Service, or ""."""
    found = identify_own(obj, name)
    return found.variant if found and found.is_predictor else ""


def strip_revision(name: str) -> str:
    """Return the name of the Knative Service from which Knative derives a revision's Service."""
    return _REVISION_SUFFIX.sub("", name)


def _iter_tags(obj: Raw, reader: Reader) -> Iterator[tuple[str, Identity]]:
    """Yield the tags that an InferenceService may have, by the name in their public hosts."""
    service = parse_lenient(obj)
    if service is None:
        return
    for tag in (STABLE_TAG, *service.list_variant_names()):
        yield service.build_tag_name(tag), Identity(service.ref, "tag", "predictor", tag)
    for (component, _), tag in product(service.components, KNATIVE_TAGS):
        with suppress(naming.InvalidNameError):  # Knative cannot serve the tag either
            name = knative_hosts.render_tagged_name(
                service.object_name(component), tag, reader=reader
            )
            yield name, Identity(service.ref, "tag", component, tag)


def _find_role(spec: Raw, component: str, variant: str) -> Role:
    if component != "predictor":
        return "former" if spec.get(component) is None else "component"
    if variant == get_text(spec, "predictor", "name"):
        return "component"
    canaries = (get_text(item, "predictor", "name") for item in list_items(spec, "canary"))
    return "canary" if variant and variant in canaries else "former"


def _iter_by_name(service: Ref, reader: Reader) -> Iterator[Identity]:
    labeled = list(_iter_labeled_owners(service, reader))
    forms = dict(_iter_forms(service.name, reader))
    named = (owner for name in forms for owner in _iter_named_owners(service.namespace, name))
    for owner in dict.fromkeys((*labeled, *named)):
        obj = reader.get_manifest(owner)
        if obj is None:
            continue
        found = _match(obj, service.name, forms)
        if owner in labeled:
            yield found or Identity(owner, "pods", service=service.name)
        elif found and not (found.role == "former" and found.variant):  # any name would match
            yield found


def _match(obj: Raw, name: str, forms: dict[str, tuple[Role, str]]) -> Identity | None:
    owner = ref_of(obj)
    for base, (role, variant) in forms.items():
        if owner.group_kind == INFERENCE_SERVICE:
            found = identify_own(obj, base)
        else:
            found = Identity(owner, service=base) if base == owner.name else None
        if found:
            return replace(found, role=role, variant=variant, service=name) if variant else found
    return None


def _iter_forms(name: str, reader: Reader) -> Iterator[tuple[str, tuple[Role, str]]]:
    """Yield the name itself, and the names of which Knative would make it a revision or a tag."""
    yield name, ("address", "")
    if (base := strip_revision(name)) != name:
        yield base, ("revision", name.removesuffix("-private"))
    for tag in (tag for tag in KNATIVE_TAGS if tag in name):
        with suppress(naming.InvalidNameError):  # Knative cannot serve the tag either
            pattern = knative_hosts.render_tagged_name("*", tag, reader=reader)
            before, _, after = pattern.partition("*")
            base = name.removeprefix(before).removesuffix(after)
            if base != name == f"{before}{base}{after}":
                yield base, ("tag", tag)


def _iter_named_owners(namespace: str, name: str) -> Iterator[Ref]:
    """Yield the objects that could give out a name, with the longest name first."""
    yield Ref(*INFERENCE_SERVICE, namespace, name)
    yield Ref(*INFERENCE_GRAPH, namespace, name)
    prefix = name
    while prefix := prefix.rpartition("-")[0]:
        yield Ref(*INFERENCE_SERVICE, namespace, prefix)
    yield Ref(*KNATIVE_SERVICE, namespace, name)


def _iter_labeled_owners(service: Ref, reader: Reader) -> Iterator[Ref]:
    """Yield the owners that the Service, or the Knative Service of its name, has in its labels."""
    workload = Ref(*KNATIVE_SERVICE, service.namespace, strip_revision(service.name))
    stored = [obj for obj in map(reader.get_manifest, (service, workload)) if obj]
    for kind, label in _OWNER_LABELS.items():
        for obj in stored:
            owner = controller_ref(obj)
            if owner and owner.group_kind == kind:
                yield owner
            if name := get_text(obj, "metadata", "labels", label):
                yield Ref(*kind, service.namespace, name)


def _iter_by_selector(service: Ref, selector: Raw, reader: Reader) -> Iterator[Identity]:
    """Yield the owners of the pods that a user's own Service selects."""
    app = get_text(selector, "app")
    if app.startswith(APP_PREFIX) and app != f"{APP_PREFIX}{service.name}":
        yield from _iter_by_name(service._replace(name=app.removeprefix(APP_PREFIX)), reader)
    for kind, label in _OWNER_LABELS.items():
        owner = Ref(*kind, service.namespace, get_text(selector, label))
        if owner.name and reader.get_manifest(owner):
            yield Identity(owner, "pods", get_text(selector, "component"), service=service.name)
