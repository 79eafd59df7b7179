# Settings for production. Copy this file, edit it, and add it to the values of your installation.
# See docs/install/production.md.
configuration:
  ingress:
    ingressDomain: models.example.org
    httpsRedirect: true
    # The first match applies. The first entry keeps a namespace such as team-x-team-a from
    # getting hosts that end in -team-a.
    tenants:
      - {namespaces: ["*-team-*"], hostSuffixes: [], allowedAnnotations: [], requireAuthentication: true}
      - namespaces: ["team-*"]
        hostSuffixes: ["-{namespace}.models.example.org"]
        allowedAnnotations: []
        requireAuthentication: true
      - {namespaces: ["*"], hostSuffixes: [], allowedAnnotations: [], requireAuthentication: true}

tls:
  secretName: models-tls

replicas: 2
gateway:
  replicas: 3
  # The namespaces in which services may have API keys. Each must exist.
  secretNamespaces: [team-a]
  minimalMetrics: true

# The groups whose members use the CLI.
readerRole:
  groups: [team-a]

# These need the Prometheus Operator. Use the labels that your Prometheus selects.
serviceMonitor: {enabled: true, labels: {release: prometheus}}
podMonitor: {enabled: true, labels: {release: prometheus}}
prometheusRule: {enabled: true, labels: {release: prometheus}}
grafanaDashboard: {enabled: true}
prometheusUrl: http://prometheus-operated.monitoring:9090
