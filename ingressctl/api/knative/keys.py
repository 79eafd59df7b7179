"""The labels and annotations that Knative Serving's objects carry."""

from __future__ import annotations

SERVICE = "serving.knative.dev/service"
SERVICE_UID = "serving.knative.dev/serviceUID"
CONFIGURATION = "serving.knative.dev/configuration"
CONFIGURATION_UID = "serving.knative.dev/configurationUID"
CONFIGURATION_GENERATION = "serving.knative.dev/configurationGeneration"
REVISION = "serving.knative.dev/revision"
REVISION_UID = "serving.knative.dev/revisionUID"
DOMAIN_MAPPING_NAMESPACE = "serving.knative.dev/domainMappingNamespace"
DOMAIN_MAPPING_UID = "serving.knative.dev/domainMappingUID"
ROUTE = "serving.knative.dev/route"
ROUTE_NAMESPACE = "serving.knative.dev/routeNamespace"
ROUTING_STATE = "serving.knative.dev/routingState"
VISIBILITY = "networking.knative.dev/visibility"
SERVERLESS_SERVICE = "networking.internal.knative.dev/serverlessservice"
SERVICE_TYPE = "networking.internal.knative.dev/serviceType"

ROUTES = "serving.knative.dev/routes"
ROUTING_STATE_MODIFIED = "serving.knative.dev/routingStateModified"
CREATOR = "serving.knative.dev/creator"
LAST_MODIFIER = "serving.knative.dev/lastModifier"
NO_GC = "serving.knative.dev/no-gc"
PROGRESS_DEADLINE = "serving.knative.dev/progress-deadline"
ROLLOUT_DURATION = ("serving.knative.dev/rollout-duration", "serving.knative.dev/rolloutDuration")
"""Both spellings, in order of precedence."""
LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
