"""Decode AdmissionReview requests and encode their responses (admission.k8s.io/v1)."""

import base64
from collections.abc import Sequence
from typing import Annotated, Any, Literal

import msgspec
import orjson

from ingressctl.api import deployers
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw

API_VERSION = "admission.k8s.io/v1"
_GENERATED_SUFFIX = "xxxxx"
_MAX_GENERATED_PREFIX = 58


class MalformedReviewError(Exception):
    """The request body is not a valid AdmissionReview. The message is user-facing."""


class _UserInfo(msgspec.Struct):
    username: str = ""


class _Options(msgspec.Struct, rename="camel"):
    field_manager: str = ""
    field_validation: str = ""


class _Request(msgspec.Struct, rename="camel"):
    uid: Annotated[str, msgspec.Meta(min_length=1)]
    operation: Literal["CREATE", "UPDATE", "DELETE", "CONNECT"]
    namespace: str = ""
    sub_resource: str = ""
    dry_run: bool | None = None
    user_info: _UserInfo = msgspec.field(default_factory=_UserInfo)
    options: _Options | None = None
    object: dict[str, Any] | None = None
    old_object: dict[str, Any] | None = None


class _Review(msgspec.Struct, rename="camel"):
    api_version: Literal["admission.k8s.io/v1"]
    kind: Literal["AdmissionReview"]
    request: _Request


class _Metadata(msgspec.Struct, rename="camel"):
    name: str = ""
    generate_name: str = ""
    namespace: str = ""
    labels: dict[str, str] | None = None
    annotations: dict[str, str] | None = None


class _Object(msgspec.Struct, rename="camel"):
    api_version: str
    kind: str
    metadata: _Metadata


class _ConfigMap(_Object):
    data: dict[str, str] | None = None


class AdmissionRequest(Record):
    """A request to create `obj`, or to update `old` to it."""

    obj: Raw
    old: Raw | None
    dry_run: bool
    user: str = ""
    is_deployer: bool = False
    is_strict: bool = False
    """Whether the client asks for unknown fields to be rejected, as kubectl does."""


class AdmissionResponse(Record):
    """A response, which allows the request unless it has a `denial`."""

    denial: str = ""
    patch: Sequence[Raw] = ()
    warnings: Sequence[str] = ()


def decode_request(body: bytes) -> tuple[str, AdmissionRequest | None]:
    """Return a review's UID, and its request if it creates or updates an object.

    Raises MalformedReviewError.
    """
    try:
        request = msgspec.json.decode(body, type=_Review).request
    except (msgspec.DecodeError, UnicodeDecodeError) as error:
        raise MalformedReviewError(str(error)) from None
    except RecursionError:
        raise MalformedReviewError("the JSON is nested too deeply") from None
    if request.sub_resource or request.operation not in ("CREATE", "UPDATE"):
        return request.uid, None
    obj = _complete_object(request.object, "object", request.namespace)
    old = None
    if request.operation == "UPDATE":
        old = _complete_object(request.old_object, "oldObject", request.namespace)
    user, options = request.user_info.username, request.options or _Options()
    field_manager = options.field_manager or deployers.infer_field_manager(obj, old)
    return request.uid, AdmissionRequest(
        obj,
        old,
        bool(request.dry_run),
        user,
        is_deployer=deployers.is_deployer(field_manager, user),
        is_strict=options.field_validation == "Strict",
    )


def _complete_object(obj: Any, field: str, namespace: str) -> Raw:
    """Fill in the namespace, and a stand-in for a name that the API server generates later."""
    model = _ConfigMap if obj and obj.get("kind") == "ConfigMap" else _Object
    try:
        metadata = msgspec.convert(obj, model).metadata
    except msgspec.ValidationError as error:
        raise MalformedReviewError(f"request.{field}: {error}") from None
    added = {"namespace": namespace} if namespace else {}
    if not metadata.name and metadata.generate_name:
        added["name"] = metadata.generate_name[:_MAX_GENERATED_PREFIX] + _GENERATED_SUFFIX
    return {**obj, "metadata": {**obj["metadata"], **added}}


def encode_response(uid: str, response: AdmissionResponse) -> bytes:
    """Encode the AdmissionReview that answers the request `uid`."""
    body: dict[str, Any] = {"uid": uid, "allowed": not response.denial}
    if response.denial:
        body["status"] = {"code": 403, "reason": "Forbidden", "message": response.denial}
    if response.patch:
        body["patchType"] = "JSONPatch"
        body["patch"] = base64.b64encode(orjson.dumps(response.patch)).decode()
    if response.warnings:
        # The API server drops a warning that contains a control character.
        body["warnings"] = [" ".join(text.split()) for text in response.warnings]
    return orjson.dumps({"apiVersion": API_VERSION, "kind": "AdmissionReview", "response": body})


def encode_failure(code: int, message: str) -> bytes:
    """Encode the Status for a request that cannot be reviewed."""
    status = {"apiVersion": "v1", "kind": "Status", "status": "Failure"}
    return orjson.dumps({**status, "code": code, "message": message})
