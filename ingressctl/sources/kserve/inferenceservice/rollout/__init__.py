"""Apply a progressive rollout to a service. `plan.apply.rollout_steps` advances it."""
