# The alerts about kernel-gossip itself.
rule_files:
  - ../kernel-gossip-alerts.rules.yml
evaluation_interval: 1m

tests:
  - name: no exporter at all
    interval: 1m
    input_series:
      - series: up{job="something-else",instance="a"}
        values: 1x30
    alert_rule_test:
      - eval_time: 9m
        alertname: KernelGossipExporterAbsent
      - eval_time: 10m
        alertname: KernelGossipExporterAbsent
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipExporterAbsent.md
              summary: At least a quarter of the kernel-gossip exporters are not scraped.
              description: 'No alert can report harm on their nodes. Check that the exporters run, and that Prometheus lists them as healthy targets.'

  - name: no exporter of a cluster measures delays
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_probe_attached{cluster="blind",instance="a",probe="requests"}
        values: 0x30
      - series: kernel_gossip_exporter_probe_attached{cluster="blind",instance="a",probe="demand"}
        values: 1x30
      - series: kernel_gossip_exporter_probe_attached{cluster="blind-without-requests",instance="a",probe="demand"}
        values: 0x30
      - series: kernel_gossip_exporter_probe_attached{cluster="one-node",instance="a",probe="requests"}
        values: 0x30
      - series: kernel_gossip_exporter_probe_attached{cluster="one-node",instance="b",probe="requests"}
        values: 1x30
      - series: kernel_gossip_exporter_probe_attached{cluster="turned-off",instance="a",probe="demand"}
        values: 1x30
      - series: kernel_gossip_exporter_probe_attached{cluster="turned-off",instance="a",probe="throttle"}
        values: 0x30
      - series: kernel_gossip_exporter_probe_attached{cluster="paused",instance="a",probe="requests"}
        values: 1x15 0x15
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="KernelGossipDelaysNotMeasured",alertstate="firing",severity="warning"})
        eval_time: 20m
        exp_samples:
          - {labels: '{cluster="blind"}', value: 1}
          - {labels: '{cluster="blind-without-requests"}', value: 1}

  - name: the only exporter has no probes
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_probe_attached{instance="a",probe="requests"}
        values: 0x30
    alert_rule_test:
      - eval_time: 14m
        alertname: KernelGossipDelaysNotMeasured
      - eval_time: 15m
        alertname: KernelGossipDelaysNotMeasured
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDelaysNotMeasured.md
              summary: 'No kernel-gossip exporter can measure delays.'
              description: 'The eBPF probes that measure delays run on no node, so alerts about delayed requests can''t fire. `kernel-gossip-exporter doctor` shows the reason.'

  - name: one of two exporters sees only its own cgroup
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_cgroups_hidden{instance="in-docker"}
        values: 1x10
      - series: kernel_gossip_exporter_cgroups_hidden{instance="before-its-first-pod"}
        values: 1x3 stale
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="KernelGossipCgroupsHidden",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (instance) (ALERTS{alertname="KernelGossipCgroupsHidden",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{labels: '{instance="in-docker"}', value: 1}]

  - name: one of two exporters goes down
    interval: 1m
    input_series:
      - series: up{job="kernel-gossip",instance="node-1"}
        values: 1x4 0x30
      - series: kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-1",version="1"}
        values: 1x4 stale
      - series: up{job="kernel-gossip",instance="node-2"}
        values: 1x40
      - series: kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-2",version="1"}
        values: 1x40
      # This target is also down, but is not a kernel-gossip exporter.
      - series: up{job="database",instance="node-1"}
        values: 0x40
      # This target was removed from service discovery, so it raises no alert.
      - series: up{job="kernel-gossip",instance="node-3"}
        values: 1x4 stale
      - series: kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-3",version="1"}
        values: 1x4 stale
    promql_expr_test:
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="ExporterDown"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="ExporterDown"})
        eval_time: 15m
        exp_samples:
          - {labels: '{instance="node-1"}', value: 1}
      - expr: ALERTS{alertname="KernelGossipExporterAbsent",alertstate="firing"}
        eval_time: 19m
        exp_samples: []

  - name: probes
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_probe_attached{probe="throttle",instance="node-1"}
        values: 0x40
      - series: kernel_gossip_exporter_probe_attached{probe="throttle",instance="node-2"}
        values: 0x40
      - series: kernel_gossip_exporter_probe_attached{probe="throttle",instance="node-3"}
        values: 1x40
      - series: kernel_gossip_exporter_probe_attached{probe="syscalls",instance="node-1"}
        values: 1x40
    promql_expr_test:
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="ProbeNotAttached"})
        eval_time: 15m
        exp_samples:
          - {labels: '{instance="node-1"}', value: 1}
          - {labels: '{instance="node-2"}', value: 1}

  - name: paused probes
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_probe_paused{probe="runqueue",instance="node-1"}
        values: 0x4 1 0x20
      - series: kernel_gossip_exporter_probe_paused{probe="syscalls",instance="node-1"}
        values: 0x25
    promql_expr_test:
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="ProbePaused"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="ProbePaused"})
        eval_time: 6m
        exp_samples:
          - {labels: '{instance="node-1"}', value: 1}
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="ProbePaused"})
        eval_time: 16m
        exp_samples: []

  - name: collectors
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_collector_success{collector="cpu",instance="node-1"}
        values: 0x20
      - series: kernel_gossip_exporter_collector_success{collector="pressure",instance="node-1"}
        values: 1x20
      - series: kernel_gossip_exporter_collector_success{collector="cpu",instance="flapping"}
        values: 0x8 1 0x11
    promql_expr_test:
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="CollectorFailing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{instance="node-1"}', value: 1}

  - name: maps
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_map_entries{map="counts",instance="node-1"}
        values: 901x20
      - series: kernel_gossip_exporter_map_capacity{map="counts",instance="node-1"}
        values: 1000x20
      # 90% is the threshold itself.
      - series: kernel_gossip_exporter_map_entries{map="waits",instance="node-2"}
        values: 900x20
      - series: kernel_gossip_exporter_map_capacity{map="waits",instance="node-2"}
        values: 1000x20
    promql_expr_test:
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="MapFull"})
        eval_time: 15m
        exp_samples:
          - {labels: '{instance="node-1"}', value: 1}

  - name: lost events
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_exporter_events_lost_total{instance="node-1",probe="requests",reason="map_full"}', values: 0+60x30}
      - {series: 'kernel_gossip_exporter_events_lost_total{instance="node-1",probe="throttle",reason="map_full"}', values: 0+60x30}
      - {series: 'kernel_gossip_exporter_events_lost_total{instance="once",probe="requests",reason="map_full"}', values: 0x5 7x30}
      - {series: 'kernel_gossip_exporter_events_lost_total{instance="ring",probe="security",reason="ring_full"}', values: 0+60x30}
    promql_expr_test:
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="EventsLost"})
        eval_time: 16m
        exp_samples:
          - {labels: '{instance="node-1"}', value: 1}
          - {labels: '{instance="ring"}', value: 1}
    alert_rule_test:
      # The first rate exists at 1m; `for` is 15m.
      - {eval_time: 15m, alertname: KernelGossipContainersNotMeasured}
      - eval_time: 16m
        alertname: KernelGossipContainersNotMeasured
        exp_alerts:
          - exp_labels: {severity: warning, instance: node-1}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=&var-instance=node-1
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipContainersNotMeasured.md
              summary: The kernel-gossip exporter at node-1 does not measure all containers.
              description: 'A BPF map is full, so no alert can report the delays of some containers. The runbook shows which flag enlarges the map.'

  - name: no reported usage
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-1"}
        values: 1x40
      - series: kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-2"}
        values: 1x40
      - series: kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-3"}
        values: 1x40
      - series: kernel_gossip_exporter_reported_polls_total{job="kernel-gossip",instance="node-1",source="kubelet",result="request"}
        values: 0+4x40
      - series: kernel_gossip_exporter_reported_polls_total{job="kernel-gossip",instance="node-1",source="kubelet",result="success"}
        values: 0x40
      # On node-2, one of the two sources responds.
      - series: kernel_gossip_exporter_reported_polls_total{job="kernel-gossip",instance="node-2",source="metrics-api",result="denied"}
        values: 0+4x40
      - series: kernel_gossip_exporter_reported_polls_total{job="kernel-gossip",instance="node-2",source="kubelet",result="success"}
        values: 0+4x40
      # On node-3, the kubelet responds again after ten minutes.
      - series: kernel_gossip_exporter_reported_polls_total{job="kernel-gossip",instance="node-3",source="kubelet",result="request"}
        values: 0+4x10 40x30
      - series: kernel_gossip_exporter_reported_polls_total{job="kernel-gossip",instance="node-3",source="kubelet",result="success"}
        values: 0x10 0+4x30
      # On node-4, the kubelet has signed its own certificate.
      - series: kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-4"}
        values: 1x40
      - series: kernel_gossip_exporter_reported_polls_total{job="kernel-gossip",instance="node-4",source="kubelet",result="unverified"}
        values: 0+4x40
    promql_expr_test:
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="ReportedUsageMissing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{instance="node-1"}', value: 1}

  - name: events that the operator does not accept
    interval: 1m
    input_series:
      # The cases are: the operator is always unreachable, it is unreachable only at first, it
      # rejects some events, and the exporter shuts down.
      - series: kernel_gossip_whisper_requests_total{job="kernel-gossip",instance="node-1",outcome="retry"}
        values: 0+2x40
      - series: kernel_gossip_whisper_requests_total{job="kernel-gossip",instance="node-1",outcome="ok"}
        values: 0x40
      - series: kernel_gossip_whisper_requests_total{job="kernel-gossip",instance="node-2",outcome="retry"}
        values: 0+2x5 10x35
      - series: kernel_gossip_whisper_requests_total{job="kernel-gossip",instance="node-2",outcome="ok"}
        values: 0x5 0+1x35
      - series: kernel_gossip_whisper_events_dropped_total{job="kernel-gossip",instance="node-3",reason="rejected"}
        values: 0+1x40
      - series: kernel_gossip_whisper_requests_total{job="kernel-gossip",instance="node-3",outcome="ok"}
        values: 0+1x40
      - series: kernel_gossip_whisper_events_dropped_total{job="kernel-gossip",instance="node-4",reason="shutdown"}
        values: 0+1x40
    promql_expr_test:
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="EventsNotAccepted"})
        eval_time: 11m
        exp_samples:
          - {labels: '{instance="node-1"}', value: 1}
          - {labels: '{instance="node-3"}', value: 1}

  - name: scraped without honor_labels
    interval: 1m
    input_series:
      - series: kernel_gossip_cpu_usage_seconds_total{job="pods",pod="kernel-gossip-exporter-1",container="exporter",exported_pod="web-0",exported_container="app"}
        values: 0+1x40
      - series: kernel_gossip_cpu_usage_seconds_total{job="pods",pod="kernel-gossip-exporter-1",container="exporter",exported_container="/system.slice/sshd.service"}
        values: 0+1x40
      - series: kernel_gossip_cpu_usage_seconds_total{job="kernel-gossip",pod="web-0",container="app"}
        values: 0+1x40
    alert_rule_test:
      - {eval_time: 14m, alertname: KernelGossipLabelsOverwritten}
      - eval_time: 15m
        alertname: KernelGossipLabelsOverwritten
        exp_alerts:
          - exp_labels: {severity: warning, job: pods}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipLabelsOverwritten.md
              summary: 'Job pods scrapes the kernel-gossip exporters without honor_labels.'
              description: 'Prometheus replaced the labels of 2 measured container(s) with those of the exporter, so their alerts are missing or wrong. Set honor_labels: true for this job.'

  # The job "often" has a new node, and its other exporter fails most scrapes.
  - name: scraped too rarely
    interval: 1m
    input_series:
      - series: up{job="rarely",instance="a"}
        values: 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _
      - series: kernel_gossip_exporter_build_info{job="rarely",instance="a"}
        values: 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _
      - series: up{job="often",instance="a"}
        values: 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0
      - series: kernel_gossip_exporter_build_info{job="often",instance="a"}
        values: 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _
      - series: up{job="often",instance="b"}
        values: _x11 1x10
      - series: kernel_gossip_exporter_build_info{job="often",instance="b"}
        values: _x11 1x10
      - series: up{job="other",instance="a"}
        values: 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _ 1 _ _
    alert_rule_test:
      - {eval_time: 14m, alertname: KernelGossipScrapeIntervalTooLong}
      - eval_time: 16m
        alertname: KernelGossipScrapeIntervalTooLong
        exp_alerts:
          - exp_labels: {severity: warning, job: rarely}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipScrapeIntervalTooLong.md
              summary: 'Job rarely scrapes the kernel-gossip exporters too rarely.'
              description: 'Each exporter was scraped at most 5 times in 15m. With a scrape interval above 60s, alerts about harm fire late or never. Shorten the interval of this job.'

  # Each cluster is one case.
  - name: series that are stored twice
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_exporter_build_info{cluster="jobs",instance="n1",job="chart"}', values: 1x20}
      - {series: 'kernel_gossip_exporter_build_info{cluster="jobs",instance="n1",job="by-hand"}', values: 1x20}
      - {series: 'kernel_gossip_exporter_build_info{cluster="replicas",instance="n1",replica="a"}', values: 1x20}
      - {series: 'kernel_gossip_exporter_build_info{cluster="replicas",instance="n1",replica="b"}', values: 1x20}
      - {series: 'kernel_gossip_container_info{cluster="addresses",instance="n1",namespace="shop",pod="web-0",container="app",uid="1"}', values: 1x20}
      - {series: 'kernel_gossip_container_info{cluster="addresses",instance="10.0.0.1:9955",namespace="shop",pod="web-0",container="app",uid="1"}', values: 1x20}
      # These series are not copies.
      - {series: 'kernel_gossip_exporter_build_info{cluster="nodes",instance="n1"}', values: 1x20}
      - {series: 'kernel_gossip_exporter_build_info{cluster="nodes",instance="n2"}', values: 1x20}
      - {series: 'kernel_gossip_container_info{cluster="nodes",instance="n1",container="/system.slice/kubelet.service"}', values: 1x20}
      - {series: 'kernel_gossip_container_info{cluster="nodes",instance="n2",container="/system.slice/kubelet.service"}', values: 1x20}
      - {series: 'kernel_gossip_container_info{cluster="moved",instance="n1",namespace="shop",pod="web-0",container="app",uid="1"}', values: 1x20}
      - {series: 'kernel_gossip_container_info{cluster="moved",instance="n2",namespace="shop",pod="web-0",container="app",uid="2"}', values: 1x20}
      # Without staleness markers, both versions exist for five minutes after each node's upgrade.
      - {series: 'kernel_gossip_exporter_build_info{cluster="upgrade",instance="n0",version="1"}', values: 1x1}
      - {series: 'kernel_gossip_exporter_build_info{cluster="upgrade",instance="n0",version="2"}', values: _x1 1x20}
      - {series: 'kernel_gossip_exporter_build_info{cluster="upgrade",instance="n1",version="1"}', values: 1x5}
      - {series: 'kernel_gossip_exporter_build_info{cluster="upgrade",instance="n1",version="2"}', values: _x5 1x20}
      - {series: 'kernel_gossip_exporter_build_info{cluster="upgrade",instance="n2",version="1"}', values: 1x9}
      - {series: 'kernel_gossip_exporter_build_info{cluster="upgrade",instance="n2",version="2"}', values: _x9 1x20}
      - {series: 'kernel_gossip_exporter_build_info{cluster="upgrade",instance="n3",version="1"}', values: 1x13}
      - {series: 'kernel_gossip_exporter_build_info{cluster="upgrade",instance="n3",version="2"}', values: _x13 1x20}
    promql_expr_test:
      - expr: ALERTS{alertname="KernelGossipDuplicateSeries",alertstate="firing"}
        eval_time: 14m
        exp_samples: []
      - expr: count by (cluster) (ALERTS{alertname="KernelGossipDuplicateSeries",alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{cluster="jobs"}', value: 1}
          - {labels: '{cluster="replicas"}', value: 1}
          - {labels: '{cluster="addresses"}', value: 1}

  - name: two jobs scrape one exporter
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_exporter_build_info{instance="n1",job="chart"}', values: 1x20}
      - {series: 'kernel_gossip_exporter_build_info{instance="n1",job="by-hand"}', values: 1x20}
    alert_rule_test:
      - eval_time: 15m
        alertname: KernelGossipDuplicateSeries
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDuplicateSeries.md
              summary: The series of a kernel-gossip exporter are stored twice.
              description: 'Two scrape jobs or two replicas of Prometheus collect the same exporter, or two machines have the same name. Usage and gaps may be doubled.'

  # The operator's leader disappears after 20 minutes.
  - name: problems of kernel-gossip
    interval: 1m
    input_series:
      - series: kernel_gossip_operator_prometheus_last_answer_timestamp_seconds{instance="leader"}
        values: 0+60x20 stale
      - series: kernel_gossip_operator_prometheus_last_answer_timestamp_seconds{instance="standby"}
        values: 0x130
      - series: kernel_gossip_exporter_collector_success{instance="a",collector="cpu"}
        values: 0x130
      - series: kernel_gossip_exporter_collector_success{instance="b",collector="cpu"}
        values: 0x130
      - series: kernel_gossip_cpu_usage_seconds_total{exported_pod="web-1"}
        values: 1x130
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 29m
        exp_samples:
          - {labels: '{alertname="KernelGossipExporterAbsent"}', value: 1}
          - {labels: '{alertname="KernelGossipLabelsOverwritten"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="KernelGossipExporterAbsent"}', value: 1}
          - {labels: '{alertname="KernelGossipLabelsOverwritten"}', value: 1}
          - {labels: '{alertname="KernelGossipDegraded",reason="CollectorFailing"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 46m
        exp_samples:
          - {labels: '{alertname="KernelGossipExporterAbsent"}', value: 1}
          - {labels: '{alertname="KernelGossipLabelsOverwritten"}', value: 1}
          - {labels: '{alertname="KernelGossipDegraded",reason="CollectorFailing"}', value: 1}
          - {labels: '{alertname="KernelGossipFindingsStale"}', value: 1}

  # After 20 minutes, the operator of cluster "off" is configured to use no Prometheus, and the other's queries fail.
  - name: findings are not stale without Prometheus
    interval: 1m
    input_series:
      - series: kernel_gossip_operator_prometheus_last_answer_timestamp_seconds{cluster="off",instance="old"}
        values: 0+60x20 stale
      - series: kernel_gossip_operator_build_info{cluster="off",instance="new"}
        values: _x20 1x30
      - series: kernel_gossip_operator_prometheus_last_answer_timestamp_seconds{cluster="failing",instance="leader"}
        values: 0+60x20 1200x30
      - series: kernel_gossip_operator_build_info{cluster="failing",instance="leader"}
        values: 1x50
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="KernelGossipFindingsStale",alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="failing"}', value: 1}

  # All responding targets of the job are exporters.
  - name: an exporter that never starts
    interval: 1m
    input_series:
      - series: up{job="exporter",instance="a"}
        values: 1x40
      - series: up{job="exporter",instance="new"}
        values: 0x40
      - series: kernel_gossip_exporter_build_info{job="exporter",instance="a"}
        values: 1x40
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="KernelGossipDegraded",reason="ExporterDown"}', value: 1}
          - {labels: '{alertname="KernelGossipExporterAbsent"}', value: 1}

  # The job also scrapes other programs, the kernel lacks a feature, and the kernel skips events.
  - name: nothing to fix in kernel-gossip
    interval: 1m
    input_series:
      - series: up{job="exporter",instance="database-1"}
        values: 1x40
      - series: up{job="exporter",instance="database-2"}
        values: 0x40
      - series: kernel_gossip_exporter_probe_attached{probe="oom"}
        values: 0x40
      - series: kernel_gossip_exporter_probe_unsupported{probe="oom"}
        values: 1x40
      - series: kernel_gossip_exporter_events_lost_total{reason="skipped"}
        values: 0+60x40
      - series: kernel_gossip_exporter_build_info{job="exporter",instance="a"}
        values: 1x40
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: []

  - name: the exporter may not read workloads
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_exporter_settings_readable{instance="forbidden"}', values: 0x1}
      - {series: 'kernel_gossip_exporter_settings_readable{instance="allowed"}', values: 1x1}
    promql_expr_test:
      - expr: count by (instance) (instance:kernel_gossip_degraded:bool{reason="SettingsUnreadable"})
        eval_time: 1m
        exp_samples: [{labels: '{instance="forbidden"}', value: 1}]

  # One ruler serves all these clusters, whose problems begin in minute 5.
  - name: a cluster loses all or most of its exporters
    interval: 1m
    input_series:
      - {series: 'up{cluster="healthy",job="exporter",instance="n0"}', values: 1x20}
      - {series: 'kernel_gossip_exporter_build_info{cluster="healthy",job="exporter",instance="n0"}', values: 1x20}
      - {series: 'up{cluster="half",job="exporter",instance="n0"}', values: 1x20}
      - {series: 'kernel_gossip_exporter_build_info{cluster="half",job="exporter",instance="n0"}', values: 1x20}
      - {series: 'up{cluster="half",job="exporter",instance="n1"}', values: 1x4 0x15}
      - {series: 'kernel_gossip_exporter_build_info{cluster="half",job="exporter",instance="n1"}', values: 1x4 stale}
      - {series: 'up{cluster="most",job="exporter",instance="n0"}', values: 1x20}
      - {series: 'kernel_gossip_exporter_build_info{cluster="most",job="exporter",instance="n0"}', values: 1x20}
      - {series: 'up{cluster="most",job="exporter",instance="n1"}', values: 1x4 0x15}
      - {series: 'kernel_gossip_exporter_build_info{cluster="most",job="exporter",instance="n1"}', values: 1x4 stale}
      - {series: 'up{cluster="most",job="exporter",instance="n2"}', values: 1x4 0x15}
      - {series: 'kernel_gossip_exporter_build_info{cluster="most",job="exporter",instance="n2"}', values: 1x4 stale}
      - {series: 'up{cluster="all",job="exporter",instance="n0"}', values: 1x4 0x15}
      - {series: 'kernel_gossip_exporter_build_info{cluster="all",job="exporter",instance="n0"}', values: 1x4 stale}
      - {series: 'up{cluster="all",job="exporter",instance="n1"}', values: 1x4 0x15}
      - {series: 'kernel_gossip_exporter_build_info{cluster="all",job="exporter",instance="n1"}', values: 1x4 stale}
      - {series: 'up{cluster="silent",job="exporter",instance="n0"}', values: 1x4 stale}
      - {series: 'kernel_gossip_exporter_build_info{cluster="silent",job="exporter",instance="n0"}', values: 1x4 stale}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 14m}
      - expr: count by (cluster) (ALERTS{alertname="KernelGossipExporterAbsent",alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{cluster="most"}', value: 1}
          - {labels: '{cluster="all"}', value: 1}
          - {labels: '{cluster="silent"}', value: 1}

  # Each cluster has four exporters, or five. The problems begin in minute 5.
  - name: a cluster loses a quarter of its exporters
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_exporter_build_info{cluster="down",job="exporter",instance="n0"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="down",job="exporter",instance="n1"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="down",job="exporter",instance="n2"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="down",job="exporter",instance="n3"}', values: 1x4 stale}
      - {series: 'up{cluster="down",job="exporter",instance="n3"}', values: 1x4 0x25}
      - {series: 'kernel_gossip_exporter_build_info{cluster="a-fifth",job="exporter",instance="n0"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="a-fifth",job="exporter",instance="n1"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="a-fifth",job="exporter",instance="n2"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="a-fifth",job="exporter",instance="n3"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="a-fifth",job="exporter",instance="n4"}', values: 1x4 stale}
      - {series: 'up{cluster="a-fifth",job="exporter",instance="n4"}', values: 1x4 0x25}
      - {series: 'kube_daemonset_status_desired_number_scheduled{cluster="a-fifth",namespace="kernel-gossip-node",daemonset="kernel-gossip-exporter"}', values: 5x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="pending",job="exporter",instance="n0"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="pending",job="exporter",instance="n1"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="pending",job="exporter",instance="n2"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="pending",job="exporter",instance="n3"}', values: 1x4 stale}
      - {series: 'kube_daemonset_status_desired_number_scheduled{cluster="pending",namespace="kernel-gossip-node",daemonset="kernel-gossip-exporter"}', values: 4x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="shrunk",job="exporter",instance="n0"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="shrunk",job="exporter",instance="n1"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="shrunk",job="exporter",instance="n2"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="shrunk",job="exporter",instance="n3"}', values: 1x4 stale}
      - {series: 'kube_daemonset_status_desired_number_scheduled{cluster="shrunk",namespace="kernel-gossip-node",daemonset="kernel-gossip-exporter"}', values: 4x4 3x25}
      - {series: 'kernel_gossip_exporter_build_info{cluster="restarted",job="exporter",instance="n0"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="restarted",job="exporter",instance="n1"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="restarted",job="exporter",instance="n2"}', values: 1x30}
      - {series: 'kernel_gossip_exporter_build_info{cluster="restarted",job="exporter",instance="n3"}', values: 1x4 stale _x12 1x12}
      - {series: 'kube_daemonset_status_desired_number_scheduled{cluster="restarted",namespace="kernel-gossip-node",daemonset="kernel-gossip-exporter"}', values: 4x30}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 19m}
      - expr: count by (cluster) (last_over_time(ALERTS{alertname="KernelGossipExporterAbsent",alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples: &missing
          - {labels: '{cluster="down"}', value: 1}
          - {labels: '{cluster="pending"}', value: 1}
      - expr: count by (cluster) (last_over_time(ALERTS{alertname="KernelGossipExporterAbsent",alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples: *missing
