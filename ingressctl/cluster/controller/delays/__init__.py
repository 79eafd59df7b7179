"""Hold back a reconcile, a route update or a status until a condition is met."""
