"""The InferenceService reconciler. The entry point is `reconcile.py`."""
