# The examples in docs/reference/findings.md. See `python -m tools.docs.record_findings --help`.
# An entry with `test` was recorded from that test. The others were written by hand.

IC1102:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1102-0]
  subject: ConfigMap kserve/inferenceservice-config
  path: data.ingress.ingressDomain
  args:
    text: 'unable to parse ingress config json: ingressDomain: Input should be a valid string'
    key: ingress
    namespace: kserve
    name: inferenceservice-config

IC1103:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1103-3]
  subject: ConfigMap kserve/inferenceservice-config
  path: data.ingress.ingressDomian
  args:
    unknown: ingressDomian
    key: ingress
    guess: ': did you mean ingressDomain?'

IC1104:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1104-4]
  subject: ConfigMap knative-serving/config-network
  path: data._example
  args:
    setting: domain-template

IC1105:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1105-5]
  subject: ConfigMap kserve/inferenceservice-config
  path: data.ingress.ingressClassName
  args:
    written: ingressClassName
    key: ingress
    means: 'has no effect: it is overridden by ''INGRESSCLASSNAME'''

IC1106:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1106-8]
  subject: ConfigMap kserve/inferenceservice-config
  path: data.ingress.additionalIngressDomains[0]
  args:
    part: '*.foo.com'
    key: ingress.additionalIngressDomains[0]
    why: 'it is not a valid domain: label ''*'' must consist of lower case alphanumeric characters or ''-'', and must start and end with an alphanumeric character'

IC1107:
  test: tests/repros/test_repros.py::test_answer[retired-ingress-service-key]
  subject: ConfigMap kserve/inferenceservice-config
  path: data.ingress.ingressService
  args:
    setting: ingress.ingressService

IC1110:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1110-6]
  subject: InferenceService team-a/iris
  path: metadata.labels["serving.knative.dev/visibility"]
  args:
    key: serving.knative.dev/visibility
    value: cluster-local
    right: networking.knative.dev/visibility

IC1111:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1111-35]
  subject: InferenceGraph team-a/pipe
  path: metadata.labels["networking.kserve.io/visibility"]
  args:
    written: networking.kserve.io/visibility
    right: networking.knative.dev/visibility

IC1112:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1112-37]
  subject: InferenceService team-a/iris
  path: metadata.labels["networking.kserve.io/visibility"]
  args:
    written: networking.kserve.io/visibility
    right: networking.knative.dev/visibility

IC1113:
  test: tests/repros/test_advice.py::test_variant[exposed-label-called-useless-edits14-check-IC1113-IC1110]
  subject: InferenceService lab/elm
  path: metadata.labels["networking.kserve.io/visibility"]
  args:
    key: networking.kserve.io/visibility
    value: public
    right: networking.kserve.io/visibility

IC1120:
  test: tests/cli/test_exit_codes.py::test_unknown_fields_and_kinds_are_reported_by_every_command[preview]
  subject: InferenceService team-a/churn
  path: spec.predictr
  args:
    kind: InferenceService
    name: predictr
    guess: ' (did you mean predictor?)'

IC1121:
  test: tests/cli/test_exit_codes.py::test_unknown_fields_and_kinds_are_reported_by_every_command[preview]
  subject: InferenceServise team-a/churn
  path: kind
  args:
    written: InferenceServise (serving.kserve.io)
    meant: InferenceService (serving.kserve.io)

IC1122:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1122-48]
  subject: InferenceService team-a/iris
  path: apiVersion
  args:
    kind: InferenceService
    written: v1beta2
    right: serving.kserve.io/v1beta1

IC1123:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1123-50]
  subject: TrainedModel team-a/g
  args:
    kind: TrainedModel

IC1130:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1130-47]
  subject: Ingress team-a/${APP}
  path: metadata.name
  args:
    variable: ${APP}

IC1150:
  test: tests/access/test_mistakes.py::test_other_keys_close_nothing[ingressctl.dev/author-a-warnings4]
  subject: InferenceService team-a/iris
  path: metadata.annotations["ingressctl.dev/author"]
  args:
    annotation: ingressctl.dev/author
    remedy: 'remove it, or use one of: api-keys, client-rate-limit, cors, https-redirect, ignore, jwt, mirror, model-affinity, model-path-prefix, model-rewrite, model-stream-usage, models, paused, protect-in-cluster, rate-limit, rollout, split-in-cluster, sticky-cookie, sticky-seconds, tag-header, weights'

IC1160:
  test: tests/access/test_mistakes.py::test_other_keys_close_nothing[ingressctl.dev/model-affinity-yes-warnings9]
  subject: InferenceService team-a/iris
  path: metadata.annotations["ingressctl.dev/model-affinity"]
  args:
    annotation: ingressctl.dev/model-affinity
    text: it needs ingressctl.dev/models
    remedy: add that annotation, or remove this one

IC1170:
  test: tests/repros/test_settings_and_fields.py::test_variant[kserve-021-fields-unknown-edits6-check-IC1170-remove]
  subject: InferenceService bank/ledger
  path: spec.warmPool
  args:
    name: warmPool
    kind: InferenceService

IC1201:
  test: tests/repros/test_repros.py::test_answer[mode-in-lower-case]
  subject: InferenceService default/iris
  args:
    annotation: serving.kserve.io/deploymentMode
    value: standard

IC1202:
  subject: InferenceService team-a/iris

IC1203:
  test: tests/unit/sources/kserve/inferenceservice/status/test_assumed_readiness.py::test_one_file_alone_is_rendered_with_the_runtimes_that_kserve_installs
  subject: InferenceService team-a/iris
  args:
    runtime: kserve-sklearnserver

IC1204:
  test: tests/unit/sources/kserve/inferenceservice/podspec/test_storage_uris.py::test_files_may_lack_the_storage_containers_of_their_cluster
  subject: InferenceService team-a/iris
  args:
    uri: my://model

IC1301:
  test: tests/webhook/test_check_parity.py::test_the_webhook_denies_the_object_that_check_reports[IC1301]
  subject: InferenceService team-a/iris
  path: spec.predictor.minReplicas
  args:
    text: Expected `int | null`, got `str`

IC1302:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3211-77]
  subject: InferenceService team-a/iris
  path: spec.canary[0].trafficPercent
  args:
    text: 'spec.canary[0]: trafficPercent must be between 0 and 100, got 120'
    remedy: use an integer from 0 to 100

IC1303:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1303-51]
  subject: ConfigMap kserve/inferenceservice-config
  path: data.service
  args:
    key: service

IC1304:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3205-73]
  subject: InferenceService team-a/iris
  args:
    text: 'failed to get entry point service: iris-predictor not found'

IC1310:
  test: tests/cli/test_route_diff.py::test_a_setting_of_the_other_mode_names_the_right_one[Knative-edited0-config-domain]
  subject: ConfigMap kserve/inferenceservice-config
  path: data.ingress
  args:
    setting: ingressDomain
    mode: Knative
    services: InferenceService ns/iris uses
    alternative: the domain in ConfigMap knative-serving/config-domain

IC1401:
  test: tests/unit/sources/kserve/pods/test_workloads.py::test_objects_that_only_kserve_serves_are_reported[TrainedModel]
  subject: TrainedModel a
  args:
    what: a TrainedModel
    controller: KServe's controller

IC1402:
  test: tests/cli/test_ineffective_settings.py::test_scaling_of_an_inference_service[Standard-annotations0-fields0-keeps one replica]
  subject: InferenceService lab/oak
  path: spec.predictor.minReplicas
  args:
    text: 'minReplicas: 0 does not scale to zero, because the HorizontalPodAutoscaler of Standard mode keeps one replica'
    remedy: use 1, or set the annotation serving.kserve.io/deploymentMode to Knative

IC1501:
  test: tests/cli/test_check.py::test_unused_suppression_is_reported
  args:
    written: --ignore IC4001=Service/a/b

IC1502:
  test: tests/cli/repository/test_environments.py::test_a_copy_in_another_teams_folder_is_still_a_duplicate
  subject: KService default/oak
  args:
    earlier: team-a/oak.yaml:1

