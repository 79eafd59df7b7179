args: [check, -f, repo, -R, --against, none, --setup, kserve, -q]
right: The finding names the overlay that sets the path, argo/overlays/west-site.
exit: 0
contains: [IC1760, west-site]
