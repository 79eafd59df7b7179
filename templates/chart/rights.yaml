# RBAC rules, generated from ingressctl/reconcile/resources/rbac.py by `make chart`. Do not edit.
# templates/rbac renders a role or a block of rules only if the features in `when` are enabled.
roles:
- name: base
  place: everywhere
  when: []
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [serving.kserve.io]
      resources: [inferenceservices]
      verbs: [get, list, watch]
    - apiGroups: ['']
      resources: [pods]
      verbs: [get, list, watch]
    - apiGroups: [serving.kserve.io]
      resources: [servingruntimes]
      verbs: [get, list, watch]
    - apiGroups: ['']
      resources: [services]
      verbs: [get, list, watch]
  - when: [writes]
    namespaced: true
    rules:
    - apiGroups: [serving.kserve.io]
      resources: [inferenceservices/status]
      verbs: [patch]
    - apiGroups: ['']
      resources: [configmaps]
      verbs: [get]
    - apiGroups: [events.k8s.io]
      resources: [events]
      verbs: [create]
  - when: [writes, objects]
    namespaced: true
    rules:
    - apiGroups: [serving.kserve.io]
      resources: [inferenceservices/finalizers]
      verbs: [update]
    - apiGroups: [serving.kserve.io]
      resources: [inferencegraphs/status]
      verbs: [patch]
    - apiGroups: [serving.kserve.io]
      resources: [inferencegraphs/finalizers]
      verbs: [update]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: [serving.kserve.io]
      resources: [inferenceservices]
      verbs: [patch]
    - apiGroups: [serving.kserve.io]
      resources: [inferencegraphs]
      verbs: [patch]
  - when: [pods]
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [serviceaccounts]
      verbs: [get]
    - apiGroups: ['']
      resources: [secrets]
      verbs: [get]
    - apiGroups: ['']
      resources: [configmaps]
      verbs: [get]
    - apiGroups: ['']
      resources: [configmaps]
      resourceNames: [global-ca-bundle]
      verbs: [create, patch]
  - when: [pods, workloads]
    namespaced: true
    rules:
    - apiGroups: [opentelemetry.io]
      resources: [opentelemetrycollectors]
      verbs: [get, list, watch]
  - when: [writes, pods, workloads]
    namespaced: true
    rules:
    - apiGroups: [opentelemetry.io]
      resources: [opentelemetrycollectors]
      verbs: [create, patch, delete]
  - when: [pods, workloads, writes]
    namespaced: true
    rules:
    - apiGroups: [serving.kserve.io]
      resources: [inferenceservices]
      verbs: [patch]
  - when: [objects]
    namespaced: true
    rules:
    - apiGroups: [serving.kserve.io]
      resources: [inferencegraphs]
      verbs: [get, list, watch]
    - apiGroups: [apps]
      resources: [deployments]
      verbs: [get, list, watch]
  - when: [llm-services]
    namespaced: true
    rules:
    - apiGroups: [serving.kserve.io]
      resources: [llminferenceservices]
      verbs: [get, list, watch]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [httproutes]
      verbs: [get, list, watch]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [gateways]
      verbs: [get, list, watch]
  - when: [kingress]
    namespaced: true
    rules:
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses]
      verbs: [get, list, watch]
    - apiGroups: ['']
      resources: [secrets]
      verbs: [get, list, watch]
    - apiGroups: [discovery.k8s.io]
      resources: [endpointslices]
      verbs: [get, list, watch]
  - when: [writes, kingress]
    namespaced: true
    rules:
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses/status]
      verbs: [patch]
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses/finalizers]
      verbs: [update]
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses]
      verbs: [patch]
  - when: ['kingress:istio']
    namespaced: true
    rules:
    - apiGroups: [networking.internal.knative.dev]
      resources: [serverlessservices]
      verbs: [get, list, watch]
    - apiGroups: [networking.istio.io]
      resources: [destinationrules]
      verbs: [get, list, watch]
  - when: [writes, 'kingress:istio']
    namespaced: true
    rules:
    - apiGroups: [networking.internal.knative.dev]
      resources: [serverlessservices/finalizers]
      verbs: [update]
    - apiGroups: [networking.istio.io]
      resources: [destinationrules]
      verbs: [create, patch, delete]
  - when: [serving]
    namespaced: true
    rules:
    - apiGroups: [networking.internal.knative.dev]
      resources: [serverlessservices]
      verbs: [get, list, watch]
    - apiGroups: ['']
      resources: [endpoints]
      verbs: [get, list, watch]
    - apiGroups: [serving.knative.dev]
      resources: [services]
      verbs: [get, list, watch]
    - apiGroups: [serving.knative.dev]
      resources: [configurations]
      verbs: [get, list, watch]
    - apiGroups: [serving.knative.dev]
      resources: [revisions]
      verbs: [get, list, watch]
    - apiGroups: [serving.knative.dev]
      resources: [routes]
      verbs: [get, list, watch]
    - apiGroups: [serving.knative.dev]
      resources: [configurations]
      verbs: [get, list, watch]
    - apiGroups: [serving.knative.dev]
      resources: [revisions]
      verbs: [get, list, watch]
    - apiGroups: [serving.knative.dev]
      resources: [routes]
      verbs: [get, list, watch]
    - apiGroups: [serving.knative.dev]
      resources: [services]
      verbs: [get, list, watch]
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses]
      verbs: [get, list, watch]
    - apiGroups: [networking.internal.knative.dev]
      resources: [certificates]
      verbs: [get, list, watch]
    - apiGroups: ['']
      resources: [services]
      verbs: [get, list, watch]
    - apiGroups: ['']
      resources: [endpoints]
      verbs: [get, list, watch]
    - apiGroups: [serving.knative.dev]
      resources: [domainmappings]
      verbs: [get, list, watch]
    - apiGroups: ['']
      resources: [secrets]
      verbs: [get]
    - apiGroups: ['']
      resources: [serviceaccounts]
      verbs: [get]
    - apiGroups: ['']
      resources: [pods]
      verbs: [get, list, watch]
    - apiGroups: [autoscaling.internal.knative.dev]
      resources: [podautoscalers]
      verbs: [get, list, watch]
    - apiGroups: [networking.internal.knative.dev]
      resources: [serverlessservices]
      verbs: [get, list, watch]
    - apiGroups: [autoscaling.internal.knative.dev]
      resources: [metrics]
      verbs: [get, list, watch]
    - apiGroups: [autoscaling]
      resources: [horizontalpodautoscalers]
      verbs: [get, list, watch]
    - apiGroups: [apps]
      resources: [deployments]
      verbs: [get, list, watch]
    - apiGroups: [discovery.k8s.io]
      resources: [endpointslices]
      verbs: [get, list, watch]
  - when: [writes, serving]
    namespaced: true
    rules:
    - apiGroups: [networking.internal.knative.dev]
      resources: [serverlessservices/status]
      verbs: [patch]
    - apiGroups: [networking.internal.knative.dev]
      resources: [serverlessservices/finalizers]
      verbs: [update]
    - apiGroups: ['']
      resources: [services]
      verbs: [create, patch]
    - apiGroups: ['']
      resources: [endpoints]
      verbs: [create, patch]
    - apiGroups: ['']
      resources: [endpoints/restricted]
      verbs: [create]
    - apiGroups: [serving.knative.dev]
      resources: [services/status]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [services/finalizers]
      verbs: [update]
    - apiGroups: [serving.knative.dev]
      resources: [configurations]
      verbs: [create, patch]
    - apiGroups: [serving.knative.dev]
      resources: [routes]
      verbs: [create, patch]
    - apiGroups: [serving.knative.dev]
      resources: [configurations/status]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [configurations/finalizers]
      verbs: [update]
    - apiGroups: [serving.knative.dev]
      resources: [configurations]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [revisions]
      verbs: [create, patch, delete]
    - apiGroups: [serving.knative.dev]
      resources: [routes/status]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [routes/finalizers]
      verbs: [update]
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses]
      verbs: [create, patch, delete]
    - apiGroups: [networking.internal.knative.dev]
      resources: [certificates]
      verbs: [create, patch, delete]
    - apiGroups: ['']
      resources: [services]
      verbs: [create, patch, delete]
    - apiGroups: ['']
      resources: [endpoints]
      verbs: [create, patch, delete]
    - apiGroups: [serving.knative.dev]
      resources: [routes]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [revisions]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [domainmappings/status]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [domainmappings/finalizers]
      verbs: [update]
    - apiGroups: [serving.knative.dev]
      resources: [domainmappings]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [revisions/status]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [revisions/finalizers]
      verbs: [update]
    - apiGroups: [apps]
      resources: [deployments]
      verbs: [create, patch]
    - apiGroups: [autoscaling.internal.knative.dev]
      resources: [podautoscalers]
      verbs: [create, patch]
    - apiGroups: [autoscaling.internal.knative.dev]
      resources: [podautoscalers/status]
      verbs: [patch]
    - apiGroups: [autoscaling.internal.knative.dev]
      resources: [podautoscalers/finalizers]
      verbs: [update]
    - apiGroups: [networking.internal.knative.dev]
      resources: [serverlessservices]
      verbs: [create, patch, delete]
    - apiGroups: [autoscaling.internal.knative.dev]
      resources: [metrics]
      verbs: [create, patch, delete]
    - apiGroups: [autoscaling]
      resources: [horizontalpodautoscalers]
      verbs: [create, patch, delete]
    - apiGroups: [apps]
      resources: [deployments/scale]
      verbs: [patch]
    - apiGroups: [autoscaling.internal.knative.dev]
      resources: [metrics/status]
      verbs: [patch]
  - when: []
    namespaced: false
    rules:
    - apiGroups: [serving.kserve.io]
      resources: [clusterservingruntimes]
      verbs: [get, list, watch]
    - apiGroups: [serving.kserve.io]
      resources: [clusterstoragecontainers]
      verbs: [get, list, watch]
  - when: [knative]
    namespaced: true
    rules:
    - apiGroups: [serving.knative.dev]
      resources: [services]
      verbs: [get, list, watch]
  - when: [serving]
    namespaced: false
    rules:
    - apiGroups: [networking.internal.knative.dev]
      resources: [clusterdomainclaims]
      verbs: [get, list, watch]
  - when: [writes, serving]
    namespaced: false
    rules:
    - apiGroups: [networking.internal.knative.dev]
      resources: [clusterdomainclaims]
      verbs: [create, patch, delete]
