"""Every annotation that users can set. Validation, hints and the reference table come from here.

To add one, define its key and parser beside the feature, list it in `ANNOTATIONS` and run
``make docs``. A rule that involves several annotations or the spec stays with the feature.
"""

from collections.abc import Callable, Mapping
from functools import partial
from typing import Literal

from ingressctl.api import kinds, model_host
from ingressctl.api.access import settings as access
from ingressctl.api.annotations import keys
from ingressctl.api.formats import annotation_values as values
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve import inferencegraphs, inferenceservices, rollout_plans, rollouts
from ingressctl.api.kserve.config import cors
from ingressctl.api.records import Record
from ingressctl.api.refs import Kind
from ingressctl.api.switches import Switch

SERVICE = (inferenceservices.KIND,)
KSERVE = (*SERVICE, inferencegraphs.KIND)
KNATIVE_SERVICE = (kinds.KNATIVE_SERVICE,)
KNATIVE_ROUTES = (kinds.KNATIVE_ROUTE, kinds.DOMAIN_MAPPING, ingresses.KIND)
ROUTED = (*KSERVE, *KNATIVE_SERVICE, *KNATIVE_ROUTES)
MODEL_SERVERS = (*SERVICE, *KNATIVE_SERVICE, *KNATIVE_ROUTES)
LLM_SERVICE = (kinds.LLM_INFERENCE_SERVICE,)
ANY_KIND: tuple[Kind, ...] = ()


class Annotation(Record, kw_only=True):
    """An annotation in the `metadata` of an object."""

    key: str
    kinds: tuple[Kind, ...]
    parse: Callable[[str], object]
    """Raises ValueError, or InvalidValueError to suggest a fix of its own."""
    example: str
    description: str
    page: str
    """The section of the manual, relative to docs/."""

    value_name: str = ""
    """The name of a structured value, which prefixes errors about its fields."""
    access: Literal["", "credentials", "limit"] = ""
    """The kind of access control that it sets, if any. Misspelling or misplacing it is an error."""
    aliases: tuple[str, ...] = ()
    """Other names that users guess. They are reported like misspellings."""
    requires: str = ""
    """The annotation without which this one is neither read nor validated."""
    is_lenient: bool = False
    """Whether an invalid value counts as unset, with a warning, instead of being an error."""
    switch: Switch | None = None
    """The compatibility switch without which the value is not validated."""

    def applies_to(self, kind: Kind) -> bool:
        """Return whether the annotation has an effect on objects of a kind."""
        return not self.kinds or kind in self.kinds


