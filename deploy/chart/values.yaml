# This file lists every value with its default. values.schema.json rejects unknown values.
# Install only one release per cluster. Object names are fixed, CRDs are cluster-wide, and a
# second exporter on a node would duplicate every series.

image:
  # Prefix of both images, e.g. registry.example/team.
  registry: ""
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of docker-registry Secrets; each must exist in both namespaces.
  pullSecrets: []

# Labels for all objects and pods of the chart. They are not added to selectors.
commonLabels: {}

# Key of the label that says which team owns a pod, a workload or a namespace, e.g. example.com/owner.
# Alerts and findings get its value as their label team. Default: team.
teamLabel: ""

# The release's namespace, where the operator runs.
namespace:
  # Render the Namespace. Use this only with helm template. With helm install, use --create-namespace.
  # If the name begins with kernel-gossip and the exporters run elsewhere, the namespace gets the
  # Pod Security level "restricted".
  create: false

# The CustomResourceDefinitions. They are templates, so helm upgrade updates them.
# helm uninstall keeps the CRDs and all findings.
crds:
  install: true

# Controls who may report to the operator and read pages about pods. The exporters use their
# ServiceAccount token without any setup. See docs/security-model.md.
token:
  # Reject requests without a token. With false, every pod can read all findings and metrics, and can
  # send reports, whose findings are marked as unverified and have no commands.
  required: true
  # Also require a token for metrics. The PodMonitor and the ServiceMonitor send a token that does not
  # expire, from the Secret kernel-gossip-metrics. This has no effect with required: false.
  metrics: true
  # Additional ServiceAccounts that may report, e.g. {namespace: monitoring, name: alertmanager}.
  # They may report on every namespace, so give each entry a name. An entry without a name allows
  # all ServiceAccounts of the namespace. No other account gets this permission from the chart.
  # If a sender cannot renew its token, add secret: true. The chart then creates the Secret
  # kernel-gossip-NAME in the ServiceAccount's namespace, with a token that does not expire. On EKS
  # and GKE, tokens from kubectl create token expire after a day or two, regardless of --duration.
  # The API server accepts the Secret's token too, so use a ServiceAccount without other permissions.
  reporters: []
  # Secret with the key "token", for senders without a ServiceAccount. It must exist in
  # both namespaces.
  secretName: ""

# Serve all ports of both programs over TLS. See docs/security-model.md.
tls:
  # Secret with the keys tls.crt, tls.key and ca.crt. It must exist in both namespaces, with the same CA.
  # The certificates must be valid for kernel-gossip-operator.NAMESPACE.svc and
  # kernel-gossip-exporter.NAMESPACE.svc, where NAMESPACE is the program's namespace.
  secretName: ""