- name: workloads
  place: everywhere
  when: [workloads]
  blocks:
  - when: [writes]
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [services]
      verbs: [create, patch, delete]
    - apiGroups: [apps]
      resources: [deployments]
      verbs: [create, patch, delete]
    - apiGroups: [autoscaling]
      resources: [horizontalpodautoscalers]
      verbs: [create, patch, delete]
    - apiGroups: [keda.sh]
      resources: [scaledobjects]
      verbs: [create, patch, delete]
    - apiGroups: ['']
      resources: [configmaps]
      verbs: [create, patch, delete]
    - apiGroups: ['']
      resources: [pods]
      verbs: [patch]
  - when: [writes, knative]
    namespaced: true
    rules:
    - apiGroups: [serving.knative.dev]
      resources: [services]
      verbs: [create, patch, delete]
    - apiGroups: [serving.knative.dev]
      resources: [revisions]
      verbs: [patch]
    - apiGroups: [autoscaling.internal.knative.dev]
      resources: [podautoscalers]
      verbs: [patch]
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses]
      verbs: [patch]
    - apiGroups: [apps]
      resources: [deployments/scale]
      verbs: [patch]
  - when: [knative]
    namespaced: true
    rules:
    - apiGroups: [serving.knative.dev]
      resources: [revisions]
      verbs: [get, list, watch]
    - apiGroups: [autoscaling.internal.knative.dev]
      resources: [podautoscalers]
      verbs: [get, list, watch]
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses]
      verbs: [get, list, watch]
  - when: []
    namespaced: true
    rules:
    - apiGroups: [autoscaling]
      resources: [horizontalpodautoscalers]
      verbs: [get, list, watch]
    - apiGroups: [keda.sh]
      resources: [scaledobjects]
      verbs: [get, list, watch]
    - apiGroups: ['']
      resources: [configmaps]
      verbs: [get, list, watch]
    - apiGroups: ['']
      resources: [resourcequotas]
      verbs: [get, list, watch]
