"""Implementations of `core.provider.Provider`, one package per type of gateway.

A provider works in two directions. `emit` translates one owner's routes into the gateway's objects,
and reports what they cannot express. `read` parses such objects, whoever wrote them, into a route
table in the gateway's order of precedence. Providers are found through entry points
(`core.provider_support.installed`), and other code asks for their `Traits`. A `knative` subpackage
serves KIngresses on the same gateway.
"""
