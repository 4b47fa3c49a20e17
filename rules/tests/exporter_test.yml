rule_files:
  - ../kernel-gossip-exporter.rules.yml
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
              dashboard_url: /d/kernel-gossip-self?var-cluster=&viewPanel=1
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipExporterAbsent.md
              summary: 'No kernel-gossip exporter is scraped.'
              description: 'This Prometheus has had no sample of any kernel-gossip exporter for 10m. The other alerts can''t fire until this is fixed.'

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
              dashboard_url: /d/kernel-gossip-self?var-cluster=&viewPanel=11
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
    alert_rule_test:
      - eval_time: 14m
        alertname: KernelGossipExporterDown
      - eval_time: 15m
        alertname: KernelGossipExporterDown
        exp_alerts:
          - exp_labels: {severity: warning, job: kernel-gossip, instance: node-1}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=&var-instance=node-1&viewPanel=1
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipExporterDown.md
              summary: 'The kernel-gossip exporter at node-1 cannot be scraped.'
              description: 'Throttling on node-1 has not been measured for 10m.'
      - eval_time: 30m
        alertname: KernelGossipExporterAbsent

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
    alert_rule_test:
      - eval_time: 14m
        alertname: KernelGossipProbeNotAttached
      - eval_time: 15m
        alertname: KernelGossipProbeNotAttached
        exp_alerts:
          - exp_labels: {severity: info, probe: throttle}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=&viewPanel=11
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipProbeNotAttached.md
              summary: 'The kernel-gossip probe throttle is not attached on 2 node(s).'
              description: 'The kernels of 2 node(s) reject the throttle probe, so its metrics are absent there. The exporter''s log and `kernel-gossip-exporter doctor` show the reason.'

  - name: paused probes
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_probe_paused{probe="runqueue",instance="node-1"}
        values: 0x4 1 0x20
      - series: kernel_gossip_exporter_probe_paused{probe="syscalls",instance="node-1"}
        values: 0x25
    alert_rule_test:
      - eval_time: 4m
        alertname: KernelGossipProbePaused
      - eval_time: 6m
        alertname: KernelGossipProbePaused
        exp_alerts:
          - exp_labels: {severity: warning, probe: runqueue, instance: node-1}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=&var-instance=node-1&viewPanel=11
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipProbePaused.md
              summary: 'The kernel-gossip probe runqueue slowed down node-1 and was paused.'
              description: 'A BPF program of the runqueue probe took too long on node-1. The probe''s metrics are absent during each pause.'
      - eval_time: 16m
        alertname: KernelGossipProbePaused

  - name: collectors
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_collector_success{collector="cpu",instance="node-1"}
        values: 0x20
      - series: kernel_gossip_exporter_collector_success{collector="pressure",instance="node-1"}
        values: 1x20
      - series: kernel_gossip_exporter_collector_success{collector="cpu",instance="flapping"}
        values: 0x8 1 0x11
    alert_rule_test:
      - eval_time: 9m
        alertname: KernelGossipCollectorFailing
      - eval_time: 10m
        alertname: KernelGossipCollectorFailing
        exp_alerts:
          - exp_labels: {severity: warning, collector: cpu, instance: node-1}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=&var-instance=node-1&viewPanel=3
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCollectorFailing.md
              summary: 'The kernel-gossip collector cpu fails on node-1.'
              description: 'The collector cpu has failed in every scrape of node-1 for 10m, so its metrics are absent.'

  - name: maps
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_map_entries{map="counts",instance="node-1"}
        values: 901x20
      - series: kernel_gossip_exporter_map_capacity{map="counts",instance="node-1"}
        values: 1000x20
      # 90% is the threshold itself.
      - series: kernel_gossip_exporter_map_entries{map="waits",instance="node-1"}
        values: 900x20
      - series: kernel_gossip_exporter_map_capacity{map="waits",instance="node-1"}
        values: 1000x20
    alert_rule_test:
      - eval_time: 14m
        alertname: KernelGossipMapFull
      - eval_time: 15m
        alertname: KernelGossipMapFull
        exp_alerts:
          - exp_labels: {severity: warning, map: counts, instance: node-1}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=&var-instance=node-1&viewPanel=16
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipMapFull.md
              summary: 'The kernel-gossip BPF map counts on node-1 is 90.1% full.'
              description: 'Once the map is full, BPF programs do not count new containers on node-1. Counters from cpu.stat are not affected.'

  - name: lost events
    interval: 1m
    input_series:
      - series: kernel_gossip_exporter_events_lost_total{instance="node-1"}
        values: 0+60x30
      - series: kernel_gossip_exporter_events_lost_total{instance="once"}
        values: 0x5 7x30
    alert_rule_test:
      # The first rate exists at 1m; `for` is 15m.
      - eval_time: 15m
        alertname: KernelGossipEventsLost
      - eval_time: 16m
        alertname: KernelGossipEventsLost
        exp_alerts:
          - exp_labels: {severity: warning, instance: node-1}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=&var-instance=node-1&viewPanel=17
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipEventsLost.md
              summary: 'The kernel-gossip exporter at node-1 loses events.'
              description: 'During the last 5m, 1.000 events per second were lost on node-1. Metrics that count these events are too low.'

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
    alert_rule_test:
      # The first rate exists at 1m; `for` is 15m.
      - {eval_time: 15m, alertname: KernelGossipReportedUsageMissing}
      - eval_time: 16m
        alertname: KernelGossipReportedUsageMissing
        exp_alerts:
          - exp_labels: {severity: warning, result: request}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=&viewPanel=1
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipReportedUsageMissing.md
              summary: 'The kernel-gossip exporters on 1 node(s) can''t read the reported CPU usage.'
              description: 'Every request for the CPU usage that the kubelet reports fails (request) on 1 node(s). KernelGossipMetricsLie and KernelGossipMetricsLieBurn can''t fire for the containers on these nodes.'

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
    alert_rule_test:
      - {eval_time: 10m, alertname: KernelGossipEventsNotAccepted}
      - eval_time: 11m
        alertname: KernelGossipEventsNotAccepted
        exp_alerts:
          - exp_labels: {severity: warning, job: kernel-gossip, instance: node-1}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=&var-instance=node-1&viewPanel=23
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipEventsNotAccepted.md
              summary: 'The kernel-gossip operator does not accept events from the exporter at node-1.'
              description: 'Events from node-1 have been rejected or have not reached the operator for 10m. Their KernelWhispers and PodBirthCertificates are missing.'
          - exp_labels: {severity: warning, job: kernel-gossip, instance: node-3}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-self?var-cluster=&var-instance=node-3&viewPanel=23
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipEventsNotAccepted.md
              summary: 'The kernel-gossip operator does not accept events from the exporter at node-3.'
              description: 'Events from node-3 have been rejected or have not reached the operator for 10m. Their KernelWhispers and PodBirthCertificates are missing.'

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
              dashboard_url: /d/kernel-gossip-node?var-cluster=&viewPanel=11
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipLabelsOverwritten.md
              summary: 'Job pods scrapes the kernel-gossip exporters without honor_labels.'
              description: 'Prometheus replaced the labels namespace, pod and container of 2 measured container(s) with the labels of the exporter''s pod. The rules ignore these series, so no alert fires for these containers.'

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
              dashboard_url: /d/kernel-gossip-self?var-cluster=&viewPanel=1
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipScrapeIntervalTooLong.md
              summary: 'Job rarely scrapes the kernel-gossip exporters too rarely.'
              description: 'Each exporter was scraped at most 5 times in 15m. With a scrape interval above 60s, alerts about delayed requests and waiting for a CPU fire late or never.'