ANNOTATIONS = (
    Annotation(
        key=access.API_KEYS,
        kinds=(*ROUTED, *LLM_SERVICE),
        parse=partial(access.parse_value, access.API_KEYS),
        example="iris-keys",
        description="Require an API key from this Secret",
        page="guides/authentication.md#api-keys",
        access="credentials",
        aliases=("keys", "key-secret", "auth", "authn", "authentication", "authorization"),
    ),
    Annotation(
        key=access.JWT,
        kinds=(*ROUTED, *LLM_SERVICE),
        parse=partial(access.parse_value, access.JWT),
        example='{"issuer": "sso", "audiences": ["iris"], "jwksSecret": "sso"}',
        description="Require a JWT",
        page="guides/authentication.md#jwts",
        access="credentials",
        aliases=("jwks", "oidc", "oauth", "oauth2"),
    ),
    Annotation(
        key=access.RATE_LIMIT,
        kinds=(*ROUTED, *LLM_SERVICE),
        parse=partial(access.parse_value, access.RATE_LIMIT),
        example="100/second",
        description="Limit the request rate on each gateway pod, or with `shared` on all together",
        page="guides/authentication.md#rate-limits",
        access="limit",
    ),
    Annotation(
        key=access.CLIENT_RATE_LIMIT,
        kinds=(*ROUTED, *LLM_SERVICE),
        parse=partial(access.parse_value, access.CLIENT_RATE_LIMIT),
        example="600/minute",
        description="Limit each client's request rate",
        page="guides/authentication.md#rate-limits",
        access="limit",
    ),
    Annotation(
        key=access.IN_CLUSTER,
        kinds=ROUTED,
        parse=partial(access.parse_value, access.IN_CLUSTER),
        example="true",
        description="Apply authentication and limits to in-cluster calls through the gateway",
        page="guides/authentication.md#in-cluster-calls",
        access="limit",
    ),
    Annotation(
        key=keys.WAIVE_INGRESS_PROTECTION,
        kinds=KSERVE,
        parse=values.parse_boolean,
        example="true",
        description="Allow routes at gateways that ignore its protective Ingress annotations",
        page="reference/gateways.md#protective-ingress-annotations",
        is_lenient=True,
    ),
    Annotation(
        key=keys.WAIVE_GATEWAY_PROTECTION,
        kinds=KSERVE,
        parse=values.parse_boolean,
        example="true",
        description="Allow routes at gateways that ignore its SecurityPolicy",
        page="guides/move-gateways.md#securitypolicies",
        is_lenient=True,
    ),
    Annotation(
        key=keys.HTTPS_REDIRECT,
        kinds=KSERVE,
        parse=values.parse_boolean,
        example="true",
        description="Override the setting `httpsRedirect`",
        page="guides/tls.md#redirect-to-https",
    ),
    Annotation(
        key=cors.ANNOTATION,
        kinds=ROUTED,
        parse=cors.parse_annotation,
        example="https://app.example.com",
        description="Override the setting `cors`; on Knative's kinds, only with an access policy",
        page="guides/tls.md#cors",
        value_name="CORS policy",
    ),
    Annotation(
        key=model_host.MODELS,
        kinds=(*MODEL_SERVERS, *LLM_SERVICE),
        parse=model_host.parse_names,
        example="llama",
        description="Publish models at the model host",
        page="guides/language-models.md#publish-a-model",
    ),
    Annotation(
        key=model_host.AFFINITY,
        kinds=MODEL_SERVERS,
        parse=values.parse_boolean,
        example="true",
        description="Send related requests to the same pod",
        page="guides/language-models.md#cache-affinity",
        requires=model_host.MODELS,
    ),
    Annotation(
        key=model_host.PATH_PREFIX,
        kinds=MODEL_SERVERS,
        parse=model_host.parse_prefix,
        example="/openai",
        description="Name the path below which the server has the OpenAI API",
        page="guides/language-models.md#publish-a-model",
        requires=model_host.MODELS,
    ),
    Annotation(
        key=model_host.REWRITE,
        kinds=(*MODEL_SERVERS, *LLM_SERVICE),
        parse=model_host.parse_rewrites,
        example="llama=meta-llama/Llama-3.1-8B",
        description="Give the server another model name than the published one",
        page="guides/language-models.md#stable-names",
        requires=model_host.MODELS,
    ),
    Annotation(
        key=model_host.STREAM_USAGE,
        kinds=(*MODEL_SERVERS, *LLM_SERVICE),
        parse=values.parse_boolean,
        example="true",
        description="Ask the server for the token counts of streamed responses",
        page="guides/language-models.md#token-usage",
        requires=model_host.MODELS,
    ),
    Annotation(
        key=rollouts.PLAN_ANNOTATION,
        kinds=SERVICE,
        parse=rollout_plans.parse,
        example="steps: [{weight: 10, pause: 5m}, {weight: 100}]",
        description="Roll a canary out in steps",
        page="guides/rollouts.md",
        value_name="rollout plan",
    ),
    Annotation(
        key=keys.TAG_HEADER,
        kinds=SERVICE,
        parse=values.parse_header_name,
        example="X-Model-Tag",
        description="Rename the tag header",
        page="guides/tag-routing.md#tags-in-standard-mode",
    ),
    Annotation(
        key=keys.MIRROR,
        kinds=SERVICE,
        parse=values.parse_mirrors,
        example="blue=10",
        description="Copy requests to a canary",
        page="reference/canaries.md#shadow-traffic",
    ),
    Annotation(
        key=keys.STICKY_COOKIE,
        kinds=SERVICE,
        parse=values.parse_cookie_name,
        example="variant",
        description="Keep each client on one variant with this cookie",
        page="reference/canaries.md#sticky-canaries",
    ),
    Annotation(
        key=keys.STICKY_SECONDS,
        kinds=SERVICE,
        parse=values.parse_seconds,
        example="3600",
        description="Set the lifetime of that cookie",
        page="reference/canaries.md#sticky-canaries",
    ),
    Annotation(
        key=keys.SPLIT_IN_CLUSTER,
        kinds=SERVICE,
        parse=values.parse_in_cluster_split,
        example="true",
        description="Choose when in-cluster calls move to the cluster-local gateway",
        page="reference/canaries.md#in-cluster-splits",
        switch=Switch.PRUNE_STALE_ROUTES,
    ),
    Annotation(
        key=keys.WEIGHTS,
        kinds=ROUTED,
        parse=values.parse_weights_owner,
        example="external",
        description="Preserve route weights that another tool sets",
        page="reference/canaries.md#manage-weights-externally",
        is_lenient=True,
    ),
    Annotation(
        key=keys.PAUSED,
        kinds=ANY_KIND,
        parse=values.parse_boolean,
        example="true",
        description="Pause writes for an owner or for one generated object",
        page="operations/troubleshooting.md#pause-reconciliation",
        is_lenient=True,
    ),
    Annotation(
        key=keys.IGNORE,
        kinds=ANY_KIND,
        parse=str.split,
        example="IC3230",
        description="Suppress a finding",
        page="guides/preview.md#suppress-a-finding",
    ),
    Annotation(
        key=keys.ALLOW_EDIT,
        kinds=SERVICE,
        parse=str.split,
        example="edit-0123456789",
        description="Apply one edit that the webhook refuses",
        page="reference/admission.md#apply-a-refused-edit",
        is_lenient=True,
    ),
    Annotation(
        key=keys.APPROVE_CHANGE,
        kinds=(kinds.CONFIG_MAP,),
        parse=str.strip,
        example="ID",
        description="Approve a change that the mass-change guard holds",
        page="operations/mass-change-guard.md",
    ),
)
BY_KEY: Mapping[str, Annotation] = {annotation.key: annotation for annotation in ANNOTATIONS}

