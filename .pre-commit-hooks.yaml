- id: ingressctl-check
  name: ingressctl check
  description: Check Kubernetes manifests for routing problems.
  language: python
  # A conflict involves files that did not change, so the hook reads folders instead of file names.
  entry: ingressctl check --recursive --against none
  # Without a baseline, an old problem looks new, and a warning would block every commit.
  args: [--filename, ., --fail-on, error]
  pass_filenames: false
  # pre-commit passes no deleted files, so it would skip a commit that only deletes manifests.
  always_run: true
  files: (\.(ya?ml|json)|(^|/)Kustomization)$
