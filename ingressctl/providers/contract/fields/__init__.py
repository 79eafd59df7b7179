"""Change each field of the route model alone, and require that a provider's output follows.

`catalog` has the values of each field, which `variants` puts in each position of the `specimens`.
The requests from `sampling` show the effect of most. `placement` finds the others in the objects.
`combinations` sets many fields at once.

A case such as `Rule.timeout` changes that field alone, in each position of each list, to values
that include zero and empty ones. It skips a value that needs a trait that the provider lacks, or
for which it reports a loss. Hosts, gateways, matches and backends also appear beside a copy that
differs only in that field, so that merging the two fails. The case `all features together` sets
every supported feature on the same rules.

Each kind of field has its own requirement:

- Hosts, gateways, matches, filters, backends, timeouts and others that a route table shows:
  requests that meet or nearly meet each match have the model's result at each gateway. If a rule
  has no time limit, `read` must return `0s`.
- Certificates, cookies, the headers of one backend, and CORS and access settings: the output
  changes, and has each value nearer to its own host or backend than to another.
- `Route.alias`: a provider with `local-entry` and Services among its `kinds` writes the
  ExternalName Service.
- Labels, annotations and the names of gateways: a provider without a `route_api` may ignore the
  field, but only everywhere. `gateway_kinds` also claims the names, and `resources` the labels and
  annotations.
- Headers to append or remove: a provider that does not declare the capability may ignore them, but
  only everywhere.
- Listeners and a certificate's namespace: a plugin never gets these, so it may ignore them too.
"""
