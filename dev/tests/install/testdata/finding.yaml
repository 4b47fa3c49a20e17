apiVersion: kernel-gossip.dev/v1alpha1
kind: WorkloadWhisper
metadata:
  name: deployment.web.app
  namespace: default
spec:
  containerName: app
  detectedAt: "2026-12-21T06:14:40Z"
  evidence:
    budgetPercentage: 1
    cpuLimitCores: 0.3
    cpuRequestCores: 0.05
    curve:
    - limitCores: 1.362
      throttlePercentage: 0.1
    - limitCores: 1.069
      throttlePercentage: 0.5
    - limitCores: 0.916
      throttlePercentage: 1
    - limitCores: 0.593
      throttlePercentage: 5
    memoryLimitBytes: 67108864
    memoryRequestBytes: 8388608
    neededCPULimitCores: 1.1
    neededCPULimitSource: replicas
    neededCPURequestCores: 0.09
    observedHours: 4
    periodSeconds: 300
    replicas: 3
    throttlePercentage: 21.2
    worstPod: web-7b9fbdb467-4rhh2
    worstThrottlePercentage: 63.9
  finding: LimitTooLow
  insights:
  - Throttled in 21.2% of periods of 3 replicas in the last 5 minutes at a CPU limit
    of 300m; web-7b9fbdb467-4rhh2 in 63.9%
  severity: warning
  workloadKind: Deployment
  workloadName: web
status:
  columns:
    limit: 300m
    setTo: 1100m
    throttled: 21%
  conditions:
  - lastTransitionTime: "2026-12-21T06:14:41Z"
    message: the metrics in Prometheus show the problem
    reason: Measured
    status: "True"
    type: Active
  firstSeen: "2026-12-21T06:14:41Z"
  lastSeen: "2026-12-21T06:14:41Z"
  observedGeneration: 1
  patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
      namespace: default
    spec:
      template:
        spec:
          containers:
          - name: app
            resources:
              limits:
                cpu: 1100m
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    command: kubectl set resources deployment/web -n default -c app --limits=cpu=1100m
    confidence: medium
    effect: Only the CPU limit changes, to 1100m. The pods are replaced according
      to the workload's update strategy.
    predicted:
      afterRatio: 0.005
      beforeRatio: 0.212
    reason: This limit includes a margin. It is expected to be enough for all replicas,
      with at most 1% of CPU periods throttled. The recommendation can rise until
      a day has been measured.
    suggestedValue: 1100m
  - action: set_cpu_requests
    command: kubectl set resources deployment/web -n default -c app --requests=cpu=90m
    confidence: medium
    effect: Only the CPU request changes, to 90m. The pods are replaced according
      to the workload's update strategy.
    reason: This request covers the busiest ten minutes of any replica. The CPU
      request grows from 50m to 90m. The workload will reserve 0.12 more cores in
      total, for 3 pods.
    suggestedValue: 90m
  reporter: system:serviceaccount:kernel-gossip:kernel-gossip-operator
