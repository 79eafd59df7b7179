"""Models for the pod and container fields that admission and routing use.

Types are strict, so a number is not accepted as a string. Undeclared fields are preserved without
validation. As in the API server, null counts as absent.
"""

from typing import Annotated, Any

from pydantic import AfterValidator, BaseModel, BeforeValidator, ConfigDict, Field

from ingressctl.api.formats import quantities
from ingressctl.api.formats.go import integers

PRESERVE_UNKNOWN_FIELDS: dict[str, Any] = {"x-kubernetes-preserve-unknown-fields": True}
"""The schema extension that stops the API server from pruning undeclared fields."""

Object = Annotated[dict[str, Any], Field(json_schema_extra=PRESERVE_UNKNOWN_FIELDS)]
StringMap = dict[str, str]


def _make_range_validator(bits: int) -> AfterValidator:
    def check(value: int) -> int:
        if problem := integers.find_overflow_error(value, bits):
            raise ValueError(problem)
        return value

    return AfterValidator(check)


Int32 = Annotated[int, BeforeValidator(integers.normalize), _make_range_validator(32)]
Int64 = Annotated[int, BeforeValidator(integers.normalize), _make_range_validator(64)]


class StrictModel(BaseModel):
    """The base of all models: immutable, strictly typed and ignoring unknown fields.

    The CRDs preserve those fields, because they replace KServe's, which may be newer or a fork's.
    """

    model_config = ConfigDict(
        strict=True,
        extra="ignore",
        frozen=True,
        defer_build=True,
        json_schema_extra=PRESERVE_UNKNOWN_FIELDS,
    )


class EnvVar(StrictModel):
    """An environment variable."""

    name: str = ""
    value: str | None = None


class ContainerPort(StrictModel):
    """A container port. Its name determines whether it is treated as gRPC."""

    name: str | None = None
    containerPort: Int32
    protocol: str = "TCP"


def _check_quantities(amounts: dict[str, Any]) -> dict[str, Any]:
    for name, amount in amounts.items():
        text = str(amount).strip()
        is_unset = amount is None or "${" in text  # a variable is reported separately
        if not is_unset and quantities.parse_quantity(text) is None:
            raise ValueError(
                f"{name} must be a quantity such as 500m or 2Gi, "
                f"of at most {quantities.MAX_LENGTH} characters"
            )
    return amounts


_Quantities = Annotated[Object, AfterValidator(_check_quantities)]


class Resources(StrictModel):
    """Requests and limits. Quantities may be written as numbers."""

    requests: _Quantities | None = None
    limits: _Quantities | None = None


class Container(StrictModel):
    """A container. The name and resources are optional."""

    name: str | None = None
    image: str | None = None
    args: list[str] | None = None
    command: list[str] | None = None
    env: list[EnvVar] | None = None
    ports: list[ContainerPort] | None = None
    resources: Resources | None = None


class Pod(StrictModel):
    """The pod fields of a component or runtime."""

    containers: list[Container] | None = None
    initContainers: list[Container] | None = None
    automountServiceAccountToken: bool | None = None


class WorkerSpec(Pod):
    """The workers of a multi-node predictor."""

    pipelineParallelSize: Int64 | None = None
    tensorParallelSize: Int64 | None = None
