"""What a reconciler returns."""
