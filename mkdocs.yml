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
  name: material
  font: false # fonts would be loaded from another site
  icon: {logo: material/call-split}
  features: [content.code.copy, navigation.footer, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Switch to light mode}
extra_css: [site.css]
markdown_extensions:
  - pymdownx.highlight: {pygments_lang_class: true}
  - pymdownx.superfences # code blocks inside list items
  - toc: {permalink: true}
hooks: [tools/docs/site_hooks.py]
nav:
  - Overview: index.md
  - Getting started:
      - getting-started/tutorial.md
      - getting-started/controller.md
      - getting-started/rollout-plans.md
      - getting-started/standard-mode.md
      - getting-started/local.md
      - getting-started/cluster.md
      - getting-started/examples.md
  - concepts.md
  - guarantees.md
  - Install:
      - install/helm.md
      - install/production.md
      - install/istio-mesh.md
      - install/upgrade.md
      - install/from-kserve.md
      - install/from-knative.md
  - Guides:
      - guides/canaries.md
      - guides/tag-routing.md
      - guides/rollouts.md
      - guides/preview.md
      - guides/gitops.md
      - guides/deployers.md
      - guides/hosts.md
      - guides/move-gateways.md
      - guides/tls.md
      - guides/private-models.md
      - guides/authentication.md
      - guides/language-models.md
      - guides/llm-services.md
      - guides/inferencegraph.md
      - knative/scale-to-zero.md
  - Gateways:
      - gateways/index.md
      - gateways/istio.md
      - gateways/gateway-api.md
      - gateways/envoy-gateway.md
      - gateways/ingress.md
      - gateways/envoy.md
      - gateways/custom.md
  - Operations:
      - operations/troubleshooting.md
      - operations/monitoring.md
      - operations/sizing.md
      - operations/security.md
      - operations/mass-change-guard.md
      - operations/backup.md
  - Reference:
      - Commands:
          - reference/cli.md
          - reference/findings.md
          - reference/preview.md
          - reference/tracing.md
          - reference/probes.md
          - reference/pull-request-gate.md
          - reference/repositories.md
          - reference/kserve-releases.md
          - reference/kubeconfig.md
      - Models:
          - reference/canaries.md
          - reference/rollouts.md
          - reference/rollouts-beside-kserve.md
          - reference/authentication.md
          - reference/model-host.md
          - reference/graph-router.md
          - reference/model-pods.md
          - reference/conditions.md
      - Gateways:
          - reference/built-in-gateway.md
          - reference/gateways.md
          - reference/route-updates.md
          - reference/ingress-classes.md
          - reference/provider-api.md
      - Knative:
          - reference/knative-serving.md
          - reference/autoscaling.md
          - reference/activator.md
      - Installation:
          - reference/configuration.md
          - reference/chart.md
          - reference/controller.md
          - reference/admission.md
          - reference/isolation.md
          - reference/metrics.md
          - reference/rbac.md
          - reference/limits.md
          - reference/exceptions.md
      - Compatibility:
          - reference/compatibility.md
          - reference/platforms.md
          - reference/switches.md
  - Development:
      - development/architecture.md
      - development/releasing.md
  - contents.md
