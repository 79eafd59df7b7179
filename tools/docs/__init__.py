"""Generate parts of the manual, and build its site."""
