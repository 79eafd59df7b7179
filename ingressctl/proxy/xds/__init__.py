"""The delta xDS (ADS) server: sessions, acknowledgements and backend draining.

Every controller replica serves xDS over mutual TLS. A dry run does not create the certificates, so
it cannot configure the gateway.

`core.status.route_record` and `providers.envoy.last_valid` store what no longer follows from the
current objects. In these cases that state is incomplete. Running gateway pods keep what they
already have, but one that starts meanwhile lacks something:

- An object's previous routes, if the domain has changed, or a KIngress is invalid or waiting for
  endpoints, and the object has no route record. It has none if its routes exceed 256 KiB when
  compressed, or if an older release served them.
- A certificate whose Secret is invalid or deleted, if it was too large to store.
- The routes of Knative Services, if the gateway routes them with no ingress class enabled, and
  `config-domain` or `config-network` is invalid.
- Everything, if the controller has no valid configuration, or cannot list services or endpoints
  other than in one team's namespace. It then raises an alert, and is unready unless it serves the
  webhooks.
"""