IC1601:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC1601-59]
  subject: InferenceService team-a/iris
  args:
    annotation: serving.kserve.io/deploymentMode
    asked: Standard
    kept: Knative

IC1701:
  test: tests/repros/test_repros.py::test_answer[policy-path-moved-to-anonymous-rule]
  subject: AuthorizationPolicy lab/login
  args:
    files: pr/policy.yaml
    cause: ingressctl does not evaluate the kind AuthorizationPolicy
    remedy: review its effect on requests yourself, then accept the change

IC1702:
  test: tests/cli/repository/test_deployer_settings.py::test_an_undefined_variable_in_an_argument_is_a_finding
  subject: KService lab/oak
  path: spec.template.spec.containers[0].args[0]
  args:
    variable: ${HOME}

IC1760:
  test: tests/cli/repository/test_deployers.py::test_a_followed_deployer_is_not_called_ignored_and_a_misspelled_path_is_reported
  subject: Kustomization flux-system/typo
  args:
    directory: ./apps/oka

IC1761:
  test: tests/cli/coverage/test_deployed_state.py::test_a_duplicate_key_is_an_error_only_where_kustomize_reads_it
  subject: Namespace lab
  args:
    key: name

IC1920:
  test: tests/cli/test_ineffective_settings.py::test_scaling_of_a_knative_service[annotations1-data1-HPA class]
  subject: KService lab/oak
  path: spec.template.metadata.annotations["autoscaling.knative.dev/min-scale"]
  args:
    text: min-scale 0 does not scale to zero, because the HPA class keeps one replica
    remedy: remove it, or use the class kpa.autoscaling.knative.dev

IC1940:
  test: tests/unit/sources/knative/route/test_visibility.py::test_a_private_tag_that_knative_exposes_by_header_is_reported
  subject: Route ml/iris
  args:
    tag: a
    host: iris.ml.example.com

IC1980:
  test: tests/serving/test_flags.py::test_check_reports_knatives_own_pods[autoscaler-bucket-00-of-01-fields0-True]
  subject: Lease knative-serving/autoscaler-bucket-00-of-01
  args:
    pods: controller-abc
    namespace: knative-serving

IC2001:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC2001-53]
  subject: InferenceService team-a/a-model-with-a-name-as-long-as-names-may-just-be
  args:
    text: 'invalid domain name "a-model-with-a-name-as-long-as-names-may-just-be-predictor-team-a.example.com" from domainTemplate ''{{ .Name }}-{{ .Namespace }}.{{ .IngressDomain }}'': label ''a-model-with-a-name-as-long-as-names-may-just-be-predictor-team-a'' has 65 characters: must be no more than 63 characters'

IC2002:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC2002-54]
  subject: InferenceService team-a/iris
  args:
    text: 'invalid url ''x/iris'': pathTemplate must render a path that starts with /'

IC2003:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC2003-55]
  subject: InferenceService team-a/a-model-with-a-name-as-long-as-names-may-just-be
  args:
    role: object name
    name: a-model-with-a-name-as-long-as-names-may-just-be-version-two-predictor
    length: 70

IC2004:
  test: tests/unit/plan/simulate/test_graph_name_collisions.py::test_private_graph_conflicts_on_the_service_but_not_the_host
  subject: InferenceGraph team-a/iris
  args:
    kind: Service
    namespace: team-a
    name: iris
    holder: InferenceService team-a/iris
    other: InferenceGraph team-a/iris

IC2010:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC2010-56]
  subject: InferenceService team-a/iris
  args:
    wanted: http
    url: https://iris-predictor.team-a.example.com
    scheme: https

IC2011:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC2011-57]
  subject: InferenceService team-a/iris
  args:
    url: http://iris-predictor.team-a.svc.cluster.local
    domain: svc.cluster.local

IC2070:
  test: tests/cli/test_knative_prediction.py::test_an_invalid_config_istio_is_a_finding
  subject: InferenceService lab/oak
  args:
    name: oak-predictor
    text: 'config-istio: external-gateways must list a name, namespace and service each: Object missing required field namespace - at external-gateways[0]'

IC2071:
  test: tests/repros/test_repros.py::test_answer[tag-host-collides]
  subject: KService lab/web
  args:
    tag: trial
    host: shop.lab.example.com
    other: the Service

IC2101:
  test: tests/cli/test_check.py::test_two_owners_of_one_host_are_found_across_namespaces
  subject: InferenceService team-b/churn
  args:
    host: churn-predictor.example.com
    holder: InferenceService team-a/churn
    why: first by name

IC2201:
  test: tests/cli/test_llm_services.py::test_a_harmful_change_fails_the_gate[before8-after8-IC2201 .*different model and adapter names]
  subject: LLMInferenceService lab/second
  args:
    winner: HTTPRoute lab/chat-kserve-route
    rank: sorts before
    loser: HTTPRoute lab/second-kserve-route
    host: llm.example.com
    entry: kserve/kserve-ingress-gateway
    remedy: give the LLMInferenceServices different model and adapter names or rules, or let them share the requests with spec.router.route.group and weight

IC2202:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC2202-65]
  subject: VirtualService team-a/iris
  path: spec.hosts
  args:
    by: VirtualService team-a/iris
    host: example.com
    gateway: knative-serving/knative-ingress-gateway
    hidden: VirtualService kubeflow/dashboard
    star: '*'

IC2203:
  test: tests/repros/test_variants.py::test_variant[portal-on-any-host-edits21-check-IC2203-IC2202]
  subject: VirtualService lab/b-model
  args:
    winner: VirtualService lab/a-portal
    rank: is older
    broad: path prefix /oak
    host: '*'
    gateway: edge/door
    loser: VirtualService lab/b-model

IC2204:
  test: tests/repros/test_variants.py::test_variant[portal-on-any-host-edits21-check-IC2203-IC2202]
  subject: VirtualService lab/b-model
  args:
    rule: http[0]
    winner: VirtualService lab/a-portal http[0]

IC2301:
  test: tests/properties/test_routes.py::test_visibility_pass_removes_local_hosts_from_public_gateways
  subject: InferenceService team-a/iris-2
  args:
    hosts: iris-2.team-a.svc.cluster.local, iris-2.team-a.svc, iris-2.team-a

IC2501:
  test: tests/kingress/test_commands.py::test_explain_fails_only_for_the_hosts_of_a_rejected_kingress[http://web.team-a.example.com/-0]
  subject: KIngress team-a/bad
  path: spec.rules[0].http
  args:
    text: is required; add http.paths or remove the rule

IC2502:
  test: tests/kingress/test_source.py::test_a_named_port_is_resolved_or_reported
  subject: KIngress team-a/web
  args:
    text: Service team-a/web-1 has no port named grpc

IC2503:
  test: tests/kingress/test_host_conflicts.py::test_older_kingress_keeps_only_a_host_that_it_serves[False]
  subject: KIngress team-a/web
  args:
    host: iris-team-b.example.com
    holder: InferenceService team-b/iris

IC2504:
  test: tests/kingress/test_source.py::test_envoy_keeps_its_routes_while_the_next_class_is_not_ready
  subject: KIngress team-a/web
  args:
    service: Service team-a/web-1

IC2505:
  subject: KIngress team-a/web
  path: spec.tls
  args:
    text: Secret team-a/web-tls does not exist

IC2506:
  test: tests/kingress/test_source.py::test_a_cluster_local_host_in_a_public_rule_stays_private
  subject: KIngress team-a/web
  args:
    hosts: web.team-a.svc.cluster.local

IC2507:
  test: tests/kingress/test_commands.py::test_check_reports_invalid_specs_misspelled_fields_and_unknown_classes
  subject: KIngress team-a/other
  path: metadata.annotations["networking.knative.dev/ingress.class"]
  args:
    problem: has ingress class kourir.ingress.networking.knative.dev
    classes: kourier.ingress.networking.knative.dev

IC2508:
  test: tests/cli/test_knative_cluster_states.py::test_crash_of_the_first_revision_is_named
  subject: Route demo/hello
  path: spec.traffic
  args:
    effect: no traffic is served
    reason: RevisionMissing
    problem: 'Configuration "hello" does not have any ready Revision: Container failed with: cannot load model'
    remedy: fix the cause and apply the corrected template, which creates a new Revision

IC2610:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC2610-61]
  subject: InferenceService team-a/iris
  args:
    wanted: http
    gateway: kserve/kserve-ingress-gateway
    scheme: https

