"""The resources that the sources need: their names, cached fields and RBAC rules."""
