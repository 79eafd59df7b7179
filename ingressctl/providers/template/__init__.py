"""Providers defined by a folder of Jinja2 templates instead of Python code.

``templates/providers/NAME/`` contains `provider.yaml` (kinds, capabilities, readiness), `*.yaml.j2`
files that render routes into objects, and `read.yaml.j2`, which converts objects back into rules.
This package does no I/O: the caller passes the file contents to `provider.load` as a `TemplateSet`.
Nothing is imported here, because Jinja2 would dominate most commands' start-up time.
"""
