"""Findings IC81xx: the model host."""

from __future__ import annotations

from ingressctl.core.finding_codes.definition import define

MODEL_NAME_CONFLICT = define(
    "IC8101",
    "error",
    "model name conflict",
    "model {model} belongs to {holder}",
    "choose another name in the annotation ingressctl.dev/models",
)

MODEL_NAME_NOT_ALLOWED = define(
    "IC8102",
    "error",
    "model name not allowed in the namespace",
    "namespace {namespace} may not use the model name {model}; its allowed names are: {allowed}",
    "use an allowed name, or ask an administrator to extend ingress.tenants",
)

MODELS_NOT_PUBLISHED = define(
    "IC8103",
    "warning",
    "models not published",
    "the models in the annotation ingressctl.dev/models are not published: {text}",
    "{remedy}",
)

HOST_RESERVED_FOR_MODELS = define(
    "IC8104",
    "error",
    "host reserved for models",
    "host {host} is reserved as ingress.modelHost",
    "rename the service or change its domain",
)

STREAMS_END_EARLY = define(
    "IC8111",
    "warning",
    "revision cuts long responses",
    "{what} ends every response after {limit} seconds, even a healthy stream; Knative allows "
    "{most}",
    "{remedy}",
)

UNKNOWN_REWRITE_BACKEND = define(
    "IC8112",
    "warning",
    "model rewrite for an unknown backend",
    "a model rewrite names {backend}, which is not a backend of the service",
    "name {known}, or remove the rewrite",
)
