"""The result types of reconcilers."""
