"""The named groups of cluster tests. Each is a make target and a job of the workflow."""
