"""The reconciler of Knative DomainMappings."""