IC2701:
  test: tests/unit/reconcile/served/test_tenants.py::test_a_forbidden_host_cannot_be_reserved
  subject: InferenceService team-a/iris
  args:
    namespace: team-a
    host: team-b.iris.example.com
    allowed: team-a.iris.example.com, team-a.iris-predictor.example.com

IC2702:
  test: tests/unit/reconcile/served/test_tenants.py::test_the_administrators_annotations_are_kept_and_the_tenant_is_warned
  subject: InferenceService team-a/iris
  path: metadata.annotations["nginx.ingress.kubernetes.io/server-snippet"]
  args:
    annotation: nginx.ingress.kubernetes.io/server-snippet
    namespace: team-a

IC3001:
  test: tests/cli/repository/test_input_forms.py::test_a_runtime_may_come_from_kserve_or_from_a_chart
  subject: InferenceService lab/fir
  args:
    text: 'No ServingRuntimes or ClusterServingRuntimes with the name: custom'
    remedy: set model.runtime to a runtime that supports the model, or install one

IC3201:
  test: tests/unit/sources/kserve/inferenceservice/status/test_assumed_readiness.py::test_a_tag_that_makes_the_host_too_long_is_left_out
  subject: InferenceService team-a/mmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmm
  path: metadata.annotations["serving.kserve.io/enable-tag-routing"]
  args:
    tag: latest
    label: latest-mmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmm-predictor-team-a
    length: 68

IC3202:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3202-68]
  subject: InferenceService team-a/iris
  path: spec.predictor.canaryTrafficPercent

IC3203:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3203-71]
  subject: InferenceService team-a/iris
  path: spec.canary

IC3204:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3204-72]
  subject: InferenceService team-a/iris
  path: spec.canary
  args:
    remedy: 'use the istio, gateway_api or envoy provider, then annotate the service with ingressctl.dev/split-in-cluster: "true"'

IC3205:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3205-73]
  subject: InferenceService team-a/iris
  args:
    annotation: serving.kserve.io/enable-tag-routing

IC3210:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3210-75]
  subject: InferenceService team-a/iris
  path: spec.predictor.timeout
  args:
    component: predictor
    wanted: 601
    setting: max-revision-timeout-seconds
    most: 600

IC3211:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3211-77]
  subject: InferenceService team-a/iris
  args:
    rule: predictor
    weights: -20, 120

IC3220:
  test: tests/unit/plan/simulate/test_knative_canaries.py::test_split_change_finding_shows_old_and_new_shares
  subject: InferenceService team-a/iris
  path: spec.predictor.canaryTrafficPercent
  args:
    old: 100 % latest (iris-predictor-00001)
    new: 10 % latest, 90 % iris-predictor-00001
    service: KService team-a/iris-predictor

IC3221:
  test: tests/unit/plan/simulate/test_knative_canaries.py::test_canary_percent_before_the_first_rollout_is_reported
  subject: InferenceService team-a/iris
  path: spec.predictor.canaryTrafficPercent
  args:
    percent: 10
    service: iris-predictor

IC3222:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3222-74]
  subject: InferenceService team-a/mmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmm
  path: metadata.annotations["serving.kserve.io/enable-tag-routing"]
  args:
    tag: stable
    text: 'invalid domain name "stable-mmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmm-predictor-team-a.example.com" from domainTemplate ''{{ .Name }}-{{ .Namespace }}.{{ .IngressDomain }}'': label ''stable-mmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmmm-predictor-team-a'' has 64 characters: must be no more than 63 characters'
    header: Knative-Serving-Tag

IC3230:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3230-69]
  subject: InferenceService team-a/iris
  path: spec.canary
  args:
    caller: all callers of this cluster-local service
    remedy: 'use the istio, gateway_api or envoy provider, then annotate the service with ingressctl.dev/split-in-cluster: "true"'

IC3231:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3231-70]
  subject: InferenceService team-a/iris
  path: metadata.annotations[ingressctl.dev/split-in-cluster]
  args:
    annotation: ingressctl.dev/split-in-cluster
    reason: route creation is disabled
    remedy: unset ingress.disableIngressCreation

IC3301:
  test: tests/unit/plan/explain/test_authorization.py::test_a_login_in_front_of_the_gateway[spec0-istio-system-True]
  subject: AuthorizationPolicy istio-system/p
  args:
    policy: AuthorizationPolicy istio-system/p
    entry: kubeflow/kubeflow-gateway
    login: oauth2-proxy

IC3302:
  test: tests/unit/plan/explain/test_authorization.py::test_owner_rules_of_a_namespace[rules0-expected0]
  subject: AuthorizationPolicy team-a/p
  args:
    policy: AuthorizationPolicy team-a/p
    needs: header kubeflow-userid owner
    knative: knative-serving
    paths: /healthz, /metrics, /wait-for-drain

IC3304:
  test: tests/repros/test_lost_urls.py::test_a_hand_written_route[security-policy-misses-route-edits10-codes10]
  subject: HTTPRoute lab/elm-public
  args:
    what: SecurityPolicy lab/login (jwt)

