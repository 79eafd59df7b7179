"""The InferenceGraph reconciler: step targets, router workload, route and status."""
