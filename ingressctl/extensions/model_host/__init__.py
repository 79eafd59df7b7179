"""Membership in the model host, and the ownership of model names."""