IC3305:
  subject: VirtualService team-a/web
  path: http[0]
  args:
    text: '''/(?!admin).*'' uses (?!a, which RE2 does not support'

IC3306:
  test: tests/unit/providers/istio/test_read.py::test_short_names_are_completed_only_without_dots
  subject: VirtualService other/vs
  args:
    host: api.other
    full: api.other.svc.cluster.local

IC3307:
  test: tests/cli/repository/test_domain_mappings.py::test_only_a_misspelled_target_counts_as_missing[shoop-1]
  subject: DomainMapping lab/shop.test
  path: spec.ref
  args:
    backend: KService lab/shoop is not in the input
    status: 404

IC3308:
  test: tests/unit/plan/explain/test_tracer.py::test_a_circle_is_an_end_with_a_finding
  subject: VirtualService team-a/loop
  args:
    entry: knative-serving/knative-local-gateway
    host: loop.example.com
    rule: http[0]

IC3309:
  test: tests/unit/plan/explain/test_authorization.py::test_owner_rules_of_a_namespace[rules3-expected3]
  subject: AuthorizationPolicy team-a/p
  args:
    policy: AuthorizationPolicy team-a/p
    why: only allows requests with header kubeflow-userid owner, paths /healthz or /metrics

IC3310:
  test: tests/unit/plan/explain/test_tracer.py::test_implicit_retries_and_short_gateway_timeouts_are_reported
  subject: VirtualService team-a/old
  args:
    tight: knative-serving/knative-ingress-gateway
    limit: 60s
    patient: revision iris-predictor-00002
    longer: 120s

IC3311:
  test: tests/repros/test_repros.py::test_answer[metrics-policy-blocks-gateway]
  subject: HTTPRoute lab/elm
  args:
    entry: gateways/edge
    method: POST
    attempts: 2
    setting: defaultHttpRetryPolicy.attempts
    rule: Istio's meshConfig

IC3320:
  test: tests/repros/test_variants.py::test_variant[undefined-subset-edits0-check-IC3320-IC3307]
  subject: VirtualService lab/front
  args:
    subset: fresh
    host: oak.lab.svc.cluster.local

IC3321:
  test: tests/repros/test_variants.py::test_variant[delegate-list-edits4-check-IC3321-IC5009]
  subject: VirtualService lab/front
  args:
    rule: http[0]
    delegate: VirtualService lab/absent
    why: it is not in the input

IC3322:
  test: tests/repros/test_variants.py::test_variant[mapping-to-predictor-edits14-explain http://api.example.org/m-IC3322-00001]
  subject: DomainMapping lab/api.example.org
  args:
    host: api.example.org
    namespace: lab
    why: it belongs to namespace x

IC3323:
  test: tests/repros/test_variants.py::test_variant[knative-moved-gateway-edits15-check-IC3323-IC3324]
  subject: InferenceService lab/pine
  args:
    entry: knative-serving/knative-local-gateway
    local: edge/inner

IC3324:
  test: tests/repros/test_variants.py::test_variant[ksvc-without-host-rewrite-edits17-check-IC3324-IC3307]
  subject: VirtualService lab/front
  args:
    backend: birch.lab.svc.cluster.local
    entry: knative-serving/knative-local-gateway
    host: api.example.org

IC3325:
  test: tests/cli/test_istio_mesh.py::test_the_hop_from_the_gateway[objects12-options12-codes12]
  subject: AuthorizationPolicy istio-system/deny-all
  args:
    policy: AuthorizationPolicy istio-system/deny-all
    why: the input does not show whether the policy is enforced on these pods

IC3326:
  test: tests/repros/test_variants.py::test_variant[subset-split-edits10-explain http://api.example.org/m-IC3326-404]
  subject: VirtualService lab/front
  args:
    entry: edge/door

IC3327:
  test: tests/cli/test_user_written_routes.py::test_explain[route7-a.test/-IC3327]
  subject: IngressRoute lab/wiki
  args:
    text: the expression has 'Host' in place of a matcher

IC3328:
  test: tests/cli/test_ineffective_settings.py::test_the_actions_of_a_rule[kind1-rule1-no action]
  subject: VirtualService lab/oak
  path: spec.http[0]
  args:
    judge: Istio
    text: spec.http[0], which has no action
    remedy: set one of route, redirect, directResponse

IC3329:
  test: tests/cli/test_local_gateway.py::test_the_setting_that_the_provider_needs_is_named[istio-localGatewayService-localGateway]
  subject: InferenceService lab/iris
  args:
    setting: localGatewayService
    example: knative-local-gateway.istio-system.svc.cluster.local

IC3401:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3401-79]
  subject: Ingress team-a/web
  args:
    service: Service team-a/web
    port: 80
    present: '9000'

IC3402:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3402-80]
  subject: VirtualService team-a/iris
  args:
    old: iris-predictor-default.team-a.svc.cluster.local
    new: iris-predictor.team-a.svc.cluster.local

IC3403:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3403-81]
  subject: VirtualService team-a/partner
  args:
    old: iris-predictor-default.team-a.svc.cluster.local
    new: iris-predictor.team-a.svc.cluster.local

IC3404:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC3404-82]
  subject: KService team-a/iris-predictor-default
  args:
    old: iris-predictor-default
    new: iris-predictor

IC3405:
  test: tests/cli/test_ineffective_settings.py::test_an_external_name_backend[eg-levels0]
  subject: HTTPRoute lab/oak
  args:
    service: Service lab/oak
    gateway: Envoy Gateway
    verdict: does not route to
    remedy: refer to a Service that has endpoints, or to the gateway's own kind of backend

IC3501:
  test: tests/repros/test_repros.py::test_answer[metrics-policy-blocks-gateway]
  subject: InferenceService lab/elm
  args:
    urls: http://elm-lab.example.com/* and 1 more

IC3502:
  test: tests/repros/test_repros.py::test_answer[exposed-beside-traefik]
  subject: KService lab/oak
  args:
    urls: http://oak.lab.example.com/*

IC3503:
  test: tests/repros/test_lost_urls.py::test_a_new_network_policy[edits6-codes6]
  subject: NetworkPolicy gateways/metrics
  args:
    text: NetworkPolicy gateways/metrics may block connections to gateway gateways/edge

IC3601:
  test: tests/repros/test_variants.py::test_variant[knative-moved-gateway-edits15-check-IC3323-IC3324]
  subject: InferenceService lab/pine
  args:
    url: http://pine.lab.svc.cluster.local
    problem: it is forwarded to knative-serving/knative-local-gateway, which has no route for host pine-predictor.lab.svc.cluster.local (404)
    remedy: forward to edge/inner, which serves the host

IC3602:
  test: tests/repros/test_request_failures.py::test_check_reports_only_the_fault[host-header-to-missing-predictor-edits3-IC3602]
  subject: VirtualService lab/paths
  args:
    url: http://api.example.org/elm/
    service: InferenceService lab/elm
    entry: knative-serving/knative-ingress-gateway

IC3603:
  test: tests/repros/test_request_failures.py::test_check_reports_only_the_fault[local-gateway-on-public-port-edits7-IC3607]
  subject: Gateway knative-serving/knative-local-gateway
  args:
    reason: knative-serving/knative-local-gateway shares its pods and port 80 with knative-serving/knative-ingress-gateway

IC3604:
  test: tests/repros/test_repros.py::test_answer[gateway-selects-no-pods]
  subject: Gateway knative-serving/knative-ingress-gateway
  path: spec.selector
  args:
    selector: istio=ingressgateway
    entry: knative-serving/knative-ingress-gateway
    remedy: 'use the pod labels of Deployment istio-system/istio-ingress: app=istio-ingress,istio=ingress'

IC3605:
  test: tests/repros/test_request_failures.py::test_check_reports_only_the_fault[gateway-selects-no-pods-edits6-IC3605]
  subject: Service istio-system/knative-local-gateway
  path: spec.selector
  args:
    selector: istio=x
    service: Service istio-system/knative-local-gateway
    remedy: 'use the pod labels of Deployment istio-system/istio-ingress: app=istio-ingress,istio=ingress'

IC3606:
  test: tests/repros/test_request_failures.py::test_check_reports_only_the_fault[gateway-selects-no-pods-edits5-IC3606]
  subject: Service istio-system/knative-local-gateway
  path: spec.ports
  args:
    problem: Service istio-system/knative-local-gateway sends port 80 to 8082, where Gateway knative-serving/knative-local-gateway has no server
    remedy: use a Service port whose targetPort is that of a server (80, 8081)

IC3607:
  test: tests/repros/test_request_failures.py::test_check_reports_only_the_fault[local-gateway-on-public-port-edits7-IC3607]
  subject: Gateway knative-serving/knative-ingress-gateway
  args:
    port: 80
    mode: plain HTTP
    gateway: Gateway knative-serving/knative-ingress-gateway
    other_mode: TCP
    other: Gateway knative-serving/knative-local-gateway

IC3608:
  test: tests/repros/test_repros.py::test_answer[grpc-port-name-in-knative-mode]
  subject: InferenceService lab/elm
  path: spec.predictor
  args:
    name: elm-predictor
    text: Port name grpc is not allowed
    remedy: use h2c for gRPC and HTTP/2, or http1 or no name for HTTP/1

IC3609:
  test: tests/repros/test_request_failures.py::test_check_reports_only_the_fault[transformer-calls-itself-edits13-IC3609]
  subject: InferenceService lab/elm
  path: spec.transformer.containers[0].args
  args:
    component: transformer
    host: elm-predictor-default.lab
    problem: names a Service that does not exist
    right: elm-predictor.lab

IC3610:
  test: tests/repros/test_lost_urls.py::test_a_new_network_policy[edits2-codes2]
  subject: NetworkPolicy lab/metrics
  args:
    policy: NetworkPolicy lab/metrics
    client: clients in the cluster
    backend: Service lab/elm-predictor

IC3611:
  test: tests/repros/test_lost_urls.py::test_a_new_network_policy[edits0-codes0]
  subject: NetworkPolicy lab/metrics
  args:
    policy: NetworkPolicy lab/metrics
    client: clients in the cluster
    backend: Service lab/elm-predictor

IC3612:
  test: tests/repros/test_lost_urls.py::test_a_hand_written_route[security-policy-misses-route-edits11-codes11]
  subject: SecurityPolicy lab/login
  args:
    policy: SecurityPolicy lab/login
    problem: targets section api, which HTTPRoute lab/elm-public does not have

IC3613:
  test: tests/repros/test_lost_urls.py::test_a_hand_written_route[prefix-misses-predict-verb-edits2-codes2]
  subject: HTTPRoute lab/elm
  args:
    host: models.example.com
    model: InferenceService lab/elm
    sample: /v1/models/elm:predict
    remedy: match or rewrite to that path; a PathPrefix matches whole segments, so /v1/models/iris does not match /v1/models/iris:predict

IC3614:
  test: tests/repros/test_lost_urls.py::test_a_hand_written_route[handwritten-route-cut-at-15s-edits9-codes9]
  subject: HTTPRoute lab/elm
  args:
    limit: 1m
    model: InferenceService lab/elm
    wanted: 600

IC3670:
  test: tests/repros/test_repros.py::test_answer[pattern-in-prefix]
  subject: VirtualService lab/front
  args:
    kind: prefix
    value: /score/(.*)

IC4001:
  test: tests/cli/test_canary.py::test_status_explains_why_the_split_is_not_configured
  subject: InferenceService demo/iris
  args:
    provider: ingress
    what: tag routing by the header Knative-Serving-Tag
    remedy: use the istio, gateway_api or envoy provider

IC4101:
  test: tests/cli/test_exit_codes.py::test_a_template_that_fails_is_two[preview]
  subject: InferenceService team-a/churn
  args:
    provider: traefik
    text: 'mygw/ingressroute.yaml.j2: ''nothing_of_this_name'' is undefined'

IC4160:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC4160-76]
  subject: InferenceService team-a/iris
  args:
    text: 'HTTPRoute team-a/iris: spec.hostnames needs 17 items; the CRD allows at most 16'

IC4201:
  test: tests/unit/providers/envoy/test_resources.py::test_a_host_that_is_refused_is_a_finding
  subject: InferenceService ns/young
  args:
    host: m.org
    holder: InferenceService ns/old

IC4202:
  test: tests/unit/providers/envoy/test_resources.py::test_unsupported_certificates_are_reported
  subject: InferenceService ns/m
  args:
    secret: Secret ns/s
    hosts: m.org

IC4301:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC4301-83]
  subject: InferenceService team-a/iris
  args:
    provider: ingress

IC4401:
  subject: InferenceService team-a/iris
  args:
    secret: Secret team-a/iris-tls
    text: tls.key is not a valid PEM private key

IC4402:
  test: tests/unit/providers/envoy/test_knative.py::test_unsupported_settings_are_findings
  subject: ConfigMap knative-serving/config-kourier
  path: data.tracing-endpoint
  args:
    key: tracing-endpoint
    remedy: the gateway forwards trace headers but exports no spans; remove the key

IC4501:
  test: tests/unit/providers/istio/knative/test_routing.py::test_net_istio_exposes_them_which_is_reported
  subject: KIngress shop/iris
  args:
    host: iris.shop.svc.cluster.local

IC4601:
  test: tests/unit/providers/gateway_api/test_knative.py::test_a_host_with_another_listener_is_left_to_it
  subject: KIngress shop/app
  args:
    listener: admin
    host: app.example.com

IC4602:
  test: tests/unit/providers/contour/test_knative.py::test_the_reason_for_a_rejected_proxy_is_in_the_status
  subject: KIngress shop/app
  args:
    host: app.example.com

IC4603:
  test: tests/unit/providers/gateway_api/test_implementations.py::test_gke_redirect_needs_the_listener_names_of_the_chart
  subject: InferenceService team-a/iris
  args:
    gateway: kserve/kserve-ingress-gateway

IC4604:
  test: tests/unit/providers/gateway_api/test_implementations.py::test_user_written_routes_are_checked_by_class_name[^/a.*-True]
  subject: HTTPRoute kserve/own
  path: spec.rules[0].matches[0]
  args:
    name: nginx
    feature: a path expression that does not start with /
    reason: it belongs to NGINX Gateway Fabric
    remedy: remove the field, or use a Gateway of another class

IC4605:
  test: tests/unit/providers/gateway_api/test_implementations.py::test_supported_features_take_precedence_over_the_controller_name[gateway_class2-disableHTTPRouteTimeout]
  subject: HTTPRoute team-a/iris
  path: spec.rules[0].timeouts.request
  args:
    name: vendor
    feature: a request timeout
    reason: status.supportedFeatures does not list HTTPRouteRequestTimeout
    remedy: set ingress.disableHTTPRouteTimeout to true in inferenceservice-config

IC4701:
  test: tests/cli/test_envoy_gateway_policies.py::test_a_generated_route_with_the_default_timeout_is_reported
  subject: HTTPRoute shop/r
  args:
    timeout: 15s
    remedy: 'add `supported-features: [HTTPRouteRequestTimeout]` to both Gateways in config-gateway'

IC4702:
  test: tests/cli/test_envoy_gateway_policies.py::test_the_local_gateway_needs_a_private_service
  subject: Gateway proxies/local
  args:
    cause: Envoy Gateway gives it
    type: LoadBalancer
    remedy: give it an EnvoyProxy with envoyService.type ClusterIP

IC4703:
  test: tests/cli/test_envoy_gateway_policies.py::test_grpc_needs_an_http2_port_on_the_local_gateway
  subject: InferenceService team-a/iris
  args:
    service: Service proxies/local

IC4801:
  test: tests/repros/test_ingress_nginx.py::test_variant[grpc-model-behind-nginx-edits31-check-IC4801-IC1160]
  subject: InferenceService lab/elm
  args:
    sent: HTTP/1.1
    port: 80
    service: Service lab/elm-predictor
    served: gRPC
    remedy: set the annotation nginx.ingress.kubernetes.io/backend-protocol of InferenceService lab/elm to GRPC; if the port does serve HTTP/1.1, correct its name

IC4870:
  test: tests/repros/test_repros.py::test_answer[nginx-strict-path-accepted]
  subject: Ingress bank/ledger-api
  args:
    value: /v1/models/ledger:predict
    type: Exact

IC5001:
  test: tests/cli/repository/test_input_forms.py::test_what_a_chart_may_install_is_unknown[installer0]
  subject: HTTPRoute lab/wiki
  args:
    kind: Gateway
    gateway: lab/edge

IC5002:
  test: tests/cli/test_default_findings.py::test_explain_honors_ignore
  subject: Gateway knative-serving/knative-local-gateway
  args:
    gateway: knative-serving/knative-local-gateway

IC5003:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC5003-86]
  subject: Ingress team-a/iris
  args:
    name: nginx
    state: is not in the input; unless it is installed,
    setting: ingress.ingressClassName

IC5004:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC5004-87]
  subject: Gateway kserve/kserve-ingress-gateway
  args:
    gateway: kserve/kserve-ingress-gateway
    name: envoy
    state: is not in the input; unless it is installed,

IC5005:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC5005-88]
  subject: Gateway kserve/kserve-ingress-gateway
  args:
    gateway: kserve/kserve-ingress-gateway
    condition: Programmed
    text: no address

IC5006:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC5006-89]
  subject: InferenceService team-a/iris
  args:
    annotation: serving.kserve.io/ingress-gateways
    name: x/y
    offered: none

IC5007:
  test: tests/cli/test_default_findings.py::test_findings_about_defaults_remain_available
  subject: InferenceService default/iris
  args:
    name: istio
    gateway_api: ingress.enableGatewayApi to true

IC5008:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC5008-91]
  subject: InferenceService team-a/iris
  args:
    ours: knative-serving/knative-ingress-gateway
    theirs: istio-system/other

IC5009:
  test: tests/cli/test_llm_services.py::test_a_harmful_change_fails_the_gate[before10-after10-IC8204 ]
  subject: HTTPRoute lab/chat-kserve-route
  args:
    entry: kserve/kserve-ingress-gateway
    reasons: listener http of Gateway kserve/kserve-ingress-gateway admits only llm.example.com

IC5010:
  test: tests/repros/test_advice.py::test_variant[unknown-namespace-refused-edits8-check-info [IC5010]-IC5009]
  subject: Gateway gateways/edge
  args:
    namespace: lab
    gateway: gateways/edge

IC5070:
  test: tests/unit/reconcile/served/test_gateways.py::test_an_invalid_choice_removes_the_public_routes[gateway_api-edge/public-allowed1-GatewayNotAllowed-Standard]
  subject: InferenceService team-a/iris
  path: metadata.annotations["serving.kserve.io/ingress-gateways"]
  args:
    text: 'namespace team-a may not use edge/public (allowed: edge/staff)'
    remedy: select an allowed gateway, or ask an administrator to change allowedGateways

IC5071:
  test: tests/repros/test_repros.py::test_answer[predictor-host-escapes-selection]
  subject: InferenceService lab/payroll
  args:
    name: payroll-predictor
    gateway: knative-serving/knative-ingress-gateway

IC5101:
  test: tests/cli/test_check.py::test_preview_output_is_accepted_as_a_base[istio]
  subject: VirtualService team-a/churn-predictor
  args:
    kind: VirtualService
    namespace: team-a
    name: churn-predictor
    owner: InferenceService team-a/churn

IC5102:
  test: tests/serving/test_restore.py::test_children_are_not_served_without_their_owner
  subject: Metric team-a/iris-predictor-00002
  args:
    owner: InferenceService team-a/iris
    label: serving.kserve.io/inferenceservice

IC5601:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC5601-62]
  subject: InferenceService team-a/iris
  args:
    annotation: kubernetes.io/ingress.class
    asked: public
    given: nginx

IC5701:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5701-changes0]
  subject: CustomResourceDefinition inferenceservices.serving.kserve.io
  args:
    kind: InferenceService
    remedy: run kubectl apply --server-side -f crds/ in a checkout of ingressctl

IC5702:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5702-changes4]
  subject: Deployment ingressctl/ingressctl
  args:
    namespace: ingressctl
    name: ingressctl

IC5703:
  test: tests/unit/plan/installation/test_installation_checks.py::test_denied_verbs_are_grouped_by_resource
  subject: Deployment ingressctl/ingressctl
  args:
    account: ingressctl
    verbs: get, patch
    target: httproutes.gateway.networking.k8s.io in namespace team-a

IC5704:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5704-changes6]
  subject: ConfigMap kserve/inferenceservice-config

IC5705:
  test: tests/unit/plan/installation/test_installation_checks.py::test_check_reports_missing_permission_to_inspect_the_controller
  args:
    aspect: the controller
    reason: no permission to list deployments in all namespaces

IC5706:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5706-changes7]
  subject: Gateway kserve/kserve-ingress-gateway
  args:
    provider: gateway_api

IC5707:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5707-changes8]
  subject: Deployment ingressctl/ingressctl

IC5708:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5708-changes9]
  subject: Service ingressctl/gateway
  args:
    namespace: ingressctl
    name: gateway

IC5709:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5709-changes10]
  subject: MutatingWebhookConfiguration ingressctl-webhook
  args:
    service: ingressctl/ingressctl-webhook

IC5710:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5710-changes11]
  subject: Deployment ingressctl/ingressctl

IC5711:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5711-changes12]
  subject: Deployment ingressctl/ingressctl

IC5712:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5712-changes13]
  subject: Deployment ingressctl/ingressctl
  args:
    provider: gateway_api

IC5713:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5713-changes14]
  subject: InferenceService team-a/iris
  args:
    runtime: kserve-sklearnserver

IC5714:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5714-changes15]
  subject: InferenceService team-a/iris
  args:
    missing: model

IC5715:
  test: tests/cli/test_several_releases.py::test_check_reports_a_namespace_that_no_release_watches
  subject: InferenceService default/iris
  args:
    namespace: default

IC5720:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5720-changes16]
  subject: MutatingWebhookConfiguration ingressctl-webhook
  args:
    service: ingressctl/ingressctl-webhook

IC5721:
  test: tests/unit/plan/installation/test_installation_checks.py::test_each_problem_has_one_finding[IC5721-changes19]
  subject: Deployment ingressctl/ingressctl
  args:
    mode: Standard
    setting: disableIngressCreation

IC5722:
  test: tests/takeover/test_published_addresses.py::test_check_predicts_kserve_behavior_at_handover[False]
  subject: InferenceService team-a/iris
  args:
    url: http://iris-predictor.team-a.example.com

IC5723:
  test: tests/takeover/test_published_addresses.py::test_check_predicts_kserve_behavior_at_handover[False]
  subject: InferenceGraph team-a/pipeline
  args:
    services: iris

IC5730:
  test: tests/cli/test_knative_cluster_states.py::test_an_idle_service_without_an_activator_is_not_ready[deployment]
  subject: Deployment kserve/ingressctl-activator
  args:
    namespace: kserve

IC5740:
  test: tests/cli/test_failing_probe.py::test_the_port_and_the_kubelets_message_are_named

IC5741:
  test: tests/cli/test_failing_probe.py::test_the_port_and_the_kubelets_message_are_named
  subject: InferenceService team-a/m
  args:
    subject: InferenceService team-a/m
    cause: ContainersNotReady
    target: inferenceservice.serving.kserve.io/m -n team-a

IC5801:
  test: tests/cli/test_public_access.py::test_explain_checks_the_certificate_of_the_requested_host[envoy]
  subject: InferenceService lab/iris
  args:
    gateway: kserve/kserve-ingress-gateway
    hosts: iris-predictor-lab.example.com

IC5802:
  test: tests/cli/test_certificates.py::test_an_expired_certificate_is_reported_before_any_service_exists[gateway_api]
  subject: Secret kserve/tls
  args:
    text: its certificate expired on 2026-12-27

IC5803:
  test: tests/cli/test_certificates.py::test_a_plain_gateway_is_reported_only_if_it_redirects
  subject: InferenceService team-a/iris
  args:
    url: http://iris-team-a.example.com

IC5804:
  test: tests/cli/test_ineffective_settings.py::test_a_reference_to_another_namespace[obj0-permit0]
  subject: Gateway lab/front
  args:
    text: no ReferenceGrant in namespace other lets Gateways of lab refer to Secret shared
    permit: ReferenceGrant
    namespace: other

IC5880:
  test: tests/cli/test_certificates.py::test_a_certificate_is_reported_two_weeks_before_it_expires[False]
  subject: Secret kserve/tls
  args:
    date: '2027-01-11'

IC5901:
  test: tests/repros/test_repros.py::test_answer[destination-rules-merge]
  subject: DestinationRule payments/b-tls
  args:
    rule: DestinationRule payments/b-tls
    mode: DISABLE
    host: fraud-predictor.payments.svc.cluster.local
    policy: PeerAuthentication istio-system/default

IC5902:
  test: tests/cli/test_istio_mesh.py::test_the_hop_from_the_gateway[objects9-options9-codes9]
  subject: DestinationRule lab/default
  args:
    rule: DestinationRule lab/default
    host: elm-predictor.lab.svc.cluster.local

IC5903:
  test: tests/cli/test_istio_mesh.py::test_the_hop_from_the_gateway[objects14-options14-codes14]
  subject: PeerAuthentication istio-system/default
  args:
    client: the built-in gateway
    policy: PeerAuthentication istio-system/default
    namespace: lab
    remedy: use the istio provider, or Istio's ambient mode with mesh.mode=ambient

IC5904:
  test: tests/cli/test_istio_mesh.py::test_the_hop_from_the_gateway[objects11-options11-codes11]
  subject: AuthorizationPolicy istio-system/deny-all
  args:
    policy: AuthorizationPolicy istio-system/deny-all
    client: the gateway in namespace istio-system
    namespace: lab
    remedy: add an ALLOW policy in namespace lab for source namespace istio-system

IC5905:
  test: tests/cli/test_istio_mesh.py::test_a_webhook_behind_mutual_tls[labels0-annotations0-policies0-True]
  subject: Deployment ingressctl/controller
  args:
    policy: PeerAuthentication istio-system/default
    port: 9443

IC6001:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC6001-94]
  subject: InferenceGraph team-a/pipe
  path: spec.nodes.lost
  args:
    text: 'node "lost" is never reached: no step reachable from root refers to it'
    remedy: remove it, or refer to it in a step's nodeName

IC6002:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC6002-95]
  subject: InferenceGraph team-a/pipe
  path: spec.nodes.root.steps[0].serviceName
  args:
    text: 'Failed to find graph service iris: inferenceservices.serving.kserve.io "iris" not found in namespace team-a'

IC6003:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC6003-96]
  subject: InferenceGraph team-a/pipe
  path: spec.nodes.root.steps[0].serviceUrl
  args:
    host: iris.team-a.example.com

IC6004:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC6004-102]
  subject: InferenceGraph team-a/pipe
  path: metadata.annotations["autoscaling.knative.dev/initial-scale"]
  args:
    annotation: autoscaling.knative.dev/initial-scale
    value: '0'

IC6005:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC6005-101]
  subject: InferenceGraph team-a/pipe
  path: spec.nodes.root.steps[0].serviceUrl
  args:
    host: pipe.team-a.svc
    graph: InferenceGraph team-a/pipe

IC7101:
  test: tests/unit/reconcile/writes/test_planner.py::test_paused_owner_gets_a_finding_and_no_writes
  subject: InferenceService team-a/iris
  args:
    object: InferenceService team-a/iris

IC7102:
  test: tests/unit/reconcile/writes/test_write_conflicts.py::test_deleting_an_owner_clears_its_conflicts
  subject: Service ns/x
  args:
    manager: argocd
    fields: spec.port
    object: Service ns/x
    seconds: 600

IC7103:
  test: tests/unit/reconcile/writes/test_write_conflicts.py::test_persistent_difference_is_trimmed_once_then_reported
  subject: Service ns/x
  args:
    object: Service ns/x
    fields: spec.extra

IC7104:
  test: tests/controller/test_service_ports.py::test_route_stays_while_the_service_update_is_refused[False]
  subject: Service team-a/iris-predictor
  args:
    object: Service team-a/iris-predictor
    text: 'services is forbidden: cannot patch'

IC7150:
  test: tests/unit/plan/checks/test_findings.py::test_finds[IC7150-98]
  subject: ConfigMap kserve/ingressctl-routing-baseline
  args:
    installation: kserve
    command: kubectl annotate configmap inferenceservice-config -n kserve --overwrite ingressctl.dev/approve-change=0a1b

IC7170:
  test: tests/repros/test_settings_and_fields.py::test_variant[graph-step-unreachable-edits10-check-IC7170-0 warnings]
  subject: InferenceGraph lab/triage
  path: spec.nodes.root.steps[0].serviceUrl
  args:
    url: http://oak-predictor:8080/v1/models/oak:predict
    problem: Service lab/oak-predictor has no port 8080
    remedy: use port 80, or use serviceName, which follows the service's address and protocol

IC7201:
  test: tests/unit/plan/simulate/test_rollouts.py::test_knative_plan_needs_managed_workloads
  subject: InferenceService team-a/iris
  path: metadata.annotations["ingressctl.dev/rollout"]
  args:
    mode: Knative

IC7202:
  test: tests/serving/test_restore.py::test_a_missing_stable_revision_is_reported_until_it_is_restored
  subject: InferenceService team-a/iris
  path: spec.predictor.canaryTrafficPercent
  args:
    revision: the stable revision
    component: predictor
    effect: the latest revision gets 100% of the traffic instead of 10%

IC7203:
  test: tests/unit/plan/simulate/test_rollout_gates.py::test_route_status_identifies_the_gateway[istio.io/gateway-controller-istio_requests_total]
  subject: InferenceService team-a/iris
  path: metadata.annotations["ingressctl.dev/rollout"]
  args:
    gate: error-rate
    problem: Gateway kserve/kserve-ingress-gateway is not known to be Envoy Gateway or Istio, so it may find no data
    remedy: 'on Envoy Gateway, set "gatewayImplementation": "envoy-gateway" in the ingress configuration; otherwise give the gate a query for your gateway''s or model server''s metrics'

IC7290:
  test: tests/simulator/test_reports.py::test_a_revert_is_a_warning_only_with_upstreams_behavior
  subject: InferenceService team-a/m
  path: spec.predictor
  args:
    revision: m-predictor-00002
    percent: 100

IC7291:
  test: tests/simulator/test_reports.py::test_replacing_pods_warns_of_a_short_grace_period[fields0-True]
  subject: InferenceService team-a/m
  path: spec.predictor.terminationGracePeriodSeconds
  args:
    component: predictor
    grace: 30
    timeout: 300

IC7292:
  test: tests/simulator/test_reports.py::test_a_port_change_is_a_warning_only_during_another_update
  subject: InferenceService team-a/m
  args:
    name: m-predictor
    cause: its old and new pods cannot have one name for their ports

IC8001:
  test: tests/access/test_mistakes.py::test_a_gateway_that_cannot_deny_requests_loses_the_route_and_the_pods_stay
  subject: InferenceService team-a/iris
  path: metadata.annotations
  args:
    text: 'metadata.annotations["ingressctl.dev/api-kyes"]: there is no such annotation; did you mean ingressctl.dev/api-keys?'

IC8002:
  test: tests/access/test_pipeline.py::test_route_objects_are_withdrawn_although_the_reconcile_fails
  subject: InferenceService team-a/iris
  args:
    secret: Secret team-a/keys
    text: it does not exist, or its namespace is not in gateway.secretNamespaces

IC8003:
  test: tests/cli/test_access.py::test_enable_auth_is_an_error_unless_the_service_is_protected
  subject: InferenceService team-a/iris
  args:
    secret: Secret team-a/keys

IC8004:
  test: tests/access/test_mistakes.py::test_the_webhook_warns_about_an_open_graph_whichever_is_applied_last
  subject: InferenceService team-a/iris
  args:
    gateway: provider ingress
    resources: the annotations of your Ingress controller, such as nginx.ingress.kubernetes.io/auth-url, or a Traefik Middleware

IC8005:
  test: tests/access/test_pipeline.py::test_a_tenant_policy_requires_authentication[annotations0]
  subject: InferenceService team-a/a
  args:
    namespace: team-a

IC8006:
  test: tests/cli/test_access.py::test_enable_auth_is_an_error_unless_the_service_is_protected
  subject: InferenceService team-a/iris
  path: metadata.annotations["security.opendatahub.io/enable-auth"]

IC8007:
  test: tests/access/test_pipeline.py::test_hosts_that_cannot_be_withdrawn_are_reported
  subject: InferenceService team-a/iris
  args:
    service: KService team-a/iris-predictor

IC8008:
  test: tests/access/test_mistakes.py::test_the_webhook_warns_about_an_open_graph_whichever_is_applied_last
  subject: InferenceGraph team-a/chain
  path: spec.nodes.root.steps[0]
  args:
    graph: InferenceGraph team-a/chain
    target: InferenceService team-a/iris

IC8009:
  test: tests/cli/test_access.py::test_check_reports_ways_around_the_policy[IC8009-manifest2]
  subject: InferenceService team-a/b
  path: metadata.annotations["ingressctl.dev/protect-in-cluster"]
  args:
    text: in-cluster calls go straight to the Service, so the gateway cannot check them

IC8010:
  test: tests/cli/test_access.py::test_preview_warns_when_a_url_loses_its_authentication[Standard]
  subject: InferenceService team-a/iris
  args:
    urls: http://iris-predictor-team-a.example.com/* and 1 more

IC8011:
  test: tests/access/test_mistakes.py::test_the_webhook_and_check_refuse_a_mistake_that_is_not_stored_yet[standard-metadata.annotations-ingressctl.dev/api-kyes]
  subject: InferenceService team-a/iris
  path: metadata.annotations["ingressctl.dev/api-kyes"]
  args:
    annotation: ingressctl.dev/api-kyes
    text: there is no such annotation
    remedy: did you mean ingressctl.dev/api-keys?

IC8012:
  test: tests/properties/test_exposure.py::test_no_anonymous_request_reaches_a_private_or_protected_pod[0-envoy-]
  subject: KIngress team-b/way-0
  args:
    text: a wildcard host is forwarded to Service ingressctl/ingressctl-gateway-internal without rewriteHost

IC8041:
  test: tests/cli/test_envoy_gateway_policies.py::test_a_policy_on_one_route_leaves_the_other_hosts_open[Standard]
  subject: InferenceService team-a/iris
  args:
    policy: SecurityPolicy team-a/policy
    protected: iris-team-a.example.com
    open: example.com/team-a/iris, iris-predictor-team-a.example.com
    remedy: select the routes by their label with targetSelectors, as in docs/gateways/envoy-gateway.md

IC8051:
  test: tests/access/test_second_hop.py::test_a_limit_alone_withdraws_nothing[service-istio]
  subject: InferenceService team-a/iris
  args:
    gateway: provider istio

IC8052:
  test: tests/access/test_second_hop.py::test_the_webhook_refuses_only_keys_that_would_withdraw_a_served_route[Standard]
  subject: InferenceService team-a/iris
  path: metadata.annotations["ingressctl.dev/api-keys"]
  args:
    gateway: provider istio
    resources: Istio's RequestAuthentication and AuthorizationPolicy

IC8101:
  test: tests/unit/reconcile/served/test_model_host.py::test_the_older_service_gets_a_name_and_the_other_keeps_the_rest
  subject: InferenceService ns/a
  args:
    model: x
    holder: InferenceService ns/b

IC8102:
  test: tests/unit/reconcile/served/test_model_host.py::test_a_tenant_policy_withdraws_the_names_that_it_does_not_allow[standard]
  subject: InferenceService ns/a
  args:
    namespace: ns
    model: gpt
    allowed: ns/*

IC8103:
  test: tests/unit/reconcile/served/test_model_host.py::test_a_private_service_leaves_the_host_and_blocks_no_name[standard]
  subject: InferenceService ns/a
  args:
    text: the service is cluster-local
    remedy: remove the annotation or the visibility label

IC8104:
  test: tests/unit/reconcile/served/test_model_host.py::test_no_service_can_have_the_model_host_as_its_own[standard]
  subject: InferenceService ns/a
  args:
    host: a-predictor-ns.example.com

IC8111:
  test: tests/cli/test_model_host.py::test_check_reports_short_revision_timeouts_and_unknown_backends
  subject: KService ns/c
  args:
    what: Knative Service c
    limit: 300
    most: 600
    remedy: raise timeoutSeconds and responseStartTimeoutSeconds in spec.template.spec

IC8112:
  test: tests/cli/test_model_host.py::test_check_reports_short_revision_timeouts_and_unknown_backends
  subject: InferenceService ns/d
  path: metadata.annotations["ingressctl.dev/model-rewrite"]
  args:
    backend: next
    known: d-predictor or d-next-predictor

IC8201:
  test: tests/cli/test_llm_services.py::test_a_harmful_change_fails_the_gate[before5-after5-IC8201 .*Gateway kserve/typo does not exist]
  subject: LLMInferenceService lab/chat
  path: spec.router.gateway.refs
  args:
    service: LLMInferenceService lab/chat
    text: Gateway kserve/typo does not exist
    remedy: create it, or correct its name in spec.router.gateway.refs

IC8202:
  test: tests/cli/test_llm_services.py::test_a_harmful_change_fails_the_gate[before12-after12-IC1701 .*cannot be predicted]
  subject: LLMInferenceService lab/chat
  path: spec.baseRefs
  args:
    service: LLMInferenceService lab/chat
    text: LLMInferenceServiceConfig routed is not in the input
    remedy: check the name, and pass that object with another -f

IC8203:
  test: tests/cli/test_llm_services.py::test_a_harmful_change_fails_the_gate[before5-after5-IC8201 .*Gateway kserve/typo does not exist]
  subject: LLMInferenceService lab/chat
  args:
    name: kserve-config-llm-router-route
    version: aaac4e29 (August 2026, after 0.20)

IC8204:
  test: tests/cli/test_llm_services.py::test_a_harmful_change_fails_the_gate[before10-after10-IC8204 ]
  subject: LLMInferenceService lab/chat
  path: spec.router.route
  args:
    service: LLMInferenceService lab/chat

IC8205:
  test: tests/cli/test_llm_services.py::test_any_value_in_a_routing_field_is_survived[None]
  subject: LLMInferenceService lab/s2
  path: spec.router
  args:
    service: LLMInferenceService lab/s2
    text: no route uses InferencePool lab/s2-inference-pool, and KServe waits for a gateway to accept it
    remedy: 'add a rule for the pool, as `route: {}` does, or remove spec.router.scheduler'

IC8211:
  test: tests/cli/test_inference_pools.py::test_a_trace_shows_only_the_problems_of_its_pool
  subject: InferencePool lab/chat
  path: spec.selector
  args:
    pool: InferencePool lab/chat
    selector: app=vllm
    remedy: 'use the pod labels of Deployment lab/chat: app=chat'

IC8212:
  test: tests/repros/test_repros.py::test_answer[pool-selects-no-pods]
  subject: InferencePool lab/chat
  path: spec.endpointPickerRef
  args:
    picker: Service lab/chat-epp
    pool: InferencePool lab/chat
    problem: is not in the input
    remedy: create that Service, or correct spec.endpointPickerRef.name

IC8213:
  test: tests/cli/test_inference_pools.py::test_a_trace_shows_only_the_problems_of_its_pool
  subject: InferencePool lab/code
  args:
    pool: InferencePool lab/code
    problem: serves TLS by default, but no DestinationRule makes Istio use it
    remedy: 'set trafficPolicy.tls: {mode: SIMPLE, insecureSkipVerify: true} in a DestinationRule for host code-epp.lab.svc.cluster.local, or start the picker with --secure-serving=false'

IC8214:
  test: tests/cli/test_llm_services.py::test_the_default_services_cannot_share_an_istio_gateway
  subject: LLMInferenceService lab/chat
  args:
    text: HTTPRoute lab/chat-kserve-route and HTTPRoute lab/code-kserve-route both have a rule named v1-completions-path at Gateway kserve/kserve-ingress-gateway, so Istio sends the requests of both to the picker of InferencePool lab/code-inference-pool, and they all get 503 while that pool has no pod
    remedy: remove the rule names in KServe's route preset or make them unique, give each route a listener of its own, or upgrade to an Istio that keeps a picker for each backend

IC8215:
  test: tests/cli/test_inference_pools.py::test_a_failure_is_reported_once_with_its_fix[Envoy Gateway]
  subject: HTTPRoute lab/chat
  args:
    gateway: kserve/kserve-ingress-gateway
    pool: InferencePool lab/chat
    reason: Envoy Gateway needs Envoy AI Gateway for that
    remedy: install Envoy AI Gateway and list InferencePool in Envoy Gateway's extensionManager.backendResources, or route to a Service; for an LLMInferenceService, remove spec.router.scheduler

IC8221:
  test: tests/cli/test_llm_model_host.py::test_a_refused_service_is_not_published[objects0-IC8221 .*Gateway lab/inner is public.*ClusterIP]
  subject: LLMInferenceService lab/chat
  args:
    service: LLMInferenceService lab/chat
    text: HTTPRoute lab/chat-kserve-route leads to its pods, and Gateway lab/inner is public; the model host refuses to publish it
    remedy: 'name only a Gateway whose Service has type ClusterIP in spec.router.gateway.refs; on Istio, give it the annotation networking.istio.io/service-type: ClusterIP, and on Envoy Gateway an EnvoyProxy with envoyService.type ClusterIP'

IC8222:
  test: tests/cli/test_llm_model_host.py::test_a_name_that_the_server_lacks_needs_a_rewrite
  subject: LLMInferenceService lab/chat
  path: metadata.annotations["ingressctl.dev/models"]
  args:
    model: chat
    known: tiny

IC8223:
  test: tests/cli/test_llm_model_host.py::test_keys_need_a_gateway_that_is_known_to_be_private[objects2-IC8223]
  subject: LLMInferenceService lab/chat
  args:
    service: LLMInferenceService lab/chat
    gateway: Gateway lab/inner