- name: rollouts
  place: everywhere
  when: [rollouts]
  blocks:
  - when: [writes]
    namespaced: true
    rules:
    - apiGroups: [serving.kserve.io]
      resources: [inferenceservices]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [services]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [routes]
      verbs: [patch]
    - apiGroups: [serving.knative.dev]
      resources: [revisions]
      verbs: [patch]
    - apiGroups: [autoscaling.internal.knative.dev]
      resources: [podautoscalers]
      verbs: [patch]
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses]
      verbs: [patch]
    - apiGroups: [apps]
      resources: [deployments/scale]
      verbs: [patch]
  - when: []
    namespaced: true
    rules:
    - apiGroups: [serving.knative.dev]
      resources: [routes]
      verbs: [get, list, watch]
    - apiGroups: [serving.knative.dev]
      resources: [revisions]
      verbs: [get, list, watch]
    - apiGroups: [autoscaling.internal.knative.dev]
      resources: [podautoscalers]
      verbs: [get, list, watch]
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses]
      verbs: [get, list, watch]
    - apiGroups: ['']
      resources: [resourcequotas]
      verbs: [get, list, watch]
- name: aliases
  place: everywhere
  when: [aliases]
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [apps]
      resources: [deployments]
      verbs: [get, list, watch]
    - apiGroups: [serving.kserve.io]
      resources: [inferencegraphs]
      verbs: [get, list, watch]
    - apiGroups: [networking.k8s.io]
      resources: [networkpolicies]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [authorizationpolicies]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [peerauthentications]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [requestauthentications]
      verbs: [get, list, watch]
  - when: []
    namespaced: false
    rules:
    - apiGroups: ['']
      resources: [namespaces]
      verbs: [get, list, watch]
  - when: [writes]
    namespaced: true
    rules:
    - apiGroups: [serving.kserve.io]
      resources: [inferenceservices]
      verbs: [patch]
    - apiGroups: [serving.kserve.io]
      resources: [inferencegraphs]
      verbs: [patch]
    - apiGroups: [serving.kserve.io]
      resources: [inferenceservices/finalizers]
      verbs: [update]
    - apiGroups: ['']
      resources: [services]
      verbs: [create, patch, delete]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [httproutes]
      verbs: [create, patch, delete]
  - when: [writes, 'provider:istio']
    namespaced: true
    rules:
    - apiGroups: [networking.istio.io]
      resources: [virtualservices]
      verbs: [create, patch, delete]
