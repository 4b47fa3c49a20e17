# These are the relevant objects that kube-prometheus-stack 88.5.3 creates with its default values,
# as the release kube-prometheus-stack in the namespace monitoring. The chart is at
# https://github.com/prometheus-community/helm-charts, in charts/kube-prometheus-stack.
apiVersion: v1
kind: ServiceAccount
metadata: {name: kube-prometheus-stack-prometheus, namespace: monitoring}
---
# templates/prometheus/clusterrole.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: kube-prometheus-stack-prometheus}
rules:
  - {apiGroups: [""], resources: [nodes, nodes/metrics, services, endpoints, pods], verbs: [get, list, watch]}
  - {apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [get, list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch]}
  - {nonResourceURLs: [/metrics, /metrics/cadvisor], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: kube-prometheus-stack-prometheus}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kube-prometheus-stack-prometheus}
subjects: [{kind: ServiceAccount, name: kube-prometheus-stack-prometheus, namespace: monitoring}]
---
# From templates/prometheus/prometheus.yaml. The selectors follow from the values
# (rule|serviceMonitor|podMonitor)SelectorNilUsesHelmValues: true. No feature flag is enabled. The
# chart leaves the scrape and evaluation intervals at the operator's default of 30s. There are no
# replicas, because the test runs Prometheus outside of a pod.
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata: {name: kube-prometheus-stack-prometheus, namespace: monitoring, labels: {release: kube-prometheus-stack}}
spec:
  replicas: 0
  version: v3.16.0
  serviceAccountName: kube-prometheus-stack-prometheus
  externalUrl: http://kube-prometheus-stack-prometheus.monitoring:9090
  alerting:
    alertmanagers: [{namespace: monitoring, name: kube-prometheus-stack-alertmanager, port: http-web, pathPrefix: /, apiVersion: v2}]
  serviceMonitorSelector: {matchLabels: {release: kube-prometheus-stack}}
  serviceMonitorNamespaceSelector: {}
  podMonitorSelector: {matchLabels: {release: kube-prometheus-stack}}
  podMonitorNamespaceSelector: {}
  ruleSelector: {matchLabels: {release: kube-prometheus-stack}}
  ruleNamespaceSelector: {}
---
# The Prometheus Operator creates the Service, which selects no pod here.
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: prometheus-bed, namespace: monitoring, labels: {kubernetes.io/service-name: prometheus-operated}}
addressType: IPv4
endpoints: [{addresses: [10.0.2.2], conditions: {ready: true}}]
ports: [{name: web, port: 9090}]
---
# Alertmanager also runs outside of a pod.
apiVersion: v1
kind: Service
metadata: {name: kube-prometheus-stack-alertmanager, namespace: monitoring}
spec: {clusterIP: None, ports: [{name: http-web, port: 9093}]}
---
apiVersion: v1
kind: Endpoints
metadata: {name: kube-prometheus-stack-alertmanager, namespace: monitoring}
subsets: [{addresses: [{ip: 10.0.2.2}], ports: [{name: http-web, port: 9093}]}]
---
# From templates/exporters/kubelet/servicemonitor.yaml, for cAdvisor. The Prometheus Operator
# maintains the Endpoints.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {name: kube-prometheus-stack-kubelet, namespace: monitoring, labels: {release: kube-prometheus-stack}}
spec:
  jobLabel: k8s-app
  namespaceSelector: {matchNames: [kube-system]}
  selector: {matchLabels: {app.kubernetes.io/name: kubelet, k8s-app: kubelet}}
  endpoints:
    - port: https-metrics
      scheme: https
      path: /metrics/cadvisor
      interval: 10s
      honorLabels: true
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token
      tlsConfig: {caFile: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt, insecureSkipVerify: true}
      metricRelabelings:
        - {action: drop, sourceLabels: [__name__], regex: container_cpu_(cfs_throttled_seconds_total|load_average_10s|system_seconds_total|user_seconds_total)}
      relabelings:
        - {action: replace, sourceLabels: [__metrics_path__], targetLabel: metrics_path}
---
# These rules of kubernetes-mixin and kube-prometheus interact with alerts about pods. They are from
# templates/prometheus/rules-1.14/kubernetes-resources.yaml and general.rules.yaml.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: kube-prometheus-stack-rules, namespace: monitoring, labels: {release: kube-prometheus-stack}}
spec:
  groups:
    - name: kubernetes-resources
      rules:
        - alert: CPUThrottlingHigh
          expr: |
            sum without (id, metrics_path, name, image, endpoint, job, node) (increase(container_cpu_cfs_throttled_periods_total{container!="", job="kubelet", metrics_path="/metrics/cadvisor"}[5m]))
              / on (cluster, namespace, pod, container, instance) group_left ()
            sum without (id, metrics_path, name, image, endpoint, job, node) (increase(container_cpu_cfs_periods_total{job="kubelet", metrics_path="/metrics/cadvisor"}[5m]))
              > 25 / 100
          for: 15m
          labels: {severity: info}
          annotations: {summary: Processes experience elevated CPU throttling.}
    - name: general.rules
      rules:
        - alert: Watchdog
          expr: vector(1)
          labels: {severity: none}
          annotations: {summary: An alert that should always be firing to certify that Alertmanager is working properly.}
        - alert: InfoInhibitor
          expr: |
            group by (namespace) (ALERTS{severity="info"} == 1)
              unless on (namespace)
            group by (namespace) (ALERTS{alertname!="InfoInhibitor", alertstate="firing", severity=~"warning|critical"} == 1)
          labels: {severity: none}
          annotations: {summary: Info-level alert inhibition.}
