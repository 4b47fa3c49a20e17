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
    detectedAt: "2026-12-31T18:29:54Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0011
      curve:
      - limitCores: 1.1
        throttlePercentage: 1
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitSource: replicas
      nextCPULimitCores: 1.1
      nodeCPUs: 2
      periodSeconds: 276
      readyCPUs: 0.6846
      replicas: 1
      throttlePercentage: 35.7458
      worstPod: node-exporter-x7k2p
      worstThrottlePercentage: 35.7458
    finding: LimitUntold
    insights:
    - Throttled in 35.7% of periods in the last 5 minutes at a CPU limit of 100m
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
      throttled: 36%
      usage: 1m
    conditions:
    - lastTransitionTime: "2026-12-31T18:29:55Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 1
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:29:55Z"
    impact:
      type: NoMeasuredHarm
    lastSeen: "2026-12-31T18:29:55Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0011
        curve:
        - limitCores: 1.1
          throttlePercentage: 1
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitSource: replicas
        nextCPULimitCores: 1.1
        nodeCPUs: 2
        periodSeconds: 276
        readyCPUs: 0.6846
        replicas: 1
        throttlePercentage: 35.7458
        worstPod: node-exporter-x7k2p
        worstThrottlePercentage: 35.7458
      finding: LimitUntold
      observedAt: "2026-12-31T18:29:55Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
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
                  cpu: 1100m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: prometheus-node
        percent: 100
        threads: 4
      samples: 101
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
        beforeRatio: 0.35745800000000005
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
      cpuUsageCores: 0.0011
      impact:
        type: NoMeasuredHarm
      limitCores: 0.1
      periodSeconds: 276
      pod: node-exporter-x7k2p
      replicas: 1
      throttlePercentage: 35.7458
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
    detectedAt: "2026-12-31T18:25:56Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.3072
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      cpuUsageCores: 0.0987
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 276
      readyCPUs: 1.0542
      replicas: 1
      requests:
        perSecond: 5.9889
        slowestSeconds: 0.3915
        slowestThrottledSeconds: 0.3042
      throttleDelayLowerBoundSeconds: 0.0641
      throttlePercentage: 25.7625
      worstPod: django-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 25.7625
    finding: LimitTooLow
    insights:
    - Throttled in 25.8% of periods in the last 5 minutes at a CPU limit of 250m
    - The CPU limit delays the slowest 1% of requests by 307 ms
    severity: warning
    workloadKind: Deployment
    workloadName: django
  status:
    columns:
      impact: latency +307ms
      limit: 250m
      setTo: 1100m
      throttled: 26%
      usage: 99m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:25:56Z"
    impact:
      delaySeconds: 0.3072
      type: DelayedRequests
    lastSeen: "2026-12-31T18:29:55Z"
    limitCores: 0.25
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.3072
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuRequestCores: 0.125
        cpuUsageCores: 0.0987
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 276
        readyCPUs: 1.0542
        replicas: 1
        requests:
          perSecond: 5.9889
          slowestSeconds: 0.3915
          slowestThrottledSeconds: 0.3042
        throttleDelayLowerBoundSeconds: 0.0641
        throttlePercentage: 25.7625
        worstPod: django-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 25.7625
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:55Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuUsageCores: 0.0945
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.078
        readyCPUs: 1.98
        requests:
          perSecond: 6.01
          slowestSeconds: 0.3481
          slowestThrottledSeconds: 0.259
        throttleDelayLowerBoundSeconds: 0.064
        throttlePercentage: 21.05
        worstPod: django-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T18:30:07Z"
      since: "2026-12-31T18:25:56Z"
      source: Pods
    observedGeneration: 3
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
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.1049
      impact:
        delaySeconds: 0.4403
        lastSeen: "2026-12-31T18:26:56Z"
        type: DelayedRequests
      limitCores: 0.25
      neededCPULimitCores: 1.1
      pod: django-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 6.12
      slowestRequestsSeconds: 0.5261
      throttlePercentage: 29.24
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: python3
        percent: 100
        threads: 4
      samples: 515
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
        beforeRatio: 0.257625
      reason: This limit is expected to be enough for the load so far, with at most
        1% of CPU periods throttled.
      suggestedValue: 1100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.125
    templateLimitCores: 0.25
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0987
      impact:
        delaySeconds: 0.3072
        type: DelayedRequests
      limitCores: 0.25
      neededCPULimitCores: 1.1
      periodSeconds: 276
      pod: django-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 5.9889
      slowestRequestsSeconds: 0.3915
      throttlePercentage: 25.7625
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
    detectedAt: "2026-12-31T18:25:56Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.0697
        lowerBound: true
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.043
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.35
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 276
      queueSeconds: 0.1312
      readyCPUs: 0.9221
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 59.526
      throttleDelayLowerBoundSeconds: 0.0697
      throttlePercentage: 12.1245
      worstPod: etcd-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 12.1245
    finding: LimitTooLow
    insights:
    - Throttled in 12.1% of periods in the last 5 minutes at a CPU limit of 100m
    - The slowest 1% of requests lost at least 70 ms. Work queued behind the CPU limit
      for about 100 ms, including any background work
    severity: warning
    workloadKind: Deployment
    workloadName: etcd
  status:
    columns:
      impact: delayed, queued ~100ms
      limit: 100m
      setTo: 350m
      throttled: 12%
      usage: 43m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:25:56Z"
    impact:
      delaySeconds: 0.0697
      lowerBound: true
      queueSeconds: 0.1312
      type: DelayedRequests
    lastSeen: "2026-12-31T18:29:54Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.0697
          lowerBound: true
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.043
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.35
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 276
        queueSeconds: 0.1312
        readyCPUs: 0.9221
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 59.526
        throttleDelayLowerBoundSeconds: 0.0697
        throttlePercentage: 12.1245
        worstPod: etcd-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 12.1245
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:54Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.044
        neededCPULimitCores: 0.35
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.084
        queueSeconds: 0.1079
        readyCPUs: 1.97
        recommendedIsStep: true
        requests:
          perSecond: 58.42
        throttleDelayLowerBoundSeconds: 0.0616
        throttlePercentage: 12.81
        worstPod: etcd-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T18:25:56Z"
      since: "2026-12-31T18:25:56Z"
      source: Pods
    observedGeneration: 2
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
                  cpu: 350m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: etcd
        percent: 100
        threads: 5
      samples: 315
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/etcd -n default -c etcd --limits=cpu=350m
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
      cpuUsageCores: 0.043
      impact:
        delaySeconds: 0.0697
        lowerBound: true
        queueSeconds: 0.1312
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.35
      periodSeconds: 276
      pod: etcd-5d8f7c9b6d-x7k2p
      queueSeconds: 0.1312
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 59.526
      throttlePercentage: 12.1245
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
    detectedAt: "2026-12-31T18:29:54Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0457
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.3
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 276
      readyCPUs: 0.4741
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 12.1148
      throttlePercentage: 8.744
      worstPod: gateway-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 8.744
    finding: LimitTooLow
    insights:
    - Throttled in 8.7% of periods in the last 5 minutes at a CPU limit of 100m
    severity: warning
    workloadKind: Deployment
    workloadName: gateway
  status:
    columns:
      impact: none measured
      limit: 100m
      setTo: 300m
      throttled: 9%
      usage: 46m
    conditions:
    - lastTransitionTime: "2026-12-31T18:29:55Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 1
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:29:55Z"
    impact:
      type: NoMeasuredHarm
    lastSeen: "2026-12-31T18:29:55Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0457
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.3
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 276
        readyCPUs: 0.4741
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 12.1148
        throttlePercentage: 8.744
        worstPod: gateway-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 8.744
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:55Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
      source: Prometheus
    observedGeneration: 1
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: gateway
        namespace: default
      spec:
        template:
          spec:
            containers:
            - name: gateway
              resources:
                limits:
                  cpu: 300m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: node
        percent: 100
        threads: 5
      samples: 860
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/gateway -n default -c gateway --limits=cpu=300m
      confidence: medium
      effect: Only the CPU limit changes, to 300m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 300m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0457
      impact:
        type: NoMeasuredHarm
      limitCores: 0.1
      periodSeconds: 276
      pod: gateway-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 12.1148
      throttlePercentage: 8.744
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
    detectedAt: "2026-12-31T18:25:55Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.1797
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0628
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.4
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 276
      readyCPUs: 0.5998
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 26.5111
        slowestSeconds: 0.1798
        slowestThrottledSeconds: 0.1747
      throttleDelayLowerBoundSeconds: 0.0554
      throttlePercentage: 23.3166
      worstPod: haproxy-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 23.3166
    finding: LimitTooLow
    insights:
    - Throttled in 23.3% of periods in the last 5 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 180 ms
    severity: warning
    workloadKind: Deployment
    workloadName: haproxy
  status:
    columns:
      impact: latency +180ms
      limit: 100m
      setTo: 400m
      throttled: 23%
      usage: 63m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:55Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:25:55Z"
    impact:
      delaySeconds: 0.1797
      type: DelayedRequests
    lastSeen: "2026-12-31T18:29:55Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.1797
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0628
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.4
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 276
        readyCPUs: 0.5998
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 26.5111
          slowestSeconds: 0.1798
          slowestThrottledSeconds: 0.1747
        throttleDelayLowerBoundSeconds: 0.0554
        throttlePercentage: 23.3166
        worstPod: haproxy-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 23.3166
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:55Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0639
        neededCPULimitCores: 0.4
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.091
        readyCPUs: 1.93
        recommendedIsStep: true
        requests:
          perSecond: 27.25
          slowestSeconds: 0.1401
          slowestThrottledSeconds: 0.1346
        throttleDelayLowerBoundSeconds: 0.0591
        throttlePercentage: 26.21
        worstPod: haproxy-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T18:26:26Z"
      since: "2026-12-31T18:25:55Z"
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
                  cpu: 400m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0671
      impact:
        delaySeconds: 0.0885
        lastSeen: "2026-12-31T18:26:26Z"
        queueSeconds: 0.2046
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.4
      pod: haproxy-5d8f7c9b6d-x7k2p
      queueSeconds: 0.2046
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 27.56
      slowestRequestsSeconds: 0.0914
      throttlePercentage: 31.49
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: haproxy
        percent: 100
        threads: 2
      samples: 680
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/haproxy -n default -c haproxy --limits=cpu=400m
      confidence: medium
      effect: Only the CPU limit changes, to 400m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 400m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0628
      impact:
        delaySeconds: 0.1797
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.4
      periodSeconds: 276
      pod: haproxy-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 26.5111
      slowestRequestsSeconds: 0.1798
      throttlePercentage: 23.3166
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
    detectedAt: "2026-12-31T18:25:56Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      cpuUsageCores: 0.0233
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.2
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 276
      queueSeconds: 0.2661
      readyCPUs: 0.5688
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 31.6513
      worstPod: knot-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 31.6513
    finding: LimitTooLow
    insights:
    - Throttled in 31.7% of periods in the last 5 minutes at a CPU limit of 50m
    - Work queued behind the CPU limit for about 300 ms, including any background
      work
    severity: warning
    workloadKind: Deployment
    workloadName: knot
  status:
    columns:
      impact: queued ~300ms
      limit: 50m
      setTo: 200m
      throttled: 32%
      usage: 23m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:25:56Z"
    impact:
      queueSeconds: 0.2661
      type: QueuedWork
    lastSeen: "2026-12-31T18:29:55Z"
    limitCores: 0.05
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.05
        cpuRequestCores: 0.025
        cpuUsageCores: 0.0233
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.2
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 276
        queueSeconds: 0.2661
        readyCPUs: 0.5688
        recommendedIsStep: true
        replicas: 1
        throttlePercentage: 31.6513
        worstPod: knot-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 31.6513
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:55Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.05
        cpuUsageCores: 0.0244
        neededCPULimitCores: 0.2
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.084
        queueSeconds: 0.2809
        readyCPUs: 1.9
        recommendedIsStep: true
        throttlePercentage: 34.26
        worstPod: knot-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T18:25:56Z"
      since: "2026-12-31T18:25:56Z"
      source: Pods
    observedGeneration: 2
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
                  cpu: 200m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0244
      impact:
        lastSeen: "2026-12-31T18:29:55Z"
        queueSeconds: 0.2809
        type: QueuedWork
      limitCores: 0.05
      neededCPULimitCores: 0.2
      pod: knot-5d8f7c9b6d-x7k2p
      queueSeconds: 0.2809
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 34.26
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: knotd
        percent: 100
        threads: 3
      samples: 459
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/knot -n default -c knot --limits=cpu=200m
      confidence: medium
      effect: Only the CPU limit changes, to 200m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 200m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.025
    templateLimitCores: 0.05
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0233
      impact:
        queueSeconds: 0.2661
        type: QueuedWork
      limitCores: 0.05
      neededCPULimitCores: 0.2
      periodSeconds: 276
      pod: knot-5d8f7c9b6d-x7k2p
      queueSeconds: 0.2661
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 31.6513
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
    detectedAt: "2026-12-31T18:24:57Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 1.2562
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0697
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 276
      readyCPUs: 1.3129
      replicas: 1
      requests:
        perSecond: 9.0259
        slowestSeconds: 1.3516
        slowestThrottledSeconds: 1.2523
      throttleDelayLowerBoundSeconds: 0.0916
      throttlePercentage: 57.1305
      worstPod: php-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 57.1305
    finding: LimitTooLow
    insights:
    - Throttled in 57.1% of periods in the last 5 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 1.3 s
    severity: warning
    workloadKind: Deployment
    workloadName: php
  status:
    columns:
      impact: latency +1.3s
      limit: 100m
      setTo: 1100m
      throttled: 57%
      usage: 70m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:55Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:25:55Z"
    impact:
      delaySeconds: 1.2562
      type: DelayedRequests
    lastSeen: "2026-12-31T18:29:55Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 1.2562
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0697
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 276
        readyCPUs: 1.3129
        replicas: 1
        requests:
          perSecond: 9.0259
          slowestSeconds: 1.3516
          slowestThrottledSeconds: 1.2523
        throttleDelayLowerBoundSeconds: 0.0916
        throttlePercentage: 57.1305
        worstPod: php-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 57.1305
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:55Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0721
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.112
        readyCPUs: 1.99
        requests:
          perSecond: 9.13
          slowestSeconds: 1.3529
          slowestThrottledSeconds: 1.2583
        throttleDelayLowerBoundSeconds: 0.091
        throttlePercentage: 60.96
        worstPod: php-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T18:27:54Z"
      since: "2026-12-31T18:24:57Z"
      source: Pods
    observedGeneration: 3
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
                  cpu: 1100m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0721
      impact:
        delaySeconds: 1.2583
        lastSeen: "2026-12-31T18:29:55Z"
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 1.1
      pod: php-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 9.13
      slowestRequestsSeconds: 1.3529
      throttlePercentage: 60.96
    phase: Active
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
      samples: 1287
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/php -n default -c php --limits=cpu=1100m
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.571305
      reason: This limit is expected to be enough for the load so far, with at most
        1% of CPU periods throttled.
      suggestedValue: 1100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0697
      impact:
        delaySeconds: 1.2562
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 1.1
      periodSeconds: 276
      pod: php-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 9.0259
      slowestRequestsSeconds: 1.3516
      throttlePercentage: 57.1305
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
    detectedAt: "2026-12-31T18:25:58Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.3643
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      cpuUsageCores: 0.073
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.3
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 276
      readyCPUs: 1.0865
      replicas: 1
      requests:
        perSecond: 11.7482
        slowestSeconds: 0.4695
        slowestThrottledSeconds: 0.36
      throttleDelayLowerBoundSeconds: 0.0559
      throttlePercentage: 16.8965
      worstPod: prometheus-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 16.8965
    finding: LimitTooLow
    insights:
    - Throttled in 16.9% of periods in the last 5 minutes at a CPU limit of 200m
    - The CPU limit delays the slowest 1% of requests by 364 ms
    severity: warning
    workloadKind: Deployment
    workloadName: prometheus
  status:
    columns:
      impact: latency +364ms
      limit: 200m
      setTo: 1300m
      throttled: 17%
      usage: 73m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:58Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:25:58Z"
    impact:
      delaySeconds: 0.3643
      type: DelayedRequests
    lastSeen: "2026-12-31T18:29:55Z"
    limitCores: 0.2
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.3643
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuRequestCores: 0.1
        cpuUsageCores: 0.073
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.3
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 276
        readyCPUs: 1.0865
        replicas: 1
        requests:
          perSecond: 11.7482
          slowestSeconds: 0.4695
          slowestThrottledSeconds: 0.36
        throttleDelayLowerBoundSeconds: 0.0559
        throttlePercentage: 16.8965
        worstPod: prometheus-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 16.8965
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:55Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuUsageCores: 0.0729
        neededCPULimitCores: 1.3
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.082
        readyCPUs: 1.97
        requests:
          perSecond: 11.71
          slowestSeconds: 0.4688
          slowestThrottledSeconds: 0.3595
        throttleDelayLowerBoundSeconds: 0.0559
        throttlePercentage: 16.52
        worstPod: prometheus-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:56Z"
      since: "2026-12-31T18:25:58Z"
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
                  cpu: 1300m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0749
      impact:
        delaySeconds: 0.3657
        lastSeen: "2026-12-31T18:27:59Z"
        type: DelayedRequests
      limitCores: 0.2
      neededCPULimitCores: 1.3
      pod: prometheus-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 11.37
      slowestRequestsSeconds: 0.4834
      throttlePercentage: 19.74
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: prometheus
        percent: 100
        threads: 5
      samples: 416
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/prometheus -n default -c prometheus
        --limits=cpu=1300m
      confidence: medium
      effect: Only the CPU limit changes, to 1300m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.168965
      reason: This limit is expected to be enough for the load so far, with at most
        1% of CPU periods throttled.
      suggestedValue: 1300m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.1
    templateLimitCores: 0.2
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.073
      impact:
        delaySeconds: 0.3643
        type: DelayedRequests
      limitCores: 0.2
      neededCPULimitCores: 1.3
      periodSeconds: 276
      pod: prometheus-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 11.7482
      slowestRequestsSeconds: 0.4695
      throttlePercentage: 16.8965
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
    detectedAt: "2026-12-31T18:25:56Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.3602
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0407
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.55
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 276
      readyCPUs: 0.7059
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 9.863
        slowestSeconds: 0.4364
        slowestThrottledSeconds: 0.365
      throttleDelayLowerBoundSeconds: 0.0624
      throttlePercentage: 20.0524
      worstPod: puma-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 20.0524
    finding: LimitTooLow
    insights:
    - Throttled in 20.1% of periods in the last 5 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 365 ms
    severity: warning
    workloadKind: Deployment
    workloadName: puma
  status:
    columns:
      impact: latency +365ms
      limit: 100m
      setTo: 550m
      throttled: 20%
      usage: 41m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 4
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:25:56Z"
    impact:
      delaySeconds: 0.365
      type: DelayedRequests
    lastSeen: "2026-12-31T18:29:55Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.3602
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0407
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.55
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 276
        readyCPUs: 0.7059
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 9.863
          slowestSeconds: 0.4364
          slowestThrottledSeconds: 0.365
        throttleDelayLowerBoundSeconds: 0.0624
        throttlePercentage: 20.0524
        worstPod: puma-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 20.0524
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:55Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0423
        neededCPULimitCores: 0.55
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.073
        readyCPUs: 1
        recommendedIsStep: true
        requests:
          perSecond: 9.75
          slowestSeconds: 0.4434
          slowestThrottledSeconds: 0.3715
        throttleDelayLowerBoundSeconds: 0.0624
        throttlePercentage: 21.32
        worstPod: puma-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:07Z"
      since: "2026-12-31T18:25:56Z"
      source: Pods
    observedGeneration: 4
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
                  cpu: 550m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0417
      impact:
        delaySeconds: 0.7113
        lastSeen: "2026-12-31T18:26:47Z"
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.55
      pod: puma-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 9.25
      slowestRequestsSeconds: 0.8486
      throttlePercentage: 22.28
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: puma srv tp *
        percent: 97
        threads: 5
      - kind: threads
        name: puma reactor
        percent: 2
        threads: 1
      samples: 444
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/puma -n default -c puma --limits=cpu=550m
      confidence: medium
      effect: Only the CPU limit changes, to 550m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 550m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0407
      impact:
        delaySeconds: 0.365
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.55
      periodSeconds: 276
      pod: puma-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 9.863
      slowestRequestsSeconds: 0.4364
      throttlePercentage: 20.0524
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
    detectedAt: "2026-12-31T18:25:14Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0881
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 276
      queueSeconds: 0.5719
      readyCPUs: 0.8369
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 47.1829
      worstPod: sidekiq-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 47.1829
    finding: LimitTooLow
    insights:
    - Throttled in 47.2% of periods in the last 5 minutes at a CPU limit of 150m
    - Work queued behind the CPU limit for about 600 ms, including any background
      work
    severity: warning
    workloadKind: Deployment
    workloadName: sidekiq
  status:
    columns:
      impact: queued ~600ms
      limit: 150m
      setTo: 1100m
      throttled: 47%
      usage: 88m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 4
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:25:56Z"
    impact:
      queueSeconds: 0.5719
      type: QueuedWork
    lastSeen: "2026-12-31T18:29:55Z"
    limitCores: 0.15
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuRequestCores: 0.075
        cpuUsageCores: 0.0881
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 276
        queueSeconds: 0.5719
        readyCPUs: 0.8369
        recommendedIsStep: true
        replicas: 1
        throttlePercentage: 47.1829
        worstPod: sidekiq-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 47.1829
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:55Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.0934
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.108
        queueSeconds: 0.5719
        readyCPUs: 1.18
        throttlePercentage: 52.14
        worstPod: sidekiq-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:55Z"
      since: "2026-12-31T18:25:14Z"
      source: Pods
    observedGeneration: 4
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
                  cpu: 1100m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: processor
        percent: 100
        threads: 5
      samples: 1187
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/sidekiq -n default -c sidekiq --limits=cpu=1100m
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 1100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0881
      impact:
        queueSeconds: 0.5719
        type: QueuedWork
      limitCores: 0.15
      neededCPULimitCores: 1.1
      periodSeconds: 276
      pod: sidekiq-5d8f7c9b6d-x7k2p
      queueSeconds: 0.5719
      replicas: 1
      throttlePercentage: 47.1829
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
    detectedAt: "2026-12-31T18:25:57Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.1597
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0669
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.75
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 276
      readyCPUs: 0.8837
      recommendedIsStep: true
      replicas: 1
      requests:
        perSecond: 30.4852
        slowestSeconds: 0.1804
        slowestThrottledSeconds: 0.1556
      throttleDelayLowerBoundSeconds: 0.0617
      throttlePercentage: 11.4398
      worstPod: tomcat-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 11.4398
    finding: LimitTooLow
    insights:
    - Throttled in 11.4% of periods in the last 5 minutes at a CPU limit of 150m
    - The CPU limit delays the slowest 1% of requests by 160 ms
    severity: warning
    workloadKind: Deployment
    workloadName: tomcat
  status:
    columns:
      impact: latency +160ms
      limit: 150m
      setTo: 750m
      throttled: 11%
      usage: 67m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:57Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 7
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:25:57Z"
    impact:
      delaySeconds: 0.1597
      type: DelayedRequests
    lastSeen: "2026-12-31T18:29:55Z"
    limitCores: 0.15
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.1597
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuRequestCores: 0.075
        cpuUsageCores: 0.0669
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.75
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 276
        readyCPUs: 0.8837
        recommendedIsStep: true
        replicas: 1
        requests:
          perSecond: 30.4852
          slowestSeconds: 0.1804
          slowestThrottledSeconds: 0.1556
        throttleDelayLowerBoundSeconds: 0.0617
        throttlePercentage: 11.4398
        worstPod: tomcat-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 11.4398
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:55Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.0651
        neededCPULimitCores: 0.75
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.074
        readyCPUs: 1.94
        requests:
          perSecond: 30.62
          slowestSeconds: 0.2107
          slowestThrottledSeconds: 0.183
        throttleDelayLowerBoundSeconds: 0.0602
        throttlePercentage: 11.71
        worstPod: tomcat-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2026-12-31T18:29:38Z"
      since: "2026-12-31T18:25:57Z"
      source: Pods
    observedGeneration: 7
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
                  cpu: 750m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0755
      impact:
        delaySeconds: 0.2031
        lastSeen: "2026-12-31T18:26:49Z"
        queueSeconds: 0.701
        type: DelayedRequests
      limitCores: 0.15
      neededCPULimitCores: 0.75
      pod: tomcat-5d8f7c9b6d-x7k2p
      queueSeconds: 0.701
      replicas: 1
      requestsPerSecond: 30.66
      slowestRequestsSeconds: 0.2362
      throttlePercentage: 16.83
    phase: Active
    quotaUse:
      gcPercent: 1
      groups:
      - kind: threads
        name: http-nio-*.*.
        percent: 75
        threads: 12
      - kind: jvm_compiler
        percent: 24
        threads: 2
      - kind: jvm_gc
        percent: 1
        threads: 1
      samples: 517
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
      cpuUsageCores: 0.0669
      impact:
        delaySeconds: 0.1597
        type: DelayedRequests
      limitCores: 0.15
      neededCPULimitCores: 0.75
      periodSeconds: 276
      pod: tomcat-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 30.4852
      slowestRequestsSeconds: 0.1804
      throttlePercentage: 11.4398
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
    detectedAt: "2026-12-31T18:24:56Z"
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
      periodSeconds: 276
      readyCPUs: 0.9852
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
    - lastTransitionTime: "2026-12-31T18:29:54Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 1
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-31T18:29:54Z"
    impact:
      type: SlowerBatch
    lastSeen: "2026-12-31T18:29:54Z"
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
        periodSeconds: 276
        readyCPUs: 0.9852
        replicas: 1
        throttlePercentage: 100
        worstPod: xz-x7k2p
        worstThrottlePercentage: 100
      finding: LimitUntold
      observedAt: "2026-12-31T18:29:54Z"
      reporter: kernel-gossip-operator
      since: "2026-12-31T18:29:54Z"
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
        periodSeconds: 60.084
        readyCPUs: 1.06
        throttlePercentage: 100
        worstPod: xz-x7k2p
      finding: LimitUntold
      observedAt: "2026-12-31T18:29:54Z"
      since: "2026-12-31T18:24:56Z"
      source: Pods
    observedGeneration: 1
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: xz
        percent: 100
        threads: 1
      samples: 2848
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
      neededCPULimitCores: 1.1
      periodSeconds: 276
      pod: xz-x7k2p
      recommendedIsStep: true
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
    detectedAt: "2026-12-31T18:30:06Z"
    evidence:
      actualCPUCores: 0.0945
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.078
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.5447
        periods: 979
        readyCPUs: 1.98
        throttleRatio: 0.2572
        windowSeconds: 119.9
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: python3
          percent: 100
          threads: 4
        samples: 2272
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0945
      reportedPercent: 37.8
      reportedPercentOfLimit: 37.8
      requests:
        perSecond: 6.01
        slowestSeconds: 0.3481
        slowestThrottledSeconds: 0.259
      throttleDelayLowerBoundSeconds: 0.064
      throttlePercentage: 21.05
      throttledIdlePercent: 58.15
      throttledRequestSeconds: 0.0791
      throttledRequestsPercent: 27.82
      throttledSeconds: 7.047911
      whatIf:
      - high: 0.1994
        limitCores: 0.375
        low: 0.0107
        throttleRatio: 0.0889
      - high: 0.1194
        limitCores: 0.5
        low: 0
        throttleRatio: 0.0432
      - high: 0.0405
        limitCores: 1.1
        low: 0
        throttleRatio: 0.0011
    insights:
    - The CPU limit delayed 27.8% of requests, by 79 ms on average
    - 'CPU throttling detected: 21.1% throttled'
    - Metrics show 38% usage, kernel shows 21% throttled
    - Threads were throttled for 7.0 s in 60 s, summed over CPUs
    - The CPU was idle for 58% of the throttled time
    nodeName: node
    podName: django-5d8f7c9b6d-x7k2p
    podUID: 82ffe5ef-f505-4c52-b3f0-623ec330e71e
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/django
  status:
    columns:
      impact: latency +259ms
      limit: 250m
      setTo: 1100m
      throttled: 21%
      usage: 94m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: reported by at least one source and not resolved
      observedGeneration: 3
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: the recommendations match the current spec
      observedGeneration: 3
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-31T18:25:56Z"
    impact:
      delaySeconds: 0.259
      type: DelayedRequests
    lastSeen: "2026-12-31T18:30:06Z"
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
        afterRatio: 0.0011
        beforeRatio: 0.2572
        high: 0.0405
        low: 0
      reason: The container is throttled in 25.7% of 979 periods at 250m. At 1100m,
        the prediction is 0.1% (likely 0.0% to 4.0%).
      suggestedValue: 1100m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 1545m instead of 250m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T18:30:06.763260Z"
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
    detectedAt: "2026-12-31T18:26:56Z"
    evidence:
      actualCPUCores: 0.0399
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.083
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.281
        periods: 600
        readyCPUs: 1.97
        throttleRatio: 0.125
        windowSeconds: 60
      qosClass: Burstable
      queueSeconds: 0.1169
      quotaUse:
        groups:
        - kind: threads
          name: etcd
          percent: 100
          threads: 5
        samples: 567
      recommendedCPULimitCores: 0.35
      recommendedIsStep: true
      reportedCPUCores: 0.0357
      reportedPercent: 35.7
      reportedPercentOfLimit: 35.7
      requests:
        perSecond: 58.42
      requestsWithheld: multiplexed
      throttleDelayLowerBoundSeconds: 0.0669
      throttlePercentage: 10.02
      throttledIdlePercent: 56.44
      throttledSeconds: 4.201567
      whatIf:
      - high: 0.1313
        limitCores: 0.15
        low: 0
        throttleRatio: 0.0456
      - high: 0.0832
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0186
    insights:
    - 'CPU throttling detected: 10.0% throttled'
    - Metrics show 36% usage, kernel shows 10% throttled
    - Threads were throttled for 4.2 s in 60 s, summed over CPUs
    - The CPU limit delays the slowest 1% of incoming work by at least 66 ms
    - Request latency is not measured because more than 10% of requests overlap on
      their connection (HTTP/2, gRPC) or arrive slowly
    - The CPU was idle for 56% of the throttled time
    nodeName: node
    podName: etcd-5d8f7c9b6d-x7k2p
    podUID: 40f0a2e3-de1a-4698-a475-1130f446c4cb
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/etcd
  status:
    columns:
      impact: delayed, queued ~100ms
      limit: 100m
      setTo: 350m
      throttled: 10%
      usage: 40m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: reported by at least one source and not resolved
      observedGeneration: 2
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: the recommendations match the current spec
      observedGeneration: 2
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-31T18:25:56Z"
    impact:
      delaySeconds: 0.0669
      lowerBound: true
      queueSeconds: 0.1169
      type: DelayedRequests
    lastSeen: "2026-12-31T18:26:56Z"
    observedGeneration: 2
    occurrences: 2
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod etcd-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"etcd","resources":{"limits":{"cpu":"350m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 350m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 350m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 281m instead of 100m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T18:26:56.509755Z"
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
    detectedAt: "2026-12-31T18:27:36Z"
    evidence:
      actualCPUCores: 0.0619
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.08
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.6218
        periods: 592
        readyCPUs: 1.93
        throttleRatio: 0.3487
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: haproxy
          percent: 100
          threads: 2
        samples: 1380
      recommendedCPULimitCores: 0.4
      recommendedIsStep: true
      reportedCPUCores: 0.0675
      reportedPercent: 67.5
      reportedPercentOfLimit: 67.5
      requests:
        perSecond: 27.13
        slowestSeconds: 0.1582
        slowestThrottledSeconds: 0.1529
      throttleDelayLowerBoundSeconds: 0.055
      throttlePercentage: 20.57
      throttledIdlePercent: 58.96
      throttledRequestSeconds: 0.0427
      throttledRequestsPercent: 15.56
      throttledSeconds: 6.712149
      whatIf:
      - high: 1
        limitCores: 0.05
        low: 0.9655
        throttleRatio: 1
      - high: 0.1986
        limitCores: 0.15
        low: 0
        throttleRatio: 0.0676
      - high: 0.0995
        limitCores: 0.2
        low: 0
        throttleRatio: 0.019
    insights:
    - The CPU limit delayed 15.6% of requests, by 43 ms on average
    - 'CPU throttling detected: 20.6% throttled'
    - Metrics show 68% usage, kernel shows 21% throttled
    - Threads were throttled for 6.7 s in 60 s, summed over CPUs
    - The CPU was idle for 59% of the throttled time
    nodeName: node
    podName: haproxy-5d8f7c9b6d-x7k2p
    podUID: 8e1e0815-a4fb-444a-92f6-5ae864405062
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/haproxy
  status:
    columns:
      impact: latency +153ms
      limit: 100m
      setTo: 400m
      throttled: 21%
      usage: 62m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:55Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-31T18:25:55Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-31T18:25:55Z"
    impact:
      delaySeconds: 0.1529
      type: DelayedRequests
    lastSeen: "2026-12-31T18:27:36Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod haproxy-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"haproxy","resources":{"limits":{"cpu":"400m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 400m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 400m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 70m, because the container uses
        62m while it is throttled.
      suggestedValue: 70m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T18:27:36.567086Z"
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
    detectedAt: "2026-12-31T18:26:56Z"
    evidence:
      actualCPUCores: 0.0229
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.083
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.2569
        periods: 555
        readyCPUs: 1.9
        throttleRatio: 0.3225
        windowSeconds: 60
      qosClass: Burstable
      queueSeconds: 0.2832
      quotaUse:
        groups:
        - kind: threads
          name: knotd
          percent: 100
          threads: 3
        samples: 847
      recommendedCPULimitCores: 0.2
      recommendedIsStep: true
      reportedCPUCores: 0.0208
      reportedPercent: 41.6
      reportedPercentOfLimit: 41.6
      throttlePercentage: 31.64
      throttledIdlePercent: 52.58
      throttledSeconds: 8.247624
      whatIf:
      - high: 0.2051
        limitCores: 0.075
        low: 0.0058
        throttleRatio: 0.0869
      - high: 0.1252
        limitCores: 0.1
        low: 0
        throttleRatio: 0.0386
    insights:
    - 'CPU throttling detected: 31.6% throttled'
    - Metrics show 42% usage, kernel shows 32% throttled
    - Threads were throttled for 8.2 s in 60 s, summed over CPUs
    - The CPU was idle for 53% of the throttled time
    nodeName: node
    podName: knot-5d8f7c9b6d-x7k2p
    podUID: 4b1eaf49-1e20-4fd8-80f9-974bc95c45b0
    severity: info
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/knot
  status:
    columns:
      impact: queued ~300ms
      limit: 50m
      setTo: 200m
      throttled: 32%
      usage: 23m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: reported by at least one source and not resolved
      observedGeneration: 2
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: the recommendations match the current spec
      observedGeneration: 2
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-31T18:25:56Z"
    impact:
      queueSeconds: 0.2832
      type: QueuedWork
    lastSeen: "2026-12-31T18:26:56Z"
    observedGeneration: 2
    occurrences: 2
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod knot-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"knot","resources":{"limits":{"cpu":"200m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 200m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand.
      suggestedValue: 200m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 257m instead of 50m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 30m, because the container uses
        24m while it is throttled.
      suggestedValue: 30m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T18:26:56.509755Z"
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
    detectedAt: "2026-12-31T18:27:54Z"
    evidence:
      actualCPUCores: 0.0721
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.112
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.9617
        periods: 1119
        readyCPUs: 1.99
        throttleRatio: 0.5573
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
        samples: 3616
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0829
      reportedPercent: 82.9
      reportedPercentOfLimit: 82.9
      requests:
        perSecond: 9.13
        slowestSeconds: 1.3529
        slowestThrottledSeconds: 1.2583
      throttleDelayLowerBoundSeconds: 0.091
      throttlePercentage: 60.96
      throttledIdlePercent: 58.42
      throttledRequestSeconds: 0.3294
      throttledRequestsPercent: 61.22
      throttledSeconds: 43.663667
      whatIf:
      - high: 1
        limitCores: 0.05
        low: 0.9676
        throttleRatio: 1
      - high: 0.0568
        limitCores: 1.1
        low: 0
        throttleRatio: 0.0052
    insights:
    - The CPU limit delayed 61.2% of requests, by 329 ms on average
    - 'CPU throttling detected: 61.0% throttled'
    - Threads were throttled for 43.7 s in 60 s, summed over CPUs
    - The CPU was idle for 58% of the throttled time
    nodeName: node
    podName: php-5d8f7c9b6d-x7k2p
    podUID: 97da257e-f3e8-4555-bd10-7020d318ea8e
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/php
  status:
    columns:
      impact: latency +1.3s
      limit: 100m
      setTo: 1100m
      throttled: 61%
      usage: 72m
    conditions:
    - lastTransitionTime: "2026-12-31T18:24:57Z"
      message: reported by at least one source and not resolved
      observedGeneration: 6
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-31T18:24:57Z"
      message: the recommendations match the current spec
      observedGeneration: 6
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-31T18:24:57Z"
    impact:
      delaySeconds: 1.2583
      type: DelayedRequests
    lastSeen: "2026-12-31T18:27:54Z"
    observedGeneration: 6
    occurrences: 6
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod php-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"php","resources":{"limits":{"cpu":"1100m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0.0052
        beforeRatio: 0.5573
        high: 0.0568
        low: 0
      reason: The container is throttled in 55.7% of 1119 periods at 100m. At 1100m,
        the prediction is 0.5% (likely 0.0% to 5.7%).
      suggestedValue: 1100m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 80m, because the container uses
        72m while it is throttled.
      suggestedValue: 80m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T18:27:54.594625Z"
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
    detectedAt: "2026-12-31T18:29:55Z"
    evidence:
      actualCPUCores: 0.0729
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.082
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.9858
        periods: 1113
        readyCPUs: 1.97
        throttleRatio: 0.1815
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: prometheus
          percent: 100
          threads: 5
        samples: 1702
      recommendedCPULimitCores: 1.3
      reportedCPUCores: 0.0585
      reportedPercent: 29.25
      reportedPercentOfLimit: 29.25
      requests:
        perSecond: 11.71
        slowestSeconds: 0.4688
        slowestThrottledSeconds: 0.3595
      throttleDelayLowerBoundSeconds: 0.0559
      throttlePercentage: 16.52
      throttledIdlePercent: 57.92
      throttledRequestSeconds: 0.094
      throttledRequestsPercent: 15.75
      throttledSeconds: 8.015797
      whatIf:
      - high: 0.1527
        limitCores: 0.3
        low: 0.0053
        throttleRatio: 0.0675
      - high: 0.0993
        limitCores: 0.4
        low: 0
        throttleRatio: 0.0374
      - high: 0.0324
        limitCores: 1.3
        low: 0
        throttleRatio: 0
    insights:
    - The CPU limit delayed 15.8% of requests, by 94 ms on average
    - 'CPU throttling detected: 16.5% throttled'
    - Metrics show 29% usage, kernel shows 17% throttled
    - Threads were throttled for 8.0 s in 60 s, summed over CPUs
    - The CPU was idle for 58% of the throttled time
    nodeName: node
    podName: prometheus-5d8f7c9b6d-x7k2p
    podUID: fe3effa6-4d3d-4f80-99c7-2aa92719492f
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/prometheus
  status:
    columns:
      impact: latency +360ms
      limit: 200m
      setTo: 1300m
      throttled: 17%
      usage: 73m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:58Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-31T18:25:58Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-31T18:25:58Z"
    impact:
      delaySeconds: 0.3595
      type: DelayedRequests
    lastSeen: "2026-12-31T18:29:55Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod prometheus-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"prometheus","resources":{"limits":{"cpu":"1300m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1300m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0
        beforeRatio: 0.1815
        high: 0.0324
        low: 0
      reason: The container is throttled in 18.1% of 1113 periods at 200m. At 1300m,
        the prediction is 0.0% (likely 0.0% to 3.2%).
      suggestedValue: 1300m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 986m instead of 200m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T18:29:55.752495Z"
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
    detectedAt: "2026-12-31T18:29:06Z"
    evidence:
      actualCPUCores: 0.0423
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.073
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.3822
        periods: 1158
        readyCPUs: 1
        throttleRatio: 0.1592
        windowSeconds: 120.3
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
        samples: 1577
      recommendedCPULimitCores: 0.55
      recommendedIsStep: true
      reportedCPUCores: 0.0416
      reportedPercent: 41.6
      reportedPercentOfLimit: 41.6
      requests:
        perSecond: 9.75
        slowestSeconds: 0.4434
        slowestThrottledSeconds: 0.3715
      throttleDelayLowerBoundSeconds: 0.0624
      throttlePercentage: 21.32
      throttledIdlePercent: 55.8
      throttledRequestSeconds: 0.0975
      throttledRequestsPercent: 24.62
      throttledSeconds: 6.699331
      whatIf:
      - high: 0.1347
        limitCores: 0.15
        low: 0
        throttleRatio: 0.0559
      - high: 0.0878
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0308
    insights:
    - The CPU limit delayed 24.6% of requests, by 98 ms on average
    - 'CPU throttling detected: 21.3% throttled'
    - Metrics show 42% usage, kernel shows 21% throttled
    - Threads were throttled for 6.7 s in 60 s, summed over CPUs
    - The CPU was idle for 56% of the throttled time
    nodeName: node
    podName: puma-5d8f7c9b6d-x7k2p
    podUID: 83a232df-f529-4188-b85e-eecadf44112a
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/puma
  status:
    columns:
      impact: latency +372ms
      limit: 100m
      setTo: 550m
      throttled: 21%
      usage: 42m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-31T18:25:56Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-31T18:25:56Z"
    impact:
      delaySeconds: 0.3715
      type: DelayedRequests
    lastSeen: "2026-12-31T18:29:06Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod puma-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"puma","resources":{"limits":{"cpu":"550m"}}}]}}'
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
        The container may then use about 382m instead of 100m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 50m, because the container uses
        42m while it is throttled.
      suggestedValue: 50m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T18:29:06.684223Z"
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
    detectedAt: "2026-12-31T18:29:54Z"
    evidence:
      actualCPUCores: 0.0934
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.108
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.973
        periods: 1079
        readyCPUs: 1.18
        throttleRatio: 0.5134
        windowSeconds: 120
      qosClass: Burstable
      queueSeconds: 0.5719
      quotaUse:
        groups:
        - kind: threads
          name: processor
          percent: 100
          threads: 5
        samples: 4772
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0747
      reportedPercent: 49.8
      reportedPercentOfLimit: 49.8
      throttlePercentage: 52.14
      throttledIdlePercent: 59.63
      throttledSeconds: 19.224573
      whatIf:
      - high: 0.3446
        limitCores: 0.225
        low: 0.0602
        throttleRatio: 0.1768
      - high: 0.203
        limitCores: 0.3
        low: 0.0161
        throttleRatio: 0.0884
      - high: 0.0387
        limitCores: 1.1
        low: 0
        throttleRatio: 0
    insights:
    - 'CPU throttling detected: 52.1% throttled'
    - Metrics show 50% usage, kernel shows 52% throttled
    - Threads were throttled for 19.2 s in 60 s, summed over CPUs
    - The CPU was idle for 60% of the throttled time
    nodeName: node
    podName: sidekiq-5d8f7c9b6d-x7k2p
    podUID: a65cda3d-6a4d-4b4a-9075-f365c094826e
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/sidekiq
  status:
    columns:
      impact: queued ~600ms
      limit: 150m
      setTo: 1100m
      throttled: 52%
      usage: 93m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:14Z"
      message: reported by at least one source and not resolved
      observedGeneration: 6
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-31T18:25:14Z"
      message: the recommendations match the current spec
      observedGeneration: 6
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-31T18:25:14Z"
    impact:
      queueSeconds: 0.5719
      type: QueuedWork
    lastSeen: "2026-12-31T18:29:54Z"
    observedGeneration: 6
    occurrences: 6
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
        afterRatio: 0
        beforeRatio: 0.5134
        high: 0.0387
        low: 0
      reason: The container is throttled in 51.3% of 1079 periods at 150m. At 1100m,
        the prediction is 0.0% (likely 0.0% to 3.9%).
      suggestedValue: 1100m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 100m, because the container uses
        93m while it is throttled.
      suggestedValue: 100m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T18:29:54.750789Z"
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
    detectedAt: "2026-12-31T18:29:37Z"
    evidence:
      actualCPUCores: 0.0651
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.074
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.6555
        periods: 1200
        readyCPUs: 1.94
        throttleRatio: 0.1067
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        gcPercent: 1
        groups:
        - kind: threads
          name: http-nio-*.*.
          percent: 72
          threads: 12
        - kind: jvm_compiler
          percent: 25
          threads: 2
        - kind: jvm_gc
          percent: 2
          threads: 1
        samples: 1265
      recommendedCPULimitCores: 0.75
      reportedCPUCores: 0.0676
      reportedPercent: 45.07
      reportedPercentOfLimit: 45.07
      requests:
        perSecond: 30.62
        slowestSeconds: 0.2107
        slowestThrottledSeconds: 0.183
      throttleDelayLowerBoundSeconds: 0.0602
      throttlePercentage: 11.71
      throttledIdlePercent: 58.12
      throttledRequestSeconds: 0.0408
      throttledRequestsPercent: 8.92
      throttledSeconds: 4.322971
      whatIf:
      - high: 0.1011
        limitCores: 0.225
        low: 0
        throttleRatio: 0.033
      - high: 0.0681
        limitCores: 0.3
        low: 0
        throttleRatio: 0.0172
      - high: 0.0396
        limitCores: 0.75
        low: 0
        throttleRatio: 0.0033
    insights:
    - The CPU limit delayed 8.9% of requests, by 41 ms on average
    - 'CPU throttling detected: 11.7% throttled'
    - Metrics show 45% usage, kernel shows 12% throttled
    - Threads were throttled for 4.3 s in 60 s, summed over CPUs
    - The CPU was idle for 58% of the throttled time
    nodeName: node
    podName: tomcat-5d8f7c9b6d-x7k2p
    podUID: bb4f6723-7d59-4cfc-89bc-660649281992
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/tomcat
  status:
    columns:
      impact: latency +183ms
      limit: 150m
      setTo: 750m
      throttled: 12%
      usage: 65m
    conditions:
    - lastTransitionTime: "2026-12-31T18:25:57Z"
      message: reported by at least one source and not resolved
      observedGeneration: 7
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-31T18:25:57Z"
      message: the recommendations match the current spec
      observedGeneration: 7
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-31T18:25:57Z"
    impact:
      delaySeconds: 0.183
      type: DelayedRequests
    lastSeen: "2026-12-31T18:29:37Z"
    observedGeneration: 7
    occurrences: 7
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod tomcat-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"tomcat","resources":{"limits":{"cpu":"750m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 750m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0.0033
        beforeRatio: 0.1067
        high: 0.0396
        low: 0
      reason: The container is throttled in 10.7% of 1200 periods at 150m. At 750m,
        the prediction is 0.3% (likely 0.0% to 4.0%).
      suggestedValue: 750m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 1656m instead of 150m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T18:29:37.722785Z"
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
    detectedAt: "2026-12-31T18:25:56Z"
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
        readyCPUs: 1.06
        throttleRatio: 1
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: xz
          percent: 100
          threads: 1
        samples: 596
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0199
      reportedPercent: 99.5
      reportedPercentOfLimit: 99.5
      throttlePercentage: 100
      throttledIdlePercent: 53.13
      throttledSeconds: 58.228029
      whatIf:
      - high: 0.0345
        limitCores: 1.1
        low: 0
        throttleRatio: 0
    insights:
    - 'CPU throttling detected: 100.0% throttled'
    - Application experiencing severe resource starvation
    - Threads were throttled for 58.2 s in 60 s, summed over CPUs
    - The CPU was idle for 53% of the throttled time
    nodeName: node
    podName: xz-x7k2p
    podUID: 1e5d372f-c565-40a5-8761-97725f5f24a9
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
    - lastTransitionTime: "2026-12-31T18:24:56Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-31T18:24:56Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-31T18:24:56Z"
    impact:
      type: SlowerBatch
    lastSeen: "2026-12-31T18:25:56Z"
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
        CPU it gets on a busy node. Request at least 20m, because the container uses
        20m while it is throttled.
      suggestedValue: 20m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-31T18:25:56.427680Z"
kind: List
metadata:
  resourceVersion: ""
