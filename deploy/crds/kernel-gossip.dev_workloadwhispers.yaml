---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: workloadwhispers.kernel-gossip.dev
spec:
  group: kernel-gossip.dev
  names:
    categories:
    - kernel-gossip
    kind: WorkloadWhisper
    listKind: WorkloadWhisperList
    plural: workloadwhispers
    shortNames:
    - ww
    - workloadlimits
    singular: workloadwhisper
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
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
    - jsonPath: .spec.evidence.replicas
      name: Pods
      type: integer
    - jsonPath: .status.phase
      name: State
      type: string
    - jsonPath: .status.firstSeen
      name: Since
      type: date
    - jsonPath: .spec.finding
      name: Finding
      priority: 1
      type: string
    - jsonPath: .spec.severity
      name: Severity
      priority: 1
      type: string
    - jsonPath: .spec.workloadKind
      name: Kind
      priority: 1
      type: string
    - jsonPath: .spec.workloadName
      name: Workload
      priority: 1
      type: string
    - jsonPath: .spec.containerName
      name: Container
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: WorkloadWhisper is a finding about a workload's CPU limit. It
          remains when pods are deleted.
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
            description: |-
              WorkloadWhisperSpec identifies a container of a workload, and holds the evidence from all
              replicas, including deleted replicas.
            properties:
              containerName:
                description: |-
                  ContainerName is the name of the container in the pod template. It is empty if the finding is
                  about the pod-level limit in spec.resources.
                maxLength: 63
                pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                type: string
              detectedAt:
                description: DetectedAt is the time at which the finding began.
                format: date-time
                type: string
              evidence:
                description: Evidence holds the measured and the estimated values.
                properties:
                  affectedReplicas:
                    description: AffectedReplicas is the number of replicas that are
                      known to have the problem.
                    format: int64
                    minimum: 0
                    type: integer
                  alertImpact:
                    description: AlertImpact is the harm according to the alerting
                      rules. Only earlier releases set it.
                    properties:
                      count:
                        description: Count is the number of restarts or OOM kills
                          in the most affected pod, if it is known.
                        format: int64
                        minimum: 0
                        type: integer
                      delaySeconds:
                        description: DelaySeconds is how long the CPU limit delays
                          the slowest 1% of requests. A lower bound applies to the
                          most affected 1%.
                        maximum: 604800
                        minimum: 0
                        type: number
                      delayedPercentage:
                        description: DelayedPercentage is the share of the requests
                          that lost more than 50 ms. It is absent if it is 0 or unknown.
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
                        description: LastSeen is the time at which this impact was
                          last measured. It is absent while the impact continues.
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
                        description: MaxDelaySeconds is the threshold by which the
                          exporter judged the delay, the queue time or the wait.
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
                        description: Percentage is the share of dropped connections,
                          or of the time in which the container was stalled.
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
                        description: Saturated is true if the container keeps using
                          its whole CPU quota, so that a backlog may grow.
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
                  budgetPercentage:
                    description: BudgetPercentage is the accepted share of throttled
                      periods in percent.
                    maximum: 100
                    minimum: 0
                    type: number
                  cpuLimitCores:
                    description: CPULimitCores is the current CPU limit in cores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  cpuRequestCores:
                    description: CPURequestCores is the current CPU request in cores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  cpuUsageCores:
                    description: CPUUsageCores is the average CPU usage of worstPod
                      in cores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  cpuWaitPercentage:
                    description: |-
                      CPUWaitPercentage is the percentage of its runnable time that a replica spent waiting for a
                      CPU. It is the highest value of any replica in any hour of the last week. Throttled time is
                      not included.
                    maximum: 100
                    minimum: 0
                    type: number
                  curve:
                    description: Curve is the predicted throttling at other CPU limits.
                      Only earlier releases set it.
                    items:
                      description: CurvePoint is the predicted share of throttled
                        periods at a CPU limit.
                      properties:
                        limitCores:
                          description: LimitCores is the CPU limit in cores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        throttlePercentage:
                          description: ThrottlePercentage is the predicted share of
                            throttled periods in percent.
                          maximum: 100
                          minimum: 0
                          type: number
                      required:
                      - limitCores
                      - throttlePercentage
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  droppedDatagramsPerSecond:
                    description: |-
                      DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
                      only if that loss is harmful, and throttling explains most of it.
                    minimum: 0
                    type: number
                  earlierCPUUsageCores:
                    description: |-
                      EarlierCPUUsageCores is the median CPU usage in the last day while the usage was below the limit.
                      It is present only together with recentCPUUsageCores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  lastRunAt:
                    description: |-
                      LastRunAt is the time at which the last replica ended, accurate to a few minutes. The
                      measured window ends at this time. LastRunAt is absent while a replica runs.
                    format: date-time
                    type: string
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
                  measuredReplicas:
                    description: MeasuredReplicas is the number of running replicas
                      that were measured at cpuLimitCores.
                    format: int64
                    minimum: 0
                    type: integer
                  memoryLimitBytes:
                    description: MemoryLimitBytes is the current memory limit in bytes.
                    minimum: 0
                    type: number
                  memoryLimitHits:
                    description: |-
                      MemoryLimitHits is how often a replica reached its memory limit or had an OOM kill. It is the
                      highest count that any replica had in the last week.
                    format: int64
                    minimum: 0
                    type: integer
                  memoryRequestBytes:
                    description: MemoryRequestBytes is the current memory request
                      in bytes.
                    minimum: 0
                    type: number
                  neededCPULimitCores:
                    description: |-
                      NeededCPULimitCores is the recommended CPU limit in cores. It includes a margin, and keeps
                      throttling within the budget unless recommendedIsStep is true.
                    maximum: 8192
                    minimum: 0
                    type: number
                  neededCPULimitHighCores:
                    description: |-
                      NeededCPULimitHighCores is the upper bound of the likely interval of
                      neededCPULimitCores. Only earlier releases set it.
                    maximum: 8192
                    minimum: 0
                    type: number
                  neededCPULimitLowCores:
                    description: |-
                      NeededCPULimitLowCores is the lower bound of the likely interval of
                      neededCPULimitCores. Only earlier releases set it.
                    maximum: 8192
                    minimum: 0
                    type: number
                  neededCPULimitSource:
                    description: |-
                      NeededCPULimitSource is "replicas", because neededCPULimitCores is the highest limit that the
                      exporters recommend for any replica. It can be empty in the objects of earlier releases.
                    maxLength: 63
                    type: string
                  neededCPURequestCores:
                    description: NeededCPURequestCores is the recommended CPU request
                      in cores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  neededMemoryLimitBytes:
                    description: |-
                      NeededMemoryLimitBytes is the largest working set with a margin, in bytes. It is recommended
                      only if it is above the current memory limit.
                    minimum: 0
                    type: number
                  neededMemoryRequestBytes:
                    description: NeededMemoryRequestBytes is the recommended memory
                      request in bytes.
                    minimum: 0
                    type: number
                  nextCPULimitCores:
                    description: |-
                      NextCPULimitCores is the CPU limit in cores to try next if the needed limit is unknown. The
                      demand is measured again at that limit.
                    maximum: 8192
                    minimum: 0
                    type: number
                  nodeCPUs:
                    description: NodeCPUs is the number of CPUs of the largest node
                      that runs a replica.
                    format: int64
                    minimum: 0
                    type: integer
                  observedHours:
                    description: |-
                      ObservedHours is how many hours of the last week have data. The recommended values are based
                      on these hours.
                    minimum: 0
                    type: number
                  pastImpact:
                    description: PastImpact is the worst harm of the last day at the
                      current limit or a higher limit, according to Prometheus.
                    properties:
                      count:
                        description: Count is the number of restarts or OOM kills
                          in the most affected pod, if it is known.
                        format: int64
                        minimum: 0
                        type: integer
                      delaySeconds:
                        description: DelaySeconds is how long the CPU limit delays
                          the slowest 1% of requests. A lower bound applies to the
                          most affected 1%.
                        maximum: 604800
                        minimum: 0
                        type: number
                      delayedPercentage:
                        description: DelayedPercentage is the share of the requests
                          that lost more than 50 ms. It is absent if it is 0 or unknown.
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
                        description: LastSeen is the time at which this impact was
                          last measured. It is absent while the impact continues.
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
                        description: MaxDelaySeconds is the threshold by which the
                          exporter judged the delay, the queue time or the wait.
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
                        description: Percentage is the share of dropped connections,
                          or of the time in which the container was stalled.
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
                        description: Saturated is true if the container keeps using
                          its whole CPU quota, so that a backlog may grow.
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
                  periodSeconds:
                    description: PeriodSeconds is the length of the measured window
                      in seconds.
                    minimum: 0
                    type: number
                  podLimit:
                    description: PodLimit shows how the containers share a pod-level
                      CPU limit.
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
                  queueSeconds:
                    description: |-
                      QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
                      background work. A value above 30 is no duration, and means saturated.
                    maximum: 604800
                    minimum: 0
                    type: number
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
                  readyCPUs:
                    description: ReadyCPUs is the number of CPUs on which a replica's
                      threads were ready to run in throttled periods.
                    maximum: 8192
                    minimum: 0
                    type: number
                  recentCPUUsageCores:
                    description: |-
                      RecentCPUUsageCores is the CPU usage of the busiest replica in the last five minutes. It is
                      present only if that usage is at the limit.
                    maximum: 8192
                    minimum: 0
                    type: number
                  recommendedIsStep:
                    description: |-
                      RecommendedIsStep is true if neededCPULimitCores or nextCPULimitCores is only an intermediate
                      step, which may be too low or too high. A step has no prediction of its throttling.
                    type: boolean
                  replicaSeverity:
                    description: |-
                      ReplicaSeverity is the highest severity of the measured replicas. It can belong to another
                      replica than worstPod.
                    enum:
                    - info
                    - warning
                    - critical
                    type: string
                  replicas:
                    description: Replicas is the number of replicas.
                    format: int64
                    minimum: 0
                    type: integer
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
                  restarts:
                    description: |-
                      Restarts is how often a replica restarted, if its probe last failed while it was throttled. If
                      restarts is present, throttlePercentage may be absent.
                    format: int64
                    minimum: 0
                    type: integer
                  runningCPULimitCores:
                    description: |-
                      RunningCPULimitCores is the CPU limit in cores that the container needs after its first five
                      minutes. It is present only together with startupCPULimitCores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  saturated:
                    description: Saturated is true if the container keeps using its
                      whole CPU quota, so that a backlog may grow.
                    type: boolean
                  startupCPULimitCores:
                    description: |-
                      StartupCPULimitCores is the CPU limit in cores that the container needs in its first five
                      minutes. It is present only if that is more than the container needs afterwards.
                      A server's first 30 seconds do not raise it.
                    maximum: 8192
                    minimum: 0
                    type: number
                  startupOnly:
                    description: |-
                      StartupOnly is true if measurements show that the current limit is too low during the
                      container's startup, but not afterward. It is false if a container restarted or ended during
                      its startup.
                    type: boolean
                  throttleDelayLowerBoundSeconds:
                    description: |-
                      ThrottleDelayLowerBoundSeconds is a lower bound on how long the CPU limit delays the slowest
                      1% of incoming work. It is the median of the last five minutes in the most affected replica.
                    maximum: 604800
                    minimum: 0
                    type: number
                  throttlePercentage:
                    description: ThrottlePercentage is the share of throttled periods
                      in percent.
                    maximum: 100
                    minimum: 0
                    type: number
                  unappliedBudgetPercentage:
                    description: UnappliedBudgetPercentage is the budget that was
                      set for the workload. Only earlier releases set it.
                    maximum: 100
                    minimum: 0
                    type: number
                  weekCovered:
                    description: |-
                      WeekCovered is true if the data behind the recommended values covers a week. Otherwise, no
                      lower limit or request is recommended.
                    type: boolean
                  worstPod:
                    description: WorstPod is the name of the replica that is worst
                      off.
                    maxLength: 253
                    type: string
                  worstPodLimitCores:
                    description: WorstPodLimitCores is the CPU limit of worstPod in
                      cores, if it differs from cpuLimitCores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  worstThrottlePercentage:
                    description: WorstThrottlePercentage is the share of throttled
                      periods of worstPod, in percent.
                    maximum: 100
                    minimum: 0
                    type: number
                type: object
              finding:
                description: |-
                  Finding is the problem with the CPU limit. LimitUntold means that the container is
                  throttled too much to estimate its demand.
                enum:
                - LimitTooLow
                - LimitTooHigh
                - LimitUntold
                type: string
              insights:
                description: Insights explain the evidence.
                items:
                  maxLength: 1024
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              severity:
                description: |-
                  Severity is the highest severity of any replica. Only harm is critical. It is at least warning if harm was measured in the
                  last day, or if the workload exceeds its own budget. A limit that is too high is info.
                enum:
                - info
                - warning
                - critical
                type: string
              unverified:
                description: |-
                  Unverified is true if the sender did not prove with a token that it may send reports. The
                  recommendations of such a finding have no commands, because anyone could have sent the
                  evidence.
                type: boolean
              workloadKind:
                description: WorkloadKind is the kind of the pods' owner, e.g. Deployment.
                maxLength: 63
                minLength: 1
                pattern: ^[A-Za-z][A-Za-z0-9]*$
                type: string
              workloadName:
                description: WorkloadName is the name of the pods' owner, in this
                  object's namespace.
                maxLength: 253
                minLength: 1
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                type: string
            required:
            - containerName
            - workloadKind
            - workloadName
            type: object
            x-kubernetes-validations:
            - message: 'workload and container are immutable: the object''s name belongs
                to them'
              rule: self.workloadKind == oldSelf.workloadKind && self.workloadName
                == oldSelf.workloadName && self.containerName == oldSelf.containerName
          status:
            description: WorkloadWhisperStatus holds the recommendations and the effect
              of changes.
            properties:
              changes:
                description: |-
                  Changes lists the latest changes of the CPU limit, with the newest change last. Each entry
                  compares the predicted with the measured throttling.
                items:
                  description: |-
                    WorkloadChange is a change of the lowest CPU limit of any replica. The measurements on each side are
                    from the replica that was worst off.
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
                    beforePercentage:
                      description: BeforePercentage is the measured share of throttled
                        periods at the old limit.
                      type: number
                    fromCores:
                      description: FromCores is the old limit in cores, or 0 if there
                        was none.
                      type: number
                    interimPercentage:
                      description: |-
                        InterimPercentage is the share of throttled periods measured so far at the new limit. It is
                        replaced by measuredPercentage after ten minutes.
                      type: number
                    limitCores:
                      description: LimitCores is the new limit in cores, or 0 if the
                        limit was removed.
                      type: number
                    measuredPercentage:
                      description: MeasuredPercentage is the measured share of throttled
                        periods at the new limit.
                      type: number
                    measuredStopSeconds:
                      description: |-
                        MeasuredStopSeconds is the mean throttled time of a throttled period at the new limit,
                        summed over CPUs.
                      type: number
                    needMeasuredSeconds:
                      description: NeedMeasuredSeconds is the length of the measurement
                        behind neededCores.
                      maximum: 604800
                      minimum: 0
                      type: number
                    neededCores:
                      description: NeededCores is the limit in cores that every replica
                        has needed since the change, apart from its start.
                      maximum: 8192
                      minimum: 0
                      type: number
                    observedAt:
                      description: ObservedAt is the time at which the new limit was
                        first reported.
                      format: date-time
                      type: string
                    peakLoad:
                      description: |-
                        PeakLoad is the load under which the problem was worst. The new limit must be measured under a
                        comparable load before it counts as enough.
                      properties:
                        cappedAtCores:
                          description: |-
                            CappedAtCores is the CPU limit in cores, if the container used it up. The real load was then higher than
                            the other values show.
                          maximum: 8192
                          minimum: 0
                          type: number
                        cpuUsageCores:
                          description: CPUUsageCores is the average CPU usage in cores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        requestsPerSecond:
                          description: RequestsPerSecond is the rate of requests.
                          minimum: 0
                          type: number
                      type: object
                    predictedPercentage:
                      description: PredictedPercentage is the share of throttled periods
                        that was predicted for the new limit.
                      type: number
                    recommendedCores:
                      description: RecommendedCores is the limit in cores that the
                        evidence supported before the change.
                      maximum: 8192
                      minimum: 0
                      type: number
                    recommendedIsStep:
                      description: RecommendedIsStep is true if throttling hid the
                        demand, so that recommendedCores was only a step or an estimate.
                      type: boolean
                    unmeasuredReplicas:
                      description: UnmeasuredReplicas is the number of replicas that
                        were not measured at the new limit.
                      format: int64
                      minimum: 0
                      type: integer
                  required:
                  - fromCores
                  - limitCores
                  - observedAt
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-type: atomic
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
              currentReplica:
                description: |-
                  CurrentReplica is the replica that is worst off now. It is present only if worstReplica has past harm,
                  and a source still reports values.
                properties:
                  affectedReplicas:
                    description: AffectedReplicas is how many replicas had the problem
                      at the same time, including this replica.
                    format: int64
                    minimum: 0
                    type: integer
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
                  impact:
                    description: Impact is the harm that the CPU limit caused.
                    properties:
                      count:
                        description: Count is the number of restarts or OOM kills
                          in the most affected pod, if it is known.
                        format: int64
                        minimum: 0
                        type: integer
                      delaySeconds:
                        description: DelaySeconds is how long the CPU limit delays
                          the slowest 1% of requests. A lower bound applies to the
                          most affected 1%.
                        maximum: 604800
                        minimum: 0
                        type: number
                      delayedPercentage:
                        description: DelayedPercentage is the share of the requests
                          that lost more than 50 ms. It is absent if it is 0 or unknown.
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
                        description: LastSeen is the time at which this impact was
                          last measured. It is absent while the impact continues.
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
                        description: MaxDelaySeconds is the threshold by which the
                          exporter judged the delay, the queue time or the wait.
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
                        description: Percentage is the share of dropped connections,
                          or of the time in which the container was stalled.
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
                        description: Saturated is true if the container keeps using
                          its whole CPU quota, so that a backlog may grow.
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
                  limitCores:
                    description: LimitCores is the CPU limit in cores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  lostDatagramsPerSecond:
                    description: LostDatagramsPerSecond is that rate whatever its
                      cause. It is measured only after a change of the limit.
                    minimum: 0
                    type: number
                  moreMayBeAffected:
                    description: MoreMayBeAffected is true if affectedReplicas is
                      a lower bound, because not every affected pod gets a finding.
                    type: boolean
                  neededCPULimitCores:
                    description: NeededCPULimitCores is the highest CPU limit in cores
                      that the findings of the pods recommended at that time.
                    maximum: 8192
                    minimum: 0
                    type: number
                  periodSeconds:
                    description: PeriodSeconds is the length of the window of throttlePercentage
                      in seconds.
                    minimum: 0
                    type: number
                  pod:
                    description: Pod is the name of the pod.
                    maxLength: 253
                    type: string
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
                  recommendedIsStep:
                    description: RecommendedIsStep is true if the demand was unknown,
                      so that neededCPULimitCores was only a limit to try.
                    type: boolean
                  replicas:
                    description: Replicas is how many replicas the workload had at
                      that time.
                    format: int64
                    minimum: 0
                    type: integer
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
                  throttlePercentage:
                    description: ThrottlePercentage is the share of throttled periods
                      in percent.
                    maximum: 100
                    minimum: 0
                    type: number
                type: object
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
              limitCores:
                description: LimitCores is the lowest CPU limit of any replica, or
                  0 if no replica has a limit.
                type: number
              managedBy:
                description: |-
                  ManagedBy is the tool or object that applies or generates the workload. If ManagedBy is set,
                  the recommendations have no command, because you need to change the workload's source
                  instead.
                properties:
                  kind:
                    description: |-
                      Kind is the kind of the release or object that defines the workload, e.g.
                      release, Application or HelmRelease.
                    maxLength: 1024
                    type: string
                  name:
                    description: Name is the name of the release or object, if it
                      is known.
                    maxLength: 1024
                    type: string
                  namespace:
                    description: Namespace is the namespace of the release or object,
                      if it is known.
                    maxLength: 1024
                    type: string
                  tool:
                    description: |-
                      Tool is Helm, ArgoCD or Flux. It is Other if another tool applies the workload from a source,
                      and Controller if the workload is generated from another object.
                    maxLength: 64
                    minLength: 1
                    type: string
                required:
                - tool
                type: object
              observations:
                description: Observations are the problems that the sources reported
                  last. They are only for display.
                items:
                  description: Observation is a problem with a workload's CPU limit,
                    as one source last reported it.
                  properties:
                    alert:
                      description: Alert is the name of the alert, if known.
                      maxLength: 253
                      type: string
                    confidence:
                      description: Confidence is the reliability of the needed limit,
                        if the source states it.
                      enum:
                      - high
                      - medium
                      - low
                      type: string
                    endsAt:
                      description: |-
                        EndsAt is the time at which the observation stops counting. It is absent while the source
                        reports the problem, and between the runs of a workload.
                      format: date-time
                      type: string
                    evidence:
                      description: Evidence has the same fields as spec.evidence.
                      properties:
                        affectedReplicas:
                          description: AffectedReplicas is the number of replicas
                            that are known to have the problem.
                          format: int64
                          minimum: 0
                          type: integer
                        alertImpact:
                          description: AlertImpact is the harm according to the alerting
                            rules. Only earlier releases set it.
                          properties:
                            count:
                              description: Count is the number of restarts or OOM
                                kills in the most affected pod, if it is known.
                              format: int64
                              minimum: 0
                              type: integer
                            delaySeconds:
                              description: DelaySeconds is how long the CPU limit
                                delays the slowest 1% of requests. A lower bound applies
                                to the most affected 1%.
                              maximum: 604800
                              minimum: 0
                              type: number
                            delayedPercentage:
                              description: DelayedPercentage is the share of the requests
                                that lost more than 50 ms. It is absent if it is 0
                                or unknown.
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
                              description: LastSeen is the time at which this impact
                                was last measured. It is absent while the impact continues.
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
                              description: MaxDelaySeconds is the threshold by which
                                the exporter judged the delay, the queue time or the
                                wait.
                              maximum: 604800
                              minimum: 0
                              type: number
                            meanDelaySeconds:
                              description: MeanDelaySeconds is the mean time that
                                the delayed requests of one minute lost to the CPU
                                limit.
                              maximum: 604800
                              minimum: 0
                              type: number
                            percentage:
                              description: Percentage is the share of dropped connections,
                                or of the time in which the container was stalled.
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
                              description: RareRequestDelaySeconds is the typical
                                throttled time of rare requests, which may be probes
                                or scrapes.
                              maximum: 604800
                              minimum: 0
                              type: number
                            saturated:
                              description: Saturated is true if the container keeps
                                using its whole CPU quota, so that a backlog may grow.
                              type: boolean
                            shareUnknown:
                              description: 'ShareUnknown says why delayedPercentage
                                is unknown: Multiplexed, Held, Streamed or Incomplete.'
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
                              description: WaitSeconds is how long the slowest 1%
                                of requests waited for a busy CPU.
                              maximum: 604800
                              minimum: 0
                              type: number
                          required:
                          - type
                          type: object
                        budgetPercentage:
                          description: BudgetPercentage is the accepted share of throttled
                            periods in percent.
                          maximum: 100
                          minimum: 0
                          type: number
                        cpuLimitCores:
                          description: CPULimitCores is the current CPU limit in cores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        cpuRequestCores:
                          description: CPURequestCores is the current CPU request
                            in cores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        cpuUsageCores:
                          description: CPUUsageCores is the average CPU usage of worstPod
                            in cores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        cpuWaitPercentage:
                          description: |-
                            CPUWaitPercentage is the percentage of its runnable time that a replica spent waiting for a
                            CPU. It is the highest value of any replica in any hour of the last week. Throttled time is
                            not included.
                          maximum: 100
                          minimum: 0
                          type: number
                        curve:
                          description: Curve is the predicted throttling at other
                            CPU limits. Only earlier releases set it.
                          items:
                            description: CurvePoint is the predicted share of throttled
                              periods at a CPU limit.
                            properties:
                              limitCores:
                                description: LimitCores is the CPU limit in cores.
                                maximum: 8192
                                minimum: 0
                                type: number
                              throttlePercentage:
                                description: ThrottlePercentage is the predicted share
                                  of throttled periods in percent.
                                maximum: 100
                                minimum: 0
                                type: number
                            required:
                            - limitCores
                            - throttlePercentage
                            type: object
                          maxItems: 32
                          type: array
                          x-kubernetes-list-type: atomic
                        droppedDatagramsPerSecond:
                          description: |-
                            DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
                            only if that loss is harmful, and throttling explains most of it.
                          minimum: 0
                          type: number
                        earlierCPUUsageCores:
                          description: |-
                            EarlierCPUUsageCores is the median CPU usage in the last day while the usage was below the limit.
                            It is present only together with recentCPUUsageCores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        lastRunAt:
                          description: |-
                            LastRunAt is the time at which the last replica ended, accurate to a few minutes. The
                            measured window ends at this time. LastRunAt is absent while a replica runs.
                          format: date-time
                          type: string
                        latencySensitive:
                          description: LatencySensitive is true if the annotation
                            kernel-gossip.dev/latency-sensitive applies to the workload.
                          type: boolean
                        maxDelaySeconds:
                          description: MaxDelaySeconds is the threshold by which the
                            exporter judged the delays.
                          maximum: 604800
                          minimum: 0
                          type: number
                        measuredReplicas:
                          description: MeasuredReplicas is the number of running replicas
                            that were measured at cpuLimitCores.
                          format: int64
                          minimum: 0
                          type: integer
                        memoryLimitBytes:
                          description: MemoryLimitBytes is the current memory limit
                            in bytes.
                          minimum: 0
                          type: number
                        memoryLimitHits:
                          description: |-
                            MemoryLimitHits is how often a replica reached its memory limit or had an OOM kill. It is the
                            highest count that any replica had in the last week.
                          format: int64
                          minimum: 0
                          type: integer
                        memoryRequestBytes:
                          description: MemoryRequestBytes is the current memory request
                            in bytes.
                          minimum: 0
                          type: number
                        neededCPULimitCores:
                          description: |-
                            NeededCPULimitCores is the recommended CPU limit in cores. It includes a margin, and keeps
                            throttling within the budget unless recommendedIsStep is true.
                          maximum: 8192
                          minimum: 0
                          type: number
                        neededCPULimitHighCores:
                          description: |-
                            NeededCPULimitHighCores is the upper bound of the likely interval of
                            neededCPULimitCores. Only earlier releases set it.
                          maximum: 8192
                          minimum: 0
                          type: number
                        neededCPULimitLowCores:
                          description: |-
                            NeededCPULimitLowCores is the lower bound of the likely interval of
                            neededCPULimitCores. Only earlier releases set it.
                          maximum: 8192
                          minimum: 0
                          type: number
                        neededCPULimitSource:
                          description: |-
                            NeededCPULimitSource is "replicas", because neededCPULimitCores is the highest limit that the
                            exporters recommend for any replica. It can be empty in the objects of earlier releases.
                          maxLength: 63
                          type: string
                        neededCPURequestCores:
                          description: NeededCPURequestCores is the recommended CPU
                            request in cores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        neededMemoryLimitBytes:
                          description: |-
                            NeededMemoryLimitBytes is the largest working set with a margin, in bytes. It is recommended
                            only if it is above the current memory limit.
                          minimum: 0
                          type: number
                        neededMemoryRequestBytes:
                          description: NeededMemoryRequestBytes is the recommended
                            memory request in bytes.
                          minimum: 0
                          type: number
                        nextCPULimitCores:
                          description: |-
                            NextCPULimitCores is the CPU limit in cores to try next if the needed limit is unknown. The
                            demand is measured again at that limit.
                          maximum: 8192
                          minimum: 0
                          type: number
                        nodeCPUs:
                          description: NodeCPUs is the number of CPUs of the largest
                            node that runs a replica.
                          format: int64
                          minimum: 0
                          type: integer
                        observedHours:
                          description: |-
                            ObservedHours is how many hours of the last week have data. The recommended values are based
                            on these hours.
                          minimum: 0
                          type: number
                        pastImpact:
                          description: PastImpact is the worst harm of the last day
                            at the current limit or a higher limit, according to Prometheus.
                          properties:
                            count:
                              description: Count is the number of restarts or OOM
                                kills in the most affected pod, if it is known.
                              format: int64
                              minimum: 0
                              type: integer
                            delaySeconds:
                              description: DelaySeconds is how long the CPU limit
                                delays the slowest 1% of requests. A lower bound applies
                                to the most affected 1%.
                              maximum: 604800
                              minimum: 0
                              type: number
                            delayedPercentage:
                              description: DelayedPercentage is the share of the requests
                                that lost more than 50 ms. It is absent if it is 0
                                or unknown.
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
                              description: LastSeen is the time at which this impact
                                was last measured. It is absent while the impact continues.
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
                              description: MaxDelaySeconds is the threshold by which
                                the exporter judged the delay, the queue time or the
                                wait.
                              maximum: 604800
                              minimum: 0
                              type: number
                            meanDelaySeconds:
                              description: MeanDelaySeconds is the mean time that
                                the delayed requests of one minute lost to the CPU
                                limit.
                              maximum: 604800
                              minimum: 0
                              type: number
                            percentage:
                              description: Percentage is the share of dropped connections,
                                or of the time in which the container was stalled.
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
                              description: RareRequestDelaySeconds is the typical
                                throttled time of rare requests, which may be probes
                                or scrapes.
                              maximum: 604800
                              minimum: 0
                              type: number
                            saturated:
                              description: Saturated is true if the container keeps
                                using its whole CPU quota, so that a backlog may grow.
                              type: boolean
                            shareUnknown:
                              description: 'ShareUnknown says why delayedPercentage
                                is unknown: Multiplexed, Held, Streamed or Incomplete.'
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
                              description: WaitSeconds is how long the slowest 1%
                                of requests waited for a busy CPU.
                              maximum: 604800
                              minimum: 0
                              type: number
                          required:
                          - type
                          type: object
                        periodSeconds:
                          description: PeriodSeconds is the length of the measured
                            window in seconds.
                          minimum: 0
                          type: number
                        podLimit:
                          description: PodLimit shows how the containers share a pod-level
                            CPU limit.
                          properties:
                            busiest:
                              description: Busiest is the container that uses most
                                of the limit.
                              maxLength: 63
                              pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                              type: string
                            victims:
                              description: Victims are the quiet containers that are
                                throttled because of the busiest container.
                              items:
                                description: OptionalLabel is empty or a DNS label,
                                  such as the name of a container.
                                maxLength: 63
                                pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                                type: string
                              maxItems: 16
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        queueSeconds:
                          description: |-
                            QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
                            background work. A value above 30 is no duration, and means saturated.
                          maximum: 604800
                          minimum: 0
                          type: number
                        rareDelayIsHarmless:
                          description: RareDelayIsHarmless is true if that delay is
                            too small, too brief or too old to harm even a waiting
                            client.
                          type: boolean
                        rareRequestDelaySeconds:
                          description: RareRequestDelaySeconds is the typical throttled
                            time of rare requests, which may be probes or scrapes.
                          maximum: 604800
                          minimum: 0
                          type: number
                        readyCPUs:
                          description: ReadyCPUs is the number of CPUs on which a
                            replica's threads were ready to run in throttled periods.
                          maximum: 8192
                          minimum: 0
                          type: number
                        recentCPUUsageCores:
                          description: |-
                            RecentCPUUsageCores is the CPU usage of the busiest replica in the last five minutes. It is
                            present only if that usage is at the limit.
                          maximum: 8192
                          minimum: 0
                          type: number
                        recommendedIsStep:
                          description: |-
                            RecommendedIsStep is true if neededCPULimitCores or nextCPULimitCores is only an intermediate
                            step, which may be too low or too high. A step has no prediction of its throttling.
                          type: boolean
                        replicaSeverity:
                          description: |-
                            ReplicaSeverity is the highest severity of the measured replicas. It can belong to another
                            replica than worstPod.
                          enum:
                          - info
                          - warning
                          - critical
                          type: string
                        replicas:
                          description: Replicas is the number of replicas.
                          format: int64
                          minimum: 0
                          type: integer
                        requests:
                          description: |-
                            Requests describes the recent requests at the current limit. It is present only for a server,
                            or if requests keep losing over five seconds.
                          properties:
                            belowThreshold:
                              description: BelowThreshold is true if the exporter
                                measured a delay that is too small or too brief to
                                count as harm.
                              type: boolean
                            hiddenDelaySeconds:
                              description: |-
                                HiddenDelaySeconds is a lower bound on the time that the CPU limit added to the most delayed 1% of requests. It is
                                absent unless that time is notable, and the slowest 1% do not show all of it, as with streamed responses.
                              maximum: 604800
                              minimum: 0
                              type: number
                            perSecond:
                              description: PerSecond is the rate of requests to a
                                replica. It is absent if it is unknown.
                              minimum: 0
                              type: number
                            slowestSeconds:
                              description: SlowestSeconds is the mean duration of
                                the slowest 1% of requests.
                              maximum: 604800
                              minimum: 0
                              type: number
                            slowestThrottledSeconds:
                              description: SlowestThrottledSeconds is the part of
                                slowestSeconds in which the container was throttled.
                              maximum: 604800
                              minimum: 0
                              type: number
                          type: object
                        restarts:
                          description: |-
                            Restarts is how often a replica restarted, if its probe last failed while it was throttled. If
                            restarts is present, throttlePercentage may be absent.
                          format: int64
                          minimum: 0
                          type: integer
                        runningCPULimitCores:
                          description: |-
                            RunningCPULimitCores is the CPU limit in cores that the container needs after its first five
                            minutes. It is present only together with startupCPULimitCores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        saturated:
                          description: Saturated is true if the container keeps using
                            its whole CPU quota, so that a backlog may grow.
                          type: boolean
                        startupCPULimitCores:
                          description: |-
                            StartupCPULimitCores is the CPU limit in cores that the container needs in its first five
                            minutes. It is present only if that is more than the container needs afterwards.
                            A server's first 30 seconds do not raise it.
                          maximum: 8192
                          minimum: 0
                          type: number
                        startupOnly:
                          description: |-
                            StartupOnly is true if measurements show that the current limit is too low during the
                            container's startup, but not afterward. It is false if a container restarted or ended during
                            its startup.
                          type: boolean
                        throttleDelayLowerBoundSeconds:
                          description: |-
                            ThrottleDelayLowerBoundSeconds is a lower bound on how long the CPU limit delays the slowest
                            1% of incoming work. It is the median of the last five minutes in the most affected replica.
                          maximum: 604800
                          minimum: 0
                          type: number
                        throttlePercentage:
                          description: ThrottlePercentage is the share of throttled
                            periods in percent.
                          maximum: 100
                          minimum: 0
                          type: number
                        unappliedBudgetPercentage:
                          description: UnappliedBudgetPercentage is the budget that
                            was set for the workload. Only earlier releases set it.
                          maximum: 100
                          minimum: 0
                          type: number
                        weekCovered:
                          description: |-
                            WeekCovered is true if the data behind the recommended values covers a week. Otherwise, no
                            lower limit or request is recommended.
                          type: boolean
                        worstPod:
                          description: WorstPod is the name of the replica that is
                            worst off.
                          maxLength: 253
                          type: string
                        worstPodLimitCores:
                          description: WorstPodLimitCores is the CPU limit of worstPod
                            in cores, if it differs from cpuLimitCores.
                          maximum: 8192
                          minimum: 0
                          type: number
                        worstThrottlePercentage:
                          description: WorstThrottlePercentage is the share of throttled
                            periods of worstPod, in percent.
                          maximum: 100
                          minimum: 0
                          type: number
                      type: object
                    finding:
                      description: Finding is the problem that the source reports.
                      enum:
                      - LimitTooLow
                      - LimitTooHigh
                      - LimitUntold
                      type: string
                    impact:
                      description: Impact is the impact on worstPod. Only the source
                        Pods reports harm, which is the verdict of an exporter.
                      properties:
                        count:
                          description: Count is the number of restarts or OOM kills
                            in the most affected pod, if it is known.
                          format: int64
                          minimum: 0
                          type: integer
                        delaySeconds:
                          description: DelaySeconds is how long the CPU limit delays
                            the slowest 1% of requests. A lower bound applies to the
                            most affected 1%.
                          maximum: 604800
                          minimum: 0
                          type: number
                        delayedPercentage:
                          description: DelayedPercentage is the share of the requests
                            that lost more than 50 ms. It is absent if it is 0 or
                            unknown.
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
                          description: LastSeen is the time at which this impact was
                            last measured. It is absent while the impact continues.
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
                          description: MaxDelaySeconds is the threshold by which the
                            exporter judged the delay, the queue time or the wait.
                          maximum: 604800
                          minimum: 0
                          type: number
                        meanDelaySeconds:
                          description: MeanDelaySeconds is the mean time that the
                            delayed requests of one minute lost to the CPU limit.
                          maximum: 604800
                          minimum: 0
                          type: number
                        percentage:
                          description: Percentage is the share of dropped connections,
                            or of the time in which the container was stalled.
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
                          description: Saturated is true if the container keeps using
                            its whole CPU quota, so that a backlog may grow.
                          type: boolean
                        shareUnknown:
                          description: 'ShareUnknown says why delayedPercentage is
                            unknown: Multiplexed, Held, Streamed or Incomplete.'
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
                    observedAt:
                      description: ObservedAt is the time of the last stored report.
                        Most repeated reports are not stored.
                      format: date-time
                      type: string
                    reporter:
                      description: Reporter is the sender's user name, as verified
                        by the API server.
                      maxLength: 512
                      type: string
                    since:
                      description: Since is the time at which the source first saw
                        the problem.
                      format: date-time
                      type: string
                    source:
                      description: |-
                        Source is Prometheus for the operator's queries, and Pods for the findings of the workload's pods. The source
                        Alert is from an earlier release, or stands for a spec that a user wrote.
                      maxLength: 63
                      type: string
                    unverified:
                      description: Unverified is true if the sender did not prove
                        with a token that it may send reports.
                      type: boolean
                  required:
                  - source
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  the status is based on.
                format: int64
                type: integer
              patch:
                description: |-
                  Patch is the recommended change of the CPU limit as a strategic merge patch in YAML, e.g. for
                  Kustomize.
                maxLength: 4096
                type: string
              peaks:
                description: |-
                  Peaks are the replicas that were worst off in the last day, the oldest first. A peak is dropped when a
                  later peak at the same limit is at least as bad, and needs at least as much.
                items:
                  description: Replica describes how a container ran in one pod of
                    a workload. A value that was not measured is absent.
                  properties:
                    affectedReplicas:
                      description: AffectedReplicas is how many replicas had the problem
                        at the same time, including this replica.
                      format: int64
                      minimum: 0
                      type: integer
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
                      description: DelayIsLowerBound is true if the real delay can
                        be several times as long as delaySeconds.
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
                    impact:
                      description: Impact is the harm that the CPU limit caused.
                      properties:
                        count:
                          description: Count is the number of restarts or OOM kills
                            in the most affected pod, if it is known.
                          format: int64
                          minimum: 0
                          type: integer
                        delaySeconds:
                          description: DelaySeconds is how long the CPU limit delays
                            the slowest 1% of requests. A lower bound applies to the
                            most affected 1%.
                          maximum: 604800
                          minimum: 0
                          type: number
                        delayedPercentage:
                          description: DelayedPercentage is the share of the requests
                            that lost more than 50 ms. It is absent if it is 0 or
                            unknown.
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
                          description: LastSeen is the time at which this impact was
                            last measured. It is absent while the impact continues.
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
                          description: MaxDelaySeconds is the threshold by which the
                            exporter judged the delay, the queue time or the wait.
                          maximum: 604800
                          minimum: 0
                          type: number
                        meanDelaySeconds:
                          description: MeanDelaySeconds is the mean time that the
                            delayed requests of one minute lost to the CPU limit.
                          maximum: 604800
                          minimum: 0
                          type: number
                        percentage:
                          description: Percentage is the share of dropped connections,
                            or of the time in which the container was stalled.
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
                          description: Saturated is true if the container keeps using
                            its whole CPU quota, so that a backlog may grow.
                          type: boolean
                        shareUnknown:
                          description: 'ShareUnknown says why delayedPercentage is
                            unknown: Multiplexed, Held, Streamed or Incomplete.'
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
                    limitCores:
                      description: LimitCores is the CPU limit in cores.
                      maximum: 8192
                      minimum: 0
                      type: number
                    lostDatagramsPerSecond:
                      description: LostDatagramsPerSecond is that rate whatever its
                        cause. It is measured only after a change of the limit.
                      minimum: 0
                      type: number
                    moreMayBeAffected:
                      description: MoreMayBeAffected is true if affectedReplicas is
                        a lower bound, because not every affected pod gets a finding.
                      type: boolean
                    neededCPULimitCores:
                      description: NeededCPULimitCores is the highest CPU limit in
                        cores that the findings of the pods recommended at that time.
                      maximum: 8192
                      minimum: 0
                      type: number
                    periodSeconds:
                      description: PeriodSeconds is the length of the window of throttlePercentage
                        in seconds.
                      minimum: 0
                      type: number
                    pod:
                      description: Pod is the name of the pod.
                      maxLength: 253
                      type: string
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
                    recommendedIsStep:
                      description: RecommendedIsStep is true if the demand was unknown,
                        so that neededCPULimitCores was only a limit to try.
                      type: boolean
                    replicas:
                      description: Replicas is how many replicas the workload had
                        at that time.
                      format: int64
                      minimum: 0
                      type: integer
                    requestsPerSecond:
                      description: RequestsPerSecond is the rate of requests to a
                        replica.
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
                      description: SlowestRequestsSeconds is the mean duration of
                        the slowest 1% of requests.
                      maximum: 604800
                      minimum: 0
                      type: number
                    throttlePercentage:
                      description: ThrottlePercentage is the share of throttled periods
                        in percent.
                      maximum: 100
                      minimum: 0
                      type: number
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              phase:
                description: Phase is Active while at least one source reports the
                  problem, then Resolved.
                enum:
                - Active
                - Resolved
                type: string
              quotaUse:
                description: QuotaUse shows what used the CPU time of one replica
                  in throttled periods.
                properties:
                  gcPercent:
                    description: GCPercent is the share of a JVM's GC and VM threads
                      in all periods, whether throttled or not.
                    maximum: 100
                    minimum: 0
                    type: number
                  groups:
                    description: Groups lists the largest groups of threads, in descending
                      order.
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
                          description: Name is the name of the threads or of the program.
                            The container chooses this name.
                          maxLength: 128
                          type: string
                        percent:
                          description: Percent is the group's share of the CPU time
                            in throttled periods.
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
                    description: 'Probes lists the exec probes whose schedule the
                      commands match: liveness, readiness or startup.'
                    items:
                      maxLength: 128
                      type: string
                    maxItems: 3
                    type: array
                    x-kubernetes-list-type: atomic
                  samples:
                    description: Samples is the number of samples in throttled periods.
                    format: int64
                    minimum: 0
                    type: integer
                required:
                - samples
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
              requestWithoutLimitCores:
                description: |-
                  RequestWithoutLimitCores is the CPU request to keep if you remove the CPU limit. It is absent if a
                  LimitRange, a ResourceQuota or the pod's spec requires the limit, or if that is unknown.
                maximum: 8192
                minimum: 0
                type: number
              resolvedAt:
                description: ResolvedAt is the time at which the problem ended. It
                  is absent while phase is Active.
                format: date-time
                type: string
              templateLimitCores:
                description: |-
                  TemplateLimitCores is the CPU limit in the pod template, or 0 if that limit was removed. It is
                  absent if the template is unknown, or does not determine the pods' limit.
                type: number
              withheld:
                description: Withheld says why no CPU limit is recommended, if the
                  reason is known.
                maxLength: 1024
                type: string
              worstReplica:
                description: |-
                  WorstReplica is the replica that is worst off. If no harm continues, it has the worst harm of the
                  last day at the current limit or a higher limit.
                properties:
                  affectedReplicas:
                    description: AffectedReplicas is how many replicas had the problem
                      at the same time, including this replica.
                    format: int64
                    minimum: 0
                    type: integer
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
                  impact:
                    description: Impact is the harm that the CPU limit caused.
                    properties:
                      count:
                        description: Count is the number of restarts or OOM kills
                          in the most affected pod, if it is known.
                        format: int64
                        minimum: 0
                        type: integer
                      delaySeconds:
                        description: DelaySeconds is how long the CPU limit delays
                          the slowest 1% of requests. A lower bound applies to the
                          most affected 1%.
                        maximum: 604800
                        minimum: 0
                        type: number
                      delayedPercentage:
                        description: DelayedPercentage is the share of the requests
                          that lost more than 50 ms. It is absent if it is 0 or unknown.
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
                        description: LastSeen is the time at which this impact was
                          last measured. It is absent while the impact continues.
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
                        description: MaxDelaySeconds is the threshold by which the
                          exporter judged the delay, the queue time or the wait.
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
                        description: Percentage is the share of dropped connections,
                          or of the time in which the container was stalled.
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
                        description: Saturated is true if the container keeps using
                          its whole CPU quota, so that a backlog may grow.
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
                  limitCores:
                    description: LimitCores is the CPU limit in cores.
                    maximum: 8192
                    minimum: 0
                    type: number
                  lostDatagramsPerSecond:
                    description: LostDatagramsPerSecond is that rate whatever its
                      cause. It is measured only after a change of the limit.
                    minimum: 0
                    type: number
                  moreMayBeAffected:
                    description: MoreMayBeAffected is true if affectedReplicas is
                      a lower bound, because not every affected pod gets a finding.
                    type: boolean
                  neededCPULimitCores:
                    description: NeededCPULimitCores is the highest CPU limit in cores
                      that the findings of the pods recommended at that time.
                    maximum: 8192
                    minimum: 0
                    type: number
                  periodSeconds:
                    description: PeriodSeconds is the length of the window of throttlePercentage
                      in seconds.
                    minimum: 0
                    type: number
                  pod:
                    description: Pod is the name of the pod.
                    maxLength: 253
                    type: string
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
                  recommendedIsStep:
                    description: RecommendedIsStep is true if the demand was unknown,
                      so that neededCPULimitCores was only a limit to try.
                    type: boolean
                  replicas:
                    description: Replicas is how many replicas the workload had at
                      that time.
                    format: int64
                    minimum: 0
                    type: integer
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
                  throttlePercentage:
                    description: ThrottlePercentage is the share of throttled periods
                      in percent.
                    maximum: 100
                    minimum: 0
                    type: number
                type: object
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
