"""The pure parts of the extensions that both sources and providers need.

Sources and providers never import each other, so what an extension shares between them is here:
the autoscaler's decisions, Knative Serving's types, the KIngress contract, membership in the model
host, the privacy of graphs, and the second hop. Each builds on `core`. The two modules beside them
ask which gateway serves a request, and the answer may be a KIngress adapter's or the second hop's.
"""
