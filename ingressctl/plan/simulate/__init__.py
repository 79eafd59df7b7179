"""Run admission and the reconcilers against a snapshot until it stops changing."""
