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
    detectedAt: "2027-01-03T17:27:16Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0018
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitSource: replicas
      nextCPULimitCores: 0.85
      nodeCPUs: 2
      periodSeconds: 288
      rareRequestDelaySeconds: 0.1219
      readyCPUs: 0.7875
      recommendedIsStep: true
      replicaSeverity: info
      replicas: 1
      throttlePercentage: 49.3339
      worstPod: node-exporter-x7k2p
      worstThrottlePercentage: 49.3339
    finding: LimitUntold
    insights:
    - Throttled in 49.3% of periods in the last 5 minutes at a CPU limit of 100m
    - The container often has more work than its limit allows, so its CPU demand is
      not known yet
    severity: info
    workloadKind: DaemonSet
    workloadName: node-exporter
  status:
    columns:
      impact: rare requests +122ms
      limit: 100m
      setTo: 850m
      throttled: 49%
      usage: 2m
    conditions:
    - lastTransitionTime: "2027-01-03T17:27:19Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 1
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:27:19Z"
    impact:
      rareRequestDelaySeconds: 0.1219
      type: NoMeasuredHarm
    lastSeen: "2027-01-03T17:27:19Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0018
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitSource: replicas
        nextCPULimitCores: 0.85
        nodeCPUs: 2
        periodSeconds: 288
        rareRequestDelaySeconds: 0.1219
        readyCPUs: 0.7875
        recommendedIsStep: true
        replicaSeverity: info
        replicas: 1
        throttlePercentage: 49.3339
        worstPod: node-exporter-x7k2p
        worstThrottlePercentage: 49.3339
      finding: LimitUntold
      observedAt: "2027-01-03T17:27:19Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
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
                  cpu: 850m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: prometheus-node
        percent: 100
        threads: 4
      samples: 175
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources daemonset/node-exporter -n default -c node-exporter
        --limits=cpu=850m
      confidence: medium
      effect: Only the CPU limit changes, to 850m. A rolling update replaces the pods,
        one at a time, and terminates each pod before its replacement starts.
      explanation: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      limitKind: Step
      reason: 'This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved. Warning:
        the rollout terminates the only pod before its replacement is ready, which
        causes downtime.'
      suggestedValue: 850m
      warnings: 'Warning: the rollout terminates the only pod before its replacement
        is ready, which causes downtime.'
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0018
      impact:
        rareRequestDelaySeconds: 0.1219
        type: NoMeasuredHarm
      limitCores: 0.1
      periodSeconds: 288
      pod: node-exporter-x7k2p
      rareRequestDelaySeconds: 0.1219
      replicas: 1
      throttlePercentage: 49.3339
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
    detectedAt: "2027-01-03T17:22:19Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.9725
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      cpuUsageCores: 0.1116
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 2.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 288
      readyCPUs: 1.1201
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 3.8632
        slowestSeconds: 1.2907
        slowestThrottledSeconds: 0.9513
      throttleDelayLowerBoundSeconds: 0.0635
      throttlePercentage: 44.9296
      worstPod: django-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 44.9296
    finding: LimitTooLow
    insights:
    - Throttled in 44.9% of periods in the last 5 minutes at a CPU limit of 250m
    - The CPU limit delays the slowest 1% of requests by 972 ms
    severity: warning
    workloadKind: Deployment
    workloadName: django
  status:
    columns:
      impact: latency +972ms
      limit: 250m
      setTo: 2100m
      throttled: 45%
      usage: 112m
    conditions:
    - lastTransitionTime: "2027-01-03T17:23:18Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:23:18Z"
    impact:
      delaySeconds: 0.9725
      type: DelayedRequests
    lastSeen: "2027-01-03T17:27:18Z"
    limitCores: 0.25
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.9725
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuRequestCores: 0.125
        cpuUsageCores: 0.1116
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 2.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 288
        readyCPUs: 1.1201
        recommendedIsStep: true
        replicaSeverity: warning
        replicas: 1
        requests:
          perSecond: 3.8632
          slowestSeconds: 1.2907
          slowestThrottledSeconds: 0.9513
        throttleDelayLowerBoundSeconds: 0.0635
        throttlePercentage: 44.9296
        worstPod: django-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 44.9296
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:18Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.25
        cpuUsageCores: 0.0981
        neededCPULimitCores: 2.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.099
        readyCPUs: 2
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 3.78
          slowestSeconds: 1.0999
          slowestThrottledSeconds: 0.6813
        throttleDelayLowerBoundSeconds: 0.0639
        throttlePercentage: 42.71
        worstPod: django-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:40Z"
      since: "2027-01-03T17:22:19Z"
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
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0979
      delaySeconds: 1.1047
      impact:
        delaySeconds: 1.1047
        lastSeen: "2027-01-03T17:27:18Z"
        type: DelayedRequests
      limitCores: 0.25
      neededCPULimitCores: 2.1
      pod: django-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 3.82
      slowestRequestsSeconds: 1.2332
      throttlePercentage: 41.54
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: python3
        percent: 100
        threads: 4
      samples: 637
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/django -n default -c django --limits=cpu=2100m
      confidence: medium
      effect: Only the CPU limit changes, to 2100m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 2100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.125
    templateLimitCores: 0.25
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.1116
      delaySeconds: 0.9513
      impact:
        delaySeconds: 0.9725
        type: DelayedRequests
      limitCores: 0.25
      neededCPULimitCores: 2.1
      periodSeconds: 288
      pod: django-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 3.8632
      slowestRequestsSeconds: 1.2907
      throttlePercentage: 44.9296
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
    detectedAt: "2027-01-03T17:22:58Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.0784
        lowerBound: true
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0446
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.45
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 288
      queueSeconds: 0.2265
      readyCPUs: 1.0258
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        hiddenDelaySeconds: 0.078
        perSecond: 38.2948
      throttleDelayLowerBoundSeconds: 0.0778
      throttlePercentage: 16.5839
      worstPod: etcd-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 16.5839
    finding: LimitTooLow
    insights:
    - Throttled in 16.6% of periods in the last 5 minutes at a CPU limit of 100m
    - The most affected 1% of requests lost at least 78 ms. Work queued behind the
      CPU limit for about 200 ms, including any background work
    severity: warning
    workloadKind: Deployment
    workloadName: etcd
  status:
    columns:
      impact: latency >78ms, queued ~200ms
      limit: 100m
      setTo: 450m
      throttled: 17%
      usage: 45m
    conditions:
    - lastTransitionTime: "2027-01-03T17:23:18Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:23:18Z"
    impact:
      delaySeconds: 0.0784
      lowerBound: true
      queueSeconds: 0.2265
      type: DelayedRequests
    lastSeen: "2027-01-03T17:27:20Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.0784
          lowerBound: true
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0446
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.45
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 288
        queueSeconds: 0.2265
        readyCPUs: 1.0258
        recommendedIsStep: true
        replicaSeverity: warning
        replicas: 1
        requests:
          hiddenDelaySeconds: 0.078
          perSecond: 38.2948
        throttleDelayLowerBoundSeconds: 0.0778
        throttlePercentage: 16.5839
        worstPod: etcd-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 16.5839
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:20Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0458
        neededCPULimitCores: 0.45
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.094
        queueSeconds: 0.2094
        readyCPUs: 1.98
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 38.19
        throttleDelayLowerBoundSeconds: 0.0789
        throttlePercentage: 16.97
        worstPod: etcd-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-03T17:25:17Z"
      since: "2027-01-03T17:22:58Z"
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
      cpuUsageCores: 0.0458
      delayIsLowerBound: true
      delaySeconds: 0.0789
      impact:
        delaySeconds: 0.0789
        lastSeen: "2027-01-03T17:27:20Z"
        lowerBound: true
        queueSeconds: 0.2094
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.45
      pod: etcd-5d8f7c9b6d-x7k2p
      queueSeconds: 0.2094
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 38.19
      throttlePercentage: 16.97
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: etcd
        percent: 100
        threads: 5
      samples: 309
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
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0446
      delayIsLowerBound: true
      delaySeconds: 0.078
      impact:
        delaySeconds: 0.0784
        lowerBound: true
        queueSeconds: 0.2265
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.45
      periodSeconds: 288
      pod: etcd-5d8f7c9b6d-x7k2p
      queueSeconds: 0.2265
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 38.2948
      throttlePercentage: 16.5839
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
    detectedAt: "2027-01-03T17:27:16Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0512
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.35
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 288
      readyCPUs: 0.6363
      recommendedIsStep: true
      replicaSeverity: info
      replicas: 1
      requests:
        belowThreshold: true
        perSecond: 7.3193
      throttlePercentage: 23.6745
      worstPod: gateway-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 23.6745
    finding: LimitTooLow
    insights:
    - Throttled in 23.7% of periods in the last 5 minutes at a CPU limit of 100m
    severity: info
    workloadKind: Deployment
    workloadName: gateway
  status:
    columns:
      impact: none measured
      limit: 100m
      setTo: 350m
      throttled: 24%
      usage: 51m
    conditions:
    - lastTransitionTime: "2027-01-03T17:27:19Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 1
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:27:19Z"
    impact:
      type: NoMeasuredHarm
    lastSeen: "2027-01-03T17:27:19Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0512
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.35
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 288
        readyCPUs: 0.6363
        recommendedIsStep: true
        replicaSeverity: info
        replicas: 1
        requests:
          belowThreshold: true
          perSecond: 7.3193
        throttlePercentage: 23.6745
        worstPod: gateway-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 23.6745
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:19Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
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
                  cpu: 350m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: node
        percent: 100
        threads: 5
      samples: 2405
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/gateway -n default -c gateway --limits=cpu=350m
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
      cpuUsageCores: 0.0512
      impact:
        type: NoMeasuredHarm
      limitCores: 0.1
      periodSeconds: 288
      pod: gateway-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 7.3193
      throttlePercentage: 23.6745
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
    detectedAt: "2027-01-03T17:22:57Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.337
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0677
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.35
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 288
      readyCPUs: 0.8902
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 16.4246
        slowestSeconds: 0.4112
        slowestThrottledSeconds: 0.3894
      throttleDelayLowerBoundSeconds: 0.0739
      throttlePercentage: 40.5646
      worstPod: haproxy-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 40.5646
    finding: LimitTooLow
    insights:
    - Throttled in 40.6% of periods in the last 5 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 389 ms
    severity: warning
    workloadKind: Deployment
    workloadName: haproxy
  status:
    columns:
      impact: latency +389ms
      limit: 100m
      setTo: 350m
      throttled: 41%
      usage: 68m
    conditions:
    - lastTransitionTime: "2027-01-03T17:23:18Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 4
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:23:18Z"
    impact:
      delaySeconds: 0.3894
      type: DelayedRequests
    lastSeen: "2027-01-03T17:27:18Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.337
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0677
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.35
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 288
        readyCPUs: 0.8902
        recommendedIsStep: true
        replicaSeverity: warning
        replicas: 1
        requests:
          perSecond: 16.4246
          slowestSeconds: 0.4112
          slowestThrottledSeconds: 0.3894
        throttleDelayLowerBoundSeconds: 0.0739
        throttlePercentage: 40.5646
        worstPod: haproxy-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 40.5646
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:18Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0774
        neededCPULimitCores: 0.35
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.132
        readyCPUs: 1.96
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 16.66
          slowestSeconds: 0.4246
          slowestThrottledSeconds: 0.4021
        throttleDelayLowerBoundSeconds: 0.0751
        throttlePercentage: 54.53
        worstPod: haproxy-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-03T17:26:29Z"
      since: "2027-01-03T17:22:57Z"
      source: Pods
    observedGeneration: 4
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
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0774
      delaySeconds: 0.4021
      impact:
        delaySeconds: 0.4021
        lastSeen: "2027-01-03T17:27:18Z"
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.35
      pod: haproxy-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 16.66
      slowestRequestsSeconds: 0.4246
      throttlePercentage: 54.53
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: haproxy
        percent: 100
        threads: 2
      samples: 762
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
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0677
      delaySeconds: 0.3894
      impact:
        delaySeconds: 0.3894
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.35
      periodSeconds: 288
      pod: haproxy-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 16.4246
      slowestRequestsSeconds: 0.4112
      throttlePercentage: 40.5646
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
    detectedAt: "2027-01-03T17:22:33Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.1
        lowerBound: true
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      cpuUsageCores: 0.0241
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.3
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 288
      queueSeconds: 0.6409
      readyCPUs: 1.0001
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        hiddenDelaySeconds: 0.1
        perSecond: 54.3195
      throttleDelayLowerBoundSeconds: 0.1
      throttlePercentage: 49.8071
      worstPod: knot-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 49.8071
    finding: LimitTooLow
    insights:
    - Throttled in 49.8% of periods in the last 5 minutes at a CPU limit of 50m
    - The most affected 1% of requests lost at least 100 ms. Work queued behind the
      CPU limit for about 600 ms, including any background work
    severity: warning
    workloadKind: Deployment
    workloadName: knot
  status:
    columns:
      impact: latency >100ms, queued ~600ms
      limit: 50m
      setTo: 300m
      throttled: 50%
      usage: 24m
    conditions:
    - lastTransitionTime: "2027-01-03T17:23:17Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:23:17Z"
    impact:
      delaySeconds: 0.1
      lowerBound: true
      queueSeconds: 0.6409
      type: DelayedRequests
    lastSeen: "2027-01-03T17:27:19Z"
    limitCores: 0.05
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.1
          lowerBound: true
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.05
        cpuRequestCores: 0.025
        cpuUsageCores: 0.0241
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.3
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 288
        queueSeconds: 0.6409
        readyCPUs: 1.0001
        recommendedIsStep: true
        replicaSeverity: warning
        replicas: 1
        requests:
          hiddenDelaySeconds: 0.1
          perSecond: 54.3195
        throttleDelayLowerBoundSeconds: 0.1
        throttlePercentage: 49.8071
        worstPod: knot-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 49.8071
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:19Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.05
        cpuUsageCores: 0.0257
        neededCPULimitCores: 0.3
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.096
        queueSeconds: 0.5352
        readyCPUs: 1.97
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 56.62
        throttleDelayLowerBoundSeconds: 0.0971
        throttlePercentage: 56.38
        worstPod: knot-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-03T17:25:09Z"
      since: "2027-01-03T17:22:33Z"
      source: Pods
    observedGeneration: 3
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
                  cpu: 300m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: knotd
        percent: 100
        threads: 5
      samples: 488
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/knot -n default -c knot --limits=cpu=300m
      confidence: medium
      effect: Only the CPU limit changes, to 300m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 300m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.025
    templateLimitCores: 0.05
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0241
      delayIsLowerBound: true
      delaySeconds: 0.1
      impact:
        delaySeconds: 0.1
        lowerBound: true
        queueSeconds: 0.6409
        type: DelayedRequests
      limitCores: 0.05
      neededCPULimitCores: 0.3
      periodSeconds: 288
      pod: knot-5d8f7c9b6d-x7k2p
      queueSeconds: 0.6409
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 54.3195
      throttlePercentage: 49.8071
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
    detectedAt: "2027-01-03T17:22:19Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 2.6011
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0725
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 288
      readyCPUs: 1.4225
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 5.3404
        slowestSeconds: 2.9992
        slowestThrottledSeconds: 2.5229
      throttleDelayLowerBoundSeconds: 0.092
      throttlePercentage: 71.1813
      worstPod: php-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 71.1813
    finding: LimitTooLow
    insights:
    - Throttled in 71.2% of periods in the last 5 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 2.6 s
    severity: warning
    workloadKind: Deployment
    workloadName: php
  status:
    columns:
      impact: latency +2.6s
      limit: 100m
      setTo: 1100m
      throttled: 71%
      usage: 72m
    conditions:
    - lastTransitionTime: "2027-01-03T17:23:18Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 4
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:23:18Z"
    impact:
      delaySeconds: 2.6011
      type: DelayedRequests
    lastSeen: "2027-01-03T17:27:17Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 2.6011
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0725
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.1
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 288
        readyCPUs: 1.4225
        recommendedIsStep: true
        replicaSeverity: warning
        replicas: 1
        requests:
          perSecond: 5.3404
          slowestSeconds: 2.9992
          slowestThrottledSeconds: 2.5229
        throttleDelayLowerBoundSeconds: 0.092
        throttlePercentage: 71.1813
        worstPod: php-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 71.1813
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:17Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0689
        neededCPULimitSource: replicas
        nextCPULimitCores: 1.1
        nodeCPUs: 2
        periodSeconds: 60.14
        readyCPUs: 1.99
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 5.25
          slowestSeconds: 2.7136
          slowestThrottledSeconds: 2.3387
        throttleDelayLowerBoundSeconds: 0.0923
        throttlePercentage: 70.14
        worstPod: php-5d8f7c9b6d-x7k2p
      finding: LimitUntold
      observedAt: "2027-01-03T17:25:49Z"
      since: "2027-01-03T17:22:19Z"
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
                  cpu: 1100m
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
      samples: 1134
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/php -n default -c php --limits=cpu=1100m
      confidence: medium
      effect: Only the CPU limit changes, to 1100m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 1100m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0725
      delaySeconds: 2.5229
      impact:
        delaySeconds: 2.6011
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 1.1
      periodSeconds: 288
      pod: php-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 5.3404
      slowestRequestsSeconds: 2.9992
      throttlePercentage: 71.1813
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
    detectedAt: "2027-01-03T17:22:58Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.9536
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      cpuUsageCores: 0.09
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.3
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 288
      readyCPUs: 1.1253
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 7.1333
        slowestSeconds: 1.2989
        slowestThrottledSeconds: 0.9667
      throttleDelayLowerBoundSeconds: 0.0684
      throttlePercentage: 35.2814
      worstPod: prometheus-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 35.2814
    finding: LimitTooLow
    insights:
    - Throttled in 35.3% of periods in the last 5 minutes at a CPU limit of 200m
    - The CPU limit delays the slowest 1% of requests by 967 ms
    severity: warning
    workloadKind: Deployment
    workloadName: prometheus
  status:
    columns:
      impact: latency +967ms
      limit: 200m
      setTo: 1300m
      throttled: 35%
      usage: 90m
    conditions:
    - lastTransitionTime: "2027-01-03T17:23:17Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 2
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:23:17Z"
    impact:
      delaySeconds: 0.9667
      type: DelayedRequests
    lastSeen: "2027-01-03T17:27:19Z"
    limitCores: 0.2
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.9536
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuRequestCores: 0.1
        cpuUsageCores: 0.09
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.3
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 288
        readyCPUs: 1.1253
        replicaSeverity: warning
        replicas: 1
        requests:
          perSecond: 7.1333
          slowestSeconds: 1.2989
          slowestThrottledSeconds: 0.9667
        throttleDelayLowerBoundSeconds: 0.0684
        throttlePercentage: 35.2814
        worstPod: prometheus-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 35.2814
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:19Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.2
        cpuUsageCores: 0.0832
        neededCPULimitCores: 1.3
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.059
        readyCPUs: 1.99
        replicaSeverity: warning
        requests:
          perSecond: 7.21
          slowestSeconds: 1.1909
          slowestThrottledSeconds: 0.9809
        throttleDelayLowerBoundSeconds: 0.0607
        throttlePercentage: 34.02
        worstPod: prometheus-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-03T17:23:17Z"
      since: "2027-01-03T17:22:58Z"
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
                  cpu: 1300m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0832
      delaySeconds: 0.9809
      impact:
        delaySeconds: 0.9809
        lastSeen: "2027-01-03T17:27:19Z"
        type: DelayedRequests
      limitCores: 0.2
      neededCPULimitCores: 1.3
      pod: prometheus-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 7.21
      slowestRequestsSeconds: 1.1909
      throttlePercentage: 34.02
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: prometheus
        percent: 100
        threads: 5
      samples: 616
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
        beforeRatio: 0.35281399999999996
      reason: This limit is expected to be enough for the load so far. The request
        stays, so no more CPU is reserved.
      suggestedValue: 1300m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.1
    templateLimitCores: 0.2
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.09
      delaySeconds: 0.9667
      impact:
        delaySeconds: 0.9667
        type: DelayedRequests
      limitCores: 0.2
      neededCPULimitCores: 1.3
      periodSeconds: 288
      pod: prometheus-5d8f7c9b6d-x7k2p
      replicas: 1
      requestsPerSecond: 7.1333
      slowestRequestsSeconds: 1.2989
      throttlePercentage: 35.2814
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
    detectedAt: "2027-01-03T17:22:58Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 1.1551
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      cpuUsageCores: 0.0427
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.5
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 288
      readyCPUs: 0.7537
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 5.6281
        slowestSeconds: 1.2472
        slowestThrottledSeconds: 1.0274
      throttleDelayLowerBoundSeconds: 0.0762
      throttlePercentage: 31.9719
      worstPod: puma-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 31.9719
    finding: LimitTooLow
    insights:
    - Throttled in 32.0% of periods in the last 5 minutes at a CPU limit of 100m
    - The CPU limit delays the slowest 1% of requests by 1.2 s
    severity: warning
    workloadKind: Deployment
    workloadName: puma
  status:
    columns:
      impact: latency +1.2s
      limit: 100m
      setTo: 500m
      throttled: 32%
      usage: 43m
    conditions:
    - lastTransitionTime: "2027-01-03T17:23:17Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:23:17Z"
    impact:
      delaySeconds: 1.1551
      type: DelayedRequests
    lastSeen: "2027-01-03T17:27:18Z"
    limitCores: 0.1
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 1.1551
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuRequestCores: 0.05
        cpuUsageCores: 0.0427
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.5
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 288
        readyCPUs: 0.7537
        recommendedIsStep: true
        replicaSeverity: warning
        replicas: 1
        requests:
          perSecond: 5.6281
          slowestSeconds: 1.2472
          slowestThrottledSeconds: 1.0274
        throttleDelayLowerBoundSeconds: 0.0762
        throttlePercentage: 31.9719
        worstPod: puma-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 31.9719
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:18Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.1
        cpuUsageCores: 0.0421
        neededCPULimitCores: 0.5
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.087
        readyCPUs: 1
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 5.42
          slowestSeconds: 1.5701
          slowestThrottledSeconds: 1.33
        throttleDelayLowerBoundSeconds: 0.0758
        throttlePercentage: 31.78
        worstPod: puma-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-03T17:23:47Z"
      since: "2027-01-03T17:22:58Z"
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
      cpuUsageCores: 0.0421
      delaySeconds: 1.33
      impact:
        delaySeconds: 1.33
        lastSeen: "2027-01-03T17:27:18Z"
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.5
      pod: puma-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 5.42
      slowestRequestsSeconds: 1.5701
      throttlePercentage: 31.78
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
      samples: 554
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
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.05
    templateLimitCores: 0.1
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0427
      delaySeconds: 1.0274
      impact:
        delaySeconds: 1.1551
        type: DelayedRequests
      limitCores: 0.1
      neededCPULimitCores: 0.5
      periodSeconds: 288
      pod: puma-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 5.6281
      slowestRequestsSeconds: 1.2472
      throttlePercentage: 31.9719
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
    detectedAt: "2027-01-03T17:22:19Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0871
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 0.9
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 288
      queueSeconds: 0.8426
      readyCPUs: 0.8403
      replicaSeverity: warning
      replicas: 1
      throttlePercentage: 57.83
      worstPod: sidekiq-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 57.83
    finding: LimitTooLow
    insights:
    - Throttled in 57.8% of periods in the last 5 minutes at a CPU limit of 150m
    - Work queued behind the CPU limit for about 800 ms, including any background
      work
    severity: warning
    workloadKind: Deployment
    workloadName: sidekiq
  status:
    columns:
      impact: queued ~800ms
      limit: 150m
      setTo: 900m
      throttled: 58%
      usage: 87m
    conditions:
    - lastTransitionTime: "2027-01-03T17:23:21Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 3
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:23:21Z"
    impact:
      queueSeconds: 0.8426
      type: QueuedWork
    lastSeen: "2027-01-03T17:27:17Z"
    limitCores: 0.15
    observations:
    - evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuRequestCores: 0.075
        cpuUsageCores: 0.0871
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 0.9
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 288
        queueSeconds: 0.8426
        readyCPUs: 0.8403
        replicaSeverity: warning
        replicas: 1
        throttlePercentage: 57.83
        worstPod: sidekiq-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 57.83
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:17Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.0882
        neededCPULimitCores: 0.95
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.179
        queueSeconds: 0.8426
        readyCPUs: 1.18
        replicaSeverity: warning
        throttlePercentage: 60.37
        worstPod: sidekiq-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:17Z"
      since: "2027-01-03T17:22:19Z"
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
                  cpu: 900m
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: processor
        percent: 100
        threads: 5
      samples: 1201
    recommendations:
    - action: increase_cpu_limits
      command: kubectl set resources deployment/sidekiq -n default -c sidekiq --limits=cpu=900m
      confidence: medium
      effect: Only the CPU limit changes, to 900m. A rolling update replaces the pods,
        up to 1 at a time, and terminates each pod after its replacement is ready.
      limitKind: Enough
      predicted:
        afterRatio: 0.01
        beforeRatio: 0.5783
      reason: This limit is expected to be enough for the load so far. The request
        stays, so no more CPU is reserved.
      suggestedValue: 900m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0871
      impact:
        queueSeconds: 0.8426
        type: QueuedWork
      limitCores: 0.15
      neededCPULimitCores: 0.95
      periodSeconds: 288
      pod: sidekiq-5d8f7c9b6d-x7k2p
      queueSeconds: 0.8426
      replicas: 1
      throttlePercentage: 57.83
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
    detectedAt: "2027-01-03T17:22:59Z"
    evidence:
      affectedReplicas: 1
      alertImpact:
        delaySeconds: 0.5189
        type: DelayedRequests
      budgetPercentage: 1
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      cpuUsageCores: 0.0786
      measuredReplicas: 1
      memoryLimitHits: 0
      neededCPULimitCores: 1.8
      neededCPULimitSource: replicas
      nodeCPUs: 2
      periodSeconds: 288
      queueSeconds: 1.5355
      readyCPUs: 1.1718
      recommendedIsStep: true
      replicaSeverity: warning
      replicas: 1
      requests:
        perSecond: 14.8737
        slowestSeconds: 0.6204
        slowestThrottledSeconds: 0.5071
      throttleDelayLowerBoundSeconds: 0.0723
      throttlePercentage: 28.9273
      worstPod: tomcat-5d8f7c9b6d-x7k2p
      worstThrottlePercentage: 28.9273
    finding: LimitTooLow
    insights:
    - Throttled in 28.9% of periods in the last 5 minutes at a CPU limit of 150m
    - The CPU limit delays the slowest 1% of requests by 519 ms in the server. That
      excludes any wait in a client's connection pool. Work queued behind the CPU
      limit for about 2 s, including any background work
    severity: warning
    workloadKind: Deployment
    workloadName: tomcat
  status:
    columns:
      impact: latency +519ms, queued ~2s
      limit: 150m
      setTo: 1800m
      throttled: 29%
      usage: 79m
    conditions:
    - lastTransitionTime: "2027-01-03T17:23:19Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 5
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:23:19Z"
    impact:
      delaySeconds: 0.5189
      queueSeconds: 1.5355
      type: DelayedRequests
    lastSeen: "2027-01-03T17:27:17Z"
    limitCores: 0.15
    observations:
    - evidence:
        affectedReplicas: 1
        alertImpact:
          delaySeconds: 0.5189
          type: DelayedRequests
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuRequestCores: 0.075
        cpuUsageCores: 0.0786
        measuredReplicas: 1
        memoryLimitHits: 0
        neededCPULimitCores: 1.8
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 288
        queueSeconds: 1.5355
        readyCPUs: 1.1718
        recommendedIsStep: true
        replicaSeverity: warning
        replicas: 1
        requests:
          perSecond: 14.8737
          slowestSeconds: 0.6204
          slowestThrottledSeconds: 0.5071
        throttleDelayLowerBoundSeconds: 0.0723
        throttlePercentage: 28.9273
        worstPod: tomcat-5d8f7c9b6d-x7k2p
        worstThrottlePercentage: 28.9273
      finding: LimitTooLow
      observedAt: "2027-01-03T17:27:17Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
      source: Prometheus
    - confidence: medium
      evidence:
        affectedReplicas: 1
        budgetPercentage: 1
        cpuLimitCores: 0.15
        cpuUsageCores: 0.0769
        neededCPULimitCores: 1.8
        neededCPULimitSource: replicas
        nodeCPUs: 2
        periodSeconds: 60.085
        queueSeconds: 1.5355
        readyCPUs: 2
        recommendedIsStep: true
        replicaSeverity: warning
        requests:
          perSecond: 14.86
          slowestSeconds: 0.5875
          slowestThrottledSeconds: 0.5018
        throttleDelayLowerBoundSeconds: 0.072
        throttlePercentage: 26.33
        worstPod: tomcat-5d8f7c9b6d-x7k2p
      finding: LimitTooLow
      observedAt: "2027-01-03T17:25:31Z"
      since: "2027-01-03T17:22:59Z"
      source: Pods
    observedGeneration: 5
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
                  cpu: 1800m
    peaks:
    - affectedReplicas: 1
      cpuUsageCores: 0.0756
      delaySeconds: 0.5393
      impact:
        delaySeconds: 0.5393
        lastSeen: "2027-01-03T17:25:31Z"
        type: DelayedRequests
      limitCores: 0.15
      neededCPULimitCores: 1.8
      pod: tomcat-5d8f7c9b6d-x7k2p
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 14.85
      slowestRequestsSeconds: 0.6284
      throttlePercentage: 25.52
    phase: Active
    quotaUse:
      gcPercent: 1
      groups:
      - kind: threads
        name: http-nio-*.*.
        percent: 69
        threads: 13
      - kind: jvm_compiler
        percent: 29
        threads: 2
      - kind: jvm_gc
        percent: 1
        threads: 1
      samples: 3098
    recommendations:
    - action: raise_and_remeasure
      command: kubectl set resources deployment/tomcat -n default -c tomcat --limits=cpu=1800m
      confidence: medium
      effect: Only the CPU limit changes, to 1800m. A rolling update replaces the
        pods, up to 1 at a time, and terminates each pod after its replacement is
        ready.
      limitKind: Step
      reason: This limit is a step that may be far higher than needed, because long
        runs of throttled periods hide the demand. The request stays, so no more CPU
        is reserved.
      suggestedValue: 1800m
    reporter: kernel-gossip-operator
    requestWithoutLimitCores: 0.075
    templateLimitCores: 0.15
    worstReplica:
      affectedReplicas: 1
      cpuUsageCores: 0.0786
      delaySeconds: 0.5071
      impact:
        delaySeconds: 0.5189
        queueSeconds: 1.5355
        type: DelayedRequests
      limitCores: 0.15
      neededCPULimitCores: 1.8
      periodSeconds: 288
      pod: tomcat-5d8f7c9b6d-x7k2p
      queueSeconds: 1.5355
      recommendedIsStep: true
      replicas: 1
      requestsPerSecond: 14.8737
      slowestRequestsSeconds: 0.6204
      throttlePercentage: 28.9273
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
    detectedAt: "2027-01-03T17:22:18Z"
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
      periodSeconds: 288
      readyCPUs: 0.9665
      replicaSeverity: info
      replicas: 1
      throttlePercentage: 100
      worstPod: xz-x7k2p
      worstThrottlePercentage: 100
    finding: LimitUntold
    insights:
    - Throttled in 100.0% of periods in the last 5 minutes at a CPU limit of 20m
    - The container often has more work than its limit allows, so its CPU demand is
      not known yet
    severity: info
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
    - lastTransitionTime: "2027-01-03T17:27:19Z"
      message: the metrics in Prometheus show the problem
      observedGeneration: 1
      reason: Measured
      status: "True"
      type: Active
    firstSeen: "2027-01-03T17:27:19Z"
    impact:
      type: SlowerBatch
    lastSeen: "2027-01-03T17:27:19Z"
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
        periodSeconds: 288
        readyCPUs: 0.9665
        replicaSeverity: info
        replicas: 1
        throttlePercentage: 100
        worstPod: xz-x7k2p
        worstThrottlePercentage: 100
      finding: LimitUntold
      observedAt: "2027-01-03T17:27:19Z"
      reporter: kernel-gossip-operator
      since: "2027-01-03T17:27:16Z"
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
        readyCPUs: 2
        replicaSeverity: info
        throttlePercentage: 100
        worstPod: xz-x7k2p
      finding: LimitUntold
      observedAt: "2027-01-03T17:27:19Z"
      since: "2027-01-03T17:22:18Z"
      source: Pods
    observedGeneration: 1
    phase: Active
    quotaUse:
      groups:
      - kind: threads
        name: xz
        percent: 100
        threads: 1
      samples: 2776
    recommendations:
    - action: raise_and_remeasure
      confidence: medium
      explanation: This limit is a step that may be higher than needed, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      limitKind: Backlog
      predicted:
        afterRatio: 0.01
        beforeRatio: 1
      reason: This limit is a step that may be higher than needed, because throttling
        hides the demand. The request stays, so no more CPU is reserved. The template
        of Job xz is immutable. Make the change where the Job is created.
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
      periodSeconds: 288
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
    detectedAt: "2027-01-03T17:27:39Z"
    evidence:
      actualCPUCores: 0.0981
      cpuLimitCores: 0.25
      cpuRequestCores: 0.125
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.099
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.2072
        periods: 898
        readyCPUs: 2
        throttleRatio: 0.4688
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: python3
          percent: 100
          threads: 4
        samples: 3713
      recommendedCPULimitCores: 2.1
      recommendedIsStep: true
      reportedCPUCores: 0.1051
      reportedPercent: 42.04
      reportedPercentOfLimit: 42.04
      requests:
        perSecond: 3.78
        slowestSeconds: 1.0999
        slowestThrottledSeconds: 0.6813
      throttleDelayLowerBoundSeconds: 0.0639
      throttlePercentage: 42.71
      throttledIdlePercent: 53.69
      throttledRequestSeconds: 0.1584
      throttledRequestsPercent: 56.42
      throttledSeconds: 15.205706
      whatIf:
      - high: 0.033
        limitCores: 2.1
        low: 0
        throttleRatio: 0
    insights:
    - The CPU limit delayed 56.4% of requests, by 158 ms on average
    - 'CPU throttling detected: 42.7% throttled'
    - Metrics show 42% usage, kernel shows 43% throttled
    - Threads were throttled for 15.2 s in 60 s, summed over CPUs
    - The CPU was idle for 54% of the throttled time
    nodeName: node
    podName: django-5d8f7c9b6d-x7k2p
    podUID: ca03c92e-b8c7-4e2b-839b-53657177052c
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/django
  status:
    columns:
      impact: latency +681ms
      limit: 250m
      setTo: 2100m
      throttled: 43%
      usage: 98m
    conditions:
    - lastTransitionTime: "2027-01-03T17:22:19Z"
      message: reported by at least one source and not resolved
      observedGeneration: 6
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-03T17:22:19Z"
      message: the recommendations match the current spec
      observedGeneration: 6
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-03T17:22:19Z"
    impact:
      delaySeconds: 0.6813
      type: DelayedRequests
    lastSeen: "2027-01-03T17:27:39Z"
    observedGeneration: 6
    occurrences: 6
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod django-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"django","resources":{"limits":{"cpu":"2100m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 2100m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be too low or too high, because throttling
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 2100m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 1207m instead of 250m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-03T17:27:39.370500Z"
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
    detectedAt: "2027-01-03T17:25:16Z"
    evidence:
      actualCPUCores: 0.0458
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.094
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.3834
        periods: 1200
        readyCPUs: 1.98
        throttleRatio: 0.1692
        windowSeconds: 120
      qosClass: Burstable
      queueSeconds: 0.2094
      quotaUse:
        groups:
        - kind: threads
          name: etcd
          percent: 100
          threads: 5
        samples: 1056
      recommendedCPULimitCores: 0.45
      recommendedIsStep: true
      reportedCPUCores: 0.0447
      reportedPercent: 44.7
      reportedPercentOfLimit: 44.7
      requests:
        perSecond: 38.19
      requestsWithheld: multiplexed
      throttleDelayLowerBoundSeconds: 0.0789
      throttlePercentage: 16.97
      throttledIdlePercent: 40.87
      throttledSeconds: 8.596945
    insights:
    - 'CPU throttling detected: 17.0% throttled'
    - Metrics show 45% usage, kernel shows 17% throttled
    - Threads were throttled for 8.6 s in 60 s, summed over CPUs
    - The CPU limit delays the slowest 1% of incoming work by at least 78 ms
    - Request latency is not measured because more than 10% of requests use UDP, overlap
      on their connection (HTTP/2, gRPC) or arrive slowly
    - Other workloads used the CPU for 59% of the throttled time
    nodeName: node
    podName: etcd-5d8f7c9b6d-x7k2p
    podUID: fd350556-ed45-4b90-a57d-305c5a508940
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/etcd
  status:
    columns:
      impact: latency >79ms, queued ~200ms
      limit: 100m
      setTo: 450m
      throttled: 17%
      usage: 46m
    conditions:
    - lastTransitionTime: "2027-01-03T17:22:58Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-03T17:22:59Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-03T17:22:58Z"
    impact:
      delaySeconds: 0.0789
      lowerBound: true
      queueSeconds: 0.2094
      type: DelayedRequests
    lastSeen: "2027-01-03T17:25:16Z"
    observedGeneration: 4
    occurrences: 4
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
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 50m, because the container uses
        46m while it is throttled.
      suggestedValue: 50m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-03T17:25:16.103536Z"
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
    detectedAt: "2027-01-03T17:26:28Z"
    evidence:
      actualCPUCores: 0.0774
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.132
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.2865
        periods: 1170
        readyCPUs: 1.96
        throttleRatio: 0.4286
        windowSeconds: 120
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: haproxy
          percent: 100
          threads: 2
        samples: 3780
      recommendedCPULimitCores: 0.35
      recommendedIsStep: true
      reportedCPUCores: 0.0757
      reportedPercent: 75.7
      reportedPercentOfLimit: 75.7
      requests:
        perSecond: 16.66
        slowestSeconds: 0.4246
        slowestThrottledSeconds: 0.4021
      throttleDelayLowerBoundSeconds: 0.0751
      throttlePercentage: 54.53
      throttledIdlePercent: 37.21
      throttledRequestSeconds: 0.0994
      throttledRequestsPercent: 58.18
      throttledSeconds: 27.647349
      whatIf:
      - high: 1
        limitCores: 0.05
        low: 0.9677
        throttleRatio: 1
      - high: 0.2136
        limitCores: 0.15
        low: 0
        throttleRatio: 0.0773
      - high: 0.1046
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0177
    insights:
    - The CPU limit delayed 58.2% of requests, by 99 ms on average
    - 'CPU throttling detected: 54.5% throttled'
    - Metrics show 76% usage, kernel shows 55% throttled
    - Threads were throttled for 27.6 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 63% of the throttled time
    nodeName: node
    podName: haproxy-5d8f7c9b6d-x7k2p
    podUID: 5c831d1d-5281-419a-9334-aa54a4e29772
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/haproxy
  status:
    columns:
      impact: latency +402ms
      limit: 100m
      setTo: 350m
      throttled: 55%
      usage: 77m
    conditions:
    - lastTransitionTime: "2027-01-03T17:22:57Z"
      message: reported by at least one source and not resolved
      observedGeneration: 6
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-03T17:22:57Z"
      message: the recommendations match the current spec
      observedGeneration: 6
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-03T17:22:57Z"
    impact:
      delaySeconds: 0.4021
      type: DelayedRequests
    lastSeen: "2027-01-03T17:26:28Z"
    observedGeneration: 6
    occurrences: 6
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
      observedAt: "2027-01-03T17:26:28.251865Z"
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
    detectedAt: "2027-01-03T17:25:08Z"
    evidence:
      actualCPUCores: 0.0257
      cpuLimitCores: 0.05
      cpuRequestCores: 0.025
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.096
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.2421
        periods: 478
        readyCPUs: 1.97
        throttleRatio: 0.4184
        windowSeconds: 59.5
      qosClass: Burstable
      queueSeconds: 0.5352
      quotaUse:
        groups:
        - kind: threads
          name: knotd
          percent: 100
          threads: 6
        samples: 1594
      recommendedCPULimitCores: 0.3
      recommendedIsStep: true
      reportedCPUCores: 0.0277
      reportedPercent: 55.4
      reportedPercentOfLimit: 55.4
      requests:
        perSecond: 56.62
      requestsWithheld: multiplexed
      throttleDelayLowerBoundSeconds: 0.0971
      throttlePercentage: 56.38
      throttledIdlePercent: 43.96
      throttledSeconds: 26.40543
    insights:
    - 'CPU throttling detected: 56.4% throttled'
    - Metrics show 55% usage, kernel shows 56% throttled
    - Threads were throttled for 26.4 s in 60 s, summed over CPUs
    - The CPU limit delays the slowest 1% of incoming work by at least 97 ms
    - Request latency is not measured because more than 10% of requests use UDP, overlap
      on their connection (HTTP/2, gRPC) or arrive slowly
    - Other workloads used the CPU for 56% of the throttled time
    nodeName: node
    podName: knot-5d8f7c9b6d-x7k2p
    podUID: 4416d349-45d6-4d49-b2f0-3b213da1d72b
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/knot
  status:
    columns:
      impact: latency >97ms, queued ~500ms
      limit: 50m
      setTo: 300m
      throttled: 56%
      usage: 26m
    conditions:
    - lastTransitionTime: "2027-01-03T17:22:33Z"
      message: reported by at least one source and not resolved
      observedGeneration: 5
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-03T17:22:33Z"
      message: the recommendations match the current spec
      observedGeneration: 5
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-03T17:22:33Z"
    impact:
      delaySeconds: 0.0971
      lowerBound: true
      queueSeconds: 0.5352
      type: DelayedRequests
    lastSeen: "2027-01-03T17:25:08Z"
    observedGeneration: 5
    occurrences: 5
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod knot-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"knot","resources":{"limits":{"cpu":"300m"}}}]}}'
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
        CPU it gets on a busy node. Request at least 30m, because the container uses
        26m while it is throttled.
      suggestedValue: 30m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-03T17:25:08.092008Z"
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
    detectedAt: "2027-01-03T17:26:12Z"
    evidence:
      actualCPUCores: 0.075
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.138
      prediction:
        nextCPULimitCores: 1.1
        outcome: saturated
        peakCores: 1
        periods: 1098
        readyCPUs: 1.99
        throttleRatio: 0.7274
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
        samples: 5489
      recommendedCPULimitCores: 1.1
      recommendedIsStep: true
      reportedCPUCores: 0.0775
      reportedPercent: 77.5
      reportedPercentOfLimit: 77.5
      requests:
        perSecond: 5.2
        slowestSeconds: 3.1814
        slowestThrottledSeconds: 2.6011
      throttleDelayLowerBoundSeconds: 0.0922
      throttlePercentage: 75.52
      throttledIdlePercent: 35.26
      throttledRequestSeconds: 0.6598
      throttledRequestsPercent: 80.19
      throttledSeconds: 48.185116
    insights:
    - The CPU limit delayed 80.2% of requests, by 660 ms on average
    - 'CPU throttling detected: 75.5% throttled'
    - Metrics show 78% usage, kernel shows 76% throttled
    - Threads were throttled for 48.2 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 65% of the throttled time
    nodeName: node
    podName: php-5d8f7c9b6d-x7k2p
    podUID: 02de771f-9857-4842-b1ab-eb8e4bca6985
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/php
  status:
    columns:
      impact: latency +2.6s
      limit: 100m
      setTo: 1100m
      throttled: 76%
      usage: 75m
    conditions:
    - lastTransitionTime: "2027-01-03T17:22:19Z"
      message: reported by at least one source and not resolved
      observedGeneration: 10
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-03T17:22:19Z"
      message: the recommendations match the current spec
      observedGeneration: 10
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-03T17:22:19Z"
    impact:
      delaySeconds: 2.6011
      type: DelayedRequests
    lastSeen: "2027-01-03T17:26:12Z"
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
        hides the demand. The request stays, so no more CPU is reserved.
      suggestedValue: 1100m
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 70m, because the container uses
        69m while it is throttled.
      suggestedValue: 70m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-03T17:26:12.232566Z"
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
    detectedAt: "2027-01-03T17:23:58Z"
    evidence:
      actualCPUCores: 0.0833
      cpuLimitCores: 0.2
      cpuRequestCores: 0.1
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.075
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.9017
        periods: 479
        readyCPUs: 1.99
        throttleRatio: 0.3466
        windowSeconds: 59.6
      qosClass: Burstable
      quotaUse:
        groups:
        - kind: threads
          name: prometheus
          percent: 100
          threads: 5
        samples: 1060
      recommendedCPULimitCores: 1.3
      reportedCPUCores: 0.0825
      reportedPercent: 41.25
      reportedPercentOfLimit: 41.25
      requests:
        perSecond: 6.99
        slowestSeconds: 1.2464
        slowestThrottledSeconds: 1.0129
      throttleDelayLowerBoundSeconds: 0.0721
      throttlePercentage: 36.38
      throttledIdlePercent: 52.45
      throttledRequestSeconds: 0.1578
      throttledRequestsPercent: 36.32
      throttledSeconds: 17.477493
      whatIf:
      - high: 0.2625
        limitCores: 0.3
        low: 0.0381
        throttleRatio: 0.1238
      - high: 0.1671
        limitCores: 0.4
        low: 0
        throttleRatio: 0.0775
      - high: 0.0356
        limitCores: 1.3
        low: 0
        throttleRatio: 0
    insights:
    - The CPU limit delayed 36.3% of requests, by 158 ms on average
    - 'CPU throttling detected: 36.4% throttled'
    - Metrics show 41% usage, kernel shows 36% throttled
    - Threads were throttled for 17.5 s in 60 s, summed over CPUs
    - The CPU was idle for 52% of the throttled time
    nodeName: node
    podName: prometheus-5d8f7c9b6d-x7k2p
    podUID: e065afe2-98c6-4cb6-9622-3040588082f3
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/prometheus
  status:
    columns:
      impact: latency +1.0s
      limit: 200m
      setTo: 1300m
      throttled: 36%
      usage: 83m
    conditions:
    - lastTransitionTime: "2027-01-03T17:22:58Z"
      message: reported by at least one source and not resolved
      observedGeneration: 3
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-03T17:22:59Z"
      message: the recommendations match the current spec
      observedGeneration: 3
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-03T17:22:58Z"
    impact:
      delaySeconds: 1.0129
      type: DelayedRequests
    lastSeen: "2027-01-03T17:23:59Z"
    observedGeneration: 3
    occurrences: 3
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
        beforeRatio: 0.3466
        high: 0.0356
        low: 0
      reason: The container is throttled in 34.7% of 479 periods at 200m. At 1300m,
        the prediction is 0.0% (likely 0.0% to 3.6%). The request stays, so no more
        CPU is reserved.
      suggestedValue: 1300m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 902m instead of 200m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-03T17:23:58.983666Z"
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
    detectedAt: "2027-01-03T17:23:58Z"
    evidence:
      actualCPUCores: 0.0417
      cpuLimitCores: 0.1
      cpuRequestCores: 0.05
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.075
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.4195
        periods: 513
        readyCPUs: 1
        throttleRatio: 0.2692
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
        samples: 927
      recommendedCPULimitCores: 0.5
      recommendedIsStep: true
      reportedCPUCores: 0.0404
      reportedPercent: 40.4
      reportedPercentOfLimit: 40.4
      requests:
        perSecond: 5.52
        slowestSeconds: 1.5348
        slowestThrottledSeconds: 1.2991
      throttleDelayLowerBoundSeconds: 0.0758
      throttlePercentage: 30.95
      throttledIdlePercent: 49.35
      throttledRequestSeconds: 0.214
      throttledRequestsPercent: 36.9
      throttledSeconds: 10.28626
      whatIf:
      - high: 0.2339
        limitCores: 0.15
        low: 0.0232
        throttleRatio: 0.1112
      - high: 0.1502
        limitCores: 0.2
        low: 0
        throttleRatio: 0.0611
    insights:
    - The CPU limit delayed 36.9% of requests, by 214 ms on average
    - 'CPU throttling detected: 30.9% throttled'
    - Metrics show 40% usage, kernel shows 31% throttled
    - Threads were throttled for 10.3 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 51% of the throttled time
    nodeName: node
    podName: puma-5d8f7c9b6d-x7k2p
    podUID: 55ee23d5-89b9-43cf-b7ec-74b026ffe000
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/puma
  status:
    columns:
      impact: latency +1.3s
      limit: 100m
      setTo: 500m
      throttled: 31%
      usage: 42m
    conditions:
    - lastTransitionTime: "2027-01-03T17:22:58Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-03T17:22:59Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-03T17:22:58Z"
    impact:
      delaySeconds: 1.2991
      type: DelayedRequests
    lastSeen: "2027-01-03T17:23:59Z"
    observedGeneration: 4
    occurrences: 4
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
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 50m, because the container uses
        42m while it is throttled.
      suggestedValue: 50m
    - action: spread_load
      confidence: medium
      reason: Other workloads on the node use the CPU. Spread the load with topology
        spread constraints, pod anti-affinity, more replicas or more nodes.
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-03T17:23:58.983666Z"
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
    detectedAt: "2027-01-03T17:27:16Z"
    evidence:
      actualCPUCores: 0.0882
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.179
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 0.7794
        periods: 975
        readyCPUs: 1.18
        throttleRatio: 0.615
        windowSeconds: 120
      qosClass: Burstable
      queueSeconds: 0.8426
      quotaUse:
        groups:
        - kind: threads
          name: processor
          percent: 100
          threads: 5
        samples: 5317
      recommendedCPULimitCores: 0.95
      reportedCPUCores: 0.1001
      reportedPercent: 66.73
      reportedPercentOfLimit: 66.73
      throttlePercentage: 60.37
      throttledIdlePercent: 52.92
      throttledSeconds: 20.994981
      whatIf:
      - high: 0.0492
        limitCores: 0.95
        low: 0
        throttleRatio: 0
    insights:
    - 'CPU throttling detected: 60.4% throttled'
    - Metrics show 67% usage, kernel shows 60% throttled
    - Threads were throttled for 21.0 s in 60 s, summed over CPUs
    - The CPU was idle for 53% of the throttled time
    nodeName: node
    podName: sidekiq-5d8f7c9b6d-x7k2p
    podUID: 157e04e5-478d-47e3-9be7-b724b5aedab2
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/sidekiq
  status:
    columns:
      impact: queued ~800ms
      limit: 150m
      setTo: 900m
      throttled: 60%
      usage: 88m
    conditions:
    - lastTransitionTime: "2027-01-03T17:22:19Z"
      message: reported by at least one source and not resolved
      observedGeneration: 6
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-03T17:22:19Z"
      message: the recommendations match the current spec
      observedGeneration: 6
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-03T17:22:19Z"
    impact:
      queueSeconds: 0.8426
      type: QueuedWork
    lastSeen: "2027-01-03T17:27:16Z"
    observedGeneration: 6
    occurrences: 6
    phase: Active
    recommendations:
    - action: increase_cpu_limits
      command: kubectl patch pod sidekiq-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"sidekiq","resources":{"limits":{"cpu":"900m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 900m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Enough
      reason: This limit applies to all replicas of deployment/sidekiq. It is based
        on the replica that needs the most. The request stays, so no more CPU is reserved.
      suggestedValue: 900m
    - action: remove_cpu_limit
      confidence: low
      reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
        sets the container's share, but a small request can still mean long waits.
        The container may then use about 779m instead of 150m in its busiest period,
        which can delay neighbors on a full node. A LimitRange or a ResourceQuota
        may require a limit. A Guaranteed pod becomes Burstable. A limit can't be
        removed in place, so change the pod template. kernel-gossip gives no CPU limit
        advice for a container without a limit.
    - action: review_resource_requests
      confidence: medium
      reason: The CPU request determines where the pod is scheduled, and how much
        CPU it gets on a busy node. Request at least 90m, because the container uses
        88m while it is throttled.
      suggestedValue: 90m
    sources:
    - active: true
      name: ebpf
      observedAt: "2027-01-03T17:27:16.331487Z"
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
    detectedAt: "2027-01-03T17:25:30Z"
    evidence:
      actualCPUCores: 0.0769
      cpuLimitCores: 0.15
      cpuRequestCores: 0.075
      kernelInstrumented: true
      nodeCPUs: 2
      periodSeconds: 60.085
      prediction:
        confidence: medium
        outcome: predicted
        peakCores: 1.5118
        periods: 1200
        readyCPUs: 2
        throttleRatio: 0.2433
        windowSeconds: 120
      qosClass: Burstable
      queueSeconds: 1.5355
      quotaUse:
        gcPercent: 1
        groups:
        - kind: threads
          name: http-nio-*.*.
          percent: 74
          threads: 12
        - kind: jvm_compiler
          percent: 24
          threads: 2
        - kind: jvm_gc
          percent: 2
          threads: 1
        samples: 1698
      recommendedCPULimitCores: 1.8
      recommendedIsStep: true
      reportedCPUCores: 0.0654
      reportedPercent: 43.6
      reportedPercentOfLimit: 43.6
      requests:
        perSecond: 14.86
        slowestSeconds: 0.5875
        slowestThrottledSeconds: 0.5018
      throttleDelayLowerBoundSeconds: 0.072
      throttlePercentage: 26.33
      throttledIdlePercent: 42.75
      throttledRequestSeconds: 0.1169
      throttledRequestsPercent: 25.54
      throttledSeconds: 15.19136
      whatIf:
      - high: 0.0356
        limitCores: 1.8
        low: 0
        throttleRatio: 0
    insights:
    - The CPU limit delayed 25.5% of requests, by 117 ms on average
    - 'CPU throttling detected: 26.3% throttled'
    - Metrics show 44% usage, kernel shows 26% throttled
    - Threads were throttled for 15.2 s in 60 s, summed over CPUs
    - Other workloads used the CPU for 57% of the throttled time
    nodeName: node
    podName: tomcat-5d8f7c9b6d-x7k2p
    podUID: 0fb38b1c-1c7a-426b-a7d2-c9f9490eb482
    severity: warning
    signalType: cpu_throttle
    source: ebpf
    workload: deployment/tomcat
  status:
    columns:
      impact: latency +502ms, queued ~2s
      limit: 150m
      setTo: 1800m
      throttled: 26%
      usage: 77m
    conditions:
    - lastTransitionTime: "2027-01-03T17:22:59Z"
      message: reported by at least one source and not resolved
      observedGeneration: 6
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-03T17:22:59Z"
      message: the recommendations match the current spec
      observedGeneration: 6
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-03T17:22:59Z"
    impact:
      delaySeconds: 0.5018
      queueSeconds: 1.5355
      type: DelayedRequests
    lastSeen: "2027-01-03T17:25:30Z"
    observedGeneration: 6
    occurrences: 6
    phase: Active
    recommendations:
    - action: raise_and_remeasure
      command: kubectl patch pod tomcat-5d8f7c9b6d-x7k2p --namespace default --subresource
        resize --patch '{"spec":{"containers":[{"name":"tomcat","resources":{"limits":{"cpu":"1800m"}}}]}}'
      confidence: medium
      effect: Only the CPU limit changes, to 1800m. The container is resized without
        a restart. Other pods and the pod template stay unchanged.
      limitKind: Step
      reason: This limit is a step that may be far higher than needed, because long
        runs of throttled periods hide the demand. The request stays, so no more CPU
        is reserved.
      suggestedValue: 1800m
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
      observedAt: "2027-01-03T17:25:30.122726Z"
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
    detectedAt: "2027-01-03T17:23:18Z"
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
        samples: 586
      recommendedCPULimitCores: 1.1
      reportedCPUCores: 0.0201
      reportedPercent: 100.5
      reportedPercentOfLimit: 100.5
      throttlePercentage: 100
      throttledIdlePercent: 51.24
      throttledSeconds: 58.372573
      whatIf:
      - high: 0.0345
        limitCores: 1.1
        low: 0
        throttleRatio: 0
    insights:
    - 'CPU throttling detected: 100.0% throttled'
    - Threads were throttled for 58.4 s in 60 s, summed over CPUs
    - The CPU was idle for 51% of the throttled time
    nodeName: node
    podName: xz-x7k2p
    podUID: 544e93c7-309c-4dda-9ffd-24f550b27cff
    severity: info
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
    - lastTransitionTime: "2027-01-03T17:22:18Z"
      message: reported by at least one source and not resolved
      observedGeneration: 4
      reason: Signalled
      status: "True"
      type: Active
    - lastTransitionTime: "2027-01-03T17:22:18Z"
      message: the recommendations match the current spec
      observedGeneration: 4
      reason: AdviceGiven
      status: "True"
      type: Analysed
    firstSeen: "2027-01-03T17:22:18Z"
    impact:
      type: SlowerBatch
    lastSeen: "2027-01-03T17:23:19Z"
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
      observedAt: "2027-01-03T17:23:18.924630Z"
kind: List
metadata:
  resourceVersion: ""
