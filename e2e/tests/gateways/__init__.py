"""Routes served by each real gateway."""
