---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: kernelwhispers.kernel-gossip.dev
spec:
  group: kernel-gossip.dev
  names:
    categories:
    - kernel-gossip
    kind: KernelWhisper
    listKind: KernelWhisperList
    plural: kernelwhispers
    shortNames:
    - kw
    - findings
    singular: kernelwhisper
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.workload
      name: Workload
      type: string
    - jsonPath: .spec.signalType
      name: Problem
      type: string
    - jsonPath: .status.columns.impact
      name: Impact
      type: string
    - jsonPath: .status.columns.usage
      name: Usage
      type: string
    - jsonPath: .status.columns.throttled
      name: Throttled
      type: string
    - jsonPath: .status.columns.limit
      name: Limit
      type: string
    - jsonPath: .status.columns.setTo
      name: Set to
      type: string
    - jsonPath: .status.phase
      name: State
      type: string
    - jsonPath: .status.firstSeen
      name: Since
      type: date
    - jsonPath: .spec.podName
      name: Pod
      priority: 1
      type: string
    - jsonPath: .spec.containerName
      name: Container
      priority: 1
      type: string
    - jsonPath: .spec.severity
      name: Severity
      priority: 1
      type: string
    - jsonPath: .status.alerts
      name: Alerts
      priority: 1
      type: string
    - jsonPath: .spec.insights[0]
      name: Summary
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: KernelWhisper is a finding about one container, based on data
          from the kernel.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: 'KernelWhisperSpec is the finding: the affected container,
              the evidence and its explanation.'
            properties:
              alertName:
                description: AlertName is the name of the alert that this finding
                  explains, if signalType is alert.
                maxLength: 253
                type: string
              cgroupPath:
                description: |-
                  CgroupPath is the affected cgroup if it belongs to no pod, e.g.
                  /system.slice/nginx.service.
                maxLength: 4096
                type: string
              containerName:
                description: |-
                  ContainerName is the affected container. It is empty if the evidence is about the
                  whole pod.
                maxLength: 63
                pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                type: string
              detectedAt:
                description: DetectedAt is the time of the observation.
                format: date-time
                type: string
              evidence:
                description: Evidence holds the measured values.
                properties:
                  actualCPUCores:
                    description: ActualCPUCores is the CPU usage in cores as the kernel
                      measured it.
                    maximum: 8192
                    minimum: 0
                    type: number
                  cpuLimitCores:
                    description: |-
                      CPULimitCores is the CPU limit in cores that the kernel enforces: quota divided by
                      period.
                    maximum: 8192
                    minimum: 0
                    type: number
                  cpuRequestCores:
                    description: |-
                      CPURequestCores is the container's CPU request in cores. It is 0 if the container has no CPU
                      request.
                    maximum: 8192
                    minimum: 0
                    type: number
                  cpuTakenBy:
                    description: |-
                      CPUTakenBy lists the containers that used the CPU while the affected container waited, with
                      the largest share first.
                    items:
                      description: Neighbour is a container that ran while the affected
                        container waited for the CPU.
                      properties:
                        name:
                          description: |-
                            Name is namespace/pod/container, the path of a cgroup outside of pods, or
                            "node" for the node's own threads. It is "a pod in another namespace" for such a pod.
                          maxLength: 4096
                          minLength: 1
                          type: string
                        waitPercent:
                          description: |-
                            WaitPercent is the percentage of the affected container's CPU wait during which this neighbor
                            was running.
                          maximum: 100
                          minimum: 0
                          type: number
                      required:
                      - name
                      - waitPercent
                      type: object
                    maxItems: 3
                    type: array
                    x-kubernetes-list-type: atomic
                  cpuWait:
                    description: CPUWait attributes the waiting for a CPU to groups
                      of processes.
                    properties:
                      culprit:
                        description: Culprit is the one container or service that
                          caused more than half of the waiting, if any.
                        maxLength: 4096
                        type: string
                      group:
                        description: |-
                          Group is the group that caused more than half of the waiting: own_threads, other_pods,
                          system_services or unknown. It is "mixed" if no group did.
                        maxLength: 63
                        type: string
                      ownPercent:
                        description: OwnPercent is the share of the container's own
                          threads.
                        maximum: 100
                        minimum: 0
                        type: number
                      podsPercent:
                        description: PodsPercent is the share of all other containers
                          in pods.
                        maximum: 100
                        minimum: 0
                        type: number
                      systemPercent:
                        description: SystemPercent is the share of system services
                          and kernel threads.
                        maximum: 100
                        minimum: 0
                        type: number
                    required:
                    - ownPercent
                    - podsPercent
                    - systemPercent
                    type: object
                  droppedDatagramsPerSecond:
                    description: |-
                      DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
                      only if that loss is harmful, and throttling explains most of it.
                    minimum: 0
                    type: number
                  exclusiveCPUs:
                    description: ExclusiveCPUs is true if the container is pinned
                      to as many CPUs as its limit.
                    type: boolean
                  harmUnknown:
                    description: HarmUnknown is true if the exporter has no probe
                      that could measure a delay.
                    type: boolean
                  isLight:
                    description: |-
                      IsLight is true if the throttling stays below the exporter's threshold, and has no measured cost. A few such
                      findings stand for all replicas of a workload.
                    type: boolean
                  kernelInstrumented:
                    description: |-
                      KernelInstrumented is true if values were measured with eBPF, not only read from
                      cpu.stat.
                    type: boolean
                  latencySensitive:
                    description: LatencySensitive is true if the annotation kernel-gossip.dev/latency-sensitive
                      applies to the workload.
                    type: boolean
                  maxDelaySeconds:
                    description: MaxDelaySeconds is the threshold by which the exporter
                      judged the delays.
                    maximum: 604800
                    minimum: 0
                    type: number
                  nodeCPUs:
                    description: NodeCPUs is the number of CPUs that the node's containers
                      can run on.
                    format: int64
                    maximum: 8192
                    minimum: 0
                    type: integer
                  periodSeconds:
                    description: PeriodSeconds is the length of the measured window
                      in seconds.
                    maximum: 604800
                    minimum: 0
                    type: number
                  podLimit:
                    description: PodLimit is present if cpuLimitCores is a pod-level
                      limit, which the pod's containers share.
                    properties:
                      busiest:
                        description: Busiest is the container that uses most of the
                          limit.
                        maxLength: 63
                        pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                        type: string
                      victims:
                        description: Victims are the quiet containers that are throttled
                          because of the busiest container.
                        items:
                          description: OptionalLabel is empty or a DNS label, such
                            as the name of a container.
                          maxLength: 63
                          pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                          type: string
                        maxItems: 16
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  prediction:
                    description: |-
                      Prediction holds the outcome of predicting the throttling at other CPU limits, and the
                      measurements behind that prediction.
                    properties:
                      burstThrottleRatio:
                        description: |-
                          BurstThrottleRatio is the predicted share of throttled periods at the current limit if
                          cpu.max.burst is set to the quota of one period. The exporter does not set this field, but
                          other senders can.
                        maximum: 1
                        minimum: 0
                        type: number
                      confidence:
                        description: Confidence is the reliability of the prediction.
                        enum:
                        - high
                        - medium
                        - low
                        type: string
                      nextCPULimitCores:
                        description: |-
                          NextCPULimitCores is the CPU limit in cores to try next, so that the exporter can measure
                          again. It applies if outcome is "saturated".
                        maximum: 8192
                        minimum: 0
                        type: number
                      outcome:
                        description: |-
                          Outcome is "predicted" if there is a prediction. It is "too_short" if the container has not
                          been observed for long enough, and "saturated" if the container is throttled too much for a
                          prediction.
                        enum:
                        - predicted
                        - too_short
                        - saturated
                        type: string
                      peakCores:
                        description: PeakCores is the highest CPU demand in one period,
                          in cores.
                        maximum: 8192
                        minimum: 0
                        type: number
                      periods:
                        description: Periods is the number of CFS periods observed
                          at the current limit.
                        format: int64
                        minimum: 0
                        type: integer
                      readyCPUs:
                        description: ReadyCPUs is the number of CPUs on which threads
                          were repeatedly throttled at the same time.
                        maximum: 8192
                        minimum: 0
                        type: number
                      threads:
                        description: |-
                          Threads is the number of concurrent threads that threadsThrottleRatio assumes. The exporter
                          does not set this field, but other senders can.
                        format: int64
                        maximum: 8192
                        minimum: 0
                        type: integer
                      threadsThrottleRatio:
                        description: |-
                          ThreadsThrottleRatio is the predicted share of throttled periods at the current limit with a
                          different number of concurrent threads. The field "threads" holds that number. The exporter
                          does not set this field, but other senders can.
                        maximum: 1
                        minimum: 0
                        type: number
                      throttleRatio:
                        description: ThrottleRatio is the measured share of throttled
                          periods during the observation.
                        maximum: 1
                        minimum: 0
                        type: number
                      windowSeconds:
                        description: WindowSeconds is the length of the observation
                          in seconds.
                        maximum: 604800
                        minimum: 0
                        type: number
                    required:
                    - outcome
                    - throttleRatio
                    type: object
                  process:
                    description: |-
                      Process is the process that caused the last security event or terminated the
                      container. Its strings come from the process itself and cannot be trusted.
                    properties:
                      ancestry:
                        description: Ancestry lists the names of the ancestor processes,
                          the parent first.
                        items:
                          maxLength: 64
                          type: string
                        maxItems: 8
                        type: array
                        x-kubernetes-list-type: atomic
                      binary:
                        description: Binary is the path of the executable.
                        maxLength: 512
                        type: string
                      comm:
                        description: Comm is the name of the process.
                        maxLength: 64
                        type: string
                      detail:
                        description: Detail is the target of the process's action.
                        maxLength: 512
                        type: string
                      event:
                        description: Event is the name of the event. The same name
                          is a key in evidence.values.
                        maxLength: 64
                        minLength: 1
                        pattern: ^[a-z_][a-z0-9_]*$
                        type: string
                      pid:
                        description: PID is the process ID on the node.
                        format: int64
                        maximum: 4294967295
                        minimum: 0
                        type: integer
                      uid:
                        description: UID is the user ID on the node.
                        format: int64
                        maximum: 4294967295
                        minimum: 0
                        type: integer
                    required:
                    - event
                    type: object
                  qosClass:
                    description: QOSClass is the QoS class of the pod.
                    enum:
                    - Guaranteed
                    - Burstable
                    - BestEffort
                    type: string
                  queueSeconds:
                    description: |-
                      QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
                      background work. A value above 30 is no duration, and means saturated.
                    maximum: 604800
                    minimum: 0
                    type: number
                  quotaUse:
                    description: QuotaUse shows what used the CPU time in throttled
                      periods.
                    properties:
                      gcPercent:
                        description: GCPercent is the share of a JVM's GC and VM threads
                          in all periods, whether throttled or not.
                        maximum: 100
                        minimum: 0
                        type: number
                      groups:
                        description: Groups lists the largest groups of threads, in
                          descending order.
                        items:
                          description: QuotaGroup is a group of threads with the same
                            name or purpose.
                          properties:
                            kind:
                              description: |-
                                Kind is threads, exec_probe, exec, jvm_gc or jvm_compiler. The kind exec is a command that was
                                started from outside of the container, but not on a probe's schedule.
                              maxLength: 128
                              type: string
                            name:
                              description: Name is the name of the threads or of the
                                program. The container chooses this name.
                              maxLength: 128
                              type: string
                            percent:
                              description: Percent is the group's share of the CPU
                                time in throttled periods.
                              maximum: 100
                              minimum: 0
                              type: number
                            threads:
                              description: Threads is a lower bound, because it counts
                                only sampled threads. It is absent for commands.
                              format: int64
                              minimum: 0
                              type: integer
                          required:
                          - kind
                          - percent
                          type: object
                        maxItems: 3
                        type: array
                        x-kubernetes-list-type: atomic
                      probePercent:
                        description: ProbePercent is the share of all exec probes.
                        maximum: 100
                        minimum: 0
                        type: number
                      probes:
                        description: 'Probes lists the exec probes whose schedule
                          the commands match: liveness, readiness or startup.'
                        items:
                          maxLength: 128
                          type: string
                        maxItems: 3
                        type: array
                        x-kubernetes-list-type: atomic
                      samples:
                        description: Samples is the number of samples in throttled
                          periods.
                        format: int64
                        minimum: 0
                        type: integer
                    required:
                    - samples
                    type: object
                  rareDelayIsHarmless:
                    description: RareDelayIsHarmless is true if that delay is too
                      small, too brief or too old to harm even a waiting client.
                    type: boolean
                  rareRequestDelaySeconds:
                    description: RareRequestDelaySeconds is the typical throttled
                      time of rare requests, which may be probes or scrapes.
                    maximum: 604800
                    minimum: 0
                    type: number
                  recommendedCPULimitCores:
                    description: |-
                      RecommendedCPULimitCores is the recommended CPU limit in cores for this pod,
                      including a margin. The limit for all replicas is in status.recommendations.
                    maximum: 8192
                    minimum: 0
                    type: number
                  recommendedIsStep:
                    description: |-
                      RecommendedIsStep is true if recommendedCPULimitCores is only an intermediate step that may
                      not be enough. After that limit is applied, the exporter measures again.
                    type: boolean
                  reported:
                    description: Reported is the CPU usage according to other sources,
                      such as Pixie.
                    items:
                      description: Reported is the average CPU usage that one source
                        reports.
                      properties:
                        cpuCores:
                          description: CPUCores is the CPU usage in cores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        observedAt:
                          description: ObservedAt is the time of the observation.
                          format: date-time
                          type: string
                        periodSeconds:
                          description: PeriodSeconds is the length of the averaging
                            window in seconds.
                          maximum: 604800
                          minimum: 0
                          type: number
                        source:
                          description: Source is the source of the value.
                          enum:
                          - ebpf
                          - pixie
                          - alertmanager
                          - manual
                          type: string
                      required:
                      - cpuCores
                      - source
                      type: object
                    maxItems: 4
                    type: array
                    x-kubernetes-list-map-keys:
                    - source
                    x-kubernetes-list-type: map
                  reportedCPUCores:
                    description: |-
                      ReportedCPUCores is the CPU usage in cores as the cluster's metrics report
                      it, e.g. in kubectl top.
                    maximum: 8192
                    minimum: 0
                    type: number
                  reportedPercent:
                    description: |-
                      ReportedPercent is the reported CPU usage in percent of the limit. If the limit is not known,
                      the value is in percent of one core.
                    minimum: 0
                    type: number
                  reportedPercentOfLimit:
                    description: |-
                      ReportedPercentOfLimit is the reported CPU usage in percent of the limit. It
                      is absent if the limit is not known.
                    minimum: 0
                    type: number
                  requests:
                    description: |-
                      Requests describes the recent requests at the current limit. It is present only for a server,
                      or if requests keep losing over five seconds.
                    properties:
                      belowThreshold:
                        description: BelowThreshold is true if the exporter measured
                          a delay that is too small or too brief to count as harm.
                        type: boolean
                      hiddenDelaySeconds:
                        description: |-
                          HiddenDelaySeconds is a lower bound on the time that the CPU limit added to the most delayed 1% of requests. It is
                          absent unless that time is notable, and the slowest 1% do not show all of it, as with streamed responses.
                        maximum: 604800
                        minimum: 0
                        type: number
                      perSecond:
                        description: PerSecond is the rate of requests to a replica.
                          It is absent if it is unknown.
                        minimum: 0
                        type: number
                      slowestSeconds:
                        description: SlowestSeconds is the mean duration of the slowest
                          1% of requests.
                        maximum: 604800
                        minimum: 0
                        type: number
                      slowestThrottledSeconds:
                        description: SlowestThrottledSeconds is the part of slowestSeconds
                          in which the container was throttled.
                        maximum: 604800
                        minimum: 0
                        type: number
                    type: object
                  requestsWithheld:
                    description: |-
                      RequestsWithheld is the reason why the request measurements are absent. It is set if more
                      than 10% of the requests could not be measured. The reason is "multiplexed" (HTTP/2, gRPC, UDP) or
                      "held" (long polls, long waits for a lock).
                    maxLength: 63
                    type: string
                  runningCPULimitCores:
                    description: |-
                      RunningCPULimitCores is the CPU limit in cores that the container needs after its start. It
                      is present only together with startupCPULimitCores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  runqueueWaitPercent:
                    description: RunqueueWaitPercent is the time that threads waited
                      for a CPU, in percent of the window.
                    minimum: 0
                    type: number
                  saturated:
                    description: Saturated is true if the container keeps using its
                      whole CPU quota, so that a backlog may grow.
                    type: boolean
                  sidecar:
                    description: Sidecar is true for an init container that keeps
                      running next to the pod's main containers.
                    type: boolean
                  starting:
                    description: Starting is true while the container's startup may
                      be the only cause of the throttling.
                    type: boolean
                  startupCPULimitCores:
                    description: |-
                      StartupCPULimitCores is the CPU limit in cores that the container needs in
                      its first five minutes. It is absent unless the container needs more CPU
                      during its start than afterward. A server's first 30 seconds do not raise it.
                    maximum: 8192
                    minimum: 0
                    type: number
                  throttleDelayLowerBoundSeconds:
                    description: |-
                      ThrottleDelayLowerBoundSeconds is a lower bound on how long the CPU limit delays the slowest
                      1% of incoming work, for any protocol. The real delay can be several times as long.
                    maximum: 604800
                    minimum: 0
                    type: number
                  throttlePercentage:
                    description: |-
                      ThrottlePercentage is the share of CFS periods in which the container was throttled,
                      in percent. Throttling by the quota of the container's pod counts too.
                    maximum: 100
                    minimum: 0
                    type: number
                  throttledIdlePercent:
                    description: ThrottledIdlePercent is the percentage of throttledSeconds
                      during which the CPU was idle.
                    maximum: 100
                    minimum: 0
                    type: number
                  throttledRequestSeconds:
                    description: |-
                      ThrottledRequestSeconds is the average time by which the CPU limit delayed
                      the affected requests.
                    maximum: 604800
                    minimum: 0
                    type: number
                  throttledRequestsPercent:
                    description: |-
                      ThrottledRequestsPercent is the percentage of requests that the CPU limit delayed. It covers
                      the requests that the container served.
                    maximum: 100
                    minimum: 0
                    type: number
                  throttledSeconds:
                    description: |-
                      ThrottledSeconds is the throttled time in seconds, summed over CPUs. It can be longer than
                      the measured window.
                    minimum: 0
                    type: number
                  throttledSidecar:
                    description: |-
                      ThrottledSidecar is another container of the pod that was throttled while the restarted
                      container's probe failed.
                    maxLength: 63
                    type: string
                  throttlingExplained:
                    description: |-
                      ThrottlingExplained is true if measured requests or exec probes explain the throttling.
                      It is false while requests are harmed or work keeps queuing.
                    type: boolean
                  values:
                    additionalProperties:
                      type: number
                    description: Values holds the measured values of signal types
                      other than cpu_throttle, by name.
                    maxProperties: 32
                    type: object
                  whatIf:
                    description: WhatIf is the predicted throttling at other CPU limits.
                    items:
                      description: WhatIf is the predicted share of throttled periods
                        at another CPU limit.
                      properties:
                        high:
                          description: High is the highest likely value of throttleRatio.
                          maximum: 1
                          minimum: 0
                          type: number
                        limitCores:
                          description: LimitCores is the CPU limit in cores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        low:
                          description: Low is the lowest likely value of throttleRatio.
                          maximum: 1
                          minimum: 0
                          type: number
                        throttleRatio:
                          description: ThrottleRatio is the predicted share of throttled
                            periods, 0 to 1.
                          maximum: 1
                          minimum: 0
                          type: number
                      required:
                      - limitCores
                      - throttleRatio
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              insights:
                description: |-
                  Insights explain the evidence. The operator fills them in if
                  they are omitted.
                items:
                  maxLength: 1024
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              nodeName:
                description: NodeName is the node on which the problem was observed.
                maxLength: 253
                pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$
                type: string
              podName:
                description: PodName is the name of the affected pod, in this object's
                  namespace.
                maxLength: 253
                minLength: 1
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                type: string
                x-kubernetes-validations:
                - message: podName is immutable
                  rule: self == oldSelf
              podUID:
                description: PodUID is the pod's UID. It is empty if the pod was not
                  found in the cluster.
                maxLength: 63
                pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                type: string
              recording:
                description: |-
                  Recording contains the kernel's measurements for the minutes around an alert, in at most 16
                  kB. The command "kubectl gossip why" reads the recording.
                properties:
                  containers:
                    description: Containers are the pod's containers that the kernel
                      delayed most.
                    items:
                      description: RecordedContainer contains the measurements of
                        one container.
                      properties:
                        cpuLimitCores:
                          description: CPULimitCores is the CPU limit in cores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        cpuLimitInherited:
                          description: CPULimitInherited is true if cpuLimitCores
                            is a pod-level limit, which the pod's containers share.
                          type: boolean
                        cpuTakenBy:
                          description: |-
                            CPUTakenBy lists the containers that used the CPU while this container
                            waited, the largest share first. Containers in other namespaces are
                            anonymous.
                          items:
                            description: Neighbour is a container that ran while the
                              affected container waited for the CPU.
                            properties:
                              name:
                                description: |-
                                  Name is namespace/pod/container, the path of a cgroup outside of pods, or
                                  "node" for the node's own threads. It is "a pod in another namespace" for such a pod.
                                maxLength: 4096
                                minLength: 1
                                type: string
                              waitPercent:
                                description: |-
                                  WaitPercent is the percentage of the affected container's CPU wait during which this neighbor
                                  was running.
                                maximum: 100
                                minimum: 0
                                type: number
                            required:
                            - name
                            - waitPercent
                            type: object
                          maxItems: 3
                          type: array
                          x-kubernetes-list-type: atomic
                        cpuWait:
                          description: CPUWait attributes the container's waiting
                            for a CPU to groups of processes.
                          properties:
                            culprit:
                              description: Culprit is the one container or service
                                that caused more than half of the waiting, if any.
                              maxLength: 4096
                              type: string
                            group:
                              description: |-
                                Group is the group that caused more than half of the waiting: own_threads, other_pods,
                                system_services or unknown. It is "mixed" if no group did.
                              maxLength: 63
                              type: string
                            ownPercent:
                              description: OwnPercent is the share of the container's
                                own threads.
                              maximum: 100
                              minimum: 0
                              type: number
                            podsPercent:
                              description: PodsPercent is the share of all other containers
                                in pods.
                              maximum: 100
                              minimum: 0
                              type: number
                            systemPercent:
                              description: SystemPercent is the share of system services
                                and kernel threads.
                              maximum: 100
                              minimum: 0
                              type: number
                          required:
                          - ownPercent
                          - podsPercent
                          - systemPercent
                          type: object
                        memoryLimitBytes:
                          description: MemoryLimitBytes is the memory limit in bytes.
                          minimum: 0
                          type: number
                        name:
                          description: Name is the name of the container.
                          maxLength: 63
                          type: string
                        series:
                          additionalProperties:
                            type: string
                          description: |-
                            Series maps the name of each measurement to its values. Each step has one value, which is a
                            time in milliseconds or a count. Values are separated by spaces. "0*60" means 0 for 60 steps,
                            and "-" means unknown.
                          maxProperties: 24
                          type: object
                      required:
                      - name
                      - series
                      type: object
                    maxItems: 4
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  start:
                    description: Start is the time at which the first step begins.
                    format: date-time
                    type: string
                  stepSeconds:
                    description: StepSeconds is the length of a step.
                    format: int64
                    maximum: 3600
                    minimum: 1
                    type: integer
                required:
                - containers
                - start
                - stepSeconds
                type: object
              severity:
                description: |-
                  Severity is info if the finding is not urgent, warning if harm was measured or is likely, and
                  critical if the problem is extreme, such as an OOM kill or harmful throttling in 80% of periods.
                  The operator fills it in if it is omitted.
                enum:
                - info
                - warning
                - critical
                type: string
              signalType:
                description: SignalType is the kind of problem that was observed.
                enum:
                - cpu_throttle
                - cpu_starvation
                - memory_pressure
                - network_issue
                - security_event
                - container_restart
                - alert
                type: string
                x-kubernetes-validations:
                - message: signalType is immutable
                  rule: self == oldSelf
              source:
                default: manual
                description: Source is the sender of the evidence.
                enum:
                - ebpf
                - pixie
                - alertmanager
                - manual
                type: string
              unverified:
                description: |-
                  Unverified is true if the sender did not prove with a token that it may send reports. The
                  recommendations of such a finding have no commands, because anyone could have sent the
                  evidence.
                type: boolean
              workload:
                description: Workload is the pod's workload, e.g. deployment/checkout.
                  It is empty if it is unknown.
                maxLength: 320
                type: string
            required:
            - podName
            - signalType
            type: object
            x-kubernetes-validations:
            - fieldPath: .containerName
              message: 'containerName is immutable: the object''s name belongs to
                one container'
              rule: has(self.containerName) == has(oldSelf.containerName) && (!has(self.containerName)
                || self.containerName == oldSelf.containerName)
            - fieldPath: .podUID
              message: 'podUID is immutable: a recreated pod gets a fresh object'
              rule: '!has(oldSelf.podUID) || (has(self.podUID) && self.podUID == oldSelf.podUID)'
          status:
            description: KernelWhisperStatus is the state of the finding and the recommendations.
            properties:
              alerts:
                description: Alerts lists the alerts that this finding explains. They
                  come from your own alerting rules.
                items:
                  maxLength: 253
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: set
              atPeak:
                description: AtPeak is the load during that harm.
                properties:
                  cpuUsageCores:
                    description: CPUUsageCores is the average CPU usage in cores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  requestsPerSecond:
                    description: RequestsPerSecond is the highest rate of requests
                      during the peak.
                    minimum: 0
                    type: number
                  slowestRequestsSeconds:
                    description: SlowestRequestsSeconds is the mean duration of the
                      slowest 1% of requests when their delay was longest.
                    maximum: 604800
                    minimum: 0
                    type: number
                  throttlePercentage:
                    description: ThrottlePercentage is the share of throttled periods
                      in percent.
                    maximum: 100
                    minimum: 0
                    type: number
                required:
                - cpuUsageCores
                - throttlePercentage
                type: object
              columns:
                description: Columns are the formatted values that kubectl get shows.
                properties:
                  impact:
                    description: Impact is the impact in a few words, e.g. latency
                      +195ms.
                    maxLength: 32
                    type: string
                  limit:
                    description: Limit is the current CPU limit, e.g. 200m. In a finding
                      about memory, it is the memory limit.
                    maxLength: 16
                    type: string
                  setTo:
                    description: SetTo is the recommended limit, e.g. 1000m. It ends
                      in "(not verified)" if spec.unverified is true.
                    maxLength: 32
                    type: string
                  throttled:
                    description: Throttled is the share of throttled periods, e.g.
                      82%.
                    maxLength: 16
                    type: string
                  usage:
                    description: Usage is the CPU usage of a replica, e.g. 53m.
                    maxLength: 16
                    type: string
                type: object
              conditions:
                description: |-
                  Conditions always includes the condition Active. A KernelWhisper also has the condition
                  Analysed, and the condition Resized if the operator resizes the container.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              firstSeen:
                description: FirstSeen is the time of the first report.
                format: date-time
                type: string
              impact:
                description: Impact is the worst harm that the problem causes. It
                  is absent after the problem has ended.
                properties:
                  count:
                    description: Count is the number of restarts or OOM kills in the
                      most affected pod, if it is known.
                    format: int64
                    minimum: 0
                    type: integer
                  delaySeconds:
                    description: DelaySeconds is how long the CPU limit delays the
                      slowest 1% of requests. A lower bound applies to the most affected
                      1%.
                    maximum: 604800
                    minimum: 0
                    type: number
                  delayedPercentage:
                    description: DelayedPercentage is the share of the requests that
                      lost more than 50 ms. It is absent if it is 0 or unknown.
                    maximum: 100
                    minimum: 0
                    type: number
                  droppedDatagramsPerSecond:
                    description: |-
                      DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
                      only if that loss is harmful, and throttling explains most of it.
                    minimum: 0
                    type: number
                  lastSeen:
                    description: LastSeen is the time at which this impact was last
                      measured. It is absent while the impact continues.
                    format: date-time
                    type: string
                  latencySensitive:
                    description: |-
                      LatencySensitive is true if the impact is harm only because the workload is latency-sensitive. The type is
                      then QueuedWork, or DelayedRequests with the typical delay of rare requests in delaySeconds.
                    type: boolean
                  lowerBound:
                    description: |-
                      LowerBound is true if delaySeconds is computed from the throttled intervals, or covers only a part of the traced
                      requests or of their responses. The real delay can then be several times as long.
                    type: boolean
                  maxDelaySeconds:
                    description: MaxDelaySeconds is the threshold by which the exporter
                      judged the delay, the queue time or the wait.
                    maximum: 604800
                    minimum: 0
                    type: number
                  meanDelaySeconds:
                    description: MeanDelaySeconds is the mean time that the delayed
                      requests of one minute lost to the CPU limit.
                    maximum: 604800
                    minimum: 0
                    type: number
                  percentage:
                    description: Percentage is the share of dropped connections, or
                      of the time in which the container was stalled.
                    maximum: 100
                    minimum: 0
                    type: number
                  queueSeconds:
                    description: |-
                      QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
                      background work. A value above 30 is no duration, and means saturated.
                    maximum: 604800
                    minimum: 0
                    type: number
                  rareRequestDelaySeconds:
                    description: RareRequestDelaySeconds is the typical throttled
                      time of rare requests, which may be probes or scrapes.
                    maximum: 604800
                    minimum: 0
                    type: number
                  saturated:
                    description: Saturated is true if the container keeps using its
                      whole CPU quota, so that a backlog may grow.
                    type: boolean
                  shareUnknown:
                    description: 'ShareUnknown says why delayedPercentage is unknown:
                      Multiplexed, Held, Streamed or Incomplete.'
                    maxLength: 63
                    type: string
                  sourceSilent:
                    description: |-
                      SourceSilent is true if the reports of this impact stopped at lastSeen. It is then unknown whether the impact
                      has ended.
                    type: boolean
                  type:
                    description: |-
                      Type is Restarts, OOMKills, DelayedRequests, DroppedDatagrams, DroppedConnections, Stalled (on memory or waiting
                      for a CPU), QueuedWork, SlowerBatch, NoMeasuredHarm or SlowerStart. NoMeasuredHarm does not mean
                      harmless, because not every delay can be measured.
                    maxLength: 63
                    type: string
                  waitSeconds:
                    description: WaitSeconds is how long the slowest 1% of requests
                      waited for a busy CPU.
                    maximum: 604800
                    minimum: 0
                    type: number
                required:
                - type
                type: object
              lastSeen:
                description: LastSeen is the time of the last report.
                format: date-time
                type: string
              limitChanges:
                description: |-
                  LimitChanges lists the latest changes of the container's CPU limit, with the newest change
                  last. Each entry compares the predicted with the measured throttling.
                items:
                  description: |-
                    LimitChange is a change of the CPU limit and its effect, regardless of who made the change.
                    Ratios are shares of throttled periods, from 0 to 1.
                  properties:
                    after:
                      description: After was measured at the new limit.
                      properties:
                        cpuUsageCores:
                          description: CPUUsageCores is the average CPU usage of a
                            replica in cores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        cpuWaitCores:
                          description: |-
                            CPUWaitCores is the time per second that a replica's threads wait for a CPU, without throttling. It is measured only
                            after a change of the limit.
                          maximum: 8192
                          minimum: 0
                          type: number
                        delayIsLowerBound:
                          description: DelayIsLowerBound is true if the real delay
                            can be several times as long as delaySeconds.
                          type: boolean
                        delaySeconds:
                          description: DelaySeconds is how long the CPU limit delays
                            the slowest 1% of requests.
                          maximum: 604800
                          minimum: 0
                          type: number
                        droppedDatagramsPerSecond:
                          description: |-
                            DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
                            only if that loss is harmful, and throttling explains most of it.
                          minimum: 0
                          type: number
                        lostDatagramsPerSecond:
                          description: LostDatagramsPerSecond is that rate whatever
                            its cause. It is measured only after a change of the limit.
                          minimum: 0
                          type: number
                        queueSeconds:
                          description: |-
                            QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
                            background work. A value above 30 is no duration, and means saturated.
                          maximum: 604800
                          minimum: 0
                          type: number
                        rareRequestDelaySeconds:
                          description: RareRequestDelaySeconds is the typical throttled
                            time of rare requests, which may be probes or scrapes.
                          maximum: 604800
                          minimum: 0
                          type: number
                        requestsPerSecond:
                          description: RequestsPerSecond is the rate of requests to
                            a replica.
                          minimum: 0
                          type: number
                        restarts:
                          description: Restarts is the number of restarts in the most
                            affected pod.
                          format: int64
                          minimum: 0
                          type: integer
                        saturated:
                          description: Saturated is true if the container keeps using
                            its whole CPU quota, so that a backlog may grow.
                          type: boolean
                        slowestRequestsSeconds:
                          description: SlowestRequestsSeconds is the mean duration
                            of the slowest 1% of requests.
                          maximum: 604800
                          minimum: 0
                          type: number
                      type: object
                    before:
                      description: Before was measured at the old limit.
                      properties:
                        cpuUsageCores:
                          description: CPUUsageCores is the average CPU usage of a
                            replica in cores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        cpuWaitCores:
                          description: |-
                            CPUWaitCores is the time per second that a replica's threads wait for a CPU, without throttling. It is measured only
                            after a change of the limit.
                          maximum: 8192
                          minimum: 0
                          type: number
                        delayIsLowerBound:
                          description: DelayIsLowerBound is true if the real delay
                            can be several times as long as delaySeconds.
                          type: boolean
                        delaySeconds:
                          description: DelaySeconds is how long the CPU limit delays
                            the slowest 1% of requests.
                          maximum: 604800
                          minimum: 0
                          type: number
                        droppedDatagramsPerSecond:
                          description: |-
                            DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
                            only if that loss is harmful, and throttling explains most of it.
                          minimum: 0
                          type: number
                        lostDatagramsPerSecond:
                          description: LostDatagramsPerSecond is that rate whatever
                            its cause. It is measured only after a change of the limit.
                          minimum: 0
                          type: number
                        queueSeconds:
                          description: |-
                            QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
                            background work. A value above 30 is no duration, and means saturated.
                          maximum: 604800
                          minimum: 0
                          type: number
                        rareRequestDelaySeconds:
                          description: RareRequestDelaySeconds is the typical throttled
                            time of rare requests, which may be probes or scrapes.
                          maximum: 604800
                          minimum: 0
                          type: number
                        requestsPerSecond:
                          description: RequestsPerSecond is the rate of requests to
                            a replica.
                          minimum: 0
                          type: number
                        restarts:
                          description: Restarts is the number of restarts in the most
                            affected pod.
                          format: int64
                          minimum: 0
                          type: integer
                        saturated:
                          description: Saturated is true if the container keeps using
                            its whole CPU quota, so that a backlog may grow.
                          type: boolean
                        slowestRequestsSeconds:
                          description: SlowestRequestsSeconds is the mean duration
                            of the slowest 1% of requests.
                          maximum: 604800
                          minimum: 0
                          type: number
                      type: object
                    beforeRatio:
                      description: BeforeRatio is the measured share of throttled
                        periods at the old limit.
                      type: number
                    fromCores:
                      description: FromCores is the old limit in cores. It is 0 if
                        the container had no limit.
                      type: number
                    high:
                      description: High is the upper bound of the predicted interval.
                      type: number
                    limitCores:
                      description: LimitCores is the new limit in cores.
                      type: number
                    low:
                      description: Low is the lower bound of the predicted interval.
                      type: number
                    measuredRatio:
                      description: MeasuredRatio is the measured share of throttled
                        periods at the new limit.
                      type: number
                    observedAt:
                      description: ObservedAt is the time at which enough periods
                        were measured at the new limit.
                      format: date-time
                      type: string
                    predictedRatio:
                      description: |-
                        PredictedRatio is the share of throttled periods that was predicted for the new limit. It is
                        absent if there was no prediction.
                      type: number
                  required:
                  - beforeRatio
                  - fromCores
                  - limitCores
                  - measuredRatio
                  - observedAt
                  type: object
                maxItems: 4
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  the status is based on.
                format: int64
                type: integer
              occurrences:
                description: Occurrences is the number of reports of the problem.
                format: int64
                minimum: 0
                type: integer
              peak:
                description: Peak is the worst harm that the current CPU limit has
                  done in the last day. Its lastSeen is the time of that harm.
                properties:
                  count:
                    description: Count is the number of restarts or OOM kills in the
                      most affected pod, if it is known.
                    format: int64
                    minimum: 0
                    type: integer
                  delaySeconds:
                    description: DelaySeconds is how long the CPU limit delays the
                      slowest 1% of requests. A lower bound applies to the most affected
                      1%.
                    maximum: 604800
                    minimum: 0
                    type: number
                  delayedPercentage:
                    description: DelayedPercentage is the share of the requests that
                      lost more than 50 ms. It is absent if it is 0 or unknown.
                    maximum: 100
                    minimum: 0
                    type: number
                  droppedDatagramsPerSecond:
                    description: |-
                      DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
                      only if that loss is harmful, and throttling explains most of it.
                    minimum: 0
                    type: number
                  lastSeen:
                    description: LastSeen is the time at which this impact was last
                      measured. It is absent while the impact continues.
                    format: date-time
                    type: string
                  latencySensitive:
                    description: |-
                      LatencySensitive is true if the impact is harm only because the workload is latency-sensitive. The type is
                      then QueuedWork, or DelayedRequests with the typical delay of rare requests in delaySeconds.
                    type: boolean
                  lowerBound:
                    description: |-
                      LowerBound is true if delaySeconds is computed from the throttled intervals, or covers only a part of the traced
                      requests or of their responses. The real delay can then be several times as long.
                    type: boolean
                  maxDelaySeconds:
                    description: MaxDelaySeconds is the threshold by which the exporter
                      judged the delay, the queue time or the wait.
                    maximum: 604800
                    minimum: 0
                    type: number
                  meanDelaySeconds:
                    description: MeanDelaySeconds is the mean time that the delayed
                      requests of one minute lost to the CPU limit.
                    maximum: 604800
                    minimum: 0
                    type: number
                  percentage:
                    description: Percentage is the share of dropped connections, or
                      of the time in which the container was stalled.
                    maximum: 100
                    minimum: 0
                    type: number
                  queueSeconds:
                    description: |-
                      QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
                      background work. A value above 30 is no duration, and means saturated.
                    maximum: 604800
                    minimum: 0
                    type: number
                  rareRequestDelaySeconds:
                    description: RareRequestDelaySeconds is the typical throttled
                      time of rare requests, which may be probes or scrapes.
                    maximum: 604800
                    minimum: 0
                    type: number
                  saturated:
                    description: Saturated is true if the container keeps using its
                      whole CPU quota, so that a backlog may grow.
                    type: boolean
                  shareUnknown:
                    description: 'ShareUnknown says why delayedPercentage is unknown:
                      Multiplexed, Held, Streamed or Incomplete.'
                    maxLength: 63
                    type: string
                  sourceSilent:
                    description: |-
                      SourceSilent is true if the reports of this impact stopped at lastSeen. It is then unknown whether the impact
                      has ended.
                    type: boolean
                  type:
                    description: |-
                      Type is Restarts, OOMKills, DelayedRequests, DroppedDatagrams, DroppedConnections, Stalled (on memory or waiting
                      for a CPU), QueuedWork, SlowerBatch, NoMeasuredHarm or SlowerStart. NoMeasuredHarm does not mean
                      harmless, because not every delay can be measured.
                    maxLength: 63
                    type: string
                  waitSeconds:
                    description: WaitSeconds is how long the slowest 1% of requests
                      waited for a busy CPU.
                    maximum: 604800
                    minimum: 0
                    type: number
                required:
                - type
                type: object
              phase:
                description: Phase is Active while at least one source reports the
                  problem, then Resolved.
                enum:
                - Active
                - Resolved
                type: string
              previousLimit:
                description: PreviousLimit keeps the measurements from before a resize
                  until limitChanges lists that resize.
                properties:
                  cpuUsageCores:
                    description: CPUUsageCores is the average CPU usage of a replica
                      in cores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  cpuWaitCores:
                    description: |-
                      CPUWaitCores is the time per second that a replica's threads wait for a CPU, without throttling. It is measured only
                      after a change of the limit.
                    maximum: 8192
                    minimum: 0
                    type: number
                  delayIsLowerBound:
                    description: DelayIsLowerBound is true if the real delay can be
                      several times as long as delaySeconds.
                    type: boolean
                  delaySeconds:
                    description: DelaySeconds is how long the CPU limit delays the
                      slowest 1% of requests.
                    maximum: 604800
                    minimum: 0
                    type: number
                  droppedDatagramsPerSecond:
                    description: |-
                      DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
                      only if that loss is harmful, and throttling explains most of it.
                    minimum: 0
                    type: number
                  limitCores:
                    description: LimitCores is that CPU limit in cores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  lostDatagramsPerSecond:
                    description: LostDatagramsPerSecond is that rate whatever its
                      cause. It is measured only after a change of the limit.
                    minimum: 0
                    type: number
                  queueSeconds:
                    description: |-
                      QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
                      background work. A value above 30 is no duration, and means saturated.
                    maximum: 604800
                    minimum: 0
                    type: number
                  rareRequestDelaySeconds:
                    description: RareRequestDelaySeconds is the typical throttled
                      time of rare requests, which may be probes or scrapes.
                    maximum: 604800
                    minimum: 0
                    type: number
                  requestsPerSecond:
                    description: RequestsPerSecond is the rate of requests to a replica.
                    minimum: 0
                    type: number
                  restarts:
                    description: Restarts is the number of restarts in the most affected
                      pod.
                    format: int64
                    minimum: 0
                    type: integer
                  saturated:
                    description: Saturated is true if the container keeps using its
                      whole CPU quota, so that a backlog may grow.
                    type: boolean
                  slowestRequestsSeconds:
                    description: SlowestRequestsSeconds is the mean duration of the
                      slowest 1% of requests.
                    maximum: 604800
                    minimum: 0
                    type: number
                required:
                - limitCores
                type: object
              recommendations:
                description: Recommendations are possible fixes, best first. Select
                  a fix by its action, not by its position.
                items:
                  description: Recommendation is a possible fix.
                  properties:
                    action:
                      description: Action is the kind of change, e.g. increase_cpu_limits.
                      maxLength: 64
                      minLength: 1
                      type: string
                    cappedBy:
                      description: CappedBy is "Namespace" if a LimitRange keeps the
                        CPU limit below the need.
                      maxLength: 63
                      type: string
                    command:
                      description: |-
                        Command applies the recommendation to the running pod or, in a WorkloadWhisper, to the pod
                        template. The command is present only if it is known to be safe. Otherwise, the field
                        "reason" explains what to do instead.
                      maxLength: 1024
                      type: string
                    confidence:
                      description: Confidence is the reliability of the suggested
                        value.
                      enum:
                      - high
                      - medium
                      - low
                      type: string
                    effect:
                      description: Effect says which fields the command changes, and
                        what happens to the pods.
                      maxLength: 1024
                      type: string
                    explanation:
                      description: |-
                        Explanation is the reason without the warnings and the sourceCommand. It is absent if the
                        reason contains neither.
                      maxLength: 1024
                      type: string
                    keepRequest:
                      description: KeepRequest is only in findings from earlier releases,
                        whose command raised the request.
                      properties:
                        command:
                          description: |-
                            Command applies the change to the pod template. It is absent if the workload's source must be
                            changed instead.
                          maxLength: 1024
                          type: string
                        reason:
                          description: Reason says what the change saves, and what
                            becoming Burstable means.
                          maxLength: 1024
                          type: string
                        request:
                          description: Request is the CPU request that stays, e.g.
                            100m.
                          maxLength: 64
                          minLength: 1
                          type: string
                        required:
                          description: Required is true if the limit can be set only
                            in this way, for example because a higher request would
                            fit no node.
                          type: boolean
                      required:
                      - request
                      type: object
                    limitKind:
                      description: |-
                        LimitKind is set if suggestedValue is a CPU limit. It is "Enough" if the limit covers the
                        measured demand. It is "Backlog" if the demand is unknown, but the limit covers the threads that
                        are throttled now. It is "Step" if the limit may be too low or too high.
                      maxLength: 63
                      type: string
                    predicted:
                      description: Predicted is the predicted effect of the change
                        on throttling.
                      properties:
                        afterRatio:
                          description: AfterRatio is the predicted share of throttled
                            periods after the change.
                          type: number
                        beforeRatio:
                          description: BeforeRatio is the measured share of throttled
                            periods before the change.
                          type: number
                        high:
                          description: High is the upper bound of the likely interval
                            of afterRatio.
                          type: number
                        low:
                          description: Low is the lower bound of the likely interval
                            of afterRatio.
                          type: number
                      required:
                      - afterRatio
                      - beforeRatio
                      type: object
                    reason:
                      description: Reason explains the recommendation.
                      maxLength: 1024
                      type: string
                    referral:
                      description: Referral repeats one of the warnings if only kubectl
                        gossip show can check the command, and so prints it.
                      maxLength: 1024
                      type: string
                    sourceCommand:
                      description: |-
                        SourceCommand finds the value in a checkout of the workload's source, such as a Helm chart. Its
                        words in upper case are placeholders.
                      maxLength: 1024
                      type: string
                    stayGuaranteed:
                      description: |-
                        StayGuaranteed is the other way to set the same limit. It is present if the recommendation keeps the
                        request, and so makes a Guaranteed pod Burstable.
                      properties:
                        command:
                          description: |-
                            Command applies the change to the pod template. Only kubectl gossip show sets it, after a dry run. It is
                            absent if the workload's source must be changed instead.
                          maxLength: 1024
                          type: string
                        reason:
                          description: Reason says how much room each pod then needs.
                            Nobody has checked that the nodes have this room.
                          maxLength: 1024
                          type: string
                      type: object
                    suggestedValue:
                      description: |-
                        SuggestedValue is the new value, usually a quantity such as 1500m. The field "reason"
                        explains other kinds of values.
                      maxLength: 64
                      type: string
                    warnings:
                      description: |-
                        Warnings repeats the sentences of the reason that you must read before you act, such as a
                        warning about downtime, or why there is no command. Each warning is on a line of its own.
                      maxLength: 4096
                      type: string
                  required:
                  - action
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              reporter:
                description: |-
                  Reporter is the sender's user name, as verified by the API server. The recommendations are
                  based on this sender's report. Reporter is empty if the sender presented no ServiceAccount
                  token or has no permission to report on this namespace. The operator raises limits only for
                  verified reporters.
                maxLength: 512
                type: string
              resize:
                description: Resize is the operator's last change of the CPU limit.
                  It is absent if there was none.
                properties:
                  at:
                    description: At is the time at which the operator decided to change
                      the limit.
                    format: date-time
                    type: string
                  beforeRatio:
                    description: BeforeRatio is the share of throttled periods before
                      the change, 0 to 1.
                    type: number
                  from:
                    description: From is the old limit, as a Kubernetes quantity.
                    maxLength: 32
                    type: string
                  phase:
                    description: |-
                      Phase is the state of the change. It is Kept if the share of throttled
                      periods fell, and RolledBack if it did not.
                    enum:
                    - Applying
                    - Applied
                    - Kept
                    - RollingBack
                    - RolledBack
                    - Unverified
                    - Superseded
                    - Refused
                    type: string
                  to:
                    description: To is the new limit, as a Kubernetes quantity.
                    maxLength: 32
                    type: string
                required:
                - at
                - beforeRatio
                - from
                - phase
                - to
                type: object
              resolvedAt:
                description: ResolvedAt is the time at which the problem ended. It
                  is absent while phase is Active.
                format: date-time
                type: string
              sources:
                description: Sources holds the last report of each source.
                items:
                  description: SourceStatus is the last report of one source.
                  properties:
                    active:
                      description: Active is false if the source reported the end
                        of the problem.
                      type: boolean
                    endsAt:
                      description: |-
                        EndsAt is the time at which the report expires unless it is repeated. It is
                        only set for alerts from Prometheus.
                      format: date-time
                      type: string
                    fromReport:
                      description: |-
                        FromReport is true if an exporter sent the problem as part of its node's state. The problem then ends as soon
                        as that state lacks it.
                      type: boolean
                    name:
                      description: Name is the name of the source.
                      enum:
                      - ebpf
                      - pixie
                      - alertmanager
                      - manual
                      type: string
                    observedAt:
                      description: |-
                        ObservedAt is the time of the observation by the source's clock. For
                        Alertmanager, it is the time at which the notification arrived. Older
                        reports are ignored.
                      format: date-time
                      type: string
                    polled:
                      description: |-
                        Polled is true if the operator read the alert from Prometheus. A
                        notification cannot resolve such an alert before endsAt.
                      type: boolean
                  required:
                  - active
                  - name
                  - observedAt
                  type: object
                maxItems: 4
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