INTERNAL_KEYS = frozenset(
    keys.PREFIX + name
    for name in (
        "aborted-generation",
        "autoscaled",
        "claimed-by",
        "component-hosts",
        "components",
        "count-backends",
        "generation-offset",
        "alias-returned-at",
        "earlier-pods",
        "ends-connections",
        "graph-checksum",
        "graph-version",
        "hosts",
        "ingress-namespace",
        "keeps-image-names",
        "local-gateway",
        "local-gateway-for",
        "local-gateway-service",
        "moved-at",
        "pins-routes",
        "pod-inputs",
        "released",
        "released-canaries",
        "port-name",
        "private-steps",
        "private-tags",
        "probe-result",
        "provisional-hosts",
        "pin-is-redundant",
        "pinned-revision",
        "reconciling",
        "rollout-models",
        "rollout-progress",
        "rollout-stamp",
        "route-ready",
        "route-status",
        "kept-templates",
        "router-update",
        "scale-reason",
        "served-specs",
        "tested-gateway",
        "second-hop",
        "secret-namespaces",
        "selector",
        "served-routes",
        "sized",
        "sole-version",
        "stable-revisions",
        "stalled",
        "start-timeout",
        "steered-weights",
        "tagged-steps",
        "unpublished",
        "url",
    )
)
"""The labels and annotations that the controller or the chart writes. They are never reported."""


def format_kind(kind: Kind) -> str:
    """Return the name of a kind as the manual writes it."""
    return {KNATIVE_SERVICE[0]: "Knative Service", ingresses.KIND: "KIngress"}.get(kind, kind[1])