- name: provider-contour
  place: everywhere
  when: ['provider:contour']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [projectcontour.io]
      resources: [httpproxies]
      verbs: [get, list, watch]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: [projectcontour.io]
      resources: [httpproxies]
      verbs: [create, patch, delete]
    - apiGroups: ['']
      resources: [services]
      verbs: [create, patch, delete]
- name: provider-envoy
  place: everywhere
  when: ['provider:envoy']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [discovery.k8s.io]
      resources: [endpointslices]
      verbs: [get, list, watch]
  - when: [objects]
    namespaced: false
    rules:
    - apiGroups: ['']
      resources: [namespaces]
      verbs: [get, list, watch]
  - when: [objects]
    namespaced: true
    rules:
    - apiGroups: [networking.k8s.io]
      resources: [networkpolicies]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [authorizationpolicies]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [peerauthentications]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [requestauthentications]
      verbs: [get, list, watch]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [services]
      verbs: [create, patch, delete]
- name: provider-gateway-api
  place: everywhere
  when: ['provider:gateway_api']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [gateway.networking.k8s.io]
      resources: [httproutes]
      verbs: [get, list, watch]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [referencegrants]
      verbs: [get, list, watch]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [gateways]
      verbs: [get, list, watch]
    - apiGroups: [gateway.envoyproxy.io]
      resources: [securitypolicies]
      verbs: [get, list, watch]
  - when: [objects]
    namespaced: false
    rules:
    - apiGroups: ['']
      resources: [namespaces]
      verbs: [get, list, watch]
  - when: [objects]
    namespaced: true
    rules:
    - apiGroups: [networking.k8s.io]
      resources: [networkpolicies]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [authorizationpolicies]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [peerauthentications]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [requestauthentications]
      verbs: [get, list, watch]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: [gateway.networking.k8s.io]
      resources: [httproutes]
      verbs: [create, patch, delete]
    - apiGroups: ['']
      resources: [services]
      verbs: [create, patch, delete]
