"""The reconciler of Configurations, which creates and deletes Revisions."""
