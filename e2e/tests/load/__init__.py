"""Load, crashes and injected faults."""
