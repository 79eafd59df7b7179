"""The in-memory object store, with its indexes and dependency tracking."""