- name: provider-ingress
  place: everywhere
  when: ['provider:ingress']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [networking.k8s.io]
      resources: [ingresses]
      verbs: [get, list, watch]
  - when: []
    namespaced: false
    rules:
    - apiGroups: [networking.k8s.io]
      resources: [ingressclasses]
      verbs: [get, list, watch]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: [networking.k8s.io]
      resources: [ingresses]
      verbs: [create, patch, delete]
- name: provider-istio
  place: everywhere
  when: ['provider:istio']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [networking.istio.io]
      resources: [virtualservices]
      verbs: [get, list, watch]
    - apiGroups: [networking.istio.io]
      resources: [gateways]
      verbs: [get, list, watch]
  - when: [objects]
    namespaced: false
    rules:
    - apiGroups: ['']
      resources: [namespaces]
      verbs: [get, list, watch]
  - when: [objects]
    namespaced: true
    rules:
    - apiGroups: [networking.k8s.io]
      resources: [networkpolicies]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [authorizationpolicies]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [peerauthentications]
      verbs: [get, list, watch]
    - apiGroups: [security.istio.io]
      resources: [requestauthentications]
      verbs: [get, list, watch]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: [networking.istio.io]
      resources: [virtualservices]
      verbs: [create, patch, delete]
    - apiGroups: ['']
      resources: [services]
      verbs: [create, patch, delete]
- name: provider-openshift
  place: everywhere
  when: ['provider:openshift']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [route.openshift.io]
      resources: [routes]
      verbs: [get, list, watch]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: [route.openshift.io]
      resources: [routes]
      verbs: [create, patch, delete]
    - apiGroups: [route.openshift.io]
      resources: [routes/custom-host]
      verbs: [create, update]
- name: provider-traefik
  place: everywhere
  when: ['provider:traefik']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [traefik.io]
      resources: [ingressroutes]
      verbs: [get, list, watch]
    - apiGroups: [traefik.io]
      resources: [middlewares]
      verbs: [get, list, watch]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: [traefik.io]
      resources: [ingressroutes]
      verbs: [create, patch, delete]
    - apiGroups: [traefik.io]
      resources: [middlewares]
      verbs: [create, patch, delete]
- name: kingress-contour
  place: everywhere
  when: ['kingress:contour']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [projectcontour.io]
      resources: [httpproxies]
      verbs: [get, list, watch]
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses]
      verbs: [get, list, watch]
  - when: [writes]
    namespaced: true
    rules:
    - apiGroups: [projectcontour.io]
      resources: [httpproxies]
      verbs: [create, patch, delete]
    - apiGroups: [networking.internal.knative.dev]
      resources: [ingresses]
      verbs: [create, patch, delete]