exporter:
  enabled: true
  # The exporter needs the Pod Security level "privileged" for a hostPath and two capabilities.
  # It runs in its own namespace so that the operator's namespace can stay "restricted".
  namespace:
    name: kernel-gossip-node
    # If you have created the namespace yourself, for example for a Secret, Helm leaves it as it is.
    # helm template and Argo CD cannot see such a namespace, so they need false.
    create: true
  image:
    repository: kernel-gossip-exporter
    # Image digest (sha256:…). If it is set, the tag is ignored.
    digest: ""
  # Enable or disable collectors by name, e.g. {syscalls: false}. Other collectors keep their
  # defaults. docs/flags.md lists all collectors.
  collectors: {}
  # production: all findings and alerts. On kernels without fentry and kprobes, most security
  # events also need collectors: {security: true}.
  # full: all metrics.
  # lean: only the metrics and recording rules that CPU alerts, findings and recommendations need.
  # docs/overhead.md compares the profiles.
  profile: production
  # Delay above which a CPU limit is harmful, e.g. 200ms. The annotation kernel-gossip.dev/max-delay
  # overrides it. Default: 50ms.
  maxDelay: ""
  kubelet:
    # If the kubelet's certificate can't be verified, as on kubeadm and kind, the exporter emulates the reported
    # CPU usage. With true, it reads that kubelet anyway, and sends its token to an unverified server.
    insecureSkipVerify: false
  # Also query metrics.k8s.io, as kubectl top does. This costs one request per namespace.
  metricsAPI: false
  # Expected security events. They are counted, but they create no finding or alert.
  # docs/security-model.md describes the rules, such as
  # {namespaces: [ci], labels: {app: builder}, events: [unshare, clone, mount]}.
  security:
    allow: []
    # Also allow the usual activity of the cluster's own agents.
    allowDefaults: true
  # URL of the operator. Default: the operator of this release, if it is enabled.
  whisperURL: ""
  # Additional flags, e.g. ["--log.level=debug"].
  extraArgs: []
  # Additional environment variables, volumes and volume mounts, in the format of a pod's spec.
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  # The exporter's capabilities. All others are dropped. templates/exporter.yaml explains each one.
  # Kernels before 5.11 charge BPF maps to RLIMIT_MEMLOCK. On those kernels, add SYS_RESOURCE if
  # the container runtime's limit is too low.
  capabilities: [BPF, PERFMON]
  # The runtime's default profile allows BPF in containers that have the capability, except in
  # CRI-O 1.30 and older (OpenShift 4.17 and older). For those versions, or for a stricter profile,
  # copy the file in deploy/seccomp to /var/lib/kubelet/seccomp on the nodes, and set
  # {type: Localhost, localhostProfile: kernel-gossip-exporter.json}.
  seccompProfile: {type: RuntimeDefault}
  # Nodes that enforce SELinux (Fedora, RHEL, OpenShift) allow BPF only for a few types.
  # On those nodes, set {type: spc_t}. On OpenShift, that is the default.
  seLinuxOptions: {}
  # docs/overhead.md says when to raise these values.
  # There is no CPU limit, because a throttled exporter would miss data.
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 384Mi}
  # GOMEMLIMIT, such as 128MiB. If it is empty, the exporter uses half of its container's memory limit, which must
  # also cover the BPF maps.
  goMemLimit: ""
  # Run on every node, including tainted ones.
  tolerations: [{operator: Exists}]
  # These labels are required in addition to kubernetes.io/os: linux.
  nodeSelector: {}
  # Replaces the default affinity, which selects the architectures that the image supports.
  affinity: {}
  # How many exporters an upgrade replaces at a time. Kubernetes rounds up, so 33% is the most that leaves
  # half of three nodes measured if the new exporter is broken. Pending exporters count as unavailable,
  # and block the upgrade if they reach this value. With 100%, Helm 3's --wait accepts a broken exporter.
  maxUnavailable: 33%
  podAnnotations: {}
  podLabels: {}
  # Default: priorityClass.name, if priorityClass.create is true.
  priorityClassName: ""

# The exporters' priority class.
priorityClass:
  create: true
  # Kubernetes cannot change a class, so the default name gets a suffix if you change value or
  # preemptionPolicy. If you chose your own name, change it together with those settings.
  name: kernel-gossip-exporter
  # The value is higher than the default priority, so that the exporter is not evicted first on a
  # full node.
  value: 1000000
  # With Never, the exporter preempts no other pod. With PreemptLowerPriority, it evicts pods
  # of a lower priority from a full node.
  preemptionPolicy: Never

operator:
  enabled: true
  # All replicas accept events. The replica that holds the lease reconciles the objects.
  replicas: 2
  image:
    repository: kernel-gossip-operator
    digest: ""
  otlp:
    # Accept OTLP over gRPC on port 4317. Pixie's plugin exports to this port.
    enabled: true
  # Raise CPU limits in place as the findings recommend (Kubernetes 1.33 or newer). Only pods with
  # the annotation kernel-gossip.dev/resize-cpu-limit: "true" on the pod or its namespace are
  # resized. Enabling this grants the operator permission to resize any pod.
  resize:
    enabled: false
    # The maximum CPU limit in cores, and the maximum factor by which one resize raises a limit.
    maxCPU: 4
    maxFactor: 4
    # Minimum time between two resizes of a container.
    coolDown: 10m
  # The operator reads workload metrics and your own alerts from Prometheus, or from a server with
  # its HTTP API: Thanos, Mimir, VictoriaMetrics. docs/stores.md has examples.
  prometheus:
    enabled: true
    # Default: the URL of the cluster's Prometheus object, if monitoring is enabled and there is exactly one.
    url: ""
    # Token, CA and headers, in the format of Prometheus's http_config:
    # {http_headers: {X-Scope-OrgID: {values: [team]}}}.
    httpConfig: {}
    # Name of a Secret that contains these settings under the key http_config.yml, instead of httpConfig.
    # It must exist in the operator's namespace.
    secretName: ""
    # This cluster's value of monitoring.clusterLabel, if several clusters share a store. By default, the value is
    # taken from the series about the operator's own pod.
    cluster: ""
    # Time between two polls, from 1m (the default) to 10m. Raise it if your store bills queries.
    interval: ""
  # Additional containers, such as a proxy that signs the queries to a hosted store. A container
  # without a securityContext gets one that meets the Pod Security level "restricted", with the user
  # 65532 except on OpenShift. Your own securityContext needs runAsUser if the image runs as root.
  extraContainers: []
  serviceAccount:
    # Annotations, e.g. {eks.amazonaws.com/role-arn: ARN} for the cloud identity of that proxy.
    annotations: {}
  # Additional flags, e.g. ["--whisper.ttl=72h"].
  extraArgs: []
  # Additional environment variables, volumes and volume mounts, in the format of a pod's spec.
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  resources:
    requests: {cpu: 20m, memory: 48Mi}
    limits: {memory: 256Mi}
  # GOMEMLIMIT, such as 200MiB. If it is empty, the operator uses 80% of its container's memory limit.
  goMemLimit: ""
  tolerations: []
  nodeSelector: {}
  affinity: {}
  podAnnotations: {}
  podLabels: {}
  priorityClassName: ""
  podDisruptionBudget:
    enabled: true
    maxUnavailable: 1

