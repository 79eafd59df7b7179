"""Apply a progressive rollout to a service. `reconcile.writes.rollout_steps` advances it."""
