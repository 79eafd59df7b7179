"""Compute the object diff that applying a set of manifests would cause."""
