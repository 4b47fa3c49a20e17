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
    detectedAt: "2026-12-29T12:21:25Z"
    evidence:
      alertImpact:
        delaySeconds: 1.3243
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      cpuUsageCores: 0.1376
      memoryLimitHits: 0
      neededCPULimitCores: 2.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 212
      readyCPUs: 1.0836
      replicas: 1
      requests:
        slowestSeconds: 2.3615
        slowestThrottledSeconds: 1.3243
      throttleDelayLowerBoundSeconds: 0.0688
      throttlePercentage: 39.9781
      worstPod: django-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 39.9781
    finding: LimitTooLow
    insights:
    - Throttled in 40.0% of periods in the last 4 minutes at a CPU limit of 250m
    - The CPU limit delays the slowest 1% of requests by 1.3 s
    severity: warning
    workloadKind: Deployment
    workloadName: django
  status:
    columns:
      impact: requests +1.3s
      limit: 250m
      setTo: 2100m
      throttled: 40%
      usage: 138m
    conditions:
    - lastTransitionTime: "2026-12-29T12:22:22Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-29T12:22:22Z"
    impact:
      delaySeconds: 1.3243
      type: DelayedRequests
    lastSeen: "2026-12-29T12:25:22Z"
    observations:
    - evidence:
        alertImpact:
          delaySeconds: 1.3243
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuRequestCores: 0.125
        cpuUsageCores: 0.1376
        memoryLimitHits: 0
        neededCPULimitCores: 2.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 212
        readyCPUs: 1.0836
        replicas: 1
        requests:
          slowestSeconds: 2.3615
          slowestThrottledSeconds: 1.3243
        throttleDelayLowerBoundSeconds: 0.0688
        throttlePercentage: 39.9781
        worstPod: django-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 39.9781
      finding: LimitTooLow
      observedAt: "2026-12-29T12:25:22Z"
      reporter: kernel-gossip-operator
      since: "2026-12-29T12:25:22Z"
      source: Prometheus
    - confidence: medium
      evidence:
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuUsageCores: 0.1457
        neededCPULimitCores: 2.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.08
        readyCPUs: 2
        requests:
          perSecond: 5.65
          slowestSeconds: 2.2966
          slowestThrottledSeconds: 1.4671
        throttleDelayLowerBoundSeconds: 0.0704
        throttlePercentage: 50.91
      finding: LimitTooLow
      observedAt: "2026-12-29T12:22:22Z"
      since: "2026-12-29T12:21:25Z"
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
                  cpu: 2100m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: python3
        percent: 100
        threads: 4
      samples: 951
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
        beforeRatio: 0.399781
      reason: This limit includes a margin. It is expected to be enough for all replicas,
        with at most 1% of CPU periods throttled. The recommendation can still rise
        during the first day of measurements.
      suggestedValue: 2100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.125
    templateLimitCores: 0.25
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
    detectedAt: "2026-12-29T12:22:25Z"
    evidence:
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0522
      neededCPULimitCores: 0.5
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.189
      readyCPUs: 2
      recommendedIsStep: true
      requests:
        perSecond: 34.55
      throttleDelayLowerBoundSeconds: 0.0679
      throttlePercentage: 26.79
    finding: LimitTooLow
    insights:
    - Throttled in 26.8% of periods in the last 60 seconds at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by at least 68 ms
    severity: warning
    workloadKind: Deployment
    workloadName: etcd
  status:
    columns:
      impact: requests >+68ms
      limit: 100m
      setTo: 500m
      throttled: 27%
      usage: 52m
    conditions:
    - lastTransitionTime: "2026-12-29T12:22:25Z"
      message: the findings of the pods show the problem
      observedGeneration: 1
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2026-12-29T12:22:25Z"
    impact:
      delaySeconds: 0.0679
      lowerBound: true
      type: DelayedRequests
    lastSeen: "2026-12-29T12:22:25Z"
    observations:
    - confidence: medium
      evidence:
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0522
        neededCPULimitCores: 0.5
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.189
        readyCPUs: 2
        recommendedIsStep: true
        requests:
          perSecond: 34.55
        throttleDelayLowerBoundSeconds: 0.0679
        throttlePercentage: 26.79
      finding: LimitTooLow
      observedAt: "2026-12-29T12:22:25Z"
      since: "2026-12-29T12:22:25Z"
      source: Pods
    observedGeneration: 1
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
                  cpu: 500m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: etcd
        percent: 100
        threads: 6
      samples: 556
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/etcd -n default -c etcd --limits=cpu=500m
      confidence: medium
      effect: Only the CPU limit changes, to 500m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: 'This limit is a step: the throttling hides the real demand, so it may
        be too low or too high. Set it, and kernel-gossip will measure again.'
      suggestedValue: 500m
    - action: reduce_parallelism
      confidence: low
      reason: Threads were ready to run on about 2 CPUs, but the limit is 100m. Fewer
        threads may help, so try 1. https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/threads.md
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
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
    detectedAt: "2026-12-29T12:21:28Z"
    evidence:
      alertImpact:
        delaySeconds: 1.1548
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0763
      memoryLimitHits: 0
      neededCPULimitCores: 1.5
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 212
      readyCPUs: 0.8479
      replicas: 1
      requests:
        slowestSeconds: 1.2603
        slowestThrottledSeconds: 1.1548
      throttleDelayLowerBoundSeconds: 0.0865
      throttlePercentage: 34.3262
      worstPod: haproxy-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 34.3262
    finding: LimitTooLow
    insights:
    - Throttled in 34.3% of periods in the last 4 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 1.2 s
    severity: warning
    workloadKind: Deployment
    workloadName: haproxy
  status:
    columns:
      impact: requests +1.2s
      limit: 100m
      setTo: 1500m
      throttled: 34%
      usage: 76m
    conditions:
    - lastTransitionTime: "2026-12-29T12:22:22Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-29T12:22:22Z"
    impact:
      delaySeconds: 1.1548
      type: DelayedRequests
    lastSeen: "2026-12-29T12:25:23Z"
    observations:
    - evidence:
        alertImpact:
          delaySeconds: 1.1548
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0763
        memoryLimitHits: 0
        neededCPULimitCores: 1.5
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 212
        readyCPUs: 0.8479
        replicas: 1
        requests:
          slowestSeconds: 1.2603
          slowestThrottledSeconds: 1.1548
        throttleDelayLowerBoundSeconds: 0.0865
        throttlePercentage: 34.3262
        worstPod: haproxy-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 34.3262
      finding: LimitTooLow
      observedAt: "2026-12-29T12:25:23Z"
      reporter: kernel-gossip-operator
      since: "2026-12-29T12:25:22Z"
      source: Prometheus
    - confidence: medium
      evidence:
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.066
        neededCPULimitCores: 1.5
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.139
        readyCPUs: 2
        recommendedIsStep: true
        requests:
          perSecond: 28.43
          slowestSeconds: 1.2603
          slowestThrottledSeconds: 1.1548
        throttleDelayLowerBoundSeconds: 0.0881
        throttlePercentage: 25.12
      finding: LimitTooLow
      observedAt: "2026-12-29T12:24:22Z"
      since: "2026-12-29T12:21:28Z"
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
                  cpu: 1500m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: haproxy
        percent: 100
        threads: 2
      samples: 1083
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/haproxy -n default -c haproxy --limits=cpu=1500m
      confidence: medium
      effect: Only the CPU limit changes, to 1500m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.343262
      reason: This limit includes a margin. It is expected to be enough for all replicas,
        with at most 1% of CPU periods throttled. The recommendation can still rise
        during the first day of measurements.
      suggestedValue: 1500m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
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
    detectedAt: "2026-12-29T12:21:27Z"
    evidence:
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0796
      neededCPULimitSource: replicas
      nextCPULimitCores: 1.1
      nodeCPUs: 2
      periodSeconds: 60.08
      readyCPUs: 2
      recommendedIsStep: true
      requests:
        perSecond: 9.04
        slowestSeconds: 2.3871
        slowestThrottledSeconds: 1.8703
      throttleDelayLowerBoundSeconds: 0.1
      throttlePercentage: 74.6
    finding: LimitUntold
    insights:
    - Throttled in 74.6% of periods in the last 60 seconds at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 1.9 s
    - The container often has more work than its limit allows, so its CPU demand is
      not known yet
    severity: warning
    workloadKind: Deployment
    workloadName: php
  status:
    columns:
      impact: requests +1.9s
      limit: 100m
      setTo: 1100m
      throttled: 75%
      usage: 80m
    conditions:
    - lastTransitionTime: "2026-12-29T12:22:22Z"
      message: the findings of the pods show the problem
      observedGeneration: 1
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2026-12-29T12:22:22Z"
    impact:
      delaySeconds: 1.8703
      type: DelayedRequests
    lastSeen: "2026-12-29T12:22:22Z"
    observations:
    - confidence: medium
      evidence:
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0796
        neededCPULimitSource: replicas
        nextCPULimitCores: 1.1
        nodeCPUs: 2
        periodSeconds: 60.08
        readyCPUs: 2
        recommendedIsStep: true
        requests:
          perSecond: 9.04
          slowestSeconds: 2.3871
          slowestThrottledSeconds: 1.8703
        throttleDelayLowerBoundSeconds: 0.1
        throttlePercentage: 74.6
      finding: LimitUntold
      observedAt: "2026-12-29T12:22:22Z"
      since: "2026-12-29T12:21:27Z"
      source: Pods
    observedGeneration: 1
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
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: php-fpm8.2
        percent: 91
        threads: 6
      - kind: threads
        name: nginx
        percent: 9
        threads: 2
      samples: 1516
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/php -n default -c php --limits=cpu=1100m
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Step
      reason: 'This limit is a step: the throttling hides the real demand, so it may
        be too low or too high. Set it, and kernel-gossip will measure again.'
      suggestedValue: 1100m
    - action: reduce_parallelism
      confidence: low
      reason: Threads were ready to run on about 2 CPUs, but the limit is 100m. Fewer
        threads may help, so try 1. https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/threads.md
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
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
    detectedAt: "2026-12-29T12:22:25Z"
    evidence:
      alertImpact:
        delaySeconds: 0.3427
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      cpuUsageCores: 0.0891
      memoryLimitHits: 0
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 212
      readyCPUs: 0.9998
      replicas: 1
      requests:
        slowestSeconds: 0.599
        slowestThrottledSeconds: 0.3427
      throttleDelayLowerBoundSeconds: 0.0614
      throttlePercentage: 21.3921
      worstPod: prometheus-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 21.3921
    finding: LimitTooLow
    insights:
    - Throttled in 21.4% of periods in the last 4 minutes at a CPU limit of 200m
    - The CPU limit delays the slowest 1% of requests by 343 ms
    severity: warning
    workloadKind: Deployment
    workloadName: prometheus
  status:
    columns:
      impact: requests +343ms
      limit: 200m
      setTo: 1100m
      throttled: 21%
      usage: 89m
    conditions:
    - lastTransitionTime: "2026-12-29T12:22:25Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-29T12:22:25Z"
    impact:
      delaySeconds: 0.3427
      type: DelayedRequests
    lastSeen: "2026-12-29T12:25:23Z"
    observations:
    - evidence:
        alertImpact:
          delaySeconds: 0.3427
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuRequestCores: 0.1
        cpuUsageCores: 0.0891
        memoryLimitHits: 0
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 212
        readyCPUs: 0.9998
        replicas: 1
        requests:
          slowestSeconds: 0.599
          slowestThrottledSeconds: 0.3427
        throttleDelayLowerBoundSeconds: 0.0614
        throttlePercentage: 21.3921
        worstPod: prometheus-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 21.3921
      finding: LimitTooLow
      observedAt: "2026-12-29T12:25:23Z"
      reporter: kernel-gossip-operator
      since: "2026-12-29T12:25:22Z"
      source: Prometheus
    - confidence: medium
      evidence:
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuUsageCores: 0.0933
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.189
        readyCPUs: 2
        requests:
          perSecond: 9.85
          slowestSeconds: 0.7677
          slowestThrottledSeconds: 0.4303
        throttleDelayLowerBoundSeconds: 0.0625
        throttlePercentage: 29.43
      finding: LimitTooLow
      observedAt: "2026-12-29T12:22:25Z"
      since: "2026-12-29T12:22:25Z"
      source: Pods
    observedGeneration: 2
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
                  cpu: 1100m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: prometheus
        percent: 100
        threads: 5
      samples: 573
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
        beforeRatio: 0.213921
      reason: This limit includes a margin. It is expected to be enough for all replicas,
        with at most 1% of CPU periods throttled. The recommendation can still rise
        during the first day of measurements.
      suggestedValue: 1100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.1
    templateLimitCores: 0.2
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
    detectedAt: "2026-12-29T12:21:29Z"
    evidence:
      alertImpact:
        delaySeconds: 0.5412
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0468
      memoryLimitHits: 0
      neededCPULimitCores: 0.7
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 212
      readyCPUs: 0.6662
      replicas: 1
      requests:
        slowestSeconds: 0.8176
        slowestThrottledSeconds: 0.5412
      throttleDelayLowerBoundSeconds: 0.0652
      throttlePercentage: 23.2656
      worstPod: puma-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 23.2656
    finding: LimitTooLow
    insights:
    - Throttled in 23.3% of periods in the last 4 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 541 ms
    severity: warning
    workloadKind: Deployment
    workloadName: puma
  status:
    columns:
      impact: requests +541ms
      limit: 100m
      setTo: 700m
      throttled: 23%
      usage: 47m
    conditions:
    - lastTransitionTime: "2026-12-29T12:22:23Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 4
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-29T12:22:23Z"
    impact:
      delaySeconds: 0.5412
      type: DelayedRequests
    lastSeen: "2026-12-29T12:25:23Z"
    observations:
    - evidence:
        alertImpact:
          delaySeconds: 0.5412
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0468
        memoryLimitHits: 0
        neededCPULimitCores: 0.7
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 212
        readyCPUs: 0.6662
        replicas: 1
        requests:
          slowestSeconds: 0.8176
          slowestThrottledSeconds: 0.5412
        throttleDelayLowerBoundSeconds: 0.0652
        throttlePercentage: 23.2656
        worstPod: puma-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 23.2656
      finding: LimitTooLow
      observedAt: "2026-12-29T12:25:23Z"
      reporter: kernel-gossip-operator
      since: "2026-12-29T12:25:22Z"
      source: Prometheus
    - confidence: medium
      evidence:
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0388
        neededCPULimitCores: 0.7
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.093
        readyCPUs: 1.08
        recommendedIsStep: true
        requests:
          perSecond: 7.77
          slowestSeconds: 0.8216
          slowestThrottledSeconds: 0.5306
        throttleDelayLowerBoundSeconds: 0.0658
        throttlePercentage: 20.58
      finding: LimitTooLow
      observedAt: "2026-12-29T12:24:45Z"
      since: "2026-12-29T12:21:29Z"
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
                  cpu: 700m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: puma srv tp *
        percent: 96
        threads: 5
      - kind: threads
        name: puma reactor
        percent: 3
        threads: 1
      - kind: threads
        name: puma srv thread
        percent: 1
        threads: 1
      samples: 1557
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/puma -n default -c puma --limits=cpu=700m
      confidence: medium
      effect: Only the CPU limit changes, to 700m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.232656
      reason: This limit includes a margin. It is expected to be enough for all replicas,
        with at most 1% of CPU periods throttled. The recommendation can still rise
        during the first day of measurements.
      suggestedValue: 700m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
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
    detectedAt: "2026-12-29T12:22:27Z"
    evidence:
      alertImpact:
        delaySeconds: 0.3098
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0627
      memoryLimitHits: 0
      neededCPULimitCores: 0.9
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 212
      readyCPUs: 0.8494
      replicas: 1
      requests:
        slowestSeconds: 0.7438
        slowestThrottledSeconds: 0.3098
      throttleDelayLowerBoundSeconds: 0.0511
      throttlePercentage: 11.7199
      worstPod: tomcat-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 11.7199
    finding: LimitTooLow
    insights:
    - Throttled in 11.7% of periods in the last 4 minutes at a CPU limit of 150m
    - The CPU limit delays the slowest 1% of requests by 310 ms
    severity: warning
    workloadKind: Deployment
    workloadName: tomcat
  status:
    columns:
      impact: requests +310ms
      limit: 150m
      setTo: 900m
      throttled: 12%
      usage: 63m
    conditions:
    - lastTransitionTime: "2026-12-29T12:22:27Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2026-12-29T12:22:27Z"
    impact:
      delaySeconds: 0.3098
      type: DelayedRequests
    lastSeen: "2026-12-29T12:25:23Z"
    observations:
    - evidence:
        alertImpact:
          delaySeconds: 0.3098
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuRequestCores: 0.075
        cpuUsageCores: 0.0627
        memoryLimitHits: 0
        neededCPULimitCores: 0.9
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 212
        readyCPUs: 0.8494
        replicas: 1
        requests:
          slowestSeconds: 0.7438
          slowestThrottledSeconds: 0.3098
        throttleDelayLowerBoundSeconds: 0.0511
        throttlePercentage: 11.7199
        worstPod: tomcat-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 11.7199
      finding: LimitTooLow
      observedAt: "2026-12-29T12:25:23Z"
      reporter: kernel-gossip-operator
      since: "2026-12-29T12:25:22Z"
      source: Prometheus
    - confidence: medium
      evidence:
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.047
        neededCPULimitCores: 0.9
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.092
        readyCPUs: 2
        requests:
          perSecond: 17.37
          slowestSeconds: 0.6707
          slowestThrottledSeconds: 0.286
        throttleDelayLowerBoundSeconds: 0.0455
        throttlePercentage: 5.25
      finding: LimitTooLow
      observedAt: "2026-12-29T12:25:37Z"
      since: "2026-12-29T12:22:27Z"
      source: Pods
    observedGeneration: 3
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
                  cpu: 900m
    phase: Active
    quotaUse:
      gcPercent: 2
      groups:
      - kind: threads
        name: http-nio-*.*.
        percent: 58
        threads: 18
      - kind: jvm_compiler
        percent: 38
        threads: 2
      - kind: jvm_gc
        percent: 2
        threads: 1
      samples: 649
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/tomcat -n default -c tomcat --limits=cpu=900m
      confidence: medium
      effect: Only the CPU limit changes, to 900m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.11719900000000001
      reason: This limit includes a margin. It is expected to be enough for all replicas,
        with at most 1% of CPU periods throttled. The recommendation can still rise
        during the first day of measurements.
      suggestedValue: 900m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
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
    detectedAt: "2026-12-29T12:22:26Z"
    evidence:
      actualCPUCores: 0.1475
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.189
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.7468
        periods: 500
        readyCPUs: 2
        throttleRatio: 0.502
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: python3
          percent: 100
          threads: 4
        samples: 1027
      recommendedCPULimitCores: 2.1
      reportedCPUCores: 0.173
      reportedPercent: 69.2
      reportedPercentOfLimit: 69.2
      requests:
        perSecond: 5.82
        slowestSeconds: 2.2785
        slowestThrottledSeconds: 1.4019
      throttleDelayLowerBoundSeconds: 0.0714
      throttlePercentage: 50.59
      throttledIdlePercent: 14.33
      throttledRequestSeconds: 0.4614
      throttledRequestsPercent: 62.01
      throttledSeconds: 23.56051
      whatIf:
      - high: 0.0391
        limitCores: 2.1
        low: 0
        throttleRatio: 0
    insights:
    - The CPU limit delayed 62.0% of requests, by 461 ms on average
    - 'CPU throttling detected: 50.6% throttled'
    - Metrics show 69% usage, kernel shows 51% throttled
    - Threads were throttled for 23.6 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 86% of the throttled time
    nodeName: node
    podName: django-5d8f7c9b6d-x7k2p
    podUID: 674f857c-0896-4a13-84ed-5e2adf0b61ec
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/django
  status:
    columns:
      impact: requests +1.4s
      limit: 250m
      setTo: 2100m
      throttled: 51%
      usage: 148m
    conditions:
    - lastTransitionTime: "2026-12-29T12:21:25Z"
      message: reported by at least one source and not resolved
      observedGeneration: 5
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-29T12:21:25Z"
      message: the recommendations match the current spec
      observedGeneration: 5
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-29T12:21:25Z"
    impact:
      delaySeconds: 1.4019
      type: DelayedRequests
    lastSeen: "2026-12-29T12:22:26Z"
    observedGeneration: 5
    occurrences: 5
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
        beforeRatio: 0.502
        high: 0.0391
        low: 0
      reason: The container is throttled in 50.2% of 500 periods at 250m. At 2100m,
        the prediction is 0.0% (likely 0.0% to 3.9%).
      suggestedValue: 2100m
    - action: reduce_parallelism
      confidence: low
      reason: Threads were ready to run on about 2 CPUs, but the limit is 250m. Fewer
        threads may help, so try 1. https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/threads.md
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 150m, because the container uses
        148m while it is throttled.
      suggestedValue: 150m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-29T12:22:26.078744Z"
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
    detectedAt: "2026-12-29T12:23:25Z"
    evidence:
      actualCPUCores: 0.0483
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.148
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.6548
        periods: 600
        readyCPUs: 2
        throttleRatio: 0.275
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: etcd
          percent: 100
          threads: 6
        samples: 932
      recommendedCPULimitCores: 0.5
      recommendedIsStep: true
      reportedCPUCores: 0.0492
      reportedPercent: 49.2
      reportedPercentOfLimit: 49.2
      requests:
        perSecond: 37
      requestsWithheld: multiplexed
      throttleDelayLowerBoundSeconds: 0.0714
      throttlePercentage: 18.17
      throttledIdlePercent: 38.16
      throttledSeconds: 9.532781
      whatIf:
      - high: 0.212
        limitCores: 0.15
        low: 0.0155
        throttleRatio: 0.1007
      - high: 0.131
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0539
    insights:
    - 'CPU throttling detected: 18.2% throttled'
    - Metrics show 49% usage, kernel shows 18% throttled
    - Threads were throttled for 9.5 s in 60 s, summed over CPUs
    - The CPU limit delays the slowest 1% of incoming work by at least 71 ms
    - Request latency is not measured because more than 10% of requests overlap on
      their connection (HTTP/2, gRPC) or arrive slowly
    - Other workloads used the CPU for 62% of the throttled time
    nodeName: node
    podName: etcd-5d8f7c9b6d-x7k2p
    podUID: 54e29565-682d-41d1-996e-00acfb4ae3ad
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/etcd
  status:
    columns:
      impact: requests >+71ms
      limit: 100m
      setTo: 500m
      throttled: 18%
      usage: 48m
    conditions:
    - lastTransitionTime: "2026-12-29T12:22:25Z"
      message: reported by at least one source and not resolved
      observedGeneration: 2
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-29T12:22:25Z"
      message: the recommendations match the current spec
      observedGeneration: 2
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-29T12:22:25Z"
    impact:
      delaySeconds: 0.0714
      lowerBound: true
      type: DelayedRequests
    lastSeen: "2026-12-29T12:23:25Z"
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
      reason: 'This limit is a step: the throttling hides the real demand, so it may
        be too low or too high. Set it, and kernel-gossip will measure again.'
      suggestedValue: 500m
    - action: reduce_parallelism
      confidence: low
      reason: Threads were ready to run on about 2 CPUs, but the limit is 100m. Fewer
        threads may help, so try 1. https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/threads.md
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 50m, because the container uses
        48m while it is throttled.
      suggestedValue: 50m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-29T12:23:25.234906Z"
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
    detectedAt: "2026-12-29T12:24:22Z"
    evidence:
      actualCPUCores: 0.066
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.139
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.7844
        periods: 1198
        readyCPUs: 2
        throttleRatio: 0.3411
        windowSeconds: 120.2
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: haproxy
          percent: 100
          threads: 2
        samples: 2339
      recommendedCPULimitCores: 1.5
      recommendedIsStep: true
      reportedCPUCores: 0.0634
      reportedPercent: 63.4
      reportedPercentOfLimit: 63.4
      requests:
        perSecond: 28.43
        slowestSeconds: 1.2603
        slowestThrottledSeconds: 1.1548
      throttleDelayLowerBoundSeconds: 0.0881
      throttlePercentage: 25.12
      throttledIdlePercent: 58.55
      throttledRequestSeconds: 0.0372
      throttledRequestsPercent: 21.07
      throttledSeconds: 8.363643
      whatIf:
      - high: 1
        limitCores: 0.05
        low: 0.9678
        throttleRatio: 1
      - high: 0.199
        limitCores: 0.15
        low: 0
        throttleRatio: 0.0707
      - high: 0.1278
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0306
    insights:
    - The CPU limit delayed 21.1% of requests, by 37 ms on average
    - 'CPU throttling detected: 25.1% throttled'
    - Metrics show 63% usage, kernel shows 25% throttled
    - Threads were throttled for 8.4 s in 60 s, summed over CPUs
    - The CPU was idle for 59% of the throttled time
    nodeName: node
    podName: haproxy-5d8f7c9b6d-x7k2p
    podUID: f58e9168-037b-4ded-8162-6942e15a7317
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/haproxy
  status:
    columns:
      impact: requests +1.2s
      limit: 100m
      setTo: 1500m
      throttled: 25%
      usage: 66m
    conditions:
    - lastTransitionTime: "2026-12-29T12:21:28Z"
      message: reported by at least one source and not resolved
      observedGeneration: 6
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-29T12:21:29Z"
      message: the recommendations match the current spec
      observedGeneration: 6
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-29T12:21:28Z"
    impact:
      delaySeconds: 1.1548
      type: DelayedRequests
    lastSeen: "2026-12-29T12:24:22Z"
    observedGeneration: 6
    occurrences: 6
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod haproxy-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"haproxy","resources":{"limits":{"cpu":"1500m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1500m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: 'This limit is a step: the throttling hides the real demand, so it may
        be too low or too high. Set it, and kernel-gossip will measure again.'
      suggestedValue: 1500m
    - action: reduce_parallelism
      confidence: low
      reason: Threads were ready to run on about 2 CPUs, but the limit is 100m. Fewer
        threads may help, so try 1. https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/threads.md
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 70m, because the container uses
        66m while it is throttled.
      suggestedValue: 70m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-29T12:24:22.327087Z"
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
    detectedAt: "2026-12-29T12:26:22Z"
    evidence:
      actualCPUCores: 0.0684
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.105
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.8675
        periods: 1109
        readyCPUs: 2
        throttleRatio: 0.5582
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: php-fpm8.2
          percent: 91
          threads: 6
        - kind: threads
          name: nginx
          percent: 9
          threads: 2
        samples: 6490
      recommendedCPULimitCores: 1.1
      recommendedIsStep: true
      reportedCPUCores: 0.0668
      reportedPercent: 66.8
      reportedPercentOfLimit: 66.8
      requests:
        perSecond: 9.32
        slowestSeconds: 2.0336
        slowestThrottledSeconds: 1.5853
      throttleDelayLowerBoundSeconds: 0.0922
      throttlePercentage: 58.05
      throttledIdlePercent: 59.83
      throttledRequestSeconds: 0.2114
      throttledRequestsPercent: 64.2
      throttledSeconds: 37.184607
      whatIf:
      - high: 1
        limitCores: 0.05
        low: 0.9676
        throttleRatio: 1
      - high: 0.3881
        limitCores: 0.15
        low: 0.0529
        throttleRatio: 0.1676
      - high: 0.2467
        limitCores: 0.2
        low: 0.0095
        throttleRatio: 0.0834
    insights:
    - The CPU limit delayed 64.2% of requests, by 211 ms on average
    - 'CPU throttling detected: 58.0% throttled'
    - Metrics show 67% usage, kernel shows 58% throttled
    - Threads were throttled for 37.2 s in 60 s, summed over CPUs
    - The CPU was idle for 60% of the throttled time
    nodeName: node
    podName: php-5d8f7c9b6d-x7k2p
    podUID: 536bf4de-08d7-48b5-a387-7ced203cd522
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/php
  status:
    columns:
      impact: requests +1.6s
      limit: 100m
      setTo: 1100m
      throttled: 58%
      usage: 68m
    conditions:
    - lastTransitionTime: "2026-12-29T12:21:27Z"
      message: reported by at least one source and not resolved
      observedGeneration: 8
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-29T12:21:27Z"
      message: the recommendations match the current spec
      observedGeneration: 8
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-29T12:21:27Z"
    impact:
      delaySeconds: 1.5853
      type: DelayedRequests
    lastSeen: "2026-12-29T12:26:22Z"
    observedGeneration: 8
    occurrences: 8
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod php-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"php","resources":{"limits":{"cpu":"1100m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: 'This limit is a step: the throttling hides the real demand, so it may
        be too low or too high. Set it, and kernel-gossip will measure again.'
      suggestedValue: 1100m
    - action: reduce_parallelism
      confidence: low
      reason: Threads were ready to run on about 2 CPUs, but the limit is 100m. Fewer
        threads may help, so try 1. https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/threads.md
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 70m, because the container uses
        68m while it is throttled.
      suggestedValue: 70m
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-29T12:26:22.502053Z"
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
    detectedAt: "2026-12-29T12:23:25Z"
    evidence:
      actualCPUCores: 0.0823
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.147
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.5525
        periods: 547
        readyCPUs: 2
        throttleRatio: 0.3214
        windowSeconds: 59.9
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: prometheus
          percent: 100
          threads: 5
        samples: 1000
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0857
      reportedPercent: 42.85
      reportedPercentOfLimit: 42.85
      requests:
        perSecond: 9.99
        slowestSeconds: 0.6911
        slowestThrottledSeconds: 0.3882
      throttleDelayLowerBoundSeconds: 0.0609
      throttlePercentage: 21.25
      throttledIdlePercent: 36.65
      throttledRequestSeconds: 0.0721
      throttledRequestsPercent: 20.07
      throttledSeconds: 8.7581
      whatIf:
      - high: 0.2358
        limitCores: 0.3
        low: 0.0199
        throttleRatio: 0.1111
      - high: 0.1458
        limitCores: 0.4
        low: 0
        throttleRatio: 0.0566
      - high: 0.0395
        limitCores: 1.1
        low: 0
        throttleRatio: 0.0018
    insights:
    - The CPU limit delayed 20.1% of requests, by 72 ms on average
    - 'CPU throttling detected: 21.2% throttled'
    - Metrics show 43% usage, kernel shows 21% throttled
    - Threads were throttled for 8.8 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 63% of the throttled time
    nodeName: node
    podName: prometheus-5d8f7c9b6d-x7k2p
    podUID: cbad4a46-958d-424b-952d-a8872d17dc26
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/prometheus
  status:
    columns:
      impact: requests +388ms
      limit: 200m
      setTo: 1100m
      throttled: 21%
      usage: 82m
    conditions:
    - lastTransitionTime: "2026-12-29T12:22:25Z"
      message: reported by at least one source and not resolved
      observedGeneration: 2
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-29T12:22:25Z"
      message: the recommendations match the current spec
      observedGeneration: 2
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-29T12:22:25Z"
    impact:
      delaySeconds: 0.3882
      type: DelayedRequests
    lastSeen: "2026-12-29T12:23:25Z"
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
        afterRatio: 0.0018
        beforeRatio: 0.3214
        high: 0.0395
        low: 0
      reason: The container is throttled in 32.1% of 547 periods at 200m. At 1100m,
        the prediction is 0.2% (likely 0.0% to 4.0%).
      suggestedValue: 1100m
    - action: reduce_parallelism
      confidence: low
      reason: Threads were ready to run on about 2 CPUs, but the limit is 200m. Fewer
        threads may help, so try 1. https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/threads.md
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-29T12:23:25.234906Z"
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
    detectedAt: "2026-12-29T12:24:45Z"
    evidence:
      actualCPUCores: 0.0388
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.093
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.6546
        periods: 1133
        readyCPUs: 1.08
        throttleRatio: 0.2065
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: puma srv tp *
          percent: 96
          threads: 5
        - kind: threads
          name: puma reactor
          percent: 3
          threads: 1
        - kind: threads
          name: puma srv thread
          percent: 1
          threads: 1
        samples: 1557
      recommendedCPULimitCores: 0.7
      recommendedIsStep: true
      reportedCPUCores: 0.0381
      reportedPercent: 38.1
      reportedPercentOfLimit: 38.1
      requests:
        perSecond: 7.77
        slowestSeconds: 0.8216
        slowestThrottledSeconds: 0.5306
      throttleDelayLowerBoundSeconds: 0.0658
      throttlePercentage: 20.58
      throttledIdlePercent: 58.96
      throttledRequestSeconds: 0.1111
      throttledRequestsPercent: 22.89
      throttledSeconds: 6.28216
      whatIf:
      - high: 0.1602
        limitCores: 0.15
        low: 0.0076
        throttleRatio: 0.0687
      - high: 0.1043
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0395
    insights:
    - The CPU limit delayed 22.9% of requests, by 111 ms on average
    - 'CPU throttling detected: 20.6% throttled'
    - Metrics show 38% usage, kernel shows 21% throttled
    - Threads were throttled for 6.3 s in 60 s, summed over CPUs
    - The CPU was idle for 59% of the throttled time
    nodeName: node
    podName: puma-5d8f7c9b6d-x7k2p
    podUID: 477227d7-4bc6-4108-8ed3-fcc0a1853f64
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/puma
  status:
    columns:
      impact: requests +531ms
      limit: 100m
      setTo: 700m
      throttled: 21%
      usage: 39m
    conditions:
    - lastTransitionTime: "2026-12-29T12:21:29Z"
      message: reported by at least one source and not resolved
      observedGeneration: 7
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-29T12:21:29Z"
      message: the recommendations match the current spec
      observedGeneration: 7
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-29T12:21:29Z"
    impact:
      delaySeconds: 0.5306
      type: DelayedRequests
    lastSeen: "2026-12-29T12:24:45Z"
    observedGeneration: 7
    occurrences: 7
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod puma-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"puma","resources":{"limits":{"cpu":"700m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 700m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: 'This limit is a step: the throttling hides the real demand, so it may
        be too low or too high. Set it, and kernel-gossip will measure again.'
      suggestedValue: 700m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 655m instead of 100m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-29T12:24:45.361068Z"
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
    detectedAt: "2026-12-29T12:25:37Z"
    evidence:
      actualCPUCores: 0.047
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.092
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.4094
        periods: 1200
        readyCPUs: 2
        throttleRatio: 0.1628
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        gcPercent: 2
        groups:
        - kind: threads
          name: http-nio-*.*.
          percent: 59
          threads: 18
        - kind: jvm_compiler
          percent: 37
          threads: 2
        - kind: jvm_gc
          percent: 2
          threads: 1
        samples: 1063
      recommendedCPULimitCores: 0.9
      reportedCPUCores: 0.0539
      reportedPercent: 35.93
      reportedPercentOfLimit: 35.93
      requests:
        perSecond: 17.37
        slowestSeconds: 0.6707
        slowestThrottledSeconds: 0.286
      throttleDelayLowerBoundSeconds: 0.0455
      throttlePercentage: 5.25
      throttledIdlePercent: 62.47
      throttledRequestSeconds: 0.0377
      throttledRequestsPercent: 4.56
      throttledSeconds: 1.857184
      whatIf:
      - high: 0.1503
        limitCores: 0.225
        low: 0.0062
        throttleRatio: 0.0684
      - high: 0.1031
        limitCores: 0.3
        low: 0
        throttleRatio: 0.0399
      - high: 0.0451
        limitCores: 0.9
        low: 0
        throttleRatio: 0.005
    insights:
    - The CPU limit delayed 4.6% of requests, by 38 ms on average
    - 'CPU throttling detected: 5.2% throttled'
    - Metrics show 36% usage, kernel shows 5% throttled
    - Threads were throttled for 1.9 s in 60 s, summed over CPUs
    - The CPU was idle for 62% of the throttled time
    nodeName: node
    podName: tomcat-5d8f7c9b6d-x7k2p
    podUID: a706e113-e5e5-45fc-82f6-07b050e47697
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/tomcat
  status:
    columns:
      impact: requests +286ms
      limit: 150m
      setTo: 900m
      throttled: 5%
      usage: 47m
    conditions:
    - lastTransitionTime: "2026-12-29T12:22:27Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-29T12:22:27Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-29T12:22:27Z"
    impact:
      delaySeconds: 0.286
      type: DelayedRequests
    lastSeen: "2026-12-29T12:25:37Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod tomcat-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"tomcat","resources":{"limits":{"cpu":"900m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 900m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0.005
        beforeRatio: 0.1628
        high: 0.0451
        low: 0
      reason: The container is throttled in 16.3% of 1200 periods at 150m. At 900m,
        the prediction is 0.5% (likely 0.0% to 4.5%).
      suggestedValue: 900m
    - action: reduce_parallelism
      confidence: low
      reason: Threads were ready to run on about 2 CPUs, but the limit is 150m. Fewer
        threads may help, so try 1. https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/threads.md
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 1409m instead of 150m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-29T12:25:37.438548Z"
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
    detectedAt: "2026-12-29T12:22:25Z"
    evidence:
      actualCPUCores: 0.02
      cpuLimitCores: 0.02
      cpuRequestCores: 0.01
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.189
      prediction:
        nextCPULimitCores: 1.1
        outcome: saturated
        peakCores: 1
        periods: 600
        readyCPUs: 1.33
        throttleRatio: 1
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: xz
          percent: 100
          threads: 1
        samples: 573
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0198
      reportedPercent: 99
      reportedPercentOfLimit: 99
      throttlePercentage: 100
      throttledIdlePercent: 14.1
      throttledSeconds: 55.851436
      whatIf:
      - high: 0.0345
        limitCores: 1.1
        low: 0
        throttleRatio: 0
    insights:
    - 'CPU throttling detected: 100.0% throttled'
    - Application experiencing severe resource starvation
    - Threads were throttled for 55.9 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 86% of the throttled time
    nodeName: node
    podName: xz-x7k2p
    podUID: 2542d311-9062-4fdf-9eba-cc63a4b682de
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
    - lastTransitionTime: "2026-12-29T12:21:24Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2026-12-29T12:21:25Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2026-12-29T12:21:24Z"
    impact:
      type: SlowerBatch
    lastSeen: "2026-12-29T12:22:25Z"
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
      reason: This limit is enough for the threads that are throttled now. It is a
        first step, because the demand is unknown. A week at this limit shows whether
        less is enough.
      suggestedValue: 1100m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 20m, because the container uses
        20m while it is throttled.
      suggestedValue: 20m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2026-12-29T12:22:25.076793Z"
kind: List
metadata:
  resourceVersion: ""
