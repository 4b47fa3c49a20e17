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
    detectedAt: "2027-01-01T04:01:29Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0011
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.3
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 217
      readyCPUs: 0.6571
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 32.291
      worstPod: node-exporter-x7k2p
      worstThrottlePercentage: 32.291
    finding: LimitTooLow
    insights:
    - Throttled in 32.3% of periods in the last 4 minutes at a CPU limit of 100m
    severity: warning
    workloadKind: DaemonSet
    workloadName: node-exporter
  status:
    columns:
      impact: none measured
      limit: 100m
      setTo: 300m
      throttled: 32%
      usage: 1m
    conditions:
    - lastTransitionTime: "2027-01-01T04:01:29Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 1
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-01T04:01:29Z"
    impact:
      type: NoMeasuredHarm
    lastSeen: "2027-01-01T04:01:29Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0011
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.3
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 217
        readyCPUs: 0.6571
        recommendedIsStep: true
        replicas: 1
        throttlePercentage: 32.291
        worstPod: node-exporter-x7k2p
        worstThrottlePercentage: 32.291
      finding: LimitTooLow
      observedAt: "2027-01-01T04:01:29Z"
      reporter: kernel-gossip-operator
      since: "2027-01-01T04:01:29Z"
      source: Prometheus
    observedGeneration: 1
    patch: |
      apiVersion: apps/v1
      kind: DaemonSet
      metadata:
        name: node-exporter
        namespace: default
      spec:
        template:
          spec:
            containers:
            - name: node-exporter
              resources:
                limits:
                  cpu: 300m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: prometheus-node
        percent: 100
        threads: 3
      samples: 69
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources daemonset/node-exporter -n default -c node-exporter
        --limits=cpu=300m
      confidence: medium
      effect: Only the CPU limit changes, to 300m. A rolling update replaces the pods,
        one at a time, and terminates each pod before its replacement starts.
      explanation: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      limitKind: Step
      reason: 'This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved. Warning:
        the rollout terminates the only pod before its replacement is ready, which
        causes downtime.'
      suggestedValue: 300m
      warnings: 'Warning: the rollout terminates the only pod before its replacement
        is ready, which causes downtime.'
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0011
      impact:
        type: NoMeasuredHarm
      limitCores: 0.1
      periodSeconds: 217
      pod: node-exporter-x7k2p
      replicas: 1
      throttlePercentage: 32.291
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
    detectedAt: "2027-01-01T03:58:31Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.3164
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      cpuUsageCores: 0.1001
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 217
      readyCPUs: 1.0842
      replicas: 1
      requests:
        perSecond: 6.9095
        slowestSeconds: 0.477
        slowestThrottledSeconds: 0.3677
      throttleDelayLowerBoundSeconds: 0.051
      throttlePercentage: 27.2671
      worstPod: django-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 27.2671
    finding: LimitTooLow
    insights:
    - Throttled in 27.3% of periods in the last 4 minutes at a CPU limit of 250m
    - The CPU limit delays the slowest 1% of requests by 368 ms
    severity: warning
    workloadKind: Deployment
    workloadName: django
  status:
    columns:
      impact: latency +368ms
      limit: 250m
      setTo: 1100m
      throttled: 27%
      usage: 100m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:31Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-01T03:58:31Z"
    impact:
      delaySeconds: 0.3677
      type: DelayedRequests
    lastSeen: "2027-01-01T04:01:30Z"
    limitCores: 0.25
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.3164
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuRequestCores: 0.125
        cpuUsageCores: 0.1001
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 217
        readyCPUs: 1.0842
        replicas: 1
        requests:
          perSecond: 6.9095
          slowestSeconds: 0.477
          slowestThrottledSeconds: 0.3677
        throttleDelayLowerBoundSeconds: 0.051
        throttlePercentage: 27.2671
        worstPod: django-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 27.2671
      finding: LimitTooLow
      observedAt: "2027-01-01T04:01:30Z"
      reporter: kernel-gossip-operator
      since: "2027-01-01T04:01:29Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuUsageCores: 0.1361
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.106
        readyCPUs: 1.98
        requests:
          perSecond: 6.96
          slowestSeconds: 0.7135
          slowestThrottledSeconds: 0.5603
        throttleDelayLowerBoundSeconds: 0.0518
        throttlePercentage: 43.07
        worstPod: django-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-01T04:01:52Z"
      since: "2027-01-01T03:58:31Z"
      source: Pods
    observedGeneration: 2
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: django
        namespace: default
      spec:
        template:
          spec:
            containers:
            - name: django
              resources:
                limits:
                  cpu: 1100m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: python3
        percent: 100
        threads: 4
      samples: 404
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/django -n default -c django --limits=cpu=1100m
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.272671
      reason: This limit is expected to be enough for the load so far. The request
        stays, so no more CPU is reserved.
      suggestedValue: 1100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.125
    templateLimitCores: 0.25
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.1001
      impact:
        delaySeconds: 0.3677
        type: DelayedRequests
      limitCores: 0.25
      neededCPULimitCores: 1.1
      periodSeconds: 217
      pod: django-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 6.9095
      slowestRequestsSeconds: 0.477
      throttlePercentage: 27.2671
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
    detectedAt: "2027-01-01T03:58:31Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.0492
        lowerBound: true
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0404
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.3
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 217
      queueSeconds: 0.127
      readyCPUs: 0.9633
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 64.3332
      throttleDelayLowerBoundSeconds: 0.0475
      throttlePercentage: 11.8293
      worstPod: etcd-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 11.8293
    finding: LimitTooLow
    insights:
    - Throttled in 11.8% of periods in the last 4 minutes at a CPU limit of 100m
    - The slowest 1% of requests lost at least 49 ms. Work queued behind the CPU limit
      for about 100 ms, including any background work
    severity: warning
    workloadKind: Deployment
    workloadName: etcd
  status:
    columns:
      impact: delayed, queued ~100ms
      limit: 100m
      setTo: 300m
      throttled: 12%
      usage: 40m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:31Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-01T03:58:31Z"
    impact:
      delaySeconds: 0.0492
      lowerBound: true
      queueSeconds: 0.127
      type: DelayedRequests
    lastSeen: "2027-01-01T04:01:30Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.0492
          lowerBound: true
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0404
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.3
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 217
        queueSeconds: 0.127
        readyCPUs: 0.9633
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 64.3332
        throttleDelayLowerBoundSeconds: 0.0475
        throttlePercentage: 11.8293
        worstPod: etcd-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 11.8293
      finding: LimitTooLow
      observedAt: "2027-01-01T04:01:30Z"
      reporter: kernel-gossip-operator
      since: "2027-01-01T04:01:29Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0526
        neededCPULimitCores: 0.35
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.167
        queueSeconds: 0.1331
        readyCPUs: 1.98
        recommendedIsStep: true
        requests:
          perSecond: 63.67
        throttleDelayLowerBoundSeconds: 0.0497
        throttlePercentage: 22.63
        worstPod: etcd-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-01T04:02:31Z"
      since: "2027-01-01T03:58:31Z"
      source: Pods
    observedGeneration: 3
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: etcd
        namespace: default
      spec:
        template:
          spec:
            containers:
            - name: etcd
              resources:
                limits:
                  cpu: 300m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0407
      impact:
        delaySeconds: 0.0492
        lastSeen: "2027-01-01T04:01:30Z"
        lowerBound: true
        queueSeconds: 0.1331
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.3
      pod: etcd-5d8f7c9b6d-x7k2p
      queueSeconds: 0.1331
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 62.57
      throttlePercentage: 11.98
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: etcd
        percent: 100
        threads: 6
      samples: 213
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/etcd -n default -c etcd --limits=cpu=300m
      confidence: medium
      effect: Only the CPU limit changes, to 300m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 300m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0404
      impact:
        delaySeconds: 0.0492
        lowerBound: true
        queueSeconds: 0.127
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.35
      periodSeconds: 217
      pod: etcd-5d8f7c9b6d-x7k2p
      queueSeconds: 0.127
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 64.3332
      throttlePercentage: 11.8293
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
    detectedAt: "2027-01-01T03:58:34Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0755
      neededCPULimitCores: 0.3
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.1
      readyCPUs: 1.95
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 30.58
        slowestSeconds: 0.2563
        slowestThrottledSeconds: 0.2398
      throttleDelayLowerBoundSeconds: 0.0545
      throttlePercentage: 44
      worstPod: haproxy-5d8f7c9b6d-x7k2p
    finding: LimitTooLow
    insights:
    - Throttled in 44.0% of periods in the last 60 seconds at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 240 ms
    severity: warning
    workloadKind: Deployment
    workloadName: haproxy
  status:
    columns:
      impact: latency +240ms
      limit: 100m
      setTo: 300m
      throttled: 44%
      usage: 76m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:34Z"
      message: the findings of the pods show the problem
      observedGeneration: 3
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2027-01-01T03:58:34Z"
    impact:
      delaySeconds: 0.2398
      type: DelayedRequests
    lastSeen: "2027-01-01T04:01:56Z"
    limitCores: 0.1
    observations:
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0755
        neededCPULimitCores: 0.3
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.1
        readyCPUs: 1.95
        recommendedIsStep: true
        requests:
          perSecond: 30.58
          slowestSeconds: 0.2563
          slowestThrottledSeconds: 0.2398
        throttleDelayLowerBoundSeconds: 0.0545
        throttlePercentage: 44
        worstPod: haproxy-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-01T04:01:56Z"
      since: "2027-01-01T03:58:34Z"
      source: Pods
    observedGeneration: 3
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: haproxy
        namespace: default
      spec:
        template:
          spec:
            containers:
            - name: haproxy
              resources:
                limits:
                  cpu: 300m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: haproxy
        percent: 100
        threads: 2
      samples: 439
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/haproxy -n default -c haproxy --limits=cpu=300m
      confidence: medium
      effect: Only the CPU limit changes, to 300m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 300m
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0755
      impact:
        delaySeconds: 0.2398
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.3
      periodSeconds: 60.1
      pod: haproxy-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 30.58
      slowestRequestsSeconds: 0.2563
      throttlePercentage: 44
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
    detectedAt: "2027-01-01T03:58:31Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      cpuUsageCores: 0.0228
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.15
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 217
      queueSeconds: 0.2966
      readyCPUs: 0.6774
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 31.0212
      worstPod: knot-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 31.0212
    finding: LimitTooLow
    insights:
    - Throttled in 31.0% of periods in the last 4 minutes at a CPU limit of 50m
    - Work queued behind the CPU limit for about 300 ms, including any background
      work
    severity: warning
    workloadKind: Deployment
    workloadName: knot
  status:
    columns:
      impact: queued ~300ms
      limit: 50m
      setTo: 150m
      throttled: 31%
      usage: 23m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:31Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 4
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-01T03:58:31Z"
    impact:
      queueSeconds: 0.2966
      type: QueuedWork
    lastSeen: "2027-01-01T04:01:30Z"
    limitCores: 0.05
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.05
        cpuRequestCores: 0.025
        cpuUsageCores: 0.0228
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.15
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 217
        queueSeconds: 0.2966
        readyCPUs: 0.6774
        recommendedIsStep: true
        replicas: 1
        throttlePercentage: 31.0212
        worstPod: knot-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 31.0212
      finding: LimitTooLow
      observedAt: "2027-01-01T04:01:30Z"
      reporter: kernel-gossip-operator
      since: "2027-01-01T04:01:29Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.05
        cpuUsageCores: 0.0234
        neededCPULimitCores: 0.15
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.084
        queueSeconds: 0.2825
        readyCPUs: 1.53
        recommendedIsStep: true
        throttlePercentage: 33.02
        worstPod: knot-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-01T04:00:02Z"
      since: "2027-01-01T03:58:31Z"
      source: Pods
    observedGeneration: 4
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: knot
        namespace: default
      spec:
        template:
          spec:
            containers:
            - name: knot
              resources:
                limits:
                  cpu: 150m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: knotd
        percent: 100
        threads: 5
      samples: 320
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/knot -n default -c knot --limits=cpu=150m
      confidence: medium
      effect: Only the CPU limit changes, to 150m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 150m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.025
    templateLimitCores: 0.05
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0228
      impact:
        queueSeconds: 0.2966
        type: QueuedWork
      limitCores: 0.05
      neededCPULimitCores: 0.15
      periodSeconds: 217
      pod: knot-5d8f7c9b6d-x7k2p
      queueSeconds: 0.2966
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 31.0212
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
    detectedAt: "2027-01-01T03:58:20Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 1.4678
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0813
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.5
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 277
      readyCPUs: 1.4949
      replicas: 1
      requests:
        perSecond: 11.7222
        slowestSeconds: 5.5761
        slowestThrottledSeconds: 4.6278
      saturated: true
      throttleDelayLowerBoundSeconds: 0.0929
      throttlePercentage: 71.8825
      worstPod: php-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 71.8825
    finding: LimitTooLow
    insights:
    - Throttled in 71.9% of periods in the last 5 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 4.6 s in the server. That
      excludes any wait in a client's connection pool. The container is saturated,
      so a backlog may grow
    severity: warning
    workloadKind: Deployment
    workloadName: php
  status:
    columns:
      impact: latency +4.6s, saturated
      limit: 100m
      setTo: 1500m
      throttled: 72%
      usage: 81m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:30Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 4
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-01T03:58:30Z"
    impact:
      delaySeconds: 4.6278
      saturated: true
      type: DelayedRequests
    lastSeen: "2027-01-01T04:02:30Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 1.4678
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0813
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.5
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 277
        readyCPUs: 1.4949
        replicas: 1
        requests:
          perSecond: 11.7222
          slowestSeconds: 5.5761
          slowestThrottledSeconds: 4.6278
        saturated: true
        throttleDelayLowerBoundSeconds: 0.0929
        throttlePercentage: 71.8825
        worstPod: php-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 71.8825
      finding: LimitTooLow
      observedAt: "2027-01-01T04:02:30Z"
      reporter: kernel-gossip-operator
      since: "2027-01-01T04:01:29Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0973
        neededCPULimitCores: 1.9
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.087
        readyCPUs: 1.99
        recommendedIsStep: true
        requests:
          perSecond: 11.71
          slowestSeconds: 5.4348
          slowestThrottledSeconds: 4.4955
        saturated: true
        throttleDelayLowerBoundSeconds: 0.0932
        throttlePercentage: 96.49
        worstPod: php-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-01T04:02:20Z"
      since: "2027-01-01T03:58:20Z"
      source: Pods
    observedGeneration: 4
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: php
        namespace: default
      spec:
        template:
          spec:
            containers:
            - name: php
              resources:
                limits:
                  cpu: 1500m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0973
      impact:
        delaySeconds: 1.4932
        lastSeen: "2027-01-01T04:02:30Z"
        saturated: true
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 1.9
      pod: php-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 11.8238
      saturated: true
      slowestRequestsSeconds: 1.6245
      throttlePercentage: 96.49
    phase: Active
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
      samples: 1305
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/php -n default -c php --limits=cpu=1500m
      confidence: medium
      effect: Only the CPU limit changes, to 1500m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.7188249999999999
      reason: This limit is expected to be enough for the load so far. The request
        stays, so no more CPU is reserved.
      suggestedValue: 1500m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0813
      impact:
        delaySeconds: 4.6278
        saturated: true
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 1.9
      periodSeconds: 277
      pod: php-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 11.7222
      saturated: true
      slowestRequestsSeconds: 5.5761
      throttlePercentage: 71.8825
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
    detectedAt: "2027-01-01T03:58:33Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.3085
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      cpuUsageCores: 0.0694
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.85
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 217
      readyCPUs: 1.0527
      replicas: 1
      requests:
        perSecond: 12.9143
        slowestSeconds: 0.4452
        slowestThrottledSeconds: 0.3414
      throttleDelayLowerBoundSeconds: 0.0547
      throttlePercentage: 15.1802
      worstPod: prometheus-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 15.1802
    finding: LimitTooLow
    insights:
    - Throttled in 15.2% of periods in the last 4 minutes at a CPU limit of 200m
    - The CPU limit delays the slowest 1% of requests by 341 ms
    severity: warning
    workloadKind: Deployment
    workloadName: prometheus
  status:
    columns:
      impact: latency +341ms
      limit: 200m
      setTo: 850m
      throttled: 15%
      usage: 69m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:33Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-01T03:58:33Z"
    impact:
      delaySeconds: 0.3414
      type: DelayedRequests
    lastSeen: "2027-01-01T04:01:30Z"
    limitCores: 0.2
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.3085
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuRequestCores: 0.1
        cpuUsageCores: 0.0694
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.85
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 217
        readyCPUs: 1.0527
        replicas: 1
        requests:
          perSecond: 12.9143
          slowestSeconds: 0.4452
          slowestThrottledSeconds: 0.3414
        throttleDelayLowerBoundSeconds: 0.0547
        throttlePercentage: 15.1802
        worstPod: prometheus-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 15.1802
      finding: LimitTooLow
      observedAt: "2027-01-01T04:01:30Z"
      reporter: kernel-gossip-operator
      since: "2027-01-01T04:01:29Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuUsageCores: 0.0866
        neededCPULimitCores: 0.85
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.085
        readyCPUs: 1.97
        requests:
          perSecond: 12.77
          slowestSeconds: 0.5321
          slowestThrottledSeconds: 0.4004
        throttleDelayLowerBoundSeconds: 0.0586
        throttlePercentage: 23.24
        worstPod: prometheus-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-01T04:02:35Z"
      since: "2027-01-01T03:58:33Z"
      source: Pods
    observedGeneration: 3
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: prometheus
        namespace: default
      spec:
        template:
          spec:
            containers:
            - name: prometheus
              resources:
                limits:
                  cpu: 850m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: prometheus
        percent: 100
        threads: 5
      samples: 281
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/prometheus -n default -c prometheus
        --limits=cpu=850m
      confidence: medium
      effect: Only the CPU limit changes, to 850m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.151802
      reason: This limit is expected to be enough for the load so far. The request
        stays, so no more CPU is reserved.
      suggestedValue: 850m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.1
    templateLimitCores: 0.2
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0694
      impact:
        delaySeconds: 0.3414
        type: DelayedRequests
      limitCores: 0.2
      neededCPULimitCores: 0.85
      periodSeconds: 217
      pod: prometheus-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 12.9143
      slowestRequestsSeconds: 0.4452
      throttlePercentage: 15.1802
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
    detectedAt: "2027-01-01T03:58:32Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.316
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0409
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.35
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 217
      readyCPUs: 0.6733
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 11.9381
        slowestSeconds: 0.4274
        slowestThrottledSeconds: 0.3467
      throttleDelayLowerBoundSeconds: 0.0611
      throttlePercentage: 16.6789
      worstPod: puma-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 16.6789
    finding: LimitTooLow
    insights:
    - Throttled in 16.7% of periods in the last 4 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 347 ms
    severity: warning
    workloadKind: Deployment
    workloadName: puma
  status:
    columns:
      impact: latency +347ms
      limit: 100m
      setTo: 350m
      throttled: 17%
      usage: 41m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:32Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-01T03:58:32Z"
    impact:
      delaySeconds: 0.3467
      type: DelayedRequests
    lastSeen: "2027-01-01T04:01:30Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.316
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0409
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.35
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 217
        readyCPUs: 0.6733
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 11.9381
          slowestSeconds: 0.4274
          slowestThrottledSeconds: 0.3467
        throttleDelayLowerBoundSeconds: 0.0611
        throttlePercentage: 16.6789
        worstPod: puma-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 16.6789
      finding: LimitTooLow
      observedAt: "2027-01-01T04:01:30Z"
      reporter: kernel-gossip-operator
      since: "2027-01-01T04:01:29Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0374
        neededCPULimitCores: 0.35
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.084
        readyCPUs: 1
        recommendedIsStep: true
        requests:
          perSecond: 11.35
          slowestSeconds: 0.415
          slowestThrottledSeconds: 0.3209
        throttleDelayLowerBoundSeconds: 0.0597
        throttlePercentage: 13.08
        worstPod: puma-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-01T03:58:32Z"
      since: "2027-01-01T03:58:32Z"
      source: Pods
    observedGeneration: 2
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: puma
        namespace: default
      spec:
        template:
          spec:
            containers:
            - name: puma
              resources:
                limits:
                  cpu: 350m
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
      samples: 299
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/puma -n default -c puma --limits=cpu=350m
      confidence: medium
      effect: Only the CPU limit changes, to 350m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 350m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0409
      impact:
        delaySeconds: 0.3467
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.35
      periodSeconds: 217
      pod: puma-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 11.9381
      slowestRequestsSeconds: 0.4274
      throttlePercentage: 16.6789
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
    detectedAt: "2027-01-01T03:58:30Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0843
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.7
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 217
      queueSeconds: 0.7132
      readyCPUs: 0.7947
      replicas: 1
      throttlePercentage: 43.4405
      worstPod: sidekiq-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 43.4405
    finding: LimitTooLow
    insights:
    - Throttled in 43.4% of periods in the last 4 minutes at a CPU limit of 150m
    - Work queued behind the CPU limit for about 700 ms, including any background
      work
    severity: warning
    workloadKind: Deployment
    workloadName: sidekiq
  status:
    columns:
      impact: queued ~700ms
      limit: 150m
      setTo: 700m
      throttled: 43%
      usage: 84m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:30Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-01T03:58:30Z"
    impact:
      queueSeconds: 0.7132
      type: QueuedWork
    lastSeen: "2027-01-01T04:01:30Z"
    limitCores: 0.15
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuRequestCores: 0.075
        cpuUsageCores: 0.0843
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.7
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 217
        queueSeconds: 0.7132
        readyCPUs: 0.7947
        replicas: 1
        throttlePercentage: 43.4405
        worstPod: sidekiq-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 43.4405
      finding: LimitTooLow
      observedAt: "2027-01-01T04:01:30Z"
      reporter: kernel-gossip-operator
      since: "2027-01-01T04:01:29Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.121
        neededCPULimitCores: 0.85
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.099
        queueSeconds: 0.7441
        readyCPUs: 1.85
        recommendedIsStep: true
        throttlePercentage: 75.13
        worstPod: sidekiq-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-01T04:02:05Z"
      since: "2027-01-01T03:58:30Z"
      source: Pods
    observedGeneration: 3
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: sidekiq
        namespace: default
      spec:
        template:
          spec:
            containers:
            - name: sidekiq
              resources:
                limits:
                  cpu: 700m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: processor
        percent: 100
        threads: 5
      samples: 690
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/sidekiq -n default -c sidekiq --limits=cpu=700m
      confidence: medium
      effect: Only the CPU limit changes, to 700m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.434405
      reason: This limit is expected to be enough for the load so far. The request
        stays, so no more CPU is reserved.
      suggestedValue: 700m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0843
      impact:
        queueSeconds: 0.7132
        type: QueuedWork
      limitCores: 0.15
      neededCPULimitCores: 0.85
      periodSeconds: 217
      pod: sidekiq-5d8f7c9b6d-x7k2p
      queueSeconds: 0.7132
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 43.4405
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
    detectedAt: "2027-01-01T03:58:41Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0627
      neededCPULimitCores: 0.65
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.086
      readyCPUs: 1.89
      replicas: 1
      requests:
        perSecond: 34.65
        slowestSeconds: 0.1462
        slowestThrottledSeconds: 0.1284
      throttleDelayLowerBoundSeconds: 0.0512
      throttlePercentage: 8
      worstPod: tomcat-5d8f7c9b6d-x7k2p
    finding: LimitTooLow
    insights:
    - Throttled in 8.0% of periods in the last 60 seconds at a CPU limit of 150m
    - The CPU limit delays the slowest 1% of requests by 128 ms
    severity: warning
    workloadKind: Deployment
    workloadName: tomcat
  status:
    columns:
      impact: latency +128ms
      limit: 150m
      setTo: 650m
      throttled: 8%
      usage: 63m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:41Z"
      message: the findings of the pods show the problem
      observedGeneration: 2
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2027-01-01T03:58:41Z"
    impact:
      delaySeconds: 0.1284
      type: DelayedRequests
    lastSeen: "2027-01-01T03:59:32Z"
    limitCores: 0.15
    observations:
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.0627
        neededCPULimitCores: 0.65
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.086
        readyCPUs: 1.89
        requests:
          perSecond: 34.65
          slowestSeconds: 0.1462
          slowestThrottledSeconds: 0.1284
        throttleDelayLowerBoundSeconds: 0.0512
        throttlePercentage: 8
        worstPod: tomcat-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-01T03:59:32Z"
      since: "2027-01-01T03:58:41Z"
      source: Pods
    observedGeneration: 2
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: tomcat
        namespace: default
      spec:
        template:
          spec:
            containers:
            - name: tomcat
              resources:
                limits:
                  cpu: 650m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0674
      impact:
        delaySeconds: 0.1723
        lastSeen: "2027-01-01T03:59:32Z"
        type: DelayedRequests
      limitCores: 0.15
      neededCPULimitCores: 0.65
      pod: tomcat-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 34.42
      slowestRequestsSeconds: 0.1961
      throttlePercentage: 12.35
    phase: Active
    quotaUse:
      gcPercent: 1
      groups:
      - kind: threads
        name: http-nio-*.*.
        percent: 69
        threads: 12
      - kind: jvm_compiler
        percent: 28
        threads: 2
      - kind: jvm_gc
        percent: 1
        threads: 1
      samples: 387
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/tomcat -n default -c tomcat --limits=cpu=650m
      confidence: medium
      effect: Only the CPU limit changes, to 650m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.08
      reason: This limit is expected to be enough for the load so far. The request
        stays, so no more CPU is reserved.
      suggestedValue: 650m
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0627
      impact:
        delaySeconds: 0.1284
        type: DelayedRequests
      limitCores: 0.15
      neededCPULimitCores: 0.65
      periodSeconds: 60.086
      pod: tomcat-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 34.65
      slowestRequestsSeconds: 0.1462
      throttlePercentage: 8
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
    detectedAt: "2027-01-01T04:01:51Z"
    evidence:
      actualCPUCores: 0.1361
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.106
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.9102
        periods: 994
        readyCPUs: 1.98
        throttleRatio: 0.2676
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: python3
          percent: 100
          threads: 4
        samples: 2249
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.1248
      reportedPercent: 49.92
      reportedPercentOfLimit: 49.92
      requests:
        perSecond: 6.96
        slowestSeconds: 0.7135
        slowestThrottledSeconds: 0.5603
      throttleDelayLowerBoundSeconds: 0.0518
      throttlePercentage: 43.07
      throttledIdlePercent: 47.06
      throttledRequestSeconds: 0.1467
      throttledRequestsPercent: 52.57
      throttledSeconds: 21.687408
      whatIf:
      - high: 0.1846
        limitCores: 0.375
        low: 0.0011
        throttleRatio: 0.0765
      - high: 0.1095
        limitCores: 0.5
        low: 0
        throttleRatio: 0.0317
      - high: 0.0344
        limitCores: 1.1
        low: 0
        throttleRatio: 0
    insights:
    - The CPU limit delayed 52.6% of requests, by 147 ms on average
    - 'CPU throttling detected: 43.1% throttled'
    - Metrics show 50% usage, kernel shows 43% throttled
    - Threads were throttled for 21.7 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 53% of the throttled time
    nodeName: node
    podName: django-5d8f7c9b6d-x7k2p
    podUID: 8c3d1eea-232d-4f4d-aef5-402352e206fe
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/django
  status:
    columns:
      impact: latency +560ms
      limit: 250m
      setTo: 1100m
      throttled: 43%
      usage: 136m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:31Z"
      message: reported by at least one source and not resolved
      observedGeneration: 3
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-01T03:58:31Z"
      message: the recommendations match the current spec
      observedGeneration: 3
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-01T03:58:31Z"
    impact:
      delaySeconds: 0.5603
      type: DelayedRequests
    lastSeen: "2027-01-01T04:01:51Z"
    observedGeneration: 3
    occurrences: 3
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod django-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"django","resources":{"limits":{"cpu":"1100m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0
        beforeRatio: 0.2676
        high: 0.0344
        low: 0
      reason: The container is throttled in 26.8% of 994 periods at 250m. At 1100m,
        the prediction is 0.0% (likely 0.0% to 3.4%). The request stays, so no more
        CPU is reserved.
      suggestedValue: 1100m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 150m, because the container uses
        136m while it is throttled.
      suggestedValue: 150m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-01T04:01:51.838497Z"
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
    detectedAt: "2027-01-01T04:02:29Z"
    evidence:
      actualCPUCores: 0.0526
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.167
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.3276
        periods: 1200
        readyCPUs: 1.98
        throttleRatio: 0.1975
        windowSeconds: 120
      qosClass: Burstable
      queueSeconds: 0.1331
      quotaUse:
        groups:
        - kind: threads
          name: etcd
          percent: 100
          threads: 6
        samples: 1556
      recommendedCPULimitCores: 0.35
      recommendedIsStep: true
      reportedCPUCores: 0.0494
      reportedPercent: 49.4
      reportedPercentOfLimit: 49.4
      requests:
        perSecond: 63.67
      requestsWithheld: multiplexed
      throttleDelayLowerBoundSeconds: 0.0497
      throttlePercentage: 22.63
      throttledIdlePercent: 36.87
      throttledSeconds: 13.245822
      whatIf:
      - high: 0.1325
        limitCores: 0.15
        low: 0
        throttleRatio: 0.0493
      - high: 0.0851
        limitCores: 0.2
        low: 0
        throttleRatio: 0.021
    insights:
    - 'CPU throttling detected: 22.6% throttled'
    - Metrics show 49% usage, kernel shows 23% throttled
    - Threads were throttled for 13.2 s in 60 s, summed over CPUs
    - The CPU limit delays the slowest 1% of incoming work by at least 49 ms
    - Request latency is not measured because more than 10% of requests overlap on
      their connection (HTTP/2, gRPC) or arrive slowly
    - Other workloads used the CPU for 63% of the throttled time
    nodeName: node
    podName: etcd-5d8f7c9b6d-x7k2p
    podUID: ba4447d0-f026-4312-9fcb-27e90476228a
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/etcd
  status:
    columns:
      impact: delayed, queued ~100ms
      limit: 100m
      setTo: 300m
      throttled: 23%
      usage: 53m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:31Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-01T03:58:31Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-01T03:58:31Z"
    impact:
      delaySeconds: 0.0497
      lowerBound: true
      queueSeconds: 0.1331
      type: DelayedRequests
    lastSeen: "2027-01-01T04:02:30Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod etcd-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"etcd","resources":{"limits":{"cpu":"300m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 300m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit applies to all replicas of deployment/etcd. It is based on
        the replica that needs the most. This limit is a step that may be too low
        or too high, because throttling hides the demand. The request stays, so no
        more CPU is reserved.
      suggestedValue: 300m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 60m, because the container uses
        53m while it is throttled.
      suggestedValue: 60m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-01T04:02:29.889619Z"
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
    detectedAt: "2027-01-01T04:01:54Z"
    evidence:
      actualCPUCores: 0.0755
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.1
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.2909
        periods: 1198
        readyCPUs: 1.95
        throttleRatio: 0.2425
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: haproxy
          percent: 100
          threads: 2
        samples: 2385
      recommendedCPULimitCores: 0.3
      recommendedIsStep: true
      reportedCPUCores: 0.0805
      reportedPercent: 80.5
      reportedPercentOfLimit: 80.5
      requests:
        perSecond: 30.58
        slowestSeconds: 0.2563
        slowestThrottledSeconds: 0.2398
      throttleDelayLowerBoundSeconds: 0.0545
      throttlePercentage: 44
      throttledIdlePercent: 44.69
      throttledRequestSeconds: 0.07
      throttledRequestsPercent: 37.43
      throttledSeconds: 20.016464
      whatIf:
      - high: 1
        limitCores: 0.05
        low: 0.9678
        throttleRatio: 1
      - high: 0.1279
        limitCores: 0.15
        low: 0
        throttleRatio: 0.0346
    insights:
    - The CPU limit delayed 37.4% of requests, by 70 ms on average
    - 'CPU throttling detected: 44.0% throttled'
    - Threads were throttled for 20.0 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 55% of the throttled time
    nodeName: node
    podName: haproxy-5d8f7c9b6d-x7k2p
    podUID: 7f2a0e9a-cd0e-4bf2-a148-dad9e0ea2acd
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/haproxy
  status:
    columns:
      impact: latency +240ms
      limit: 100m
      setTo: 300m
      throttled: 44%
      usage: 76m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:34Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-01T03:58:34Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-01T03:58:34Z"
    impact:
      delaySeconds: 0.2398
      type: DelayedRequests
    lastSeen: "2027-01-01T04:01:54Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod haproxy-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"haproxy","resources":{"limits":{"cpu":"300m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 300m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 300m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 80m, because the container uses
        76m while it is throttled.
      suggestedValue: 80m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-01T04:01:54.843484Z"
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
    detectedAt: "2027-01-01T04:00:01Z"
    evidence:
      actualCPUCores: 0.0234
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.084
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.1402
        periods: 545
        readyCPUs: 1.53
        throttleRatio: 0.2716
        windowSeconds: 60
      qosClass: Burstable
      queueSeconds: 0.2825
      quotaUse:
        groups:
        - kind: threads
          name: knotd
          percent: 100
          threads: 5
        samples: 890
      recommendedCPULimitCores: 0.15
      recommendedIsStep: true
      reportedCPUCores: 0.0287
      reportedPercent: 57.4
      reportedPercentOfLimit: 57.4
      throttlePercentage: 33.02
      throttledIdlePercent: 52.26
      throttledSeconds: 11.739371
      whatIf:
      - high: 0.1423
        limitCores: 0.075
        low: 0
        throttleRatio: 0.0472
      - high: 0.0738
        limitCores: 0.1
        low: 0
        throttleRatio: 0.0105
    insights:
    - 'CPU throttling detected: 33.0% throttled'
    - Metrics show 57% usage, kernel shows 33% throttled
    - Threads were throttled for 11.7 s in 60 s, summed over CPUs
    - The CPU was idle for 52% of the throttled time
    nodeName: node
    podName: knot-5d8f7c9b6d-x7k2p
    podUID: 484bc5c8-40c2-487e-9cee-0af570d64470
    severity: info
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/knot
  status:
    columns:
      impact: queued ~300ms
      limit: 50m
      setTo: 150m
      throttled: 33%
      usage: 23m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:31Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-01T03:58:31Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-01T03:58:31Z"
    impact:
      queueSeconds: 0.2825
      type: QueuedWork
    lastSeen: "2027-01-01T04:00:01Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod knot-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"knot","resources":{"limits":{"cpu":"150m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 150m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 150m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 140m instead of 50m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 30m, because the container uses
        23m while it is throttled.
      suggestedValue: 30m
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-01T04:00:01.679505Z"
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
    detectedAt: "2027-01-01T04:02:19Z"
    evidence:
      actualCPUCores: 0.0973
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.087
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.9887
        periods: 1159
        readyCPUs: 1.99
        throttleRatio: 0.6615
        windowSeconds: 120
      qosClass: Burstable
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
        samples: 7681
      recommendedCPULimitCores: 1.9
      recommendedIsStep: true
      reportedCPUCores: 0.0994
      reportedPercent: 99.4
      reportedPercentOfLimit: 99.4
      requests:
        perSecond: 11.71
        slowestSeconds: 5.4348
        slowestThrottledSeconds: 4.4955
      saturated: true
      throttleDelayLowerBoundSeconds: 0.0932
      throttlePercentage: 96.49
      throttledIdlePercent: 44.42
      throttledRequestSeconds: 2.555
      throttledRequestsPercent: 97.48
      throttledSeconds: 94.858516
      whatIf:
      - high: 1
        limitCores: 0.05
        low: 0.9677
        throttleRatio: 1
    insights:
    - The CPU limit delayed 97.5% of requests, by 2555 ms on average
    - 'CPU throttling detected: 96.5% throttled'
    - Application experiencing severe resource starvation
    - Threads were throttled for 94.9 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 56% of the throttled time
    nodeName: node
    podName: php-5d8f7c9b6d-x7k2p
    podUID: c62e7526-a650-4c79-8fd0-0cf1db03378b
    severity: critical
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/php
  status:
    columns:
      impact: latency +4.5s, saturated
      limit: 100m
      setTo: 1500m
      throttled: 96%
      usage: 97m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:20Z"
      message: reported by at least one source and not resolved
      observedGeneration: 8
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-01T03:58:20Z"
      message: the recommendations match the current spec
      observedGeneration: 8
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-01T03:58:20Z"
    impact:
      delaySeconds: 4.4955
      saturated: true
      type: DelayedRequests
    lastSeen: "2027-01-01T04:02:19Z"
    observedGeneration: 8
    occurrences: 8
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod php-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"php","resources":{"limits":{"cpu":"1500m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1500m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      reason: This limit applies to all replicas of deployment/php. It is based on
        the replica that needs the most. The request stays, so no more CPU is reserved.
      suggestedValue: 1500m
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
      observedAt: "2027-01-01T04:02:19.877449Z"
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
    detectedAt: "2027-01-01T04:02:33Z"
    evidence:
      actualCPUCores: 0.0866
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.085
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.8874
        periods: 1136
        readyCPUs: 1.97
        throttleRatio: 0.2267
        windowSeconds: 120.2
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: prometheus
          percent: 100
          threads: 5
        samples: 1803
      recommendedCPULimitCores: 0.85
      reportedCPUCores: 0.0806
      reportedPercent: 40.3
      reportedPercentOfLimit: 40.3
      requests:
        perSecond: 12.77
        slowestSeconds: 0.5321
        slowestThrottledSeconds: 0.4004
      throttleDelayLowerBoundSeconds: 0.0586
      throttlePercentage: 23.24
      throttledIdlePercent: 41.92
      throttledRequestSeconds: 0.0941
      throttledRequestsPercent: 23.96
      throttledSeconds: 11.207132
      whatIf:
      - high: 0.1574
        limitCores: 0.3
        low: 0.0044
        throttleRatio: 0.072
      - high: 0.1022
        limitCores: 0.4
        low: 0
        throttleRatio: 0.0384
      - high: 0.0467
        limitCores: 0.85
        low: 0
        throttleRatio: 0.0008
    insights:
    - The CPU limit delayed 24.0% of requests, by 94 ms on average
    - 'CPU throttling detected: 23.2% throttled'
    - Metrics show 40% usage, kernel shows 23% throttled
    - Threads were throttled for 11.2 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 58% of the throttled time
    nodeName: node
    podName: prometheus-5d8f7c9b6d-x7k2p
    podUID: 8464ad0a-155b-4661-9ec7-d7367b338827
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/prometheus
  status:
    columns:
      impact: latency +400ms
      limit: 200m
      setTo: 850m
      throttled: 23%
      usage: 87m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:33Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-01T03:58:33Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-01T03:58:33Z"
    impact:
      delaySeconds: 0.4004
      type: DelayedRequests
    lastSeen: "2027-01-01T04:02:33Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod prometheus-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"prometheus","resources":{"limits":{"cpu":"850m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 850m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0.0008
        beforeRatio: 0.2267
        high: 0.0467
        low: 0
      reason: The container is throttled in 22.7% of 1136 periods at 200m. At 850m,
        the prediction is 0.1% (likely 0.0% to 4.7%). The request stays, so no more
        CPU is reserved.
      suggestedValue: 850m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-01T04:02:33.895022Z"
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
    detectedAt: "2027-01-01T04:01:22Z"
    evidence:
      actualCPUCores: 0.0472
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.087
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.3716
        periods: 1174
        readyCPUs: 1
        throttleRatio: 0.1491
        windowSeconds: 120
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
        samples: 1391
      recommendedCPULimitCores: 0.35
      recommendedIsStep: true
      reportedCPUCores: 0.0522
      reportedPercent: 52.2
      reportedPercentOfLimit: 52.2
      requests:
        perSecond: 11.91
        slowestSeconds: 0.4361
        slowestThrottledSeconds: 0.3583
      throttleDelayLowerBoundSeconds: 0.0625
      throttlePercentage: 23.98
      throttledIdlePercent: 46.08
      throttledRequestSeconds: 0.1171
      throttledRequestsPercent: 23.76
      throttledSeconds: 7.988528
      whatIf:
      - high: 0.1313
        limitCores: 0.15
        low: 0
        throttleRatio: 0.0486
      - high: 0.0807
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0198
    insights:
    - The CPU limit delayed 23.8% of requests, by 117 ms on average
    - 'CPU throttling detected: 24.0% throttled'
    - Metrics show 52% usage, kernel shows 24% throttled
    - Threads were throttled for 8.0 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 54% of the throttled time
    nodeName: node
    podName: puma-5d8f7c9b6d-x7k2p
    podUID: f2e56d92-aef0-42ab-a6af-03fa1e617be8
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/puma
  status:
    columns:
      impact: latency +358ms
      limit: 100m
      setTo: 350m
      throttled: 24%
      usage: 47m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:32Z"
      message: reported by at least one source and not resolved
      observedGeneration: 3
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-01T03:58:32Z"
      message: the recommendations match the current spec
      observedGeneration: 3
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-01T03:58:32Z"
    impact:
      delaySeconds: 0.3583
      type: DelayedRequests
    lastSeen: "2027-01-01T04:01:22Z"
    observedGeneration: 3
    occurrences: 3
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod puma-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"puma","resources":{"limits":{"cpu":"350m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 350m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 350m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 50m, because the container uses
        47m while it is throttled.
      suggestedValue: 50m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-01T04:01:22.791303Z"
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
    detectedAt: "2027-01-01T04:02:03Z"
    evidence:
      actualCPUCores: 0.121
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.099
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.9585
        periods: 1088
        readyCPUs: 1.85
        throttleRatio: 0.4253
        windowSeconds: 120
      qosClass: Burstable
      queueSeconds: 0.7441
      quotaUse:
        groups:
        - kind: threads
          name: processor
          percent: 100
          threads: 5
        samples: 4567
      recommendedCPULimitCores: 0.85
      recommendedIsStep: true
      reportedCPUCores: 0.1243
      reportedPercent: 82.87
      reportedPercentOfLimit: 82.87
      throttlePercentage: 75.13
      throttledIdlePercent: 48.98
      throttledSeconds: 29.975691
      whatIf:
      - high: 0.2745
        limitCores: 0.225
        low: 0.0263
        throttleRatio: 0.1293
      - high: 0.1542
        limitCores: 0.3
        low: 0
        throttleRatio: 0.0552
    insights:
    - 'CPU throttling detected: 75.1% throttled'
    - Threads were throttled for 30.0 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 51% of the throttled time
    nodeName: node
    podName: sidekiq-5d8f7c9b6d-x7k2p
    podUID: 4f52ae57-13af-46ca-8633-fbaa34bf5724
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/sidekiq
  status:
    columns:
      impact: queued ~700ms
      limit: 150m
      setTo: 700m
      throttled: 75%
      usage: 121m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:30Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-01T03:58:30Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-01T03:58:30Z"
    impact:
      queueSeconds: 0.7441
      type: QueuedWork
    lastSeen: "2027-01-01T04:02:03Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod sidekiq-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"sidekiq","resources":{"limits":{"cpu":"700m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 700m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      reason: This limit applies to all replicas of deployment/sidekiq. It is based
        on the replica that needs the most. The request stays, so no more CPU is reserved.
      suggestedValue: 700m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 150m, because the container uses
        121m while it is throttled.
      suggestedValue: 150m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-01T04:02:03.857367Z"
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
    detectedAt: "2027-01-01T03:59:41Z"
    evidence:
      actualCPUCores: 0.0619
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.079
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.8381
        periods: 591
        readyCPUs: 1.89
        throttleRatio: 0.11
        windowSeconds: 59.1
      qosClass: Burstable
      quotaUse:
        gcPercent: 1
        groups:
        - kind: threads
          name: http-nio-*.*.
          percent: 70
          threads: 12
        - kind: jvm_compiler
          percent: 28
          threads: 2
        - kind: jvm_gc
          percent: 2
          threads: 1
        samples: 440
      recommendedCPULimitCores: 0.65
      reportedCPUCores: 0.0629
      reportedPercent: 41.93
      reportedPercentOfLimit: 41.93
      requests:
        perSecond: 34.6
        slowestSeconds: 0.1424
        slowestThrottledSeconds: 0.1252
      throttleDelayLowerBoundSeconds: 0.0512
      throttlePercentage: 8.33
      throttledIdlePercent: 56.3
      throttledRequestSeconds: 0.0341
      throttledRequestsPercent: 5.55
      throttledSeconds: 3.069451
      whatIf:
      - high: 0.0984
        limitCores: 0.225
        low: 0
        throttleRatio: 0.0338
      - high: 0.0734
        limitCores: 0.3
        low: 0
        throttleRatio: 0.0167
      - high: 0.0404
        limitCores: 0.65
        low: 0
        throttleRatio: 0.0017
    insights:
    - The CPU limit delayed 5.5% of requests, by 34 ms on average
    - 'CPU throttling detected: 8.3% throttled'
    - Metrics show 42% usage, kernel shows 8% throttled
    - Threads were throttled for 3.1 s in 60 s, summed over CPUs
    - The CPU was idle for 56% of the throttled time
    nodeName: node
    podName: tomcat-5d8f7c9b6d-x7k2p
    podUID: 4891b367-5072-44bf-8d77-7ba4966b4502
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/tomcat
  status:
    columns:
      impact: latency +125ms
      limit: 150m
      setTo: 650m
      throttled: 8%
      usage: 62m
    conditions:
    - lastTransitionTime: "2027-01-01T03:58:41Z"
      message: reported by at least one source and not resolved
      observedGeneration: 3
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-01T03:58:41Z"
      message: the recommendations match the current spec
      observedGeneration: 3
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-01T03:58:41Z"
    impact:
      delaySeconds: 0.1252
      type: DelayedRequests
    lastSeen: "2027-01-01T03:59:41Z"
    observedGeneration: 3
    occurrences: 3
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod tomcat-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"tomcat","resources":{"limits":{"cpu":"650m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 650m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0.0017
        beforeRatio: 0.11
        high: 0.0404
        low: 0
      reason: The container is throttled in 11.0% of 591 periods at 150m. At 650m,
        the prediction is 0.2% (likely 0.0% to 4.0%). The request stays, so no more
        CPU is reserved.
      suggestedValue: 650m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 838m instead of 150m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-01T03:59:41.649492Z"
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
    detectedAt: "2027-01-01T03:58:31Z"
    evidence:
      actualCPUCores: 0.02
      cpuLimitCores: 0.02
      cpuRequestCores: 0.01
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.084
      prediction:
        nextCPULimitCores: 1.1
        outcome: saturated
        peakCores: 1
        periods: 600
        readyCPUs: 1.18
        throttleRatio: 1
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: xz
          percent: 100
          threads: 1
        samples: 574
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0202
      reportedPercent: 101
      reportedPercentOfLimit: 101
      throttlePercentage: 100
      throttledIdlePercent: 58.71
      throttledSeconds: 58.391399
      whatIf:
      - high: 0.0345
        limitCores: 1.1
        low: 0
        throttleRatio: 0
    insights:
    - 'CPU throttling detected: 100.0% throttled'
    - Application experiencing severe resource starvation
    - Threads were throttled for 58.4 s in 60 s, summed over CPUs
    - The CPU was idle for 59% of the throttled time
    nodeName: node
    podName: xz-x7k2p
    podUID: d0b66fb4-c87a-49ba-8c1f-40b503aa3009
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
    - lastTransitionTime: "2027-01-01T03:57:31Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-01T03:57:31Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-01T03:57:31Z"
    impact:
      type: SlowerBatch
    lastSeen: "2027-01-01T03:58:31Z"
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
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 1100m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 20m, because the container uses
        20m while it is throttled.
      suggestedValue: 20m
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-01T03:58:31.549926Z"
kind: List
metadata:
  resourceVersion: ""
