"""The reconciler of Knative DomainMappings.

A DomainMapping rewrites the Host to its target's cluster-local name, and forwards the request
through the local gateway, unless it is direct (`common.direct_mappings`). If its ClusterDomainClaim
is reassigned to another namespace, it stops being served.
"""
