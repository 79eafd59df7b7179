"""Informers and the in-memory cache of cluster objects that they maintain."""
