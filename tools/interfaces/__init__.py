"""Record the public interfaces, and check that the released ones still exist."""
