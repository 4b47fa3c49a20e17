apiVersion: v1
items:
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
    detectedAt: "2026-12-31T02:52:43Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.7206
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      cpuUsageCores: 0.0945
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 2.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 282
      readyCPUs: 1.1585
      replicas: 1
      requests:
        perSecond: 3.3704
        slowestSeconds: 0.874
        slowestThrottledSeconds: 0.7033
      throttleDelayLowerBoundSeconds: 0.0672
      throttlePercentage: 41.1166
      worstPod: django-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 41.1166
    finding: LimitTooLow
    insights:
    - Throttled in 41.1% of periods in the last 5 minutes at a CPU limit of 250m
    - The CPU limit delays the slowest 1% of requests by 721 ms
    severity: warning
    workloadKind: Deployment
    workloadName: django
  status:
    columns:
      impact: latency +721ms
      limit: 250m
      setTo: 2100m
      throttled: 41%
      usage: 94m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:41Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-31T02:53:41Z"
    impact:
      delaySeconds: 0.7206
      type: DelayedRequests
    lastSeen: "2026-12-31T02:57:41Z"
    limitCores: 0.25
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.7206
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuRequestCores: 0.125
        cpuUsageCores: 0.0945
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 2.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 282
        readyCPUs: 1.1585
        replicas: 1
        requests:
          perSecond: 3.3704
          slowestSeconds: 0.874
          slowestThrottledSeconds: 0.7033
        throttleDelayLowerBoundSeconds: 0.0672
        throttlePercentage: 41.1166
        worstPod: django-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 41.1166
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:41Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T02:57:40Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuUsageCores: 0.0856
        neededCPULimitCores: 2.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.076
        readyCPUs: 1.99
        requests:
          perSecond: 3.29
          slowestSeconds: 0.703
          slowestThrottledSeconds: 0.5368
        throttleDelayLowerBoundSeconds: 0.0672
        throttlePercentage: 38.67
        worstPod: django-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T02:58:03Z"
      since: "2026-12-31T02:52:43Z"
      source: Pods
    observedGeneration: 3
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: django\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: django\n\
      \        resources:\n          limits:\n            cpu: 2100m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0915
      impact:
        delaySeconds: 1.18
        lastSeen: "2026-12-31T02:54:43Z"
        type: DelayedRequests
      limitCores: 0.25
      pod: django-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 3.49
      slowestRequestsSeconds: 1.383
      throttlePercentage: 40.75
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: python3
        percent: 100
        threads: 4
      samples: 554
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
        beforeRatio: 0.411166
      reason: This limit is expected to be enough for the load so far, with at most
        1% of CPU periods throttled.
      suggestedValue: 2100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.125
    templateLimitCores: 0.25
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0945
      impact:
        delaySeconds: 0.7206
        type: DelayedRequests
      limitCores: 0.25
      periodSeconds: 282
      pod: django-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 3.3704
      slowestRequestsSeconds: 0.874
      throttlePercentage: 41.1166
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
    detectedAt: "2026-12-31T02:53:41Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.0737
        lowerBound: true
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0464
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.5
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 282
      queueSeconds: 0.3526
      readyCPUs: 1.1937
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 42.3481
      throttleDelayLowerBoundSeconds: 0.0737
      throttlePercentage: 19.145
      worstPod: etcd-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 19.145
    finding: LimitTooLow
    insights:
    - Throttled in 19.1% of periods in the last 5 minutes at a CPU limit of 100m
    - The slowest 1% of requests lost at least 74 ms. Work queued for about 350 ms,
      including any background work
    severity: warning
    workloadKind: Deployment
    workloadName: etcd
  status:
    columns:
      impact: delayed, queued ~350ms
      limit: 100m
      setTo: 500m
      throttled: 19%
      usage: 46m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:41Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-31T02:53:41Z"
    impact:
      delaySeconds: 0.0737
      lowerBound: true
      queueSeconds: 0.3526
      type: DelayedRequests
    lastSeen: "2026-12-31T02:57:41Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.0737
          lowerBound: true
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0464
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.5
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 282
        queueSeconds: 0.3526
        readyCPUs: 1.1937
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 42.3481
        throttleDelayLowerBoundSeconds: 0.0737
        throttlePercentage: 19.145
        worstPod: etcd-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 19.145
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:41Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T02:57:40Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0456
        neededCPULimitCores: 0.5
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.099
        queueSeconds: 0.3664
        readyCPUs: 1.96
        recommendedIsStep: true
        requests:
          perSecond: 41
        throttleDelayLowerBoundSeconds: 0.0785
        throttlePercentage: 18.64
        worstPod: etcd-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T02:53:41Z"
      since: "2026-12-31T02:53:41Z"
      source: Pods
    observedGeneration: 2
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: etcd\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: etcd\n\
      \        resources:\n          limits:\n            cpu: 500m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0456
      impact:
        delaySeconds: 0.0785
        lastSeen: "2026-12-31T02:57:41Z"
        lowerBound: true
        queueSeconds: 0.3664
        type: DelayedRequests
      limitCores: 0.1
      pod: etcd-5d8f7c9b6d-x7k2p
      queueSeconds: 0.3664
      replicas: 1
      requestsPerSecond: 41
      throttlePercentage: 18.64
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: etcd
        percent: 100
        threads: 5
      samples: 402
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/etcd -n default -c etcd --limits=cpu=500m
      confidence: medium
      effect: Only the CPU limit changes, to 500m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 500m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0464
      impact:
        delaySeconds: 0.0737
        lowerBound: true
        queueSeconds: 0.3526
        type: DelayedRequests
      limitCores: 0.1
      periodSeconds: 282
      pod: etcd-5d8f7c9b6d-x7k2p
      queueSeconds: 0.3526
      replicas: 1
      requestsPerSecond: 42.3481
      throttlePercentage: 19.145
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
    detectedAt: "2026-12-31T02:57:40Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0456
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.35
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 282
      readyCPUs: 0.5781
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 7.4482
      throttlePercentage: 17.8417
      worstPod: gateway-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 17.8417
    finding: LimitTooLow
    insights:
    - Throttled in 17.8% of periods in the last 5 minutes at a CPU limit of 100m
    severity: warning
    workloadKind: Deployment
    workloadName: gateway
  status:
    columns:
      impact: none measured
      limit: 100m
      setTo: 350m
      throttled: 18%
      usage: 46m
    conditions:
    - lastTransitionTime: "2026-12-31T02:57:41Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 1
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-31T02:57:41Z"
    impact:
      type: NoMeasuredHarm
    lastSeen: "2026-12-31T02:57:41Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0456
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.35
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 282
        readyCPUs: 0.5781
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 7.4482
        throttlePercentage: 17.8417
        worstPod: gateway-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 17.8417
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:41Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T02:57:40Z"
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
      samples: 1732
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
      cpuUsageCores: 0.0456
      impact:
        type: NoMeasuredHarm
      limitCores: 0.1
      periodSeconds: 282
      pod: gateway-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 7.4482
      throttlePercentage: 17.8417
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
    detectedAt: "2026-12-31T02:53:42Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.2974
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0643
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.45
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 282
      readyCPUs: 0.8678
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 16.1111
        slowestSeconds: 0.2923
        slowestThrottledSeconds: 0.284
      throttleDelayLowerBoundSeconds: 0.075
      throttlePercentage: 37.721
      worstPod: haproxy-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 37.721
    finding: LimitTooLow
    insights:
    - Throttled in 37.7% of periods in the last 5 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 297 ms
    severity: warning
    workloadKind: Deployment
    workloadName: haproxy
  status:
    columns:
      impact: latency +297ms
      limit: 100m
      setTo: 450m
      throttled: 38%
      usage: 64m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:42Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 4
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-31T02:53:42Z"
    impact:
      delaySeconds: 0.2974
      type: DelayedRequests
    lastSeen: "2026-12-31T02:57:40Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.2974
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0643
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.45
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 282
        readyCPUs: 0.8678
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 16.1111
          slowestSeconds: 0.2923
          slowestThrottledSeconds: 0.284
        throttleDelayLowerBoundSeconds: 0.075
        throttlePercentage: 37.721
        worstPod: haproxy-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 37.721
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:40Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T02:57:40Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0679
        neededCPULimitCores: 0.45
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.092
        readyCPUs: 1.96
        recommendedIsStep: true
        requests:
          perSecond: 16.16
          slowestSeconds: 0.3027
          slowestThrottledSeconds: 0.2941
        throttleDelayLowerBoundSeconds: 0.0758
        throttlePercentage: 41.98
        worstPod: haproxy-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:03Z"
      since: "2026-12-31T02:53:42Z"
      source: Pods
    observedGeneration: 4
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: haproxy\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: haproxy\n\
      \        resources:\n          limits:\n            cpu: 450m\n"
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: haproxy
        percent: 100
        threads: 2
      samples: 803
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/haproxy -n default -c haproxy --limits=cpu=450m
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
      cpuUsageCores: 0.0643
      impact:
        delaySeconds: 0.2974
        type: DelayedRequests
      limitCores: 0.1
      periodSeconds: 282
      pod: haproxy-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 16.1111
      slowestRequestsSeconds: 0.2923
      throttlePercentage: 37.721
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
    detectedAt: "2026-12-31T02:52:52Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      cpuUsageCores: 0.0225
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.55
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 282
      queueSeconds: 1.0084
      readyCPUs: 0.9828
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 46.8504
      worstPod: knot-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 46.8504
    finding: LimitTooLow
    insights:
    - Throttled in 46.9% of periods in the last 5 minutes at a CPU limit of 50m
    - Work queued behind the CPU limit for about 1.0 s, including any background work
    severity: warning
    workloadKind: Deployment
    workloadName: knot
  status:
    columns:
      impact: queued ~1.0s
      limit: 50m
      setTo: 550m
      throttled: 47%
      usage: 22m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:53Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 6
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-31T02:53:53Z"
    impact:
      queueSeconds: 1.0084
      type: QueuedWork
    lastSeen: "2026-12-31T02:57:41Z"
    limitCores: 0.05
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.05
        cpuRequestCores: 0.025
        cpuUsageCores: 0.0225
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.55
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 282
        queueSeconds: 1.0084
        readyCPUs: 0.9828
        recommendedIsStep: true
        replicas: 1
        throttlePercentage: 46.8504
        worstPod: knot-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 46.8504
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:41Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T02:57:40Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.05
        cpuUsageCores: 0.0222
        neededCPULimitCores: 0.55
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.093
        queueSeconds: 1.0084
        readyCPUs: 1.97
        recommendedIsStep: true
        throttlePercentage: 44.76
        worstPod: knot-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:12Z"
      since: "2026-12-31T02:52:52Z"
      source: Pods
    observedGeneration: 6
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: knot\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: knot\n\
      \        resources:\n          limits:\n            cpu: 550m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0222
      impact:
        lastSeen: "2026-12-31T02:56:43Z"
        queueSeconds: 1.1235
        type: QueuedWork
      limitCores: 0.05
      pod: knot-5d8f7c9b6d-x7k2p
      queueSeconds: 1.1235
      replicas: 1
      throttlePercentage: 47.01
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: knotd
        percent: 100
        threads: 4
      samples: 623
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
      cpuUsageCores: 0.0225
      impact:
        queueSeconds: 1.0084
        type: QueuedWork
      limitCores: 0.05
      periodSeconds: 282
      pod: knot-5d8f7c9b6d-x7k2p
      queueSeconds: 1.0084
      replicas: 1
      throttlePercentage: 46.8504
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
    detectedAt: "2026-12-31T02:52:43Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 2.1935
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0675
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.4
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 282
      readyCPUs: 1.486
      replicas: 1
      requests:
        perSecond: 5.0815
        slowestSeconds: 2.3797
        slowestThrottledSeconds: 2.1422
      throttleDelayLowerBoundSeconds: 0.0922
      throttlePercentage: 67.0315
      worstPod: php-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 67.0315
    finding: LimitTooLow
    insights:
    - Throttled in 67.0% of periods in the last 5 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 2.2 s
    severity: warning
    workloadKind: Deployment
    workloadName: php
  status:
    columns:
      impact: latency +2.2s
      limit: 100m
      setTo: 1400m
      throttled: 67%
      usage: 68m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:40Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-31T02:53:40Z"
    impact:
      delaySeconds: 2.1935
      type: DelayedRequests
    lastSeen: "2026-12-31T02:57:41Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 2.1935
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0675
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.4
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 282
        readyCPUs: 1.486
        replicas: 1
        requests:
          perSecond: 5.0815
          slowestSeconds: 2.3797
          slowestThrottledSeconds: 2.1422
        throttleDelayLowerBoundSeconds: 0.0922
        throttlePercentage: 67.0315
        worstPod: php-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 67.0315
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:41Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T02:57:40Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0662
        neededCPULimitSource: replicas
        nextCPULimitCores: 1.4
        nodeCPUs: 2
        periodSeconds: 60.094
        readyCPUs: 1.99
        recommendedIsStep: true
        requests:
          perSecond: 5.1
          slowestSeconds: 1.9913
          slowestThrottledSeconds: 1.8026
        throttleDelayLowerBoundSeconds: 0.0919
        throttlePercentage: 65.42
        worstPod: php-5d8f7c9b6d-x7k2p
      finding: LimitUntold
      observedAt: "2026-12-31T02:55:59Z"
      since: "2026-12-31T02:52:43Z"
      source: Pods
    observedGeneration: 3
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: php\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: php\n\
      \        resources:\n          limits:\n            cpu: 1400m\n"
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: php-fpm8.2
        percent: 96
        threads: 5
      - kind: threads
        name: nginx
        percent: 4
        threads: 2
      samples: 1129
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/php -n default -c php --limits=cpu=1400m
      confidence: medium
      effect: Only the CPU limit changes, to 1400m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.670315
      reason: This limit is expected to be enough for the load so far, with at most
        1% of CPU periods throttled.
      suggestedValue: 1400m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0675
      impact:
        delaySeconds: 2.1935
        type: DelayedRequests
      limitCores: 0.1
      periodSeconds: 282
      pod: php-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 5.0815
      slowestRequestsSeconds: 2.3797
      throttlePercentage: 67.0315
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
    detectedAt: "2026-12-31T02:53:42Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.8947
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      cpuUsageCores: 0.0742
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 282
      readyCPUs: 1.118
      replicas: 1
      requests:
        perSecond: 6.1556
        slowestSeconds: 1.1871
        slowestThrottledSeconds: 0.9104
      throttleDelayLowerBoundSeconds: 0.069
      throttlePercentage: 29.8283
      worstPod: prometheus-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 29.8283
    finding: LimitTooLow
    insights:
    - Throttled in 29.8% of periods in the last 5 minutes at a CPU limit of 200m
    - The CPU limit delays the slowest 1% of requests by 910 ms
    severity: warning
    workloadKind: Deployment
    workloadName: prometheus
  status:
    columns:
      impact: latency +910ms
      limit: 200m
      setTo: 1100m
      throttled: 30%
      usage: 74m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:43Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-31T02:53:43Z"
    impact:
      delaySeconds: 0.9104
      type: DelayedRequests
    lastSeen: "2026-12-31T02:57:40Z"
    limitCores: 0.2
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.8947
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuRequestCores: 0.1
        cpuUsageCores: 0.0742
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 282
        readyCPUs: 1.118
        replicas: 1
        requests:
          perSecond: 6.1556
          slowestSeconds: 1.1871
          slowestThrottledSeconds: 0.9104
        throttleDelayLowerBoundSeconds: 0.069
        throttlePercentage: 29.8283
        worstPod: prometheus-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 29.8283
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:40Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T02:57:40Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuUsageCores: 0.0723
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.095
        readyCPUs: 1.96
        requests:
          perSecond: 6.22
          slowestSeconds: 1.1299
          slowestThrottledSeconds: 0.8458
        throttleDelayLowerBoundSeconds: 0.0682
        throttlePercentage: 28.26
        worstPod: prometheus-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T02:53:43Z"
      since: "2026-12-31T02:53:42Z"
      source: Pods
    observedGeneration: 2
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: prometheus\n\
      \  namespace: default\nspec:\n  template:\n    spec:\n      containers:\n  \
      \    - name: prometheus\n        resources:\n          limits:\n           \
      \ cpu: 1100m\n"
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: prometheus
        percent: 100
        threads: 5
      samples: 473
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/prometheus -n default -c prometheus
        --limits=cpu=1100m
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.29828299999999996
      reason: This limit is expected to be enough for the load so far, with at most
        1% of CPU periods throttled.
      suggestedValue: 1100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.1
    templateLimitCores: 0.2
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0742
      impact:
        delaySeconds: 0.9104
        type: DelayedRequests
      limitCores: 0.2
      periodSeconds: 282
      pod: prometheus-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 6.1556
      slowestRequestsSeconds: 1.1871
      throttlePercentage: 29.8283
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
    detectedAt: "2026-12-31T02:53:42Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.7599
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0389
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.7
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 282
      readyCPUs: 0.7698
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 5.2148
        slowestSeconds: 0.8984
        slowestThrottledSeconds: 0.7494
      throttleDelayLowerBoundSeconds: 0.0779
      throttlePercentage: 29.4409
      worstPod: puma-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 29.4409
    finding: LimitTooLow
    insights:
    - Throttled in 29.4% of periods in the last 5 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 760 ms
    severity: warning
    workloadKind: Deployment
    workloadName: puma
  status:
    columns:
      impact: latency +760ms
      limit: 100m
      setTo: 700m
      throttled: 29%
      usage: 39m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:43Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-31T02:53:43Z"
    impact:
      delaySeconds: 0.7599
      type: DelayedRequests
    lastSeen: "2026-12-31T02:57:41Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.7599
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0389
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.7
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 282
        readyCPUs: 0.7698
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 5.2148
          slowestSeconds: 0.8984
          slowestThrottledSeconds: 0.7494
        throttleDelayLowerBoundSeconds: 0.0779
        throttlePercentage: 29.4409
        worstPod: puma-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 29.4409
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:41Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T02:57:40Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0412
        neededCPULimitCores: 0.7
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.119
        readyCPUs: 1
        recommendedIsStep: true
        requests:
          perSecond: 5.01
          slowestSeconds: 1.3206
          slowestThrottledSeconds: 1.1087
        throttleDelayLowerBoundSeconds: 0.0781
        throttlePercentage: 32.91
        worstPod: puma-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T02:54:13Z"
      since: "2026-12-31T02:53:42Z"
      source: Pods
    observedGeneration: 3
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: puma\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: puma\n\
      \        resources:\n          limits:\n            cpu: 700m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0412
      impact:
        delaySeconds: 1.1087
        lastSeen: "2026-12-31T02:57:41Z"
        type: DelayedRequests
      limitCores: 0.1
      pod: puma-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 5.01
      slowestRequestsSeconds: 1.3206
      throttlePercentage: 32.91
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: puma srv tp *
        percent: 98
        threads: 5
      - kind: threads
        name: puma reactor
        percent: 1
        threads: 1
      samples: 859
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
      cpuUsageCores: 0.0389
      impact:
        delaySeconds: 0.7599
        type: DelayedRequests
      limitCores: 0.1
      periodSeconds: 282
      pod: puma-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 5.2148
      slowestRequestsSeconds: 0.8984
      throttlePercentage: 29.4409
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
    detectedAt: "2026-12-31T02:52:43Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0817
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 282
      queueSeconds: 1.3697
      readyCPUs: 0.8486
      replicas: 1
      throttlePercentage: 54.0528
      worstPod: sidekiq-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 54.0528
    finding: LimitTooLow
    insights:
    - Throttled in 54.1% of periods in the last 5 minutes at a CPU limit of 150m
    - Work queued behind the CPU limit for about 1.4 s, including any background work
    severity: warning
    workloadKind: Deployment
    workloadName: sidekiq
  status:
    columns:
      impact: queued ~1.4s
      limit: 150m
      setTo: 1100m
      throttled: 54%
      usage: 82m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:44Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-31T02:53:44Z"
    impact:
      queueSeconds: 1.3697
      type: QueuedWork
    lastSeen: "2026-12-31T02:57:40Z"
    limitCores: 0.15
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuRequestCores: 0.075
        cpuUsageCores: 0.0817
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 282
        queueSeconds: 1.3697
        readyCPUs: 0.8486
        replicas: 1
        throttlePercentage: 54.0528
        worstPod: sidekiq-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 54.0528
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:40Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T02:57:40Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.081
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.122
        queueSeconds: 1.2064
        readyCPUs: 1.05
        throttlePercentage: 53.65
        worstPod: sidekiq-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T02:54:22Z"
      since: "2026-12-31T02:52:43Z"
      source: Pods
    observedGeneration: 3
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: sidekiq\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: sidekiq\n\
      \        resources:\n          limits:\n            cpu: 1100m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.092
      impact:
        lastSeen: "2026-12-31T02:54:22Z"
        queueSeconds: 1.6778
        type: QueuedWork
      limitCores: 0.15
      pod: sidekiq-5d8f7c9b6d-x7k2p
      queueSeconds: 1.6778
      replicas: 1
      throttlePercentage: 60
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: processor
        percent: 100
        threads: 5
      samples: 1221
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/sidekiq -n default -c sidekiq --limits=cpu=1100m
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.540528
      reason: This limit is expected to be enough for the load so far, with at most
        1% of CPU periods throttled.
      suggestedValue: 1100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0817
      impact:
        queueSeconds: 1.3697
        type: QueuedWork
      limitCores: 0.15
      periodSeconds: 282
      pod: sidekiq-5d8f7c9b6d-x7k2p
      queueSeconds: 1.3697
      replicas: 1
      throttlePercentage: 54.0528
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
    detectedAt: "2026-12-31T02:53:42Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.596
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0765
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.6
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 282
      readyCPUs: 1.1815
      replicas: 1
      requests:
        perSecond: 14.1259
        slowestSeconds: 0.6444
        slowestThrottledSeconds: 0.5679
      throttleDelayLowerBoundSeconds: 0.0797
      throttlePercentage: 29.4118
      worstPod: tomcat-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 29.4118
    finding: LimitTooLow
    insights:
    - Throttled in 29.4% of periods in the last 5 minutes at a CPU limit of 150m
    - The CPU limit delays the slowest 1% of requests by 596 ms
    severity: warning
    workloadKind: Deployment
    workloadName: tomcat
  status:
    columns:
      impact: latency +596ms
      limit: 150m
      setTo: 1600m
      throttled: 29%
      usage: 76m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:43Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 4
      reason: Measured
      status: 'True'
      type: Active
    firstSeen: "2026-12-31T02:53:43Z"
    impact:
      delaySeconds: 0.596
      type: DelayedRequests
    lastSeen: "2026-12-31T02:57:41Z"
    limitCores: 0.15
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.596
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuRequestCores: 0.075
        cpuUsageCores: 0.0765
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.6
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 282
        readyCPUs: 1.1815
        replicas: 1
        requests:
          perSecond: 14.1259
          slowestSeconds: 0.6444
          slowestThrottledSeconds: 0.5679
        throttleDelayLowerBoundSeconds: 0.0797
        throttlePercentage: 29.4118
        worstPod: tomcat-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 29.4118
      finding: LimitTooLow
      observedAt: "2026-12-31T02:57:41Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T02:57:40Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.0822
        neededCPULimitCores: 1.6
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.101
        readyCPUs: 1.99
        requests:
          perSecond: 14.17
          slowestSeconds: 0.7255
          slowestThrottledSeconds: 0.6424
        throttleDelayLowerBoundSeconds: 0.0803
        throttlePercentage: 34.3
        worstPod: tomcat-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T02:56:24Z"
      since: "2026-12-31T02:53:42Z"
      source: Pods
    observedGeneration: 4
    patch: "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: tomcat\n  namespace:\
      \ default\nspec:\n  template:\n    spec:\n      containers:\n      - name: tomcat\n\
      \        resources:\n          limits:\n            cpu: 1600m\n"
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0764
      impact:
        delaySeconds: 0.6545
        lastSeen: "2026-12-31T02:56:24Z"
        type: DelayedRequests
      limitCores: 0.15
      pod: tomcat-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 14.14
      slowestRequestsSeconds: 0.7364
      throttlePercentage: 28.2
    phase: Active
    quotaUse:
      gcPercent: 1
      groups:
      - kind: threads
        name: http-nio-*.*.
        percent: 62
        threads: 11
      - kind: jvm_compiler
        percent: 36
        threads: 2
      - kind: jvm_gc
        percent: 1
        threads: 1
      samples: 628
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/tomcat -n default -c tomcat --limits=cpu=1600m
      confidence: medium
      effect: Only the CPU limit changes, to 1600m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.294118
      reason: This limit is expected to be enough for the load so far, with at most
        1% of CPU periods throttled.
      suggestedValue: 1600m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0765
      impact:
        delaySeconds: 0.596
        type: DelayedRequests
      limitCores: 0.15
      periodSeconds: 282
      pod: tomcat-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 14.1259
      slowestRequestsSeconds: 0.6444
      throttlePercentage: 29.4118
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
    detectedAt: "2026-12-31T02:58:02Z"
    evidence:
      actualCPUCores: 0.0856
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.076
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.6222
        periods: 773
        readyCPUs: 1.99
        throttleRatio: 0.3845
        windowSeconds: 119.9
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: python3
          percent: 100
          threads: 4
        samples: 3008
      recommendedCPULimitCores: 2.1
      reportedCPUCores: 0.1022
      reportedPercent: 40.88
      reportedPercentOfLimit: 40.88
      requests:
        perSecond: 3.29
        slowestSeconds: 0.703
        slowestThrottledSeconds: 0.5368
      throttleDelayLowerBoundSeconds: 0.0672
      throttlePercentage: 38.67
      throttledIdlePercent: 56.99
      throttledRequestSeconds: 0.1487
      throttledRequestsPercent: 55.72
      throttledSeconds: 11.47264
      whatIf:
      - high: 0.0335
        limitCores: 2.1
        low: 0
        throttleRatio: 0
    insights:
    - The CPU limit delayed 55.7% of requests, by 149 ms on average
    - 'CPU throttling detected: 38.7% throttled'
    - Metrics show 41% usage, kernel shows 39% throttled
    - Threads were throttled for 11.5 s in 60 s, summed over CPUs
    - The CPU was idle for 57% of the throttled time
    nodeName: node
    podName: django-5d8f7c9b6d-x7k2p
    podUID: 1a1e0105-6bb8-4a02-99bf-747943191784
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/django
  status:
    columns:
      impact: latency +537ms
      limit: 250m
      setTo: 2100m
      throttled: 39%
      usage: 86m
    conditions:
    - lastTransitionTime: "2026-12-31T02:52:43Z"
      message: reported by at least one source and not resolved
      observedGeneration: 7
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-31T02:52:43Z"
      message: the recommendations match the current spec
      observedGeneration: 7
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-31T02:52:43Z"
    impact:
      delaySeconds: 0.5368
      type: DelayedRequests
    lastSeen: "2026-12-31T02:58:02Z"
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
        beforeRatio: 0.3845
        high: 0.0335
        low: 0
      reason: The container is throttled in 38.5% of 773 periods at 250m. At 2100m,
        the prediction is 0.0% (likely 0.0% to 3.4%).
      suggestedValue: 2100m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 1622m instead of 250m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T02:58:02.937686Z"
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
    detectedAt: "2026-12-31T02:54:41Z"
    evidence:
      actualCPUCores: 0.0442
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.106
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.5205
        periods: 590
        readyCPUs: 1.96
        throttleRatio: 0.19
        windowSeconds: 59
      qosClass: Burstable
      queueSeconds: 0.3777
      quotaUse:
        groups:
        - kind: threads
          name: etcd
          percent: 100
          threads: 5
        samples: 791
      recommendedCPULimitCores: 0.5
      recommendedIsStep: true
      reportedCPUCores: 0.0462
      reportedPercent: 46.2
      reportedPercentOfLimit: 46.2
      requests:
        perSecond: 41.17
      requestsWithheld: multiplexed
      throttleDelayLowerBoundSeconds: 0.0762
      throttlePercentage: 18.03
      throttledIdlePercent: 54.39
      throttledSeconds: 10.968539
      whatIf:
      - high: 0.1541
        limitCores: 0.15
        low: 0.0002
        throttleRatio: 0.0649
      - high: 0.1037
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0339
    insights:
    - 'CPU throttling detected: 18.0% throttled'
    - Metrics show 46% usage, kernel shows 18% throttled
    - Threads were throttled for 11.0 s in 60 s, summed over CPUs
    - The CPU limit delays the slowest 1% of incoming work by at least 76 ms
    - Request latency is not measured because more than 10% of requests overlap on
      their connection (HTTP/2, gRPC) or arrive slowly
    - The CPU was idle for 54% of the throttled time
    nodeName: node
    podName: etcd-5d8f7c9b6d-x7k2p
    podUID: 20789cf6-c7d2-4bc0-8e4e-ff559442264d
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/etcd
  status:
    columns:
      impact: delayed, queued ~380ms
      limit: 100m
      setTo: 500m
      throttled: 18%
      usage: 44m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:41Z"
      message: reported by at least one source and not resolved
      observedGeneration: 2
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-31T02:53:41Z"
      message: the recommendations match the current spec
      observedGeneration: 2
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-31T02:53:41Z"
    impact:
      delaySeconds: 0.0762
      lowerBound: true
      queueSeconds: 0.3777
      type: DelayedRequests
    lastSeen: "2026-12-31T02:54:41Z"
    observedGeneration: 2
    occurrences: 2
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod etcd-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"etcd","resources":{"limits":{"cpu":"500m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 500m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 500m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 520m instead of 100m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 50m, because the container uses
        46m while it is throttled.
      suggestedValue: 50m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T02:54:41.644992Z"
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
    detectedAt: "2026-12-31T02:57:02Z"
    evidence:
      actualCPUCores: 0.0679
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.092
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.7624
        periods: 1164
        readyCPUs: 1.96
        throttleRatio: 0.3969
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: haproxy
          percent: 100
          threads: 2
        samples: 3394
      recommendedCPULimitCores: 0.45
      recommendedIsStep: true
      reportedCPUCores: 0.0666
      reportedPercent: 66.6
      reportedPercentOfLimit: 66.6
      requests:
        perSecond: 16.16
        slowestSeconds: 0.3027
        slowestThrottledSeconds: 0.2941
      throttleDelayLowerBoundSeconds: 0.0758
      throttlePercentage: 41.98
      throttledIdlePercent: 51.01
      throttledRequestSeconds: 0.0695
      throttledRequestsPercent: 43.43
      throttledSeconds: 18.227028
      whatIf:
      - high: 1
        limitCores: 0.05
        low: 0.9677
        throttleRatio: 1
      - high: 0.2165
        limitCores: 0.15
        low: 0.0077
        throttleRatio: 0.0885
      - high: 0.1187
        limitCores: 0.2
        low: 0
        throttleRatio: 0.038
    insights:
    - The CPU limit delayed 43.4% of requests, by 70 ms on average
    - 'CPU throttling detected: 42.0% throttled'
    - Metrics show 67% usage, kernel shows 42% throttled
    - Threads were throttled for 18.2 s in 60 s, summed over CPUs
    - The CPU was idle for 51% of the throttled time
    nodeName: node
    podName: haproxy-5d8f7c9b6d-x7k2p
    podUID: 2c7aa2d7-2cc4-4100-b306-05b95fd6b6e7
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/haproxy
  status:
    columns:
      impact: latency +294ms
      limit: 100m
      setTo: 450m
      throttled: 42%
      usage: 68m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:42Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-31T02:53:42Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-31T02:53:42Z"
    impact:
      delaySeconds: 0.2941
      type: DelayedRequests
    lastSeen: "2026-12-31T02:57:02Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod haproxy-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"haproxy","resources":{"limits":{"cpu":"450m"}}}]}}'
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
        CPU it gets on a busy node. Request at least 70m, because the container uses
        68m while it is throttled.
      suggestedValue: 70m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T02:57:02.861645Z"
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
    detectedAt: "2026-12-31T02:57:11Z"
    evidence:
      actualCPUCores: 0.0222
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.093
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.934
        periods: 995
        readyCPUs: 1.97
        throttleRatio: 0.4472
        windowSeconds: 120
      qosClass: Burstable
      queueSeconds: 1.0084
      quotaUse:
        groups:
        - kind: threads
          name: knotd
          percent: 100
          threads: 6
        samples: 2355
      recommendedCPULimitCores: 0.55
      recommendedIsStep: true
      reportedCPUCores: 0.0239
      reportedPercent: 47.8
      reportedPercentOfLimit: 47.8
      throttlePercentage: 44.76
      throttledIdlePercent: 50.51
      throttledSeconds: 19.986359
    insights:
    - 'CPU throttling detected: 44.8% throttled'
    - Metrics show 48% usage, kernel shows 45% throttled
    - Threads were throttled for 20.0 s in 60 s, summed over CPUs
    - The CPU was idle for 51% of the throttled time
    nodeName: node
    podName: knot-5d8f7c9b6d-x7k2p
    podUID: dd34ae9a-cb4f-4056-933f-dca2685c116a
    severity: info
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/knot
  status:
    columns:
      impact: queued ~1.0s
      limit: 50m
      setTo: 550m
      throttled: 45%
      usage: 22m
    conditions:
    - lastTransitionTime: "2026-12-31T02:52:52Z"
      message: reported by at least one source and not resolved
      observedGeneration: 8
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-31T02:52:52Z"
      message: the recommendations match the current spec
      observedGeneration: 8
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-31T02:52:52Z"
    impact:
      queueSeconds: 1.0084
      type: QueuedWork
    lastSeen: "2026-12-31T02:57:11Z"
    observedGeneration: 8
    occurrences: 8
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
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 934m instead of 50m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 30m, because the container uses
        22m while it is throttled.
      suggestedValue: 30m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T02:57:11.876511Z"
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
    detectedAt: "2026-12-31T02:57:24Z"
    evidence:
      actualCPUCores: 0.0736
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.088
      prediction:
        nextCPULimitCores: 1.4
        outcome: saturated
        peakCores: 1
        periods: 1074
        readyCPUs: 1.99
        throttleRatio: 0.6778
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: php-fpm8.2
          percent: 96
          threads: 6
        - kind: threads
          name: nginx
          percent: 4
          threads: 2
        samples: 6001
      recommendedCPULimitCores: 1.4
      reportedCPUCores: 0.0642
      reportedPercent: 64.2
      reportedPercentOfLimit: 64.2
      requests:
        perSecond: 5.08
        slowestSeconds: 2.3934
        slowestThrottledSeconds: 2.1543
      throttleDelayLowerBoundSeconds: 0.0922
      throttlePercentage: 75.58
      throttledIdlePercent: 54.2
      throttledRequestSeconds: 0.5287
      throttledRequestsPercent: 77.4
      throttledSeconds: 59.247389
    insights:
    - The CPU limit delayed 77.4% of requests, by 529 ms on average
    - 'CPU throttling detected: 75.6% throttled'
    - Metrics show 64% usage, kernel shows 76% throttled
    - Threads were throttled for 59.2 s in 60 s, summed over CPUs
    - The CPU was idle for 54% of the throttled time
    nodeName: node
    podName: php-5d8f7c9b6d-x7k2p
    podUID: 86f9522a-6647-44ec-a706-e76a29eb955b
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/php
  status:
    columns:
      impact: latency +2.2s
      limit: 100m
      setTo: 1400m
      throttled: 76%
      usage: 74m
    conditions:
    - lastTransitionTime: "2026-12-31T02:52:43Z"
      message: reported by at least one source and not resolved
      observedGeneration: 10
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-31T02:52:43Z"
      message: the recommendations match the current spec
      observedGeneration: 10
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-31T02:52:43Z"
    impact:
      delaySeconds: 2.1543
      type: DelayedRequests
    lastSeen: "2026-12-31T02:57:24Z"
    observedGeneration: 10
    occurrences: 10
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod php-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"php","resources":{"limits":{"cpu":"1400m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1400m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 1400m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 70m, because the container uses
        66m while it is throttled.
      suggestedValue: 70m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T02:57:24.890208Z"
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
    detectedAt: "2026-12-31T02:54:42Z"
    evidence:
      actualCPUCores: 0.0716
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.103
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.6151
        periods: 459
        readyCPUs: 1.96
        throttleRatio: 0.2941
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: prometheus
          percent: 100
          threads: 5
        samples: 982
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0569
      reportedPercent: 28.45
      reportedPercentOfLimit: 28.45
      requests:
        perSecond: 6.07
        slowestSeconds: 1.1898
        slowestThrottledSeconds: 0.9145
      throttleDelayLowerBoundSeconds: 0.0684
      throttlePercentage: 29.69
      throttledIdlePercent: 57.24
      throttledRequestSeconds: 0.1252
      throttledRequestsPercent: 30.7
      throttledSeconds: 13.66902
      whatIf:
      - high: 0.2483
        limitCores: 0.3
        low: 0.0258
        throttleRatio: 0.1257
      - high: 0.1675
        limitCores: 0.4
        low: 0.002
        throttleRatio: 0.0634
      - high: 0.0563
        limitCores: 1.1
        low: 0
        throttleRatio: 0.0022
    insights:
    - The CPU limit delayed 30.7% of requests, by 125 ms on average
    - 'CPU throttling detected: 29.7% throttled'
    - Metrics show 28% usage, kernel shows 30% throttled
    - Threads were throttled for 13.7 s in 60 s, summed over CPUs
    - The CPU was idle for 57% of the throttled time
    nodeName: node
    podName: prometheus-5d8f7c9b6d-x7k2p
    podUID: 4e3cc2eb-0219-4d3d-951a-dcac8322b24a
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/prometheus
  status:
    columns:
      impact: latency +914ms
      limit: 200m
      setTo: 1100m
      throttled: 30%
      usage: 72m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:42Z"
      message: reported by at least one source and not resolved
      observedGeneration: 2
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-31T02:53:42Z"
      message: the recommendations match the current spec
      observedGeneration: 2
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-31T02:53:42Z"
    impact:
      delaySeconds: 0.9145
      type: DelayedRequests
    lastSeen: "2026-12-31T02:54:42Z"
    observedGeneration: 2
    occurrences: 2
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod prometheus-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"prometheus","resources":{"limits":{"cpu":"1100m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0.0022
        beforeRatio: 0.2941
        high: 0.0563
        low: 0
      reason: The container is throttled in 29.4% of 459 periods at 200m. At 1100m,
        the prediction is 0.2% (likely 0.0% to 5.6%).
      suggestedValue: 1100m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 1615m instead of 200m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T02:54:42.645676Z"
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
    detectedAt: "2026-12-31T02:54:42Z"
    evidence:
      actualCPUCores: 0.0366
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.103
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.8141
        periods: 499
        readyCPUs: 1
        throttleRatio: 0.2591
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
          percent: 1
          threads: 1
        samples: 1049
      recommendedCPULimitCores: 0.7
      recommendedIsStep: true
      reportedCPUCores: 0.0405
      reportedPercent: 40.5
      reportedPercentOfLimit: 40.5
      requests:
        perSecond: 5.02
        slowestSeconds: 1.1657
        slowestThrottledSeconds: 0.9778
      throttleDelayLowerBoundSeconds: 0.0788
      throttlePercentage: 28.54
      throttledIdlePercent: 54.77
      throttledRequestSeconds: 0.1951
      throttledRequestsPercent: 34.22
      throttledSeconds: 8.807411
      whatIf:
      - high: 0.2446
        limitCores: 0.15
        low: 0.032
        throttleRatio: 0.1224
      - high: 0.1587
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0694
    insights:
    - The CPU limit delayed 34.2% of requests, by 195 ms on average
    - 'CPU throttling detected: 28.5% throttled'
    - Metrics show 40% usage, kernel shows 29% throttled
    - Threads were throttled for 8.8 s in 60 s, summed over CPUs
    - The CPU was idle for 55% of the throttled time
    nodeName: node
    podName: puma-5d8f7c9b6d-x7k2p
    podUID: 7ed05f4b-aa99-408c-99c1-3968990a90f0
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/puma
  status:
    columns:
      impact: latency +978ms
      limit: 100m
      setTo: 700m
      throttled: 29%
      usage: 37m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:42Z"
      message: reported by at least one source and not resolved
      observedGeneration: 3
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-31T02:53:42Z"
      message: the recommendations match the current spec
      observedGeneration: 3
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-31T02:53:42Z"
    impact:
      delaySeconds: 0.9778
      type: DelayedRequests
    lastSeen: "2026-12-31T02:54:42Z"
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
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 814m instead of 100m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T02:54:42.645676Z"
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
    detectedAt: "2026-12-31T02:54:21Z"
    evidence:
      actualCPUCores: 0.081
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.122
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.1201
        periods: 494
        readyCPUs: 1.05
        throttleRatio: 0.6032
        windowSeconds: 59.6
      qosClass: Burstable
      queueSeconds: 1.2064
      quotaUse:
        groups:
        - kind: threads
          name: processor
          percent: 100
          threads: 5
        samples: 1766
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0704
      reportedPercent: 46.93
      reportedPercentOfLimit: 46.93
      throttlePercentage: 53.65
      throttledIdlePercent: 55.4
      throttledSeconds: 16.917378
      whatIf:
      - high: 0.0754
        limitCores: 1.1
        low: 0
        throttleRatio: 0.0018
    insights:
    - 'CPU throttling detected: 53.6% throttled'
    - Metrics show 47% usage, kernel shows 54% throttled
    - Threads were throttled for 16.9 s in 60 s, summed over CPUs
    - The CPU was idle for 55% of the throttled time
    nodeName: node
    podName: sidekiq-5d8f7c9b6d-x7k2p
    podUID: 6e33350b-53ec-4854-9f09-3b4518ca156a
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/sidekiq
  status:
    columns:
      impact: queued ~1.2s
      limit: 150m
      setTo: 1100m
      throttled: 54%
      usage: 81m
    conditions:
    - lastTransitionTime: "2026-12-31T02:52:43Z"
      message: reported by at least one source and not resolved
      observedGeneration: 5
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-31T02:52:43Z"
      message: the recommendations match the current spec
      observedGeneration: 5
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-31T02:52:43Z"
    impact:
      queueSeconds: 1.2064
      type: QueuedWork
    lastSeen: "2026-12-31T02:54:21Z"
    observedGeneration: 5
    occurrences: 5
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod sidekiq-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"sidekiq","resources":{"limits":{"cpu":"1100m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0.0018
        beforeRatio: 0.6032
        high: 0.0754
        low: 0
      reason: The container is throttled in 60.3% of 494 periods at 150m. At 1100m,
        the prediction is 0.2% (likely 0.0% to 7.5%).
      suggestedValue: 1100m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 1120m instead of 150m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 90m, because the container uses
        81m while it is throttled.
      suggestedValue: 90m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T02:54:21.615905Z"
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
    detectedAt: "2026-12-31T02:56:22Z"
    evidence:
      actualCPUCores: 0.0822
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.101
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.7793
        periods: 1200
        readyCPUs: 1.99
        throttleRatio: 0.3386
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        gcPercent: 1
        groups:
        - kind: threads
          name: http-nio-*.*.
          percent: 65
          threads: 17
        - kind: jvm_compiler
          percent: 33
          threads: 2
        - kind: jvm_gc
          percent: 1
          threads: 1
        samples: 2503
      recommendedCPULimitCores: 1.6
      reportedCPUCores: 0.0683
      reportedPercent: 45.53
      reportedPercentOfLimit: 45.53
      requests:
        perSecond: 14.17
        slowestSeconds: 0.7255
        slowestThrottledSeconds: 0.6424
      throttleDelayLowerBoundSeconds: 0.0803
      throttlePercentage: 34.3
      throttledIdlePercent: 54.71
      throttledRequestSeconds: 0.1236
      throttledRequestsPercent: 35.85
      throttledSeconds: 19.695792
      whatIf:
      - high: 0.0447
        limitCores: 1.6
        low: 0
        throttleRatio: 0.0027
    insights:
    - The CPU limit delayed 35.9% of requests, by 124 ms on average
    - 'CPU throttling detected: 34.3% throttled'
    - Metrics show 46% usage, kernel shows 34% throttled
    - Threads were throttled for 19.7 s in 60 s, summed over CPUs
    - The CPU was idle for 55% of the throttled time
    nodeName: node
    podName: tomcat-5d8f7c9b6d-x7k2p
    podUID: f7d6a7af-602f-4c79-a286-36ce65f2acf3
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/tomcat
  status:
    columns:
      impact: latency +642ms
      limit: 150m
      setTo: 1600m
      throttled: 34%
      usage: 82m
    conditions:
    - lastTransitionTime: "2026-12-31T02:53:42Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-31T02:53:42Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-31T02:53:42Z"
    impact:
      delaySeconds: 0.6424
      type: DelayedRequests
    lastSeen: "2026-12-31T02:56:22Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod tomcat-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"tomcat","resources":{"limits":{"cpu":"1600m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1600m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0.0027
        beforeRatio: 0.3386
        high: 0.0447
        low: 0
      reason: The container is throttled in 33.9% of 1200 periods at 150m. At 1600m,
        the prediction is 0.3% (likely 0.0% to 4.5%).
      suggestedValue: 1600m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 1779m instead of 150m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 90m, because the container uses
        82m while it is throttled.
      suggestedValue: 90m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T02:56:22.804709Z"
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
    detectedAt: "2026-12-31T02:53:41Z"
    evidence:
      actualCPUCores: 0.02
      cpuLimitCores: 0.02
      cpuRequestCores: 0.01
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.102
      prediction:
        nextCPULimitCores: 1.1
        outcome: saturated
        peakCores: 1
        periods: 600
        readyCPUs: 2
        throttleRatio: 1
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: xz
          percent: 100
          threads: 1
        samples: 572
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.02
      reportedPercent: 100
      reportedPercentOfLimit: 100
      throttlePercentage: 100
      throttledIdlePercent: 52.57
      throttledSeconds: 58.412169
      whatIf:
      - high: 0.0345
        limitCores: 1.1
        low: 0
        throttleRatio: 0
    insights:
    - 'CPU throttling detected: 100.0% throttled'
    - Application experiencing severe resource starvation
    - Threads were throttled for 58.4 s in 60 s, summed over CPUs
    - The CPU was idle for 53% of the throttled time
    nodeName: node
    podName: xz-x7k2p
    podUID: 9d5ffe29-5812-40f0-97d1-2547361106cc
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
    - lastTransitionTime: "2026-12-31T02:52:41Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: 'True'
      type: Active
    - lastTransitionTime: "2026-12-31T02:52:41Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: 'True'
      type: Analysed
    firstSeen: "2026-12-31T02:52:41Z"
    impact:
      type: SlowerBatch
    lastSeen: "2026-12-31T02:53:41Z"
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
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T02:53:41.541586Z"
kind: List
