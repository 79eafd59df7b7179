# The settings for every command in this folder.
controller:
  setup: routes # show the routes that ingressctl's controller writes
  provider: istio # the kind of route; also try gateway_api
against: deployed # this folder stands for the cluster, so no command reads yours