- name: kingress-gateway-api
  place: everywhere
  when: ['kingress:gateway-api']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [gateway.networking.k8s.io]
      resources: [httproutes]
      verbs: [get, list, watch]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [referencegrants]
      verbs: [get, list, watch]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [gateways]
      verbs: [get, list, watch]
  - when: [writes]
    namespaced: true
    rules:
    - apiGroups: [gateway.networking.k8s.io]
      resources: [httproutes]
      verbs: [create, patch, delete]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [referencegrants]
      verbs: [create, patch, delete]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [gateways]
      verbs: [patch]
- name: kingress-istio
  place: everywhere
  when: ['kingress:istio']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [networking.istio.io]
      resources: [virtualservices]
      verbs: [get, list, watch]
    - apiGroups: [networking.istio.io]
      resources: [gateways]
      verbs: [get, list, watch]
    - apiGroups: ['']
      resources: [secrets]
      verbs: [get, list, watch]
  - when: [writes]
    namespaced: true
    rules:
    - apiGroups: [networking.istio.io]
      resources: [virtualservices]
      verbs: [create, patch, delete]
    - apiGroups: [networking.istio.io]
      resources: [gateways]
      verbs: [create, patch, delete]
    - apiGroups: ['']
      resources: [secrets]
      verbs: [create, patch, delete]
- name: configuration
  place: config
  when: []
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [configmaps]
      verbs: [get, list, watch]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [configmaps]
      resourceNames: [ingressctl-routing-baseline]
      verbs: [create, patch]
- name: knative-configuration
  place: knative
  when: [knative]
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [configmaps]
      verbs: [get, list, watch]
- name: leader
  place: own
  when: [leader, writes]
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [coordination.k8s.io]
      resources: [leases]
      verbs: [create]
    - apiGroups: [coordination.k8s.io]
      resources: [leases]
      resourceNames: [ingressctl-controller]
      verbs: [get, update]
- name: certificates
  place: own
  when: ['provider:envoy', writes, routes]
  blocks:
  - when: [writes]
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [secrets]
      verbs: [create]
    - apiGroups: ['']
      resources: [secrets]
      resourceNames: [ingressctl-xds-certificates, ingressctl-xds-last-valid]
      verbs: [patch]
  - when: []
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [secrets]
      resourceNames: [ingressctl-xds-certificates, ingressctl-xds-last-valid]
      verbs: [get]
- name: webhook-certificates
  place: own
  when: [webhook-certificates]
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [secrets]
      verbs: [create]
    - apiGroups: ['']
      resources: [secrets]
      resourceNames: [ingressctl-webhook-certificates]
      verbs: [get, patch]
- name: gateway-certificates
  place: tls
  when: [gateway-tls]
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [secrets]
      verbs: [get, list, watch]
- name: knative-leases
  place: knative
  when: [serving]
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: [coordination.k8s.io]
      resources: [leases]
      verbs: [get, list, watch]
- name: activator-endpoints
  place: activator
  when: [serving]
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [endpoints]
      verbs: [get, list, watch]
    - apiGroups: [discovery.k8s.io]
      resources: [endpointslices]
      verbs: [get, list, watch]
- name: gateway-endpoints
  place: gateway
  when: ['provider:envoy', 'kingress:kourier']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [services]
      verbs: [get, list, watch]
    - apiGroups: [discovery.k8s.io]
      resources: [endpointslices]
      verbs: [get, list, watch]
- name: second-hop-contour
  place: gateway
  when: [second-hop, 'provider:contour']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [services]
      verbs: [get, list, watch]
    - apiGroups: [discovery.k8s.io]
      resources: [endpointslices]
      verbs: [get, list, watch]
    - apiGroups: [projectcontour.io]
      resources: [httpproxies]
      verbs: [get, list, watch]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: [projectcontour.io]
      resources: [httpproxies]
      verbs: [create, patch, delete]
- name: second-hop-gateway-api
  place: gateway
  when: [second-hop, 'provider:gateway_api']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [services]
      verbs: [get, list, watch]
    - apiGroups: [discovery.k8s.io]
      resources: [endpointslices]
      verbs: [get, list, watch]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [httproutes]
      verbs: [get, list, watch]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [referencegrants]
      verbs: [get, list, watch]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: [gateway.networking.k8s.io]
      resources: [httproutes]
      verbs: [create, patch, delete]
    - apiGroups: [gateway.networking.k8s.io]
      resources: [referencegrants]
      verbs: [create, patch, delete]
