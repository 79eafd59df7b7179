"""Build the access policy that an object's annotations declare."""

from collections.abc import Iterator, Mapping

from ingressctl.api.access import settings
from ingressctl.api.admission import FieldError
from ingressctl.api.annotations import mistakes
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve.config import cors
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, format_annotation_path, ref_of
from ingressctl.core.kinds import SECRET
from ingressctl.core.matching.cors import build_policy
from ingressctl.core.model import Access, Cors, Jwt, RateLimit

CLIENT_HEADER = "x-ingressctl-client"
"""The request header in which the backend receives the authenticated client's name."""

KEY_HEADERS = ("x-api-key", "authorization")
"""The request headers that may carry an API key. The first one present counts."""

BEARER_JWT = r"Bearer e[wy][^.]*\.[^.]+\.[^.]*"
"""Tells a JWT from an API key in the Authorization header, where a policy accepts both."""


def requires_credentials(obj: Raw) -> bool:
    """Return whether the object's own policy keeps anonymous requests out."""
    access = read_declared(obj)
    return access is not None and access.requires_credentials


def read_declared(obj: Raw) -> Access | None:
    """Return the object's own policy, or None. Invalid settings give a policy with an `error`."""
    annotations = get_mapping(obj.get("metadata"), "annotations")
    if denial := mistakes.find_denial(obj):
        return _deny_all(obj, annotations, denial)
    try:
        parsed = settings.parse(annotations)
    except settings.SettingError as error:
        return _deny_all(obj, annotations, f"{error.annotation}: {error}")
    if parsed is None:
        return None
    return Access(
        ref_of(obj),
        api_keys=parsed.api_keys or "",
        jwt=_convert_jwt(parsed.jwt) if parsed.jwt else None,
        limit=RateLimit(*parsed.limit) if parsed.limit else None,
        client_limit=RateLimit(*parsed.client_limit) if parsed.client_limit else None,
        in_cluster=bool(parsed.in_cluster),
        cors=_read_cors(annotations),
    )


def _deny_all(obj: Raw, annotations: Mapping[str, object], error: str) -> Access:
    is_inside = str(annotations.get(settings.IN_CLUSTER, "false")).strip().lower() != "false"
    return Access(ref_of(obj), in_cluster=is_inside, error=error)


def _read_cors(annotations: Mapping[str, object]) -> Cors | None:
    try:
        return build_policy(cors.parse_annotation(str(annotations.get(cors.ANNOTATION, ""))))
    except cors.CorsError:
        return None


def _convert_jwt(configs: tuple[settings.JwtConfig, ...]) -> Jwt:
    first, *others = (
        Jwt(
            config.issuer,
            config.audiences,
            config.clientClaim,
            config.jwksSecret,
            config.jwksUri,
            required_claims=tuple(sorted(config.requiredClaims.items())),
            client_prefix=config.clientPrefix,
        )
        for config in configs
    )
    return replace(first, alternatives=tuple(others))


def find_errors(annotations: Mapping[str, object]) -> Iterator[FieldError]:
    """Report access annotations that are invalid, alone or together."""
    try:
        settings.parse(annotations)
    except settings.SettingError as error:
        remedy = "correct the annotation, with which the gateway would deny every request"
        yield FieldError(str(error), format_annotation_path(error.annotation), remedy)


def describe(access: Access) -> str:
    """Summarize a policy, such as ``API key or JWT; 10/second per client``."""
    if access.error:
        return "all requests denied"
    periods = {seconds: name for name, seconds in settings.PERIODS.items()}
    methods = (
        name for name, is_set in (("API key", access.api_keys), ("JWT", access.jwt)) if is_set
    )
    limits = (
        f"{limit.requests}/{periods[limit.seconds]}{' shared' if limit.is_shared else ''}{scope}"
        for limit, scope in ((access.limit, ""), (access.client_limit, " per client"))
        if limit
    )
    return "; ".join((" or ".join(methods) or "anonymous", *limits))


def get_secret_ref(access: Access, name: str) -> Ref:
    """Return a Secret that the policy names. It is always in the holder's namespace."""
    return Ref(*SECRET, access.holder.namespace, name)


def list_secrets(access: Access) -> tuple[Ref, ...]:
    """Return the Secrets with the policy's API keys and signing keys."""
    names = (access.api_keys, *(jwt.jwks_secret for jwt in access.jwts))
    return tuple(get_secret_ref(access, name) for name in dict.fromkeys(names) if name)