networkPolicy:
  enabled: true
  # NetworkPolicyPeers that may connect to the ports of the exporters and the operator. The default
  # allows every pod. Restrict it to the namespaces of your Prometheus, Alertmanager and Pixie.
  # The policy only takes effect if the network plugin enforces NetworkPolicies.
  # A Prometheus on the host's network needs an ipBlock.
  from: [{namespaceSelector: {}}]

# These objects need the CRDs of the Prometheus Operator, which kube-prometheus-stack installs.
monitoring:
  # Install the PodMonitor, the ServiceMonitor, the PrometheusRules and the dashboards.
  # auto: if the cluster has the CRDs, except for the parts whose own value "enabled" is false.
  # true: always. helm template cannot see the cluster, so it needs true.
  # false: only the parts whose own value "enabled" is true.
  enabled: auto
  podMonitor:
    enabled: auto
    # With more than 60s, alerts fire late or never.
    interval: 15s
    # At most the interval. Default: the timeout of Prometheus.
    scrapeTimeout: ""
    # A scrape fails if an exporter has more samples. With 0, the PodMonitor sets no limit.
    sampleLimit: 0
    # Scrape native histograms (Prometheus 3.8 or newer): true, false or auto. auto enables them if
    # the cluster's PodMonitor CRD has the field.
    scrapeNativeHistograms: auto
    # Also store the classic buckets, which adds 14 to 23 series per container with the full profile.
    # Without classic buckets, a remote write destination gets no histograms, unless the Prometheus
    # object sets sendNativeHistograms for it.
    scrapeClassicHistograms: true
    # Additional relabeling of the targets, e.g. [{sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: node}].
    relabelings: []
    # Relabeling before ingestion, e.g. [{action: drop, sourceLabels: [__name__], regex: kernel_gossip_syscalls_total}].
    metricRelabelings: []
  serviceMonitor:
    enabled: auto
    interval: 30s
    metricRelabelings: []
  prometheusRule:
    enabled: auto
    # Add the rules for a Prometheus that stores native histograms: true, false, or auto, which adds them if
    # the settings above or a Prometheus object call for them. vmalert rejects these rules.
    nativeHistograms: auto
  # The alerts in the PrometheusRules. docs/alerts.md lists them.
  alerts:
    # Alerts to leave out, e.g. {KernelGossipWaitingForCPU: true}.
    disabled: {}
    # Another severity or duration for an alert, e.g. {KernelGossipCPULimitHarmful: {severity: critical, for: 5m}}.
    # For harm, the duration is the minutes within an hour, up to 1h. Whatever it is, an OOM kill or a restart
    # fires its alert at once, and harm of four times its threshold after four minutes.
    overrides: {}
    # Labels to add to every alert, e.g. {env: prod}. Prometheus expands the values as templates.
    # A value for team replaces each workload's own team, unless it is '{{ or $labels.team "platform" }}'.
    labels: {}
    # Namespaces whose workloads get no alerts. These workloads still get findings.
    excludeNamespaces: []
    # Take the cluster in the alerts' dashboard links from the external labels of Prometheus. Set this if the cluster's
    # own Prometheus evaluates the rules, and Grafana reads a store that several clusters share.
    linkExternalCluster: false
  # Name of the label that identifies a cluster in a shared store, such as k8s_cluster_name. The rules, the
  # dashboards and the operator use it. By default, rules and dashboards use "cluster", and the operator accepts any
  # label with that word in its name.
  clusterLabel: ""
  # Labels for the monitors and rules, e.g. {release: kube-prometheus-stack}. The chart adds the
  # labels that the cluster's Prometheus objects select. helm template and Argo CD cannot see those
  # objects, so set the labels explicitly if you use them.
  labels: {}

# Grafana dashboards as ConfigMaps, for the sidecar of Grafana's chart.
dashboards:
  # See monitoring.enabled.
  enabled: auto
  # Default: the release's namespace.
  namespace: ""
  labels: {grafana_dashboard: "1"}
  annotations: {}
