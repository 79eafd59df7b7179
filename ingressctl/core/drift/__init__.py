"""Drift detection: spec comparison and field ownership from managedFields."""
