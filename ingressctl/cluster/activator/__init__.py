"""The watches of the in-cluster activator."""
