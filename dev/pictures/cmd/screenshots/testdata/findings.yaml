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
    detectedAt: "2027-01-02T13:55:43Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      cpuUsageCores: 0.0928
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.084
      readyCPUs: 1.99
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 3.77
        slowestSeconds: 0.655
        slowestThrottledSeconds: 0.4857
      throttleDelayLowerBoundSeconds: 0.0688
      throttlePercentage: 35.43
      worstPod: django-5d8f7c9b6d-x7k2p
    finding: LimitTooLow
    insights:
    - Throttled in 35.4% of periods in the last 60 seconds at a CPU limit of 250m
    - The CPU limit delays the slowest 1% of requests by 486 ms
    severity: warning
    workloadKind: Deployment
    workloadName: django
  status:
    columns:
      impact: latency +486ms
      limit: 250m
      setTo: 1100m
      throttled: 35%
      usage: 93m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:41Z"
      message: the findings of the pods show the problem
      observedGeneration: 3
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2027-01-02T13:56:41Z"
    impact:
      delaySeconds: 0.4857
      type: DelayedRequests
    lastSeen: "2027-01-02T14:00:54Z"
    limitCores: 0.25
    observations:
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuUsageCores: 0.0928
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.084
        readyCPUs: 1.99
        replicaSeverity: warning
        requests:
          perSecond: 3.77
          slowestSeconds: 0.655
          slowestThrottledSeconds: 0.4857
        throttleDelayLowerBoundSeconds: 0.0688
        throttlePercentage: 35.43
        worstPod: django-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-02T14:00:54Z"
      since: "2027-01-02T13:55:43Z"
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
      cpuUsageCores: 0.0863
      delaySeconds: 0.9645
      impact:
        delaySeconds: 0.9645
        lastSeen: "2027-01-02T13:57:42Z"
        type: DelayedRequests
      limitCores: 0.25
      neededCPULimitCores: 1.1
      pod: django-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 3.79
      slowestRequestsSeconds: 1.1739
      throttlePercentage: 34.13
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: python3
        percent: 100
        threads: 4
      samples: 503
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
        beforeRatio: 0.3543
      reason: This limit is expected to be enough for the load so far. The request
        stays, so no more CPU is reserved.
      suggestedValue: 1100m
    requestWithoutLimitCores: 0.125
    templateLimitCores: 0.25
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0928
      delaySeconds: 0.4857
      impact:
        delaySeconds: 0.4857
        type: DelayedRequests
      limitCores: 0.25
      neededCPULimitCores: 1.1
      periodSeconds: 60.084
      pod: django-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 3.77
      slowestRequestsSeconds: 0.655
      throttlePercentage: 35.43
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
    detectedAt: "2027-01-02T13:56:22Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0471
      neededCPULimitCores: 0.45
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.147
      queueSeconds: 0.2123
      readyCPUs: 1.99
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 46.86
      throttleDelayLowerBoundSeconds: 0.0761
      throttlePercentage: 18.94
      worstPod: etcd-5d8f7c9b6d-x7k2p
    finding: LimitTooLow
    insights:
    - Throttled in 18.9% of periods in the last 60 seconds at a CPU limit of 100m
    - The slowest 1% of requests lost at least 76 ms. Work queued behind the CPU limit
      for about 200 ms, including any background work
    severity: warning
    workloadKind: Deployment
    workloadName: etcd
  status:
    columns:
      impact: delayed, queued ~200ms
      limit: 100m
      setTo: 450m
      throttled: 19%
      usage: 47m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:41Z"
      message: the findings of the pods show the problem
      observedGeneration: 3
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2027-01-02T13:56:41Z"
    impact:
      delaySeconds: 0.0761
      lowerBound: true
      queueSeconds: 0.2123
      type: DelayedRequests
    lastSeen: "2027-01-02T14:00:41Z"
    limitCores: 0.1
    observations:
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0471
        neededCPULimitCores: 0.45
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.147
        queueSeconds: 0.2123
        readyCPUs: 1.99
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 46.86
        throttleDelayLowerBoundSeconds: 0.0761
        throttlePercentage: 18.94
        worstPod: etcd-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-02T14:00:41Z"
      since: "2027-01-02T13:56:22Z"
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
                  cpu: 450m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.043
      delayIsLowerBound: true
      delaySeconds: 0.0749
      impact:
        delaySeconds: 0.0749
        lastSeen: "2027-01-02T14:00:41Z"
        lowerBound: true
        queueSeconds: 0.2406
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.4
      pod: etcd-5d8f7c9b6d-x7k2p
      queueSeconds: 0.2406
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 45.41
      throttlePercentage: 15.67
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: etcd
        percent: 100
        threads: 6
      samples: 336
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/etcd -n default -c etcd --limits=cpu=450m
      confidence: medium
      effect: Only the CPU limit changes, to 450m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 450m
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0471
      delayIsLowerBound: true
      delaySeconds: 0.0761
      impact:
        delaySeconds: 0.0761
        lowerBound: true
        queueSeconds: 0.2123
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.45
      periodSeconds: 60.147
      pod: etcd-5d8f7c9b6d-x7k2p
      queueSeconds: 0.2123
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 46.86
      throttlePercentage: 18.94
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
    detectedAt: "2027-01-02T13:56:22Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0642
      neededCPULimitCores: 0.35
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.084
      readyCPUs: 1.96
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 18.81
        slowestSeconds: 0.3355
        slowestThrottledSeconds: 0.3251
      throttleDelayLowerBoundSeconds: 0.0648
      throttlePercentage: 34.06
      worstPod: haproxy-5d8f7c9b6d-x7k2p
    finding: LimitTooLow
    insights:
    - Throttled in 34.1% of periods in the last 60 seconds at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 325 ms
    severity: warning
    workloadKind: Deployment
    workloadName: haproxy
  status:
    columns:
      impact: latency +325ms
      limit: 100m
      setTo: 350m
      throttled: 34%
      usage: 64m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:42Z"
      message: the findings of the pods show the problem
      observedGeneration: 2
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2027-01-02T13:56:42Z"
    impact:
      delaySeconds: 0.3251
      type: DelayedRequests
    lastSeen: "2027-01-02T13:58:13Z"
    limitCores: 0.1
    observations:
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0642
        neededCPULimitCores: 0.35
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.084
        readyCPUs: 1.96
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 18.81
          slowestSeconds: 0.3355
          slowestThrottledSeconds: 0.3251
        throttleDelayLowerBoundSeconds: 0.0648
        throttlePercentage: 34.06
        worstPod: haproxy-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-02T13:58:13Z"
      since: "2027-01-02T13:56:22Z"
      source: Pods
    observedGeneration: 2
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
                  cpu: 350m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: haproxy
        percent: 100
        threads: 2
      samples: 744
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/haproxy -n default -c haproxy --limits=cpu=350m
      confidence: medium
      effect: Only the CPU limit changes, to 350m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 350m
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0642
      delaySeconds: 0.3251
      impact:
        delaySeconds: 0.3251
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.35
      periodSeconds: 60.084
      pod: haproxy-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 18.81
      slowestRequestsSeconds: 0.3355
      throttlePercentage: 34.06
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
    detectedAt: "2027-01-02T13:55:55Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      cpuUsageCores: 0.0242
      neededCPULimitCores: 0.25
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.087
      queueSeconds: 0.3723
      readyCPUs: 1.96
      recommendedIsStep: true
      replicaSeverity: info
      replicas: 1
      throttlePercentage: 45.29
      worstPod: knot-5d8f7c9b6d-x7k2p
    finding: LimitTooLow
    insights:
    - Throttled in 45.3% of periods in the last 60 seconds at a CPU limit of 50m
    - Work queued behind the CPU limit for about 400 ms, including any background
      work
    severity: info
    workloadKind: Deployment
    workloadName: knot
  status:
    columns:
      impact: queued ~400ms
      limit: 50m
      setTo: 250m
      throttled: 45%
      usage: 24m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:56Z"
      message: the findings of the pods show the problem
      observedGeneration: 1
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2027-01-02T13:56:56Z"
    impact:
      queueSeconds: 0.3723
      type: QueuedWork
    lastSeen: "2027-01-02T13:56:56Z"
    limitCores: 0.05
    observations:
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.05
        cpuUsageCores: 0.0242
        neededCPULimitCores: 0.25
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.087
        queueSeconds: 0.3723
        readyCPUs: 1.96
        recommendedIsStep: true
        replicaSeverity: info
        throttlePercentage: 45.29
        worstPod: knot-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-02T13:56:56Z"
      since: "2027-01-02T13:55:55Z"
      source: Pods
    observedGeneration: 1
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
                  cpu: 250m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: knotd
        percent: 100
        threads: 6
      samples: 729
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/knot -n default -c knot --limits=cpu=250m
      confidence: medium
      effect: Only the CPU limit changes, to 250m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 250m
    requestWithoutLimitCores: 0.025
    templateLimitCores: 0.05
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0242
      impact:
        queueSeconds: 0.3723
        type: QueuedWork
      limitCores: 0.05
      neededCPULimitCores: 0.25
      periodSeconds: 60.087
      pod: knot-5d8f7c9b6d-x7k2p
      queueSeconds: 0.3723
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 45.29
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
    detectedAt: "2027-01-02T13:55:43Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0662
      neededCPULimitCores: 1.4
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.087
      readyCPUs: 1.98
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 5.74
        slowestSeconds: 2.6514
        slowestThrottledSeconds: 2.4311
      throttleDelayLowerBoundSeconds: 0.0921
      throttlePercentage: 64.79
      worstPod: php-5d8f7c9b6d-x7k2p
    finding: LimitTooLow
    insights:
    - Throttled in 64.8% of periods in the last 60 seconds at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 2.4 s
    severity: warning
    workloadKind: Deployment
    workloadName: php
  status:
    columns:
      impact: latency +2.4s
      limit: 100m
      setTo: 1400m
      throttled: 65%
      usage: 66m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:40Z"
      message: the findings of the pods show the problem
      observedGeneration: 2
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2027-01-02T13:56:40Z"
    impact:
      delaySeconds: 2.4311
      type: DelayedRequests
    lastSeen: "2027-01-02T13:56:44Z"
    limitCores: 0.1
    observations:
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0662
        neededCPULimitCores: 1.4
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.087
        readyCPUs: 1.98
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 5.74
          slowestSeconds: 2.6514
          slowestThrottledSeconds: 2.4311
        throttleDelayLowerBoundSeconds: 0.0921
        throttlePercentage: 64.79
        worstPod: php-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-02T13:56:44Z"
      since: "2027-01-02T13:55:43Z"
      source: Pods
    observedGeneration: 2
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
                  cpu: 1400m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: php-fpm8.2
        percent: 95
        threads: 5
      - kind: threads
        name: nginx
        percent: 5
        threads: 2
      samples: 1236
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/php -n default -c php --limits=cpu=1400m
      confidence: medium
      effect: Only the CPU limit changes, to 1400m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Step
      reason: This limit is a step that may be far higher than needed, because long
        runs of throttled periods hide the demand. The request stays, so no more CPU
        is reserved.
      suggestedValue: 1400m
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0662
      delaySeconds: 2.4311
      impact:
        delaySeconds: 2.4311
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 1.4
      periodSeconds: 60.087
      pod: php-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 5.74
      slowestRequestsSeconds: 2.6514
      throttlePercentage: 64.79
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
    detectedAt: "2027-01-02T13:56:23Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      cpuUsageCores: 0.0807
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.088
      readyCPUs: 1.99
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 8.15
        slowestSeconds: 1.0575
        slowestThrottledSeconds: 0.8705
      throttleDelayLowerBoundSeconds: 0.0646
      throttlePercentage: 30.12
      worstPod: prometheus-5d8f7c9b6d-x7k2p
    finding: LimitTooLow
    insights:
    - Throttled in 30.1% of periods in the last 60 seconds at a CPU limit of 200m
    - The CPU limit delays the slowest 1% of requests by 870 ms
    severity: warning
    workloadKind: Deployment
    workloadName: prometheus
  status:
    columns:
      impact: latency +870ms
      limit: 200m
      setTo: 1100m
      throttled: 30%
      usage: 81m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:43Z"
      message: the findings of the pods show the problem
      observedGeneration: 1
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2027-01-02T13:56:43Z"
    impact:
      delaySeconds: 0.8705
      type: DelayedRequests
    lastSeen: "2027-01-02T13:56:43Z"
    limitCores: 0.2
    observations:
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuUsageCores: 0.0807
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.088
        readyCPUs: 1.99
        replicaSeverity: warning
        requests:
          perSecond: 8.15
          slowestSeconds: 1.0575
          slowestThrottledSeconds: 0.8705
        throttleDelayLowerBoundSeconds: 0.0646
        throttlePercentage: 30.12
        worstPod: prometheus-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-02T13:56:43Z"
      since: "2027-01-02T13:56:23Z"
      source: Pods
    observedGeneration: 1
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
      samples: 586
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
        beforeRatio: 0.3012
      reason: This limit is expected to be enough for the load so far. The request
        stays, so no more CPU is reserved.
      suggestedValue: 1100m
    requestWithoutLimitCores: 0.1
    templateLimitCores: 0.2
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0807
      delaySeconds: 0.8705
      impact:
        delaySeconds: 0.8705
        type: DelayedRequests
      limitCores: 0.2
      neededCPULimitCores: 1.1
      periodSeconds: 60.088
      pod: prometheus-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 8.15
      slowestRequestsSeconds: 1.0575
      throttlePercentage: 30.12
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
    detectedAt: "2027-01-02T13:56:22Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.037
      neededCPULimitCores: 0.5
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.078
      readyCPUs: 1
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 5.61
        slowestSeconds: 0.7764
        slowestThrottledSeconds: 0.6617
      throttleDelayLowerBoundSeconds: 0.077
      throttlePercentage: 26.39
      worstPod: puma-5d8f7c9b6d-x7k2p
    finding: LimitTooLow
    insights:
    - Throttled in 26.4% of periods in the last 60 seconds at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 662 ms
    severity: warning
    workloadKind: Deployment
    workloadName: puma
  status:
    columns:
      impact: latency +662ms
      limit: 100m
      setTo: 500m
      throttled: 26%
      usage: 37m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:41Z"
      message: the findings of the pods show the problem
      observedGeneration: 3
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2027-01-02T13:56:41Z"
    impact:
      delaySeconds: 0.6617
      type: DelayedRequests
    lastSeen: "2027-01-02T14:00:04Z"
    limitCores: 0.1
    observations:
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.037
        neededCPULimitCores: 0.5
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.078
        readyCPUs: 1
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 5.61
          slowestSeconds: 0.7764
          slowestThrottledSeconds: 0.6617
        throttleDelayLowerBoundSeconds: 0.077
        throttlePercentage: 26.39
        worstPod: puma-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-02T14:00:04Z"
      since: "2027-01-02T13:56:22Z"
      source: Pods
    observedGeneration: 3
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
                  cpu: 500m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0382
      delaySeconds: 0.9872
      impact:
        delaySeconds: 0.9872
        lastSeen: "2027-01-02T14:00:04Z"
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.5
      pod: puma-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 5.42
      slowestRequestsSeconds: 1.1427
      throttlePercentage: 26.69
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
      samples: 480
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/puma -n default -c puma --limits=cpu=500m
      confidence: medium
      effect: Only the CPU limit changes, to 500m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 500m
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.037
      delaySeconds: 0.6617
      impact:
        delaySeconds: 0.6617
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.5
      periodSeconds: 60.078
      pod: puma-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 5.61
      slowestRequestsSeconds: 0.7764
      throttlePercentage: 26.39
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
    detectedAt: "2027-01-02T13:55:43Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0855
      neededCPULimitCores: 0.95
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.097
      queueSeconds: 0.6147
      readyCPUs: 1.01
      replicaSeverity: warning
      replicas: 1
      throttlePercentage: 54.99
      worstPod: sidekiq-5d8f7c9b6d-x7k2p
    finding: LimitTooLow
    insights:
    - Throttled in 55.0% of periods in the last 60 seconds at a CPU limit of 150m
    - Work queued behind the CPU limit for about 600 ms, including any background
      work
    severity: warning
    workloadKind: Deployment
    workloadName: sidekiq
  status:
    columns:
      impact: queued ~600ms
      limit: 150m
      setTo: 950m
      throttled: 55%
      usage: 86m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:44Z"
      message: the findings of the pods show the problem
      observedGeneration: 2
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2027-01-02T13:56:44Z"
    impact:
      queueSeconds: 0.6147
      type: QueuedWork
    lastSeen: "2027-01-02T13:58:41Z"
    limitCores: 0.15
    observations:
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.0855
        neededCPULimitCores: 0.95
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.097
        queueSeconds: 0.6147
        readyCPUs: 1.01
        replicaSeverity: warning
        throttlePercentage: 54.99
        worstPod: sidekiq-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-02T13:58:41Z"
      since: "2027-01-02T13:55:43Z"
      source: Pods
    observedGeneration: 2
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
                  cpu: 950m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: processor
        percent: 100
        threads: 5
      samples: 3011
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/sidekiq -n default -c sidekiq --limits=cpu=950m
      confidence: medium
      effect: Only the CPU limit changes, to 950m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.5499
      reason: This limit is expected to be enough for the load so far. The request
        stays, so no more CPU is reserved.
      suggestedValue: 950m
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0855
      impact:
        queueSeconds: 0.6147
        type: QueuedWork
      limitCores: 0.15
      neededCPULimitCores: 0.95
      periodSeconds: 60.097
      pod: sidekiq-5d8f7c9b6d-x7k2p
      queueSeconds: 0.6147
      replicas: 1
      throttlePercentage: 54.99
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
    detectedAt: "2027-01-02T13:56:23Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0722
      neededCPULimitCores: 1.3
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 60.107
      queueSeconds: 1.8823
      readyCPUs: 1.96
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 15.6
        slowestSeconds: 0.3696
        slowestThrottledSeconds: 0.3269
      throttleDelayLowerBoundSeconds: 0.0774
      throttlePercentage: 23.84
      worstPod: tomcat-5d8f7c9b6d-x7k2p
    finding: LimitTooLow
    insights:
    - Throttled in 23.8% of periods in the last 60 seconds at a CPU limit of 150m
    - The CPU limit delays the slowest 1% of requests by 327 ms in the server. That
      excludes any wait in a client's connection pool. Work queued behind the CPU
      limit for about 2 s, including any background work
    severity: warning
    workloadKind: Deployment
    workloadName: tomcat
  status:
    columns:
      impact: delayed, queued ~2s
      limit: 150m
      setTo: 1300m
      throttled: 24%
      usage: 72m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:41Z"
      message: the findings of the pods show the problem
      observedGeneration: 1
      reason: PodFindings
      status: "True"
      type: Active
    firstSeen: "2027-01-02T13:56:41Z"
    impact:
      delaySeconds: 0.3269
      queueSeconds: 1.8823
      type: DelayedRequests
    lastSeen: "2027-01-02T13:56:41Z"
    limitCores: 0.15
    observations:
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.0722
        neededCPULimitCores: 1.3
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.107
        queueSeconds: 1.8823
        readyCPUs: 1.96
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 15.6
          slowestSeconds: 0.3696
          slowestThrottledSeconds: 0.3269
        throttleDelayLowerBoundSeconds: 0.0774
        throttlePercentage: 23.84
        worstPod: tomcat-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-02T13:56:41Z"
      since: "2027-01-02T13:56:23Z"
      source: Pods
    observedGeneration: 1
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
                  cpu: 1300m
    phase: Active
    quotaUse:
      gcPercent: 1
      groups:
      - kind: threads
        name: http-nio-*.*.
        percent: 72
        threads: 12
      - kind: jvm_compiler
        percent: 26
        threads: 2
      - kind: jvm_gc
        percent: 1
        threads: 1
      samples: 2245
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/tomcat -n default -c tomcat --limits=cpu=1300m
      confidence: medium
      effect: Only the CPU limit changes, to 1300m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 1300m
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0722
      delaySeconds: 0.3269
      impact:
        delaySeconds: 0.3269
        queueSeconds: 1.8823
        type: DelayedRequests
      limitCores: 0.15
      neededCPULimitCores: 1.3
      periodSeconds: 60.107
      pod: tomcat-5d8f7c9b6d-x7k2p
      queueSeconds: 1.8823
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 15.6
      slowestRequestsSeconds: 0.3696
      throttlePercentage: 23.84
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
    detectedAt: "2027-01-02T14:00:52Z"
    evidence:
      actualCPUCores: 0.0928
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.084
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.2912
        periods: 821
        readyCPUs: 1.99
        throttleRatio: 0.3817
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: python3
          percent: 100
          threads: 4
        samples: 2827
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0843
      reportedPercent: 33.72
      reportedPercentOfLimit: 33.72
      requests:
        perSecond: 3.77
        slowestSeconds: 0.655
        slowestThrottledSeconds: 0.4857
      throttleDelayLowerBoundSeconds: 0.0688
      throttlePercentage: 35.43
      throttledIdlePercent: 54.48
      throttledRequestSeconds: 0.1284
      throttledRequestsPercent: 50
      throttledSeconds: 11.742303
      whatIf:
      - high: 0.085
        limitCores: 1.1
        low: 0
        throttleRatio: 0.0047
    insights:
    - The CPU limit delayed 50.0% of requests, by 128 ms on average
    - 'CPU throttling detected: 35.4% throttled'
    - Metrics show 34% usage, kernel shows 35% throttled
    - Threads were throttled for 11.7 s in 60 s, summed over CPUs
    - The CPU was idle for 54% of the throttled time
    nodeName: node
    podName: django-5d8f7c9b6d-x7k2p
    podUID: 78c589e0-2d34-4b10-9c9e-db561d731efa
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/django
  status:
    columns:
      impact: latency +486ms
      limit: 250m
      setTo: 1100m
      throttled: 35%
      usage: 93m
    conditions:
    - lastTransitionTime: "2027-01-02T13:55:43Z"
      message: reported by at least one source and not resolved
      observedGeneration: 7
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-02T13:55:43Z"
      message: the recommendations match the current spec
      observedGeneration: 7
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-02T13:55:43Z"
    impact:
      delaySeconds: 0.4857
      type: DelayedRequests
    lastSeen: "2027-01-02T14:00:52Z"
    observedGeneration: 7
    occurrences: 7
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
        afterRatio: 0.0047
        beforeRatio: 0.3817
        high: 0.085
        low: 0
      reason: The container is throttled in 38.2% of 821 periods at 250m. At 1100m,
        the prediction is 0.5% (likely 0.0% to 8.5%). The request stays, so no more
        CPU is reserved.
      suggestedValue: 1100m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 1291m instead of 250m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-02T14:00:52.948304Z"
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
    detectedAt: "2027-01-02T14:00:39Z"
    evidence:
      actualCPUCores: 0.0471
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.147
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.4314
        periods: 1200
        readyCPUs: 1.99
        throttleRatio: 0.1883
        windowSeconds: 120
      qosClass: Burstable
      queueSeconds: 0.2123
      quotaUse:
        groups:
        - kind: threads
          name: etcd
          percent: 100
          threads: 6
        samples: 1926
      recommendedCPULimitCores: 0.45
      recommendedIsStep: true
      reportedCPUCores: 0.0451
      reportedPercent: 45.1
      reportedPercentOfLimit: 45.1
      requests:
        perSecond: 46.86
      requestsWithheld: multiplexed
      throttleDelayLowerBoundSeconds: 0.0761
      throttlePercentage: 18.94
      throttledIdlePercent: 53.48
      throttledSeconds: 11.363362
    insights:
    - 'CPU throttling detected: 18.9% throttled'
    - Metrics show 45% usage, kernel shows 19% throttled
    - Threads were throttled for 11.4 s in 60 s, summed over CPUs
    - The CPU limit delays the slowest 1% of incoming work by at least 76 ms
    - Request latency is not measured because more than 10% of requests use UDP, overlap
      on their connection (HTTP/2, gRPC) or arrive slowly
    - The CPU was idle for 53% of the throttled time
    nodeName: node
    podName: etcd-5d8f7c9b6d-x7k2p
    podUID: 79ba7eee-eefe-4364-bcba-683899293372
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/etcd
  status:
    columns:
      impact: delayed, queued ~200ms
      limit: 100m
      setTo: 450m
      throttled: 19%
      usage: 47m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:22Z"
      message: reported by at least one source and not resolved
      observedGeneration: 5
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-02T13:56:22Z"
      message: the recommendations match the current spec
      observedGeneration: 5
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-02T13:56:22Z"
    impact:
      delaySeconds: 0.0761
      lowerBound: true
      queueSeconds: 0.2123
      type: DelayedRequests
    lastSeen: "2027-01-02T14:00:40Z"
    observedGeneration: 5
    occurrences: 5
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
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 450m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 431m instead of 100m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 50m, because the container uses
        47m while it is throttled.
      suggestedValue: 50m
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-02T14:00:39.929847Z"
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
    detectedAt: "2027-01-02T13:58:12Z"
    evidence:
      actualCPUCores: 0.0642
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.084
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.2584
        periods: 571
        readyCPUs: 1.96
        throttleRatio: 0.3678
        windowSeconds: 59.3
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: haproxy
          percent: 100
          threads: 2
        samples: 1876
      recommendedCPULimitCores: 0.35
      recommendedIsStep: true
      reportedCPUCores: 0.0614
      reportedPercent: 61.4
      reportedPercentOfLimit: 61.4
      requests:
        perSecond: 18.81
        slowestSeconds: 0.3355
        slowestThrottledSeconds: 0.3251
      throttleDelayLowerBoundSeconds: 0.0648
      throttlePercentage: 34.06
      throttledIdlePercent: 53.37
      throttledRequestSeconds: 0.0686
      throttledRequestsPercent: 34.76
      throttledSeconds: 14.004754
      whatIf:
      - high: 1
        limitCores: 0.05
        low: 0.9653
        throttleRatio: 1
      - high: 0.1989
        limitCores: 0.15
        low: 0
        throttleRatio: 0.0618
      - high: 0.1002
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0198
    insights:
    - The CPU limit delayed 34.8% of requests, by 69 ms on average
    - 'CPU throttling detected: 34.1% throttled'
    - Metrics show 61% usage, kernel shows 34% throttled
    - Threads were throttled for 14.0 s in 60 s, summed over CPUs
    - The CPU was idle for 53% of the throttled time
    nodeName: node
    podName: haproxy-5d8f7c9b6d-x7k2p
    podUID: 50c18a07-ec3e-451b-a966-687fe9e69da1
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/haproxy
  status:
    columns:
      impact: latency +325ms
      limit: 100m
      setTo: 350m
      throttled: 34%
      usage: 64m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:22Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-02T13:56:22Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-02T13:56:22Z"
    impact:
      delaySeconds: 0.3251
      type: DelayedRequests
    lastSeen: "2027-01-02T13:58:12Z"
    observedGeneration: 4
    occurrences: 4
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod haproxy-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"haproxy","resources":{"limits":{"cpu":"350m"}}}]}}'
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
        CPU it gets on a busy node. Request at least 70m, because the container uses
        64m while it is throttled.
      suggestedValue: 70m
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-02T13:58:12.729485Z"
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
    detectedAt: "2027-01-02T13:56:55Z"
    evidence:
      actualCPUCores: 0.0242
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.087
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.2064
        periods: 490
        readyCPUs: 1.96
        throttleRatio: 0.4074
        windowSeconds: 59.2
      qosClass: Burstable
      queueSeconds: 0.3723
      quotaUse:
        groups:
        - kind: threads
          name: knotd
          percent: 100
          threads: 6
        samples: 715
      recommendedCPULimitCores: 0.25
      recommendedIsStep: true
      reportedCPUCores: 0.0309
      reportedPercent: 61.8
      reportedPercentOfLimit: 61.8
      throttlePercentage: 45.29
      throttledIdlePercent: 42.26
      throttledSeconds: 18.372034
    insights:
    - 'CPU throttling detected: 45.3% throttled'
    - Metrics show 62% usage, kernel shows 45% throttled
    - Threads were throttled for 18.4 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 58% of the throttled time
    nodeName: node
    podName: knot-5d8f7c9b6d-x7k2p
    podUID: 79c133d6-00f5-44ae-ad4c-60af4d7927f9
    severity: info
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/knot
  status:
    columns:
      impact: queued ~400ms
      limit: 50m
      setTo: 250m
      throttled: 45%
      usage: 24m
    conditions:
    - lastTransitionTime: "2027-01-02T13:55:55Z"
      message: reported by at least one source and not resolved
      observedGeneration: 3
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-02T13:55:55Z"
      message: the recommendations match the current spec
      observedGeneration: 3
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-02T13:55:55Z"
    impact:
      queueSeconds: 0.3723
      type: QueuedWork
    lastSeen: "2027-01-02T13:56:55Z"
    observedGeneration: 3
    occurrences: 3
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod knot-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"knot","resources":{"limits":{"cpu":"250m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 250m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 250m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 30m, because the container uses
        24m while it is throttled.
      suggestedValue: 30m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-02T13:56:55.622076Z"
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
    detectedAt: "2027-01-02T14:00:56Z"
    evidence:
      actualCPUCores: 0.0735
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.078
      prediction:
        nextCPULimitCores: 1.4
        outcome: saturated
        peakCores: 1
        periods: 1071
        readyCPUs: 1.99
        throttleRatio: 0.7104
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
        samples: 7100
      recommendedCPULimitCores: 1.4
      recommendedIsStep: true
      reportedCPUCores: 0.0757
      reportedPercent: 75.7
      reportedPercentOfLimit: 75.7
      requests:
        perSecond: 5.94
        slowestSeconds: 2.7576
        slowestThrottledSeconds: 2.4745
      throttleDelayLowerBoundSeconds: 0.093
      throttlePercentage: 72.85
      throttledIdlePercent: 52.99
      throttledRequestSeconds: 0.7512
      throttledRequestsPercent: 77.45
      throttledSeconds: 56.093952
    insights:
    - The CPU limit delayed 77.5% of requests, by 751 ms on average
    - 'CPU throttling detected: 72.8% throttled'
    - Metrics show 76% usage, kernel shows 73% throttled
    - Threads were throttled for 56.1 s in 60 s, summed over CPUs
    - The CPU was idle for 53% of the throttled time
    nodeName: node
    podName: php-5d8f7c9b6d-x7k2p
    podUID: 7ea632f7-c04c-483e-9741-daa6448182e7
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/php
  status:
    columns:
      impact: latency +2.5s
      limit: 100m
      setTo: 1400m
      throttled: 73%
      usage: 74m
    conditions:
    - lastTransitionTime: "2027-01-02T13:55:43Z"
      message: reported by at least one source and not resolved
      observedGeneration: 7
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-02T13:55:43Z"
      message: the recommendations match the current spec
      observedGeneration: 7
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-02T13:55:43Z"
    impact:
      delaySeconds: 2.4745
      type: DelayedRequests
    lastSeen: "2027-01-02T14:00:57Z"
    observedGeneration: 7
    occurrences: 7
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod php-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"php","resources":{"limits":{"cpu":"1400m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1400m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be far higher than needed, because long
        runs of throttled periods hide the demand. The request stays, so no more CPU
        is reserved.
      suggestedValue: 1400m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 80m, because the container uses
        74m while it is throttled.
      suggestedValue: 80m
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-02T14:00:56.951072Z"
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
    detectedAt: "2027-01-02T13:57:23Z"
    evidence:
      actualCPUCores: 0.0873
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.086
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.888
        periods: 497
        readyCPUs: 1.99
        throttleRatio: 0.2897
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: prometheus
          percent: 100
          threads: 5
        samples: 992
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0961
      reportedPercent: 48.05
      reportedPercentOfLimit: 48.05
      requests:
        perSecond: 8.02
        slowestSeconds: 1.1921
        slowestThrottledSeconds: 0.9682
      throttleDelayLowerBoundSeconds: 0.0743
      throttlePercentage: 32.88
      throttledIdlePercent: 47.36
      throttledRequestSeconds: 0.1301
      throttledRequestsPercent: 34.93
      throttledSeconds: 17.459161
      whatIf:
      - high: 0.2143
        limitCores: 0.3
        low: 0.0104
        throttleRatio: 0.0946
      - high: 0.1402
        limitCores: 0.4
        low: 0
        throttleRatio: 0.0481
      - high: 0.0403
        limitCores: 1.1
        low: 0
        throttleRatio: 0
    insights:
    - The CPU limit delayed 34.9% of requests, by 130 ms on average
    - 'CPU throttling detected: 32.9% throttled'
    - Metrics show 48% usage, kernel shows 33% throttled
    - Threads were throttled for 17.5 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 53% of the throttled time
    nodeName: node
    podName: prometheus-5d8f7c9b6d-x7k2p
    podUID: b2fdce65-62d2-4916-9fe9-8c1f403a7f66
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/prometheus
  status:
    columns:
      impact: latency +968ms
      limit: 200m
      setTo: 1100m
      throttled: 33%
      usage: 87m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:23Z"
      message: reported by at least one source and not resolved
      observedGeneration: 3
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-02T13:56:23Z"
      message: the recommendations match the current spec
      observedGeneration: 3
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-02T13:56:23Z"
    impact:
      delaySeconds: 0.9682
      type: DelayedRequests
    lastSeen: "2027-01-02T13:57:23Z"
    observedGeneration: 3
    occurrences: 3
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
        afterRatio: 0
        beforeRatio: 0.2897
        high: 0.0403
        low: 0
      reason: The container is throttled in 29.0% of 497 periods at 200m. At 1100m,
        the prediction is 0.0% (likely 0.0% to 4.0%). The request stays, so no more
        CPU is reserved.
      suggestedValue: 1100m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-02T13:57:23.661526Z"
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
    detectedAt: "2027-01-02T14:00:02Z"
    evidence:
      actualCPUCores: 0.037
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.078
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.4374
        periods: 1051
        readyCPUs: 1
        throttleRatio: 0.2245
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: puma srv tp *
          percent: 99
          threads: 5
        - kind: threads
          name: puma reactor
          percent: 1
          threads: 1
        samples: 2070
      recommendedCPULimitCores: 0.5
      recommendedIsStep: true
      reportedCPUCores: 0.0375
      reportedPercent: 37.5
      reportedPercentOfLimit: 37.5
      requests:
        perSecond: 5.61
        slowestSeconds: 0.7764
        slowestThrottledSeconds: 0.6617
      throttleDelayLowerBoundSeconds: 0.077
      throttlePercentage: 26.39
      throttledIdlePercent: 55.81
      throttledRequestSeconds: 0.1292
      throttledRequestsPercent: 31.25
      throttledSeconds: 7.249944
      whatIf:
      - high: 0.2012
        limitCores: 0.15
        low: 0.0074
        throttleRatio: 0.0831
      - high: 0.1136
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0407
    insights:
    - The CPU limit delayed 31.2% of requests, by 129 ms on average
    - 'CPU throttling detected: 26.4% throttled'
    - Metrics show 38% usage, kernel shows 26% throttled
    - Threads were throttled for 7.2 s in 60 s, summed over CPUs
    - The CPU was idle for 56% of the throttled time
    nodeName: node
    podName: puma-5d8f7c9b6d-x7k2p
    podUID: 19764660-e7e4-4cd3-aa8b-3bcc9208b32f
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/puma
  status:
    columns:
      impact: latency +662ms
      limit: 100m
      setTo: 500m
      throttled: 26%
      usage: 37m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:22Z"
      message: reported by at least one source and not resolved
      observedGeneration: 5
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-02T13:56:22Z"
      message: the recommendations match the current spec
      observedGeneration: 5
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-02T13:56:22Z"
    impact:
      delaySeconds: 0.6617
      type: DelayedRequests
    lastSeen: "2027-01-02T14:00:02Z"
    observedGeneration: 5
    occurrences: 5
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod puma-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"puma","resources":{"limits":{"cpu":"500m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 500m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 500m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 437m instead of 100m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-02T14:00:02.878490Z"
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
    detectedAt: "2027-01-02T13:58:40Z"
    evidence:
      actualCPUCores: 0.0855
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.097
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.7282
        periods: 985
        readyCPUs: 1.01
        throttleRatio: 0.5337
        windowSeconds: 120.2
      qosClass: Burstable
      queueSeconds: 0.6147
      quotaUse:
        groups:
        - kind: threads
          name: processor
          percent: 100
          threads: 5
        samples: 3011
      recommendedCPULimitCores: 0.95
      reportedCPUCores: 0.0843
      reportedPercent: 56.2
      reportedPercentOfLimit: 56.2
      throttlePercentage: 54.99
      throttledIdlePercent: 57.43
      throttledSeconds: 20.029796
      whatIf:
      - high: 0.0576
        limitCores: 0.95
        low: 0
        throttleRatio: 0
    insights:
    - 'CPU throttling detected: 55.0% throttled'
    - Metrics show 56% usage, kernel shows 55% throttled
    - Threads were throttled for 20.0 s in 60 s, summed over CPUs
    - The CPU was idle for 57% of the throttled time
    nodeName: node
    podName: sidekiq-5d8f7c9b6d-x7k2p
    podUID: 9a4234be-855c-4204-ba91-168b1e89b847
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/sidekiq
  status:
    columns:
      impact: queued ~600ms
      limit: 150m
      setTo: 950m
      throttled: 55%
      usage: 86m
    conditions:
    - lastTransitionTime: "2027-01-02T13:55:43Z"
      message: reported by at least one source and not resolved
      observedGeneration: 5
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-02T13:55:43Z"
      message: the recommendations match the current spec
      observedGeneration: 5
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-02T13:55:43Z"
    impact:
      queueSeconds: 0.6147
      type: QueuedWork
    lastSeen: "2027-01-02T13:58:40Z"
    observedGeneration: 5
    occurrences: 5
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod sidekiq-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"sidekiq","resources":{"limits":{"cpu":"950m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 950m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      predicted:
        afterRatio: 0
        beforeRatio: 0.5337
        high: 0.0576
        low: 0
      reason: The container is throttled in 53.4% of 985 periods at 150m. At 950m,
        the prediction is 0.0% (likely 0.0% to 5.8%). The request stays, so no more
        CPU is reserved.
      suggestedValue: 950m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 728m instead of 150m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 90m, because the container uses
        86m while it is throttled.
      suggestedValue: 90m
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-02T13:58:40.771341Z"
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
    detectedAt: "2027-01-02T13:57:23Z"
    evidence:
      actualCPUCores: 0.0728
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.084
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.3552
        periods: 591
        readyCPUs: 1.96
        throttleRatio: 0.2317
        windowSeconds: 59.1
      qosClass: Burstable
      queueSeconds: 1.8443
      quotaUse:
        gcPercent: 1
        groups:
        - kind: threads
          name: http-nio-*.*.
          percent: 64
          threads: 12
        - kind: jvm_compiler
          percent: 35
          threads: 2
        - kind: jvm_gc
          percent: 1
          threads: 1
        samples: 935
      recommendedCPULimitCores: 1.3
      recommendedIsStep: true
      reportedCPUCores: 0.088
      reportedPercent: 58.67
      reportedPercentOfLimit: 58.67
      requests:
        perSecond: 16.02
        slowestSeconds: 0.3501
        slowestThrottledSeconds: 0.3047
      throttleDelayLowerBoundSeconds: 0.0756
      throttlePercentage: 23.34
      throttledIdlePercent: 53.18
      throttledRequestSeconds: 0.0619
      throttledRequestsPercent: 17.74
      throttledSeconds: 12.636122
      whatIf:
      - high: 0.3088
        limitCores: 0.3
        low: 0
        throttleRatio: 0.0553
      - high: 0.0477
        limitCores: 1.3
        low: 0
        throttleRatio: 0.0034
    insights:
    - The CPU limit delayed 17.7% of requests, by 62 ms on average
    - 'CPU throttling detected: 23.3% throttled'
    - Metrics show 59% usage, kernel shows 23% throttled
    - Threads were throttled for 12.6 s in 60 s, summed over CPUs
    - The CPU was idle for 53% of the throttled time
    nodeName: node
    podName: tomcat-5d8f7c9b6d-x7k2p
    podUID: 63d3fd79-d132-4840-876b-0de55364abfc
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/tomcat
  status:
    columns:
      impact: delayed, queued ~2s
      limit: 150m
      setTo: 1300m
      throttled: 23%
      usage: 73m
    conditions:
    - lastTransitionTime: "2027-01-02T13:56:23Z"
      message: reported by at least one source and not resolved
      observedGeneration: 3
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-02T13:56:23Z"
      message: the recommendations match the current spec
      observedGeneration: 3
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-02T13:56:23Z"
    impact:
      delaySeconds: 0.3047
      queueSeconds: 1.8443
      type: DelayedRequests
    lastSeen: "2027-01-02T13:57:23Z"
    observedGeneration: 3
    occurrences: 3
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod tomcat-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"tomcat","resources":{"limits":{"cpu":"1300m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1300m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 1300m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 1355m instead of 150m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 80m, because the container uses
        72m while it is throttled.
      suggestedValue: 80m
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-02T13:57:23.661526Z"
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
    detectedAt: "2027-01-02T13:56:42Z"
    evidence:
      actualCPUCores: 0.02
      cpuLimitCores: 0.02
      cpuRequestCores: 0.01
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.093
      prediction:
        nextCPULimitCores: 1.1
        outcome: saturated
        peakCores: 1
        periods: 600
        readyCPUs: 1.28
        throttleRatio: 1
        windowSeconds: 60
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: xz
          percent: 100
          threads: 1
        samples: 623
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.02
      reportedPercent: 100
      reportedPercentOfLimit: 100
      throttlePercentage: 100
      throttledIdlePercent: 53.62
      throttledSeconds: 58.317762
      whatIf:
      - high: 0.0345
        limitCores: 1.1
        low: 0
        throttleRatio: 0
    insights:
    - 'CPU throttling detected: 100.0% throttled'
    - Application experiencing severe resource starvation
    - Threads were throttled for 58.3 s in 60 s, summed over CPUs
    - The CPU was idle for 54% of the throttled time
    nodeName: node
    podName: xz-x7k2p
    podUID: bbf7a055-3a03-43e4-b6b1-4a955b7a5d7d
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
    - lastTransitionTime: "2027-01-02T13:55:42Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-02T13:55:42Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-02T13:55:42Z"
    impact:
      type: SlowerBatch
    lastSeen: "2027-01-02T13:56:43Z"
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
        CPU it gets on a busy node. Request at least 30m, because the container uses
        20m while it is throttled.
      suggestedValue: 30m
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-02T13:56:42.603043Z"
kind: List
metadata:
  resourceVersion: ""
