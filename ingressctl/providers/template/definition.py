"""The schema and validation of a template provider's `provider.yaml`."""

import re
from typing import Any, Literal, get_args

import pydantic
import yaml

from ingressctl.api.formats.messages import pydantic_errors
from ingressctl.api.records import Record
from ingressctl.core.kinds import Resource
from ingressctl.core.provider import Capability

Unit = Literal["owner", "route", "group", "host", "rule"]


class ProviderDefinitionError(ValueError):
    """A provider folder is invalid. The message names the file and field."""


class TemplateSet(Record):
    """A provider folder's contents. `files` has (name, text) for all but provider.yaml."""

    folder: str
    definition: str
    files: tuple[tuple[str, str], ...]


class Kind(pydantic.BaseModel):
    """A kind of object that the templates generate.

    To watch a kind that ingressctl does not know, the controller needs its `version`, and its
    `plural` if that is irregular.
    """

    model_config = pydantic.ConfigDict(extra="forbid", frozen=True, defer_build=True)

    group: str
    kind: str
    version: str = pydantic.Field(default="", pattern=r"^[a-z0-9]*$")
    plural: str = pydantic.Field(default="", pattern=r"^[a-z0-9-]*$")

    def to_resource(self) -> Resource:
        """Return the API resource of a kind that has a `version`."""
        return Resource(
            self.group, self.kind, self.plural or _pluralize(self.kind), (self.version,)
        )


def _pluralize(kind: str) -> str:
    """Return a kind's conventional plural. The Helm chart applies the same rule for RBAC."""
    name = kind.lower()
    if re.search("[^aeiou]y$", name):
        return f"{name[:-1]}ies"
    return f"{name}es" if name.endswith("s") else f"{name}s"


class Readiness(pydantic.BaseModel):
    """The location of the readiness condition in objects of `kind`.

    `list` is the path to a list of statuses, one per router. `condition` is the type to check in
    each, or "" if the kind reports no readiness.
    """

    model_config = pydantic.ConfigDict(extra="forbid", frozen=True, defer_build=True)

    kind: str
    list: str = ""
    condition: str = ""


class Definition(pydantic.BaseModel):
    """The fields of provider.yaml.

    Templates are rendered once per `unit`: owner, route, host group, host, or rule of a host.
    `maxBackends` limits the backends per rule (0 for no limit).
    """

    model_config = pydantic.ConfigDict(extra="forbid", frozen=True, defer_build=True)

    name: str = pydantic.Field(pattern=r"^[a-z][a-z0-9_-]*$")
    kinds: tuple[Kind, ...] = pydantic.Field(min_length=1)
    capabilities: tuple[Capability, ...] = ()
    unit: Unit = "route"
    maxBackends: int = 0
    readiness: tuple[Readiness, ...] = ()


def parse_definition(template_set: TemplateSet) -> Definition:
    """Parse and validate provider.yaml. Raises ProviderDefinitionError."""
    file = f"{template_set.folder}/provider.yaml"
    try:
        values: Any = yaml.load(template_set.definition, yaml.CSafeLoader)
    except yaml.YAMLError as error:
        line = str(error).splitlines()[0]
        raise ProviderDefinitionError(f"{file}: invalid YAML: {line}") from None
    try:
        return Definition.model_validate(values)
    except pydantic.ValidationError as error:
        first = error.errors()[0]
        path = ".".join(str(part) for part in first["loc"]) or "."
        hint = ""
        if first["type"] == "literal_error" and "capabilities" in path:
            hint = f"; the capabilities are {', '.join(sorted(get_args(Capability)))}"
        raise ProviderDefinitionError(
            f"{file}: {path}: {pydantic_errors.get_message(first)}{hint}"
        ) from None
