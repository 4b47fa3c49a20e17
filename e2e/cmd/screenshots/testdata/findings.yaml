apiVersion: v1
items:
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: 2303824a4e
    name: daemonset.node-exporter.node-exporter
    namespace: default
  spec:
    containerName: node-exporter
    detectedAt: "2026-12-30T11:06:17Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0016
      curve:
      - limitCores: 1.1
        throttlePercentage: 1
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitSource: replicas
      nextCPULimitCores: 1.1
      nodeCPUs: 2
      periodSeconds: 289
      readyCPUs: 0.9831
      replicas: 1
      throttlePercentage: 48.1054
      worstPod: node-exporter-x7k2p
      worstThrottlePercentage: 48.1054
    finding: LimitUntold
    insights:
    - Throttled in 48.1% of periods in the last 5 minutes at a CPU limit of 100m
    - The container often has more work than its limit allows, so its CPU demand is
      not known yet
    severity: warning
    workloadKind: DaemonSet
    workloadName: node-exporter
  status:
    columns:
      impact: none measured
      limit: 100m
      setTo: 1100m
      throttled: 48%
      usage: 2m
    conditions:
    - lastTransitionTime: "2026-12-30T11:06:18Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 1
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:06:18Z"
    impact:
      type: NoMeasuredHarm
    lastSeen: "2026-12-30T11:06:18Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0016
        curve:
        - limitCores: 1.1
          throttlePercentage: 1
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitSource: replicas
        nextCPULimitCores: 1.1
        nodeCPUs: 2
        periodSeconds: 289
        readyCPUs: 0.9831
        replicas: 1
        throttlePercentage: 48.1054
        worstPod: node-exporter-x7k2p
        worstThrottlePercentage: 48.1054
      finding: LimitUntold
      observedAt: "2026-12-30T11:06:18Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:06:17Z"
      source: Prometheus
    observedGeneration: 1
    patch: "apiVersion: apps/v1\nkind: DaemonSet\nmetadata:\n  name: node-exporter\n\
      \  namespace: default\nspec:\n  template:\n    spec:\n      containers:\n  \
      \    - name: node-exporter\n        resources:\n          limits:\n        \
      \    cpu: 1100m\n"
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: prometheus-node
        percent: 100
        threads: 3
      samples: 115
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources daemonset/node-exporter -n default -c node-exporter
        --limits=cpu=1100m
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. A rolling update replaces the
        pods, one at a time, and terminates each pod before its replacement starts.
      explanation: This limit is a step that may be higher than needed, because throttling
        hides the demand.
      limitKind: Backlog
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.48105400000000004
      reason: 'This limit is a step that may be higher than needed, because throttling
        hides the demand. Warning: the rollout terminates the only pod before its
        replacement is ready, which causes downtime.'
      suggestedValue: 1100m
      warnings: 'Warning: the rollout terminates the only pod before its replacement
        is ready, which causes downtime.'
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0016
      impact:
        type: NoMeasuredHarm
      limitCores: 0.1
      periodSeconds: 289
      pod: node-exporter-x7k2p
      replicas: 1
      throttlePercentage: 48.1054
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: 7d8a0838ce
    name: deployment.django.django
    namespace: default
  spec:
    containerName: django
    detectedAt: "2026-12-30T11:01:20Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.8179
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      cpuUsageCores: 0.1169
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 2.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 229
      readyCPUs: 1.184
      replicas: 1
      requests:
        perSecond: 4.4859
        slowestSeconds: 0.985
        slowestThrottledSeconds: 0.7709
      throttleDelayLowerBoundSeconds: 0.063
      throttlePercentage: 44.956
      worstPod: django-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 44.956
    finding: LimitTooLow
    insights:
    - Throttled in 45.0% of periods in the last 4 minutes at a CPU limit of 250m
    - The CPU limit delays the slowest 1% of requests by 818 ms
    severity: warning
    workloadKind: Deployment
    workloadName: django
  status:
    columns:
      impact: latency +818ms
      limit: 250m
      setTo: 2100m
      throttled: 45%
      usage: 117m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:19Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 4
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:02:19Z"
    impact:
      delaySeconds: 0.8179
      type: DelayedRequests
    lastSeen: "2026-12-30T11:05:19Z"
    limitCores: 0.25
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.8179
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuRequestCores: 0.125
        cpuUsageCores: 0.1169
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 2.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 229
        readyCPUs: 1.184
        replicas: 1
        requests:
          perSecond: 4.4859
          slowestSeconds: 0.985
          slowestThrottledSeconds: 0.7709
        throttleDelayLowerBoundSeconds: 0.063
        throttlePercentage: 44.956
        worstPod: django-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 44.956
      finding: LimitTooLow
      observedAt: "2026-12-30T11:05:19Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:05:17Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuUsageCores: 0.1283
        neededCPULimitCores: 2.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.099
        readyCPUs: 1.98
        requests:
          perSecond: 4.66
          slowestSeconds: 0.9098
          slowestThrottledSeconds: 0.7108
        throttleDelayLowerBoundSeconds: 0.066
        throttlePercentage: 49.15
        worstPod: django-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-30T11:06:31Z"
      since: "2026-12-30T11:01:20Z"
      source: Pods
    observedGeneration: 4
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: django\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: django\n\
      \        resources:\n          limits:\n            cpu: 2100m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.1127
      impact:
        delaySeconds: 1.3093
        lastSeen: "2026-12-30T11:02:21Z"
        type: DelayedRequests
      limitCores: 0.25
      pod: django-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 4.63
      slowestRequestsSeconds: 1.637
      throttlePercentage: 43.57
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: python3
        percent: 100
        threads: 4
      samples: 723
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/django -n default -c django --limits=cpu=2100m
      confidence: medium
      effect: Only the CPU limit changes, to 2100m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.44956
      reason: This limit is expected to be enough for the load so far, with at most
        1% of CPU periods throttled.
      suggestedValue: 2100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.125
    templateLimitCores: 0.25
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.1169
      impact:
        delaySeconds: 0.8179
        type: DelayedRequests
      limitCores: 0.25
      periodSeconds: 229
      pod: django-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 4.4859
      slowestRequestsSeconds: 0.985
      throttlePercentage: 44.956
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: c38cbd92fc
    name: deployment.etcd.etcd
    namespace: default
  spec:
    containerName: etcd
    detectedAt: "2026-12-30T11:02:19Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.0794
        lowerBound: true
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0514
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.45
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 229
      queueSeconds: 0.2933
      readyCPUs: 1.0423
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 52.6703
      throttleDelayLowerBoundSeconds: 0.0794
      throttlePercentage: 21.0889
      worstPod: etcd-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 21.0889
    finding: LimitTooLow
    insights:
    - Throttled in 21.1% of periods in the last 4 minutes at a CPU limit of 100m
    - The slowest 1% of requests lost at least 79 ms. Work queued for about 290 ms,
      including any background work
    severity: warning
    workloadKind: Deployment
    workloadName: etcd
  status:
    columns:
      impact: delayed, queued ~290ms
      limit: 100m
      setTo: 450m
      throttled: 21%
      usage: 51m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:19Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:02:19Z"
    impact:
      delaySeconds: 0.0794
      lowerBound: true
      queueSeconds: 0.2933
      type: DelayedRequests
    lastSeen: "2026-12-30T11:05:19Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.0794
          lowerBound: true
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0514
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.45
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 229
        queueSeconds: 0.2933
        readyCPUs: 1.0423
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 52.6703
        throttleDelayLowerBoundSeconds: 0.0794
        throttlePercentage: 21.0889
        worstPod: etcd-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 21.0889
      finding: LimitTooLow
      observedAt: "2026-12-30T11:05:19Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:05:17Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0499
        neededCPULimitCores: 0.45
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.086
        queueSeconds: 0.3373
        readyCPUs: 1.97
        recommendedIsStep: true
        requests:
          perSecond: 52.49
        throttleDelayLowerBoundSeconds: 0.0794
        throttlePercentage: 20.63
        worstPod: etcd-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-30T11:02:50Z"
      since: "2026-12-30T11:02:19Z"
      source: Pods
    observedGeneration: 3
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: etcd\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: etcd\n\
      \        resources:\n          limits:\n            cpu: 450m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0499
      impact:
        delaySeconds: 0.0794
        lastSeen: "2026-12-30T11:05:19Z"
        lowerBound: true
        queueSeconds: 0.3373
        type: DelayedRequests
      limitCores: 0.1
      pod: etcd-5d8f7c9b6d-x7k2p
      queueSeconds: 0.3373
      replicas: 1
      requestsPerSecond: 52.49
      throttlePercentage: 20.63
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: etcd
        percent: 100
        threads: 5
      samples: 473
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/etcd -n default -c etcd --limits=cpu=450m
      confidence: medium
      effect: Only the CPU limit changes, to 450m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 450m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0514
      impact:
        delaySeconds: 0.0794
        lowerBound: true
        queueSeconds: 0.2933
        type: DelayedRequests
      limitCores: 0.1
      periodSeconds: 229
      pod: etcd-5d8f7c9b6d-x7k2p
      queueSeconds: 0.2933
      replicas: 1
      requestsPerSecond: 52.6703
      throttlePercentage: 21.0889
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: 4ea5ee68fe
    name: deployment.gateway.gateway
    namespace: default
  spec:
    containerName: gateway
    detectedAt: "2026-12-30T11:05:17Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0517
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.35
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 229
      readyCPUs: 0.5749
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 8.7317
      throttlePercentage: 20.2905
      worstPod: gateway-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 20.2905
    finding: LimitTooLow
    insights:
    - Throttled in 20.3% of periods in the last 4 minutes at a CPU limit of 100m
    severity: warning
    workloadKind: Deployment
    workloadName: gateway
  status:
    columns:
      impact: none measured
      limit: 100m
      setTo: 350m
      throttled: 20%
      usage: 52m
    conditions:
    - lastTransitionTime: "2026-12-30T11:05:19Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 1
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:05:19Z"
    impact:
      type: NoMeasuredHarm
    lastSeen: "2026-12-30T11:05:19Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0517
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.35
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 229
        readyCPUs: 0.5749
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 8.7317
        throttlePercentage: 20.2905
        worstPod: gateway-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 20.2905
      finding: LimitTooLow
      observedAt: "2026-12-30T11:05:19Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:05:17Z"
      source: Prometheus
    observedGeneration: 1
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: gateway\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: gateway\n\
      \        resources:\n          limits:\n            cpu: 350m\n"
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: node
        percent: 100
        threads: 5
      samples: 1549
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/gateway -n default -c gateway --limits=cpu=350m
      confidence: medium
      effect: Only the CPU limit changes, to 350m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 350m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0517
      impact:
        type: NoMeasuredHarm
      limitCores: 0.1
      periodSeconds: 229
      pod: gateway-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 8.7317
      throttlePercentage: 20.2905
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: cb2a39806d
    name: deployment.haproxy.haproxy
    namespace: default
  spec:
    containerName: haproxy
    detectedAt: "2026-12-30T11:01:20Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.4973
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0754
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.75
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 229
      readyCPUs: 0.9543
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 21.2241
        slowestSeconds: 0.5138
        slowestThrottledSeconds: 0.5021
      throttleDelayLowerBoundSeconds: 0.0854
      throttlePercentage: 47.1238
      worstPod: haproxy-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 47.1238
    finding: LimitTooLow
    insights:
    - Throttled in 47.1% of periods in the last 4 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 502 ms
    severity: warning
    workloadKind: Deployment
    workloadName: haproxy
  status:
    columns:
      impact: latency +502ms
      limit: 100m
      setTo: 750m
      throttled: 47%
      usage: 75m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:19Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:02:19Z"
    impact:
      delaySeconds: 0.5021
      type: DelayedRequests
    lastSeen: "2026-12-30T11:05:18Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.4973
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0754
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.75
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 229
        readyCPUs: 0.9543
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 21.2241
          slowestSeconds: 0.5138
          slowestThrottledSeconds: 0.5021
        throttleDelayLowerBoundSeconds: 0.0854
        throttlePercentage: 47.1238
        worstPod: haproxy-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 47.1238
      finding: LimitTooLow
      observedAt: "2026-12-30T11:05:18Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:05:17Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0771
        neededCPULimitCores: 0.75
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.089
        readyCPUs: 1.98
        recommendedIsStep: true
        requests:
          perSecond: 22.42
          slowestSeconds: 0.4559
          slowestThrottledSeconds: 0.447
        throttleDelayLowerBoundSeconds: 0.0875
        throttlePercentage: 53.37
        worstPod: haproxy-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-30T11:02:50Z"
      since: "2026-12-30T11:01:20Z"
      source: Pods
    observedGeneration: 3
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: haproxy\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: haproxy\n\
      \        resources:\n          limits:\n            cpu: 750m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0752
      impact:
        delaySeconds: 0.5196
        lastSeen: "2026-12-30T11:02:50Z"
        queueSeconds: 1.5413
        type: DelayedRequests
      limitCores: 0.1
      pod: haproxy-5d8f7c9b6d-x7k2p
      queueSeconds: 1.5413
      replicas: 1
      requestsPerSecond: 22.6
      slowestRequestsSeconds: 0.5293
      throttlePercentage: 48.49
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: haproxy
        percent: 100
        threads: 2
      samples: 1129
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/haproxy -n default -c haproxy --limits=cpu=750m
      confidence: medium
      effect: Only the CPU limit changes, to 750m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 750m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0754
      impact:
        delaySeconds: 0.5021
        type: DelayedRequests
      limitCores: 0.1
      periodSeconds: 229
      pod: haproxy-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 21.2241
      slowestRequestsSeconds: 0.5138
      throttlePercentage: 47.1238
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: ec580d1e23
    name: deployment.knot.knot
    namespace: default
  spec:
    containerName: knot
    detectedAt: "2026-12-30T11:01:24Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      cpuUsageCores: 0.028
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.55
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 229
      queueSeconds: 0.8526
      readyCPUs: 1.0361
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 51.3939
      worstPod: knot-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 51.3939
    finding: LimitTooLow
    insights:
    - Throttled in 51.4% of periods in the last 4 minutes at a CPU limit of 50m
    - Work queued behind the CPU limit for about 850 ms, including any background
      work
    severity: warning
    workloadKind: Deployment
    workloadName: knot
  status:
    columns:
      impact: queued ~850ms
      limit: 50m
      setTo: 550m
      throttled: 51%
      usage: 28m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:25Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 4
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:02:25Z"
    impact:
      queueSeconds: 0.8526
      type: QueuedWork
    lastSeen: "2026-12-30T11:05:18Z"
    limitCores: 0.05
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.05
        cpuRequestCores: 0.025
        cpuUsageCores: 0.028
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.55
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 229
        queueSeconds: 0.8526
        readyCPUs: 1.0361
        recommendedIsStep: true
        replicas: 1
        throttlePercentage: 51.3939
        worstPod: knot-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 51.3939
      finding: LimitTooLow
      observedAt: "2026-12-30T11:05:18Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:05:17Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.05
        cpuUsageCores: 0.0276
        neededCPULimitCores: 0.55
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.086
        queueSeconds: 1.0309
        readyCPUs: 1.97
        recommendedIsStep: true
        throttlePercentage: 48.29
        worstPod: knot-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-30T11:06:09Z"
      since: "2026-12-30T11:01:24Z"
      source: Pods
    observedGeneration: 4
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: knot\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: knot\n\
      \        resources:\n          limits:\n            cpu: 550m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0272
      impact:
        lastSeen: "2026-12-30T11:03:39Z"
        queueSeconds: 1.3206
        type: QueuedWork
      limitCores: 0.05
      pod: knot-5d8f7c9b6d-x7k2p
      queueSeconds: 1.3206
      replicas: 1
      throttlePercentage: 51.08
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: knotd
        percent: 100
        threads: 3
      samples: 736
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/knot -n default -c knot --limits=cpu=550m
      confidence: medium
      effect: Only the CPU limit changes, to 550m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 550m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.025
    templateLimitCores: 0.05
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.028
      impact:
        queueSeconds: 0.8526
        type: QueuedWork
      limitCores: 0.05
      periodSeconds: 229
      pod: knot-5d8f7c9b6d-x7k2p
      queueSeconds: 0.8526
      replicas: 1
      throttlePercentage: 51.3939
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: 12a5d18ee8
    name: deployment.php.php
    namespace: default
  spec:
    containerName: php
    detectedAt: "2026-12-30T11:01:20Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 7.5096
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0962
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitSource: replicas
      nextCPULimitCores: 1.1
      nodeCPUs: 2
      periodSeconds: 289
      readyCPUs: 1.8081
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 7.5309
        slowestSeconds: 9.1894
        slowestThrottledSeconds: 7.9087
      throttleDelayLowerBoundSeconds: 0.0956
      throttlePercentage: 95.7198
      worstPod: php-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 95.7198
    finding: LimitUntold
    insights:
    - Throttled in 95.7% of periods in the last 5 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 7.9 s
    - The container often has more work than its limit allows, so its CPU demand is
      not known yet
    severity: critical
    workloadKind: Deployment
    workloadName: php
  status:
    columns:
      impact: latency +7.9s
      limit: 100m
      setTo: 1100m
      throttled: 96%
      usage: 96m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:18Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 5
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:02:18Z"
    impact:
      delaySeconds: 7.9087
      type: DelayedRequests
    lastSeen: "2026-12-30T11:06:18Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 7.5096
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0962
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitSource: replicas
        nextCPULimitCores: 1.1
        nodeCPUs: 2
        periodSeconds: 289
        readyCPUs: 1.8081
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 7.5309
          slowestSeconds: 9.1894
          slowestThrottledSeconds: 7.9087
        throttleDelayLowerBoundSeconds: 0.0956
        throttlePercentage: 95.7198
        worstPod: php-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 95.7198
      finding: LimitUntold
      observedAt: "2026-12-30T11:06:18Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:06:17Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.099
        neededCPULimitSource: replicas
        nextCPULimitCores: 1.1
        nodeCPUs: 2
        periodSeconds: 60.085
        readyCPUs: 1.99
        recommendedIsStep: true
        requests:
          perSecond: 8.27
          slowestSeconds: 8.3963
          slowestThrottledSeconds: 7.2512
        throttleDelayLowerBoundSeconds: 0.0955
        throttlePercentage: 99.5
        worstPod: php-5d8f7c9b6d-x7k2p
      finding: LimitUntold
      observedAt: "2026-12-30T11:04:30Z"
      since: "2026-12-30T11:01:20Z"
      source: Pods
    observedGeneration: 5
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: php\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: php\n\
      \        resources:\n          limits:\n            cpu: 1100m\n"
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: php-fpm8.2
        percent: 94
        threads: 6
      - kind: threads
        name: nginx
        percent: 6
        threads: 2
      samples: 2049
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/php -n default -c php --limits=cpu=1100m
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 1100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0962
      impact:
        delaySeconds: 7.9087
        type: DelayedRequests
      limitCores: 0.1
      periodSeconds: 289
      pod: php-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 7.5309
      slowestRequestsSeconds: 9.1894
      throttlePercentage: 95.7198
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: 1809f7cd0c
    name: deployment.prometheus.prometheus
    namespace: default
  spec:
    containerName: prometheus
    detectedAt: "2026-12-30T11:02:19Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.8502
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      cpuUsageCores: 0.0975
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.4
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 229
      readyCPUs: 1.1945
      replicas: 1
      requests:
        perSecond: 8.9868
        slowestSeconds: 1.0614
        slowestThrottledSeconds: 0.8525
      throttleDelayLowerBoundSeconds: 0.0761
      throttlePercentage: 32.4218
      worstPod: prometheus-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 32.4218
    finding: LimitTooLow
    insights:
    - Throttled in 32.4% of periods in the last 4 minutes at a CPU limit of 200m
    - The CPU limit delays the slowest 1% of requests by 852 ms
    severity: warning
    workloadKind: Deployment
    workloadName: prometheus
  status:
    columns:
      impact: latency +852ms
      limit: 200m
      setTo: 1400m
      throttled: 32%
      usage: 98m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:20Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:02:20Z"
    impact:
      delaySeconds: 0.8525
      type: DelayedRequests
    lastSeen: "2026-12-30T11:05:19Z"
    limitCores: 0.2
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.8502
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuRequestCores: 0.1
        cpuUsageCores: 0.0975
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.4
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 229
        readyCPUs: 1.1945
        replicas: 1
        requests:
          perSecond: 8.9868
          slowestSeconds: 1.0614
          slowestThrottledSeconds: 0.8525
        throttleDelayLowerBoundSeconds: 0.0761
        throttlePercentage: 32.4218
        worstPod: prometheus-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 32.4218
      finding: LimitTooLow
      observedAt: "2026-12-30T11:05:19Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:05:17Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuUsageCores: 0.0973
        neededCPULimitCores: 1.4
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.09
        readyCPUs: 1.98
        requests:
          perSecond: 9.19
          slowestSeconds: 1.1622
          slowestThrottledSeconds: 0.9485
        throttleDelayLowerBoundSeconds: 0.078
        throttlePercentage: 36.11
        worstPod: prometheus-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-30T11:02:20Z"
      since: "2026-12-30T11:02:19Z"
      source: Pods
    observedGeneration: 2
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: prometheus\n\
      \  namespace: default\nspec:\n  template:\n    spec:\n      containers:\n  \
      \    - name: prometheus\n        resources:\n          limits:\n           \
      \ cpu: 1400m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0973
      impact:
        delaySeconds: 0.9485
        lastSeen: "2026-12-30T11:05:19Z"
        type: DelayedRequests
      limitCores: 0.2
      pod: prometheus-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 9.19
      slowestRequestsSeconds: 1.1622
      throttlePercentage: 36.11
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: prometheus
        percent: 100
        threads: 5
      samples: 726
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/prometheus -n default -c prometheus
        --limits=cpu=1400m
      confidence: medium
      effect: Only the CPU limit changes, to 1400m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.32421799999999995
      reason: This limit is expected to be enough for the load so far, with at most
        1% of CPU periods throttled.
      suggestedValue: 1400m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.1
    templateLimitCores: 0.2
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0975
      impact:
        delaySeconds: 0.8525
        type: DelayedRequests
      limitCores: 0.2
      periodSeconds: 229
      pod: prometheus-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 8.9868
      slowestRequestsSeconds: 1.0614
      throttlePercentage: 32.4218
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: 86505085bb
    name: deployment.puma.puma
    namespace: default
  spec:
    containerName: puma
    detectedAt: "2026-12-30T11:02:19Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.6985
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0441
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.7
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 229
      readyCPUs: 0.7946
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 6.6313
        slowestSeconds: 0.8096
        slowestThrottledSeconds: 0.6834
      throttleDelayLowerBoundSeconds: 0.0737
      throttlePercentage: 30.8765
      worstPod: puma-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 30.8765
    finding: LimitTooLow
    insights:
    - Throttled in 30.9% of periods in the last 4 minutes at a CPU limit of 100m
    - The slowest 1% of requests lost 698 ms. Work queued for about 870 ms, including
      any background work
    severity: warning
    workloadKind: Deployment
    workloadName: puma
  status:
    columns:
      impact: delayed, queued ~870ms
      limit: 100m
      setTo: 700m
      throttled: 31%
      usage: 44m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:19Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:02:19Z"
    impact:
      delaySeconds: 0.6985
      queueSeconds: 0.8682
      type: DelayedRequests
    lastSeen: "2026-12-30T11:05:18Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.6985
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0441
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.7
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 229
        readyCPUs: 0.7946
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 6.6313
          slowestSeconds: 0.8096
          slowestThrottledSeconds: 0.6834
        throttleDelayLowerBoundSeconds: 0.0737
        throttlePercentage: 30.8765
        worstPod: puma-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 30.8765
      finding: LimitTooLow
      observedAt: "2026-12-30T11:05:18Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:05:17Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0446
        neededCPULimitCores: 0.7
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.089
        queueSeconds: 0.8682
        readyCPUs: 1
        recommendedIsStep: true
        requests:
          perSecond: 6.65
          slowestSeconds: 1.0442
          slowestThrottledSeconds: 0.8865
        throttleDelayLowerBoundSeconds: 0.0769
        throttlePercentage: 32.01
        worstPod: puma-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-30T11:02:19Z"
      since: "2026-12-30T11:02:19Z"
      source: Pods
    observedGeneration: 2
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: puma\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: puma\n\
      \        resources:\n          limits:\n            cpu: 700m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0446
      impact:
        delaySeconds: 0.8865
        lastSeen: "2026-12-30T11:05:18Z"
        type: DelayedRequests
      limitCores: 0.1
      pod: puma-5d8f7c9b6d-x7k2p
      queueSeconds: 0.8682
      replicas: 1
      requestsPerSecond: 6.65
      slowestRequestsSeconds: 1.0442
      throttlePercentage: 32.01
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: puma srv tp *
        percent: 98
        threads: 5
      - kind: threads
        name: puma reactor
        percent: 2
        threads: 1
      samples: 633
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/puma -n default -c puma --limits=cpu=700m
      confidence: medium
      effect: Only the CPU limit changes, to 700m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 700m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0441
      impact:
        delaySeconds: 0.6985
        queueSeconds: 0.8682
        type: DelayedRequests
      limitCores: 0.1
      periodSeconds: 229
      pod: puma-5d8f7c9b6d-x7k2p
      queueSeconds: 0.8682
      replicas: 1
      requestsPerSecond: 6.6313
      slowestRequestsSeconds: 0.8096
      throttlePercentage: 30.8765
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: f52e4cd0b2
    name: deployment.sidekiq.sidekiq
    namespace: default
  spec:
    containerName: sidekiq
    detectedAt: "2026-12-30T11:01:20Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.1121
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitSource: replicas
      nextCPULimitCores: 1.7
      nodeCPUs: 2
      periodSeconds: 289
      queueSeconds: 4.1203
      readyCPUs: 0.8889
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 71.0245
      worstPod: sidekiq-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 71.0245
    finding: LimitUntold
    insights:
    - Throttled in 71.0% of periods in the last 5 minutes at a CPU limit of 150m
    - Work queued behind the CPU limit for about 4.1 s, including any background work
    - The container often has more work than its limit allows, so its CPU demand is
      not known yet
    severity: warning
    workloadKind: Deployment
    workloadName: sidekiq
  status:
    columns:
      impact: queued ~4.1s
      limit: 150m
      setTo: 1700m
      throttled: 71%
      usage: 112m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:22Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 6
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:02:22Z"
    impact:
      queueSeconds: 4.1203
      type: QueuedWork
    lastSeen: "2026-12-30T11:06:18Z"
    limitCores: 0.15
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuRequestCores: 0.075
        cpuUsageCores: 0.1121
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitSource: replicas
        nextCPULimitCores: 1.7
        nodeCPUs: 2
        periodSeconds: 289
        queueSeconds: 4.1203
        readyCPUs: 0.8889
        recommendedIsStep: true
        replicas: 1
        throttlePercentage: 71.0245
        worstPod: sidekiq-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 71.0245
      finding: LimitUntold
      observedAt: "2026-12-30T11:06:18Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:06:17Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.1216
        neededCPULimitCores: 1.7
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.084
        queueSeconds: 4.1203
        readyCPUs: 1.21
        throttlePercentage: 79.15
        worstPod: sidekiq-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-30T11:06:10Z"
      since: "2026-12-30T11:01:20Z"
      source: Pods
    observedGeneration: 6
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: sidekiq\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: sidekiq\n\
      \        resources:\n          limits:\n            cpu: 1700m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.1216
      impact:
        lastSeen: "2026-12-30T11:06:18Z"
        queueSeconds: 4.1203
        type: QueuedWork
      limitCores: 0.15
      pod: sidekiq-5d8f7c9b6d-x7k2p
      queueSeconds: 4.1203
      replicas: 1
      throttlePercentage: 79.15
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: processor
        percent: 100
        threads: 5
      samples: 1540
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/sidekiq -n default -c sidekiq --limits=cpu=1700m
      confidence: medium
      effect: Only the CPU limit changes, to 1700m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 1700m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.1121
      impact:
        queueSeconds: 4.1203
        type: QueuedWork
      limitCores: 0.15
      periodSeconds: 289
      pod: sidekiq-5d8f7c9b6d-x7k2p
      queueSeconds: 4.1203
      replicas: 1
      throttlePercentage: 71.0245
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: 51b912f34a
    name: deployment.tomcat.tomcat
    namespace: default
  spec:
    containerName: tomcat
    detectedAt: "2026-12-30T11:01:26Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.2573
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0747
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.75
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 229
      readyCPUs: 1.024
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 17.5834
        slowestSeconds: 0.2966
        slowestThrottledSeconds: 0.2464
      throttleDelayLowerBoundSeconds: 0.0659
      throttlePercentage: 21.1357
      worstPod: tomcat-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 21.1357
    finding: LimitTooLow
    insights:
    - Throttled in 21.1% of periods in the last 4 minutes at a CPU limit of 150m
    - The CPU limit delays the slowest 1% of requests by 257 ms
    severity: warning
    workloadKind: Deployment
    workloadName: tomcat
  status:
    columns:
      impact: latency +257ms
      limit: 150m
      setTo: 750m
      throttled: 21%
      usage: 75m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:18Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 5
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:02:18Z"
    impact:
      delaySeconds: 0.2573
      type: DelayedRequests
    lastSeen: "2026-12-30T11:05:18Z"
    limitCores: 0.15
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.2573
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuRequestCores: 0.075
        cpuUsageCores: 0.0747
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.75
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 229
        readyCPUs: 1.024
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 17.5834
          slowestSeconds: 0.2966
          slowestThrottledSeconds: 0.2464
        throttleDelayLowerBoundSeconds: 0.0659
        throttlePercentage: 21.1357
        worstPod: tomcat-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 21.1357
      finding: LimitTooLow
      observedAt: "2026-12-30T11:05:18Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:05:17Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.0815
        neededCPULimitCores: 0.8
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.084
        readyCPUs: 1.97
        recommendedIsStep: true
        requests:
          perSecond: 18.34
          slowestSeconds: 0.3808
          slowestThrottledSeconds: 0.3181
        throttleDelayLowerBoundSeconds: 0.0672
        throttlePercentage: 28.28
        worstPod: tomcat-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-30T11:06:18Z"
      since: "2026-12-30T11:01:26Z"
      source: Pods
    observedGeneration: 5
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: tomcat\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: tomcat\n\
      \        resources:\n          limits:\n            cpu: 750m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0754
      impact:
        delaySeconds: 0.2705
        lastSeen: "2026-12-30T11:05:18Z"
        type: DelayedRequests
      limitCores: 0.15
      pod: tomcat-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 18.1
      slowestRequestsSeconds: 0.3215
      throttlePercentage: 22.83
    phase: Active
    quotaUse:
      gcPercent: 1
      groups:
      - kind: threads
        name: http-nio-*.*.
        percent: 81
        threads: 12
      - kind: jvm_compiler
        percent: 18
        threads: 2
      - kind: jvm_gc
        percent: 1
        threads: 1
      samples: 1986
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/tomcat -n default -c tomcat --limits=cpu=750m
      confidence: medium
      effect: Only the CPU limit changes, to 750m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 750m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0747
      impact:
        delaySeconds: 0.2573
        type: DelayedRequests
      limitCores: 0.15
      periodSeconds: 229
      pod: tomcat-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 17.5834
      slowestRequestsSeconds: 0.2966
      throttlePercentage: 21.1357
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: WorkloadWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/workload-hash: 8ec5e9e6f7
    name: job.xz.xz
    namespace: default
  spec:
    containerName: xz
    detectedAt: "2026-12-30T11:01:19Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.02
      cpuRequestCores: 0.01
      curve:
      - limitCores: 1.1
        throttlePercentage: 1
      measuredReplicas: 1
      neededCPULimitSource: replicas
      nextCPULimitCores: 1.1
      nodeCPUs: 2
      periodSeconds: 289
      readyCPUs: 0.9827
      replicas: 1
      throttlePercentage: 100
      worstPod: xz-x7k2p
      worstThrottlePercentage: 100
    finding: LimitUntold
    insights:
    - Throttled in 100.0% of periods in the last 5 minutes at a CPU limit of 20m
    - The container often has more work than its limit allows, so its CPU demand is
      not known yet
    severity: critical
    workloadKind: Job
    workloadName: xz
  status:
    columns:
      impact: runs longer
      limit: 20m
      setTo: 1100m
      throttled: 100%
      usage: 20m
    conditions:
    - lastTransitionTime: "2026-12-30T11:06:18Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 1
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-30T11:06:18Z"
    impact:
      type: SlowerBatch
    lastSeen: "2026-12-30T11:06:18Z"
    limitCores: 0.02
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.02
        cpuRequestCores: 0.01
        curve:
        - limitCores: 1.1
          throttlePercentage: 1
        measuredReplicas: 1
        neededCPULimitSource: replicas
        nextCPULimitCores: 1.1
        nodeCPUs: 2
        periodSeconds: 289
        readyCPUs: 0.9827
        replicas: 1
        throttlePercentage: 100
        worstPod: xz-x7k2p
        worstThrottlePercentage: 100
      finding: LimitUntold
      observedAt: "2026-12-30T11:06:18Z"
      reporter: kernel-gossip-operator
      since: "2026-12-30T11:06:17Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.02
        cpuUsageCores: 0.02
        neededCPULimitSource: replicas
        nextCPULimitCores: 1.1
        nodeCPUs: 2
        periodSeconds: 60.089
        readyCPUs: 1.04
        throttlePercentage: 100
        worstPod: xz-x7k2p
      finding: LimitUntold
      observedAt: "2026-12-30T11:06:18Z"
      since: "2026-12-30T11:01:19Z"
      source: Pods
    observedGeneration: 1
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: xz
        percent: 100
        threads: 1
      samples: 2785
    recommendations:
    - action: raise_and_remeasure
      confidence: medium
      explanation: This limit is a step that may be higher than needed, because throttling
        hides the demand.
      limitKind: Backlog
      predicted:
        afterRatio: 0.01
        beforeRatio: 1
      reason: This limit is a step that may be higher than needed, because throttling
        hides the demand. The template of Job xz is immutable. Make the change where
        the Job is created.
      suggestedValue: 1100m
      warnings: The template of Job xz is immutable. Make the change where the Job
        is created.
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.01
    templateLimitCores: 0.02
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.02
      impact:
        type: SlowerBatch
      limitCores: 0.02
      periodSeconds: 289
      pod: xz-x7k2p
      replicas: 1
      throttlePercentage: 100
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: KernelWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/signal-type: cpu_throttle
      kernel-gossip.dev/workload-hash: 7d8a0838ce
    name: django-5d8f7c9b6d-x7k2p-kw
    namespace: default
  spec:
    containerName: django
    detectedAt: "2026-12-30T11:06:30Z"
    evidence:
      actualCPUCores: 0.1283
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.099
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.9074
        periods: 939
        readyCPUs: 1.98
        throttleRatio: 0.4667
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: python3
          percent: 100
          threads: 4
        samples: 4026
      recommendedCPULimitCores: 2.1
      reportedCPUCores: 0.143
      reportedPercent: 57.2
      reportedPercentOfLimit: 57.2
      requests:
        perSecond: 4.66
        slowestSeconds: 0.9098
        slowestThrottledSeconds: 0.7108
      throttleDelayLowerBoundSeconds: 0.066
      throttlePercentage: 49.15
      throttledIdlePercent: 40.37
      throttledRequestSeconds: 0.1647
      throttledRequestsPercent: 63.45
      throttledSeconds: 21.061776
      whatIf:
      - high: 0.0381
        limitCores: 2.1
        low: 0
        throttleRatio: 0
    insights:
    - The CPU limit delayed 63.5% of requests, by 165 ms on average
    - 'CPU throttling detected: 49.1% throttled'
    - Metrics show 57% usage, kernel shows 49% throttled
    - Threads were throttled for 21.1 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 60% of the throttled time
    nodeName: node
    podName: django-5d8f7c9b6d-x7k2p
    podUID: a5613ab7-799f-4153-87a0-6bf4260b4391
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/django
  status:
    columns:
      impact: latency +711ms
      limit: 250m
      setTo: 2100m
      throttled: 49%
      usage: 128m
    conditions:
    - lastTransitionTime: "2026-12-30T11:01:20Z"
      message: reported by at least one source and not resolved
      observedGeneration: 7
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-30T11:01:20Z"
      message: the recommendations match the current spec
      observedGeneration: 7
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-30T11:01:20Z"
    impact:
      delaySeconds: 0.7108
      type: DelayedRequests
    lastSeen: "2026-12-30T11:06:30Z"
    observedGeneration: 7
    occurrences: 7
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod django-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"django","resources":{"limits":{"cpu":"2100m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 2100m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0
        beforeRatio: 0.4667
        high: 0.0381
        low: 0
      reason: The container is throttled in 46.7% of 939 periods at 250m. At 2100m,
        the prediction is 0.0% (likely 0.0% to 3.8%).
      suggestedValue: 2100m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 150m, because the container uses
        128m while it is throttled.
      suggestedValue: 150m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-30T11:06:30.694172Z"
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: KernelWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/signal-type: cpu_throttle
      kernel-gossip.dev/workload-hash: c38cbd92fc
    name: etcd-5d8f7c9b6d-x7k2p-kw
    namespace: default
  spec:
    containerName: etcd
    detectedAt: "2026-12-30T11:03:19Z"
    evidence:
      actualCPUCores: 0.0474
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.08
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.503
        periods: 601
        readyCPUs: 1.97
        throttleRatio: 0.205
        windowSeconds: 60.1
      qosClass: Burstable
      queueSeconds: 0.2933
      quotaUse:
        groups:
        - kind: threads
          name: etcd
          percent: 100
          threads: 6
        samples: 870
      recommendedCPULimitCores: 0.45
      recommendedIsStep: true
      reportedCPUCores: 0.0458
      reportedPercent: 45.8
      reportedPercentOfLimit: 45.8
      requests:
        perSecond: 53.31
      requestsWithheld: multiplexed
      throttleDelayLowerBoundSeconds: 0.0796
      throttlePercentage: 16.83
      throttledIdlePercent: 47.63
      throttledSeconds: 9.382012
      whatIf:
      - high: 0.1728
        limitCores: 0.15
        low: 0.0049
        throttleRatio: 0.0691
      - high: 0.1112
        limitCores: 0.2
        low: 0
        throttleRatio: 0.04
    insights:
    - 'CPU throttling detected: 16.8% throttled'
    - Metrics show 46% usage, kernel shows 17% throttled
    - Threads were throttled for 9.4 s in 60 s, summed over CPUs
    - The CPU limit delays the slowest 1% of incoming work by at least 79 ms
    - Request latency is not measured because more than 10% of requests overlap on
      their connection (HTTP/2, gRPC) or arrive slowly
    - Other workloads used the CPU for 52% of the throttled time
    nodeName: node
    podName: etcd-5d8f7c9b6d-x7k2p
    podUID: d5226f4a-e9a2-4233-be7b-fe57c5b0fbd1
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/etcd
  status:
    columns:
      impact: delayed, queued ~290ms
      limit: 100m
      setTo: 450m
      throttled: 17%
      usage: 47m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:19Z"
      message: reported by at least one source and not resolved
      observedGeneration: 3
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-30T11:02:19Z"
      message: the recommendations match the current spec
      observedGeneration: 3
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-30T11:02:19Z"
    impact:
      delaySeconds: 0.0796
      lowerBound: true
      queueSeconds: 0.2933
      type: DelayedRequests
    lastSeen: "2026-12-30T11:03:19Z"
    observedGeneration: 3
    occurrences: 3
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod etcd-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"etcd","resources":{"limits":{"cpu":"450m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 450m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 450m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 50m, because the container uses
        50m while it is throttled.
      suggestedValue: 50m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-30T11:03:19.423527Z"
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: KernelWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/signal-type: cpu_throttle
      kernel-gossip.dev/workload-hash: cb2a39806d
    name: haproxy-5d8f7c9b6d-x7k2p-kw
    namespace: default
  spec:
    containerName: haproxy
    detectedAt: "2026-12-30T11:02:50Z"
    evidence:
      actualCPUCores: 0.0771
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.089
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.8314
        periods: 592
        readyCPUs: 1.98
        throttleRatio: 0.5017
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: haproxy
          percent: 100
          threads: 2
        samples: 1724
      recommendedCPULimitCores: 0.75
      recommendedIsStep: true
      reportedCPUCores: 0.0748
      reportedPercent: 74.8
      reportedPercentOfLimit: 74.8
      requests:
        perSecond: 22.42
        slowestSeconds: 0.4559
        slowestThrottledSeconds: 0.447
      throttleDelayLowerBoundSeconds: 0.0875
      throttlePercentage: 53.37
      throttledIdlePercent: 44.32
      throttledRequestSeconds: 0.101
      throttledRequestsPercent: 47.54
      throttledSeconds: 27.956032
      whatIf:
      - high: 1
        limitCores: 0.05
        low: 0.9655
        throttleRatio: 1
      - high: 0.2868
        limitCores: 0.15
        low: 0.0196
        throttleRatio: 0.1205
      - high: 0.159
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0557
    insights:
    - The CPU limit delayed 47.5% of requests, by 101 ms on average
    - 'CPU throttling detected: 53.4% throttled'
    - Metrics show 75% usage, kernel shows 53% throttled
    - Threads were throttled for 28.0 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 56% of the throttled time
    nodeName: node
    podName: haproxy-5d8f7c9b6d-x7k2p
    podUID: 7ef1bf3a-f2e6-46d7-adc3-22345c87a52f
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/haproxy
  status:
    columns:
      impact: latency +447ms
      limit: 100m
      setTo: 750m
      throttled: 53%
      usage: 77m
    conditions:
    - lastTransitionTime: "2026-12-30T11:01:20Z"
      message: reported by at least one source and not resolved
      observedGeneration: 6
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-30T11:01:20Z"
      message: the recommendations match the current spec
      observedGeneration: 6
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-30T11:01:20Z"
    impact:
      delaySeconds: 0.447
      type: DelayedRequests
    lastSeen: "2026-12-30T11:02:50Z"
    observedGeneration: 6
    occurrences: 6
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod haproxy-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"haproxy","resources":{"limits":{"cpu":"750m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 750m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 750m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 80m, because the container uses
        77m while it is throttled.
      suggestedValue: 80m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-30T11:02:50.383531Z"
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: KernelWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/signal-type: cpu_throttle
      kernel-gossip.dev/workload-hash: ec580d1e23
    name: knot-5d8f7c9b6d-x7k2p-kw
    namespace: default
  spec:
    containerName: knot
    detectedAt: "2026-12-30T11:06:08Z"
    evidence:
      actualCPUCores: 0.0276
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.086
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.5684
        periods: 1057
        readyCPUs: 1.97
        throttleRatio: 0.4588
        windowSeconds: 120.4
      qosClass: Burstable
      queueSeconds: 1.0309
      quotaUse:
        groups:
        - kind: threads
          name: knotd
          percent: 100
          threads: 7
        samples: 3033
      recommendedCPULimitCores: 0.55
      recommendedIsStep: true
      reportedCPUCores: 0.0272
      reportedPercent: 54.4
      reportedPercentOfLimit: 54.4
      throttlePercentage: 48.29
      throttledIdlePercent: 44.52
      throttledSeconds: 23.389348
    insights:
    - 'CPU throttling detected: 48.3% throttled'
    - Metrics show 54% usage, kernel shows 48% throttled
    - Threads were throttled for 23.4 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 55% of the throttled time
    nodeName: node
    podName: knot-5d8f7c9b6d-x7k2p
    podUID: 1df867e7-b1e0-475c-8943-796e5eb4d462
    severity: info
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/knot
  status:
    columns:
      impact: queued ~1.0s
      limit: 50m
      setTo: 550m
      throttled: 48%
      usage: 28m
    conditions:
    - lastTransitionTime: "2026-12-30T11:01:24Z"
      message: reported by at least one source and not resolved
      observedGeneration: 7
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-30T11:01:24Z"
      message: the recommendations match the current spec
      observedGeneration: 7
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-30T11:01:24Z"
    impact:
      queueSeconds: 1.0309
      type: QueuedWork
    lastSeen: "2026-12-30T11:06:08Z"
    observedGeneration: 7
    occurrences: 7
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod knot-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"knot","resources":{"limits":{"cpu":"550m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 550m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 550m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 30m, because the container uses
        28m while it is throttled.
      suggestedValue: 30m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-30T11:06:08.659978Z"
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: KernelWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/signal-type: cpu_throttle
      kernel-gossip.dev/workload-hash: 12a5d18ee8
    name: php-5d8f7c9b6d-x7k2p-kw
    namespace: default
  spec:
    containerName: php
    detectedAt: "2026-12-30T11:04:29Z"
    evidence:
      actualCPUCores: 0.099
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.085
      prediction:
        nextCPULimitCores: 1.1
        outcome: saturated
        peakCores: 1
        periods: 1179
        readyCPUs: 1.99
        throttleRatio: 0.9383
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: php-fpm8.2
          percent: 95
          threads: 6
        - kind: threads
          name: nginx
          percent: 5
          threads: 2
        samples: 6699
      recommendedCPULimitCores: 1.1
      recommendedIsStep: true
      reportedCPUCores: 0.0999
      reportedPercent: 99.9
      reportedPercentOfLimit: 99.9
      requests:
        perSecond: 8.27
        slowestSeconds: 8.3963
        slowestThrottledSeconds: 7.2512
      throttleDelayLowerBoundSeconds: 0.0955
      throttlePercentage: 99.5
      throttledIdlePercent: 48.24
      throttledRequestSeconds: 2.8255
      throttledRequestsPercent: 99.59
      throttledSeconds: 105.129466
    insights:
    - The CPU limit delayed 99.6% of requests, by 2826 ms on average
    - 'CPU throttling detected: 99.5% throttled'
    - Application experiencing severe resource starvation
    - Threads were throttled for 105.1 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 52% of the throttled time
    nodeName: node
    podName: php-5d8f7c9b6d-x7k2p
    podUID: 5cdc6f86-0cca-454a-8a6d-430c2375c9b0
    severity: critical
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/php
  status:
    columns:
      impact: latency +7.3s
      limit: 100m
      setTo: 1100m
      throttled: 100%
      usage: 99m
    conditions:
    - lastTransitionTime: "2026-12-30T11:01:20Z"
      message: reported by at least one source and not resolved
      observedGeneration: 10
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-30T11:01:20Z"
      message: the recommendations match the current spec
      observedGeneration: 10
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-30T11:01:20Z"
    impact:
      delaySeconds: 7.2512
      type: DelayedRequests
    lastSeen: "2026-12-30T11:04:29Z"
    observedGeneration: 10
    occurrences: 10
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod php-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"php","resources":{"limits":{"cpu":"1100m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 1100m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 100m, because the container uses
        99m while it is throttled.
      suggestedValue: 100m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-30T11:04:29.516887Z"
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: KernelWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/signal-type: cpu_throttle
      kernel-gossip.dev/workload-hash: 1809f7cd0c
    name: prometheus-5d8f7c9b6d-x7k2p-kw
    namespace: default
  spec:
    containerName: prometheus
    detectedAt: "2026-12-30T11:03:19Z"
    evidence:
      actualCPUCores: 0.0928
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.081
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.4971
        periods: 533
        readyCPUs: 1.98
        throttleRatio: 0.364
        windowSeconds: 59.9
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: prometheus
          percent: 100
          threads: 5
        samples: 1313
      recommendedCPULimitCores: 1.4
      reportedCPUCores: 0.0991
      reportedPercent: 49.55
      reportedPercentOfLimit: 49.55
      requests:
        perSecond: 9.36
        slowestSeconds: 1.092
        slowestThrottledSeconds: 0.8843
      throttleDelayLowerBoundSeconds: 0.0776
      throttlePercentage: 28.31
      throttledIdlePercent: 48.14
      throttledRequestSeconds: 0.0852
      throttledRequestsPercent: 21.65
      throttledSeconds: 13.390655
      whatIf:
      - high: 0.2887
        limitCores: 0.3
        low: 0.0449
        throttleRatio: 0.1507
      - high: 0.19
        limitCores: 0.4
        low: 0.0102
        throttleRatio: 0.0834
      - high: 0.0412
        limitCores: 1.4
        low: 0
        throttleRatio: 0.0019
    insights:
    - The CPU limit delayed 21.6% of requests, by 85 ms on average
    - 'CPU throttling detected: 28.3% throttled'
    - Metrics show 50% usage, kernel shows 28% throttled
    - Threads were throttled for 13.4 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 52% of the throttled time
    nodeName: node
    podName: prometheus-5d8f7c9b6d-x7k2p
    podUID: 0f511578-28ff-48f4-afe6-12b3e6cff8e0
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/prometheus
  status:
    columns:
      impact: latency +884ms
      limit: 200m
      setTo: 1400m
      throttled: 28%
      usage: 93m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:19Z"
      message: reported by at least one source and not resolved
      observedGeneration: 2
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-30T11:02:19Z"
      message: the recommendations match the current spec
      observedGeneration: 2
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-30T11:02:19Z"
    impact:
      delaySeconds: 0.8843
      type: DelayedRequests
    lastSeen: "2026-12-30T11:03:19Z"
    observedGeneration: 2
    occurrences: 2
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod prometheus-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"prometheus","resources":{"limits":{"cpu":"1400m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1400m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0.0019
        beforeRatio: 0.364
        high: 0.0412
        low: 0
      reason: The container is throttled in 36.4% of 533 periods at 200m. At 1400m,
        the prediction is 0.2% (likely 0.0% to 4.1%).
      suggestedValue: 1400m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 100m, because the container uses
        97m while it is throttled.
      suggestedValue: 100m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-30T11:03:19.423527Z"
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: KernelWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/signal-type: cpu_throttle
      kernel-gossip.dev/workload-hash: 86505085bb
    name: puma-5d8f7c9b6d-x7k2p-kw
    namespace: default
  spec:
    containerName: puma
    detectedAt: "2026-12-30T11:03:19Z"
    evidence:
      actualCPUCores: 0.0399
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.081
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.9049
        periods: 552
        readyCPUs: 1
        throttleRatio: 0.2857
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: puma srv tp *
          percent: 98
          threads: 5
        - kind: threads
          name: puma reactor
          percent: 2
          threads: 1
        samples: 1095
      recommendedCPULimitCores: 0.7
      recommendedIsStep: true
      reportedCPUCores: 0.0404
      reportedPercent: 40.4
      reportedPercentOfLimit: 40.4
      requests:
        perSecond: 6.82
        slowestSeconds: 0.8664
        slowestThrottledSeconds: 0.7316
      throttleDelayLowerBoundSeconds: 0.0766
      throttlePercentage: 24.8
      throttledIdlePercent: 47.97
      throttledRequestSeconds: 0.121
      throttledRequestsPercent: 28.18
      throttledSeconds: 8.173253
      whatIf:
      - high: 0.2372
        limitCores: 0.15
        low: 0.0256
        throttleRatio: 0.114
      - high: 0.1514
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0616
    insights:
    - The CPU limit delayed 28.2% of requests, by 121 ms on average
    - 'CPU throttling detected: 24.8% throttled'
    - Metrics show 40% usage, kernel shows 25% throttled
    - Threads were throttled for 8.2 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 52% of the throttled time
    nodeName: node
    podName: puma-5d8f7c9b6d-x7k2p
    podUID: 21682faf-b324-489e-8d80-67a74c06a006
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/puma
  status:
    columns:
      impact: latency +732ms
      limit: 100m
      setTo: 700m
      throttled: 25%
      usage: 40m
    conditions:
    - lastTransitionTime: "2026-12-30T11:02:19Z"
      message: reported by at least one source and not resolved
      observedGeneration: 3
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-30T11:02:19Z"
      message: the recommendations match the current spec
      observedGeneration: 3
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-30T11:02:19Z"
    impact:
      delaySeconds: 0.7316
      type: DelayedRequests
    lastSeen: "2026-12-30T11:03:19Z"
    observedGeneration: 3
    occurrences: 3
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod puma-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"puma","resources":{"limits":{"cpu":"700m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 700m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 700m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-30T11:03:19.423527Z"
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: KernelWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/signal-type: cpu_throttle
      kernel-gossip.dev/workload-hash: f52e4cd0b2
    name: sidekiq-5d8f7c9b6d-x7k2p-kw
    namespace: default
  spec:
    containerName: sidekiq
    detectedAt: "2026-12-30T11:06:09Z"
    evidence:
      actualCPUCores: 0.1216
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.084
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.8198
        periods: 1084
        readyCPUs: 1.21
        throttleRatio: 0.6624
        windowSeconds: 120.2
      qosClass: Burstable
      queueSeconds: 4.1203
      quotaUse:
        groups:
        - kind: threads
          name: processor
          percent: 100
          threads: 5
        samples: 7184
      recommendedCPULimitCores: 1.7
      reportedCPUCores: 0.132
      reportedPercent: 88
      reportedPercentOfLimit: 88
      throttlePercentage: 79.15
      throttledIdlePercent: 48.66
      throttledSeconds: 33.637378
      whatIf:
      - high: 1
        limitCores: 0.075
        low: 0.9675
        throttleRatio: 1
      - high: 0.0405
        limitCores: 1.7
        low: 0
        throttleRatio: 0.0008
    insights:
    - 'CPU throttling detected: 79.2% throttled'
    - Threads were throttled for 33.6 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 51% of the throttled time
    nodeName: node
    podName: sidekiq-5d8f7c9b6d-x7k2p
    podUID: 2712163e-e9e8-4fe4-bb59-4fed9d7fd328
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/sidekiq
  status:
    columns:
      impact: queued ~4.1s
      limit: 150m
      setTo: 1700m
      throttled: 79%
      usage: 122m
    conditions:
    - lastTransitionTime: "2026-12-30T11:01:20Z"
      message: reported by at least one source and not resolved
      observedGeneration: 10
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-30T11:01:20Z"
      message: the recommendations match the current spec
      observedGeneration: 10
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-30T11:01:20Z"
    impact:
      queueSeconds: 4.1203
      type: QueuedWork
    lastSeen: "2026-12-30T11:06:09Z"
    observedGeneration: 10
    occurrences: 10
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod sidekiq-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"sidekiq","resources":{"limits":{"cpu":"1700m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1700m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0.0008
        beforeRatio: 0.6624
        high: 0.0405
        low: 0
      reason: The container is throttled in 66.2% of 1084 periods at 150m. At 1700m,
        the prediction is 0.1% (likely 0.0% to 4.0%).
      suggestedValue: 1700m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 150m, because the container uses
        122m while it is throttled.
      suggestedValue: 150m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-30T11:06:09.662002Z"
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: KernelWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/signal-type: cpu_throttle
      kernel-gossip.dev/workload-hash: 51b912f34a
    name: tomcat-5d8f7c9b6d-x7k2p-kw
    namespace: default
  spec:
    containerName: tomcat
    detectedAt: "2026-12-30T11:06:17Z"
    evidence:
      actualCPUCores: 0.0815
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.084
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.7394
        periods: 1200
        readyCPUs: 1.97
        throttleRatio: 0.2587
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        gcPercent: 1
        groups:
        - kind: threads
          name: http-nio-*.*.
          percent: 79
          threads: 12
        - kind: jvm_compiler
          percent: 19
          threads: 2
        - kind: jvm_gc
          percent: 1
          threads: 1
        samples: 2600
      recommendedCPULimitCores: 0.8
      recommendedIsStep: true
      reportedCPUCores: 0.0868
      reportedPercent: 57.87
      reportedPercentOfLimit: 57.87
      requests:
        perSecond: 18.34
        slowestSeconds: 0.3808
        slowestThrottledSeconds: 0.3181
      throttleDelayLowerBoundSeconds: 0.0672
      throttlePercentage: 28.28
      throttledIdlePercent: 44.61
      throttledRequestSeconds: 0.0959
      throttledRequestsPercent: 31.03
      throttledSeconds: 17.356878
      whatIf:
      - high: 0.1976
        limitCores: 0.225
        low: 0.0203
        throttleRatio: 0.0947
      - high: 0.1279
        limitCores: 0.3
        low: 0
        throttleRatio: 0.0531
    insights:
    - The CPU limit delayed 31.0% of requests, by 96 ms on average
    - 'CPU throttling detected: 28.3% throttled'
    - Metrics show 58% usage, kernel shows 28% throttled
    - Threads were throttled for 17.4 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 55% of the throttled time
    nodeName: node
    podName: tomcat-5d8f7c9b6d-x7k2p
    podUID: 146c6356-31a1-4678-ad03-d4c926b36fb5
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/tomcat
  status:
    columns:
      impact: latency +318ms
      limit: 150m
      setTo: 750m
      throttled: 28%
      usage: 82m
    conditions:
    - lastTransitionTime: "2026-12-30T11:01:26Z"
      message: reported by at least one source and not resolved
      observedGeneration: 7
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-30T11:01:26Z"
      message: the recommendations match the current spec
      observedGeneration: 7
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-30T11:01:26Z"
    impact:
      delaySeconds: 0.3181
      type: DelayedRequests
    lastSeen: "2026-12-30T11:06:17Z"
    observedGeneration: 7
    occurrences: 7
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod tomcat-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"tomcat","resources":{"limits":{"cpu":"750m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 750m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit applies to all replicas of deployment/tomcat. It is based
        on the replica that needs the most. This limit is a step that may be too low
        or too high, because throttling hides the demand.
      suggestedValue: 750m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 90m, because the container uses
        82m while it is throttled.
      suggestedValue: 90m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-30T11:06:17.673990Z"
- apiVersion: kernel-gossip.dev/v1alpha1
  kind: KernelWhisper
  metadata:
    labels:
      app.kubernetes.io/managed-by: kernel-gossip
      kernel-gossip.dev/signal-type: cpu_throttle
      kernel-gossip.dev/workload-hash: 8ec5e9e6f7
    name: xz-x7k2p-kw
    namespace: default
  spec:
    containerName: xz
    detectedAt: "2026-12-30T11:02:19Z"
    evidence:
      actualCPUCores: 0.02
      cpuLimitCores: 0.02
      cpuRequestCores: 0.01
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.089
      prediction:
        nextCPULimitCores: 1.1
        outcome: saturated
        peakCores: 1
        periods: 600
        readyCPUs: 1.04
        throttleRatio: 0.9983
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: xz
          percent: 100
          threads: 1
        samples: 568
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0198
      reportedPercent: 99
      reportedPercentOfLimit: 99
      throttlePercentage: 100
      throttledIdlePercent: 45.22
      throttledSeconds: 58.20281
      whatIf:
      - high: 0.0345
        limitCores: 1.1
        low: 0
        throttleRatio: 0
    insights:
    - 'CPU throttling detected: 100.0% throttled'
    - Application experiencing severe resource starvation
    - Threads were throttled for 58.2 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 55% of the throttled time
    nodeName: node
    podName: xz-x7k2p
    podUID: 720e661e-7879-4dc0-a867-31cec4287a67
    severity: critical
    signalType: cpu_throttle
    source: ebpf
    workload: job/xz
  status:
    columns:
      impact: runs longer
      limit: 20m
      setTo: 1100m
      throttled: 100%
      usage: 20m
    conditions:
    - lastTransitionTime: "2026-12-30T11:01:19Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-30T11:01:19Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-30T11:01:19Z"
    impact:
      type: SlowerBatch
    lastSeen: "2026-12-30T11:02:19Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod xz-x7k2p --namespace default --subresource resize
        --patch '{"spec":{"containers":[{"name":"xz","resources":{"limits":{"cpu":"1100m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Backlog
      reason: This limit is a step that may be higher than needed, because throttling
        hides the demand.
      suggestedValue: 1100m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 30m, because the container uses
        20m while it is throttled.
      suggestedValue: 30m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-30T11:02:19.340272Z"
kind: List
