"""Work out what a GitOps repository deploys: kustomizations, Flux, Argo CD and environments.

Each part of a repository is treated as follows:

- A kustomization that no other includes: built, in place of its bases, components and patches.
  Findings point to the base's file.
- A manifest below a kustomization that nothing lists: skipped with a notice, so `--prune` counts it
  as deleted.
- A Flux Kustomization: its `path` is read with its namespace, name prefix and suffix, patches,
  components, images, metadata and `postBuild` variables, except the files in `.sourceignore`.
- An Argo CD Application: its `path` is read with the destination namespace and the `kustomize`
  namespace, prefix, suffix, patches, components, images and metadata. `directory` selects plain
  files, even beside a kustomization, and `.argocd-source.yaml` overrides the settings.
- An ApplicationSet: list, Git and matrix generators yield its Applications. Objects that depend on
  another generator's parameters are unknown.
- A release of KServe's chart: its values supply the deployment mode and the `ingress` settings.
- A `KnativeServing`: `spec.config` supplies Knative's ConfigMaps. `spec.ingress` must enable the
  network layer of the ingress class (IC2510).
- A chart in the repository: Rendered.
- Any other remote chart, or Jsonnet: not rendered.
- A symbolic link: followed, unless it is broken, leads to a parent directory or leaves the Git
  repository.
- SOPS files, values files, project skeletons and other tools' configuration: skipped.

A deployer's `path` is followed if it exists in this repository, whichever revision the deployer
names. A `postBuild` variable that comes from a Secret gets a placeholder, such as `secret-domain`,
and one without a value is reported (IC1130, IC1702).
"""
