"""Work out what a GitOps repository deploys: kustomizations, Flux, Argo CD and environments."""
