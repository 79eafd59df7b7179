"""The route model, its passes, object snapshots and the provider interface."""