- name: second-hop-istio
  place: gateway
  when: [second-hop, 'provider:istio']
  blocks:
  - when: []
    namespaced: true
    rules:
    - apiGroups: ['']
      resources: [services]
      verbs: [get, list, watch]
    - apiGroups: [discovery.k8s.io]
      resources: [endpointslices]
      verbs: [get, list, watch]
    - apiGroups: [networking.istio.io]
      resources: [virtualservices]
      verbs: [get, list, watch]
  - when: [writes, routes]
    namespaced: true
    rules:
    - apiGroups: [networking.istio.io]
      resources: [virtualservices]
      verbs: [create, patch, delete]
reader:
  namespaced:
  - apiGroups: ['']
    resources: [configmaps, endpoints, pods, services]
    verbs: [get, list, watch]
  - apiGroups: [apps]
    resources: [deployments, replicasets]
    verbs: [get, list, watch]
  - apiGroups: [autoscaling]
    resources: [horizontalpodautoscalers]
    verbs: [get, list, watch]
  - apiGroups: [autoscaling.internal.knative.dev]
    resources: [metrics, podautoscalers]
    verbs: [get, list, watch]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [get, list, watch]
  - apiGroups: [extensions.istio.io]
    resources: [trafficextensions, wasmplugins]
    verbs: [get, list, watch]
  - apiGroups: [gateway.envoyproxy.io]
    resources: [backendtrafficpolicies, clienttrafficpolicies, envoyextensionpolicies, envoypatchpolicies,
      envoyproxies, securitypolicies]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gateways, grpcroutes, httproutes, listenersets, referencegrants]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.x-k8s.io]
    resources: [xlistenersets]
    verbs: [get, list, watch]
  - apiGroups: [inference.networking.k8s.io]
    resources: [inferencepools]
    verbs: [get, list, watch]
  - apiGroups: [inference.networking.x-k8s.io]
    resources: [inferencepools]
    verbs: [get, list, watch]
  - apiGroups: [keda.sh]
    resources: [scaledobjects]
    verbs: [get, list, watch]
  - apiGroups: [networking.internal.knative.dev]
    resources: [certificates, ingresses, serverlessservices]
    verbs: [get, list, watch]
  - apiGroups: [networking.istio.io]
    resources: [destinationrules, envoyfilters, gateways, serviceentries, virtualservices]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses, networkpolicies]
    verbs: [get, list, watch]
  - apiGroups: [opentelemetry.io]
    resources: [opentelemetrycollectors]
    verbs: [get, list, watch]
  - apiGroups: [projectcontour.io]
    resources: [httpproxies]
    verbs: [get, list, watch]
  - apiGroups: [route.openshift.io]
    resources: [routes]
    verbs: [get, list, watch]
  - apiGroups: [security.istio.io]
    resources: [authorizationpolicies, peerauthentications, requestauthentications]
    verbs: [get, list, watch]
  - apiGroups: [serving.knative.dev]
    resources: [configurations, domainmappings, revisions, routes, services]
    verbs: [get, list, watch]
  - apiGroups: [serving.kserve.io]
    resources: [inferencegraphs, inferenceservices, llminferenceserviceconfigs, llminferenceservices,
      localmodelnamespacecaches, servingruntimes, trainedmodels]
    verbs: [get, list, watch]
  - apiGroups: [traefik.io]
    resources: [ingressroutes, middlewares]
    verbs: [get, list, watch]
  clusterScoped:
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses]
    verbs: [get, list, watch]
  - apiGroups: [networking.internal.knative.dev]
    resources: [clusterdomainclaims]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingressclasses]
    verbs: [get, list, watch]
  - apiGroups: [serving.kserve.io]
    resources: [clusterservingruntimes, clusterstoragecontainers, localmodelcaches]
    verbs: [get, list, watch]
