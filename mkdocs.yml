# `make site` builds the manual. Every warning, such as a broken link or anchor, fails the build.
site_name: ingressctl
site_dir: build/site
strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
theme:
  name: readthedocs
  highlightjs: false # it would be loaded from a CDN
extra_css: [site.css]
markdown_extensions:
  - pymdownx.superfences # code blocks inside list items
hooks: [tools/docs/site_hooks.py]
nav:
  - Overview: index.md
  - concepts.md
  - Getting started:
      - getting-started/local.md
      - getting-started/cluster.md
      - getting-started/production.md
      - getting-started/local-models.md
  - Install:
      - install/helm.md
      - install/istio-mesh.md
      - install/kubeflow.md
      - install/platforms.md
      - install/cli.md
      - install/upgrade.md
      - install/upgrade-older.md
      - install/from-kserve.md
      - install/from-knative.md
  - Guides:
      - guides/canaries.md
      - guides/canary-command.md
      - guides/tag-routing.md
      - guides/in-cluster-traffic.md
      - guides/rollouts.md
      - guides/preview.md
      - guides/gitops.md
      - guides/deployers.md
      - guides/explain.md
      - guides/choose-gateways.md
      - guides/tls.md
      - guides/authentication.md
      - guides/language-models.md
      - guides/llm-services.md
      - guides/inferencegraph.md
      - guides/model-pods.md
  - Gateways:
      - gateways/index.md
      - gateways/istio.md
      - gateways/gateway-api.md
      - gateways/envoy-gateway.md
      - gateways/contour.md
      - gateways/ingress.md
      - gateways/envoy.md
      - gateways/second-hop.md
      - gateways/custom.md
  - Knative:
      - knative/network-layer.md
      - knative/scale-to-zero.md
      - knative/services.md
      - knative/revision-pods.md
      - knative/autoscaling.md
      - knative/activator.md
      - knative/commands.md
  - Operations:
      - operations/troubleshooting.md
      - operations/monitoring.md
      - operations/sizing.md
      - operations/security.md
      - operations/admission.md
      - operations/mass-change-guard.md
      - operations/backup.md
  - Reference:
      - reference/cli.md
      - reference/configuration.md
      - reference/metrics.md
      - reference/rbac.md
      - reference/findings.md
      - reference/switches.md
      - reference/repositories.md
      - reference/limits.md
      - reference/kubeconfig.md
      - reference/compatibility.md
  - Development:
      - development/architecture.md
      - development/benchmarks.md
      - development/conformance.md
      - development/releasing.md
