// Package surveytest provides pods and the cAdvisor metrics that their kubelets would serve, for
// tests of package survey.
package surveytest

import (
	"bufio"
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"math"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Load describes a pod of a Deployment. The pod has one container, named app, whose counters rise
// at a constant rate.
type Load struct {
	Namespace, Deployment, Node string
	Replica                     int
	Started                     time.Time

	Limit, Usage float64 // in cores; a Limit of 0 means no limit
	// Share is the share of periods that are throttled. Wanted is the demand in each throttled
	// period, in cores.
	Share, Wanted float64
	// PodShare is the part of the throttled time that is charged to the pod's cgroup.
	PodShare float64
	// PeriodsPerSecond defaults to 10, for a container that runs in every period.
	PeriodsPerSecond float64
}

// Name returns the pod's name.
func (l Load) Name() string { return fmt.Sprintf("%s-5d4f-%d", l.Deployment, l.Replica) }

func (l Load) containerID() string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, l.Namespace, l.Name(), l.Started.Unix())))
}

// Pod returns the running pod.
func (l Load) Pod() *corev1.Pod {
	container := corev1.Container{Name: "app", Image: "app:1"}
	if l.Limit > 0 {
		container.Resources.Limits = corev1.ResourceList{corev1.ResourceCPU: *resource.NewMilliQuantity(int64(math.Round(1000*l.Limit)), resource.DecimalSI)}
	}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: l.Namespace, Name: l.Name(), Labels: map[string]string{"app": l.Deployment, "pod-template-hash": "5d4f"},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: l.Deployment + "-5d4f", UID: "uid", Controller: new(true)}},
		},
		Spec: corev1.PodSpec{NodeName: l.Node, Containers: []corev1.Container{container}},
		Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{
			Name: "app", ContainerID: "containerd://" + l.containerID(), Resources: container.Resources.DeepCopy(),
			State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(l.Started)}},
		}}},
	}
}

// Series is one sample of a cAdvisor metric. Labels is in Prometheus's text format, without braces.
type Series struct {
	Metric, Labels string
	Value          float64
}

// Series returns the values of the container, of the pod's cgroup, and of the sandbox.
func (l Load) Series(at time.Time) []Series {
	age := at.Sub(l.Started).Seconds()
	periods := math.Floor(cmp.Or(l.PeriodsPerSecond, 10) * age)
	throttled := math.Round(l.Share * periods)
	const periodSeconds = 0.1
	seconds := throttled * periodSeconds * max(0, l.Wanted-l.Limit)
	path := fmt.Sprintf("/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod%.36s.slice", l.containerID())
	var all []Series
	add := func(container, id, name string, usage float64, throttledSeconds *float64) {
		labels := fmt.Sprintf(`container=%q,id=%q,name=%q,namespace=%q,pod=%q`, container, id, name, l.Namespace, l.Name())
		all = append(all, Series{"container_cpu_usage_seconds_total", labels + `,cpu="total"`, usage * age},
			Series{"container_spec_cpu_period", labels, 100000}, Series{"container_start_time_seconds", labels, float64(l.Started.Unix())})
		if l.Limit > 0 && throttledSeconds != nil {
			all = append(all, Series{"container_cpu_cfs_periods_total", labels, periods}, Series{"container_cpu_cfs_throttled_periods_total", labels, throttled},
				Series{"container_cpu_cfs_throttled_seconds_total", labels, *throttledSeconds}, Series{"container_spec_cpu_quota", labels, l.Limit * 100000})
		}
	}
	add("app", path+"/cri-containerd-"+l.containerID()+".scope", l.containerID(), l.Usage, new((1-l.PodShare)*seconds))
	add("", path, "", l.Usage, new(l.PodShare*seconds))
	add("", path+"/cri-containerd-sandbox.scope", "sandbox", 0, nil)
	return all
}

// WritePage writes what a kubelet with these pods serves at /metrics/cadvisor.
func WritePage(out io.Writer, at time.Time, cpus int, loads []Load) error {
	w := bufio.NewWriter(out)
	fmt.Fprintln(w, "# HELP cadvisor_version_info A metric with a constant '1' value.\n# TYPE cadvisor_version_info gauge\ncadvisor_version_info 1")
	for _, l := range loads {
		if !at.After(l.Started) {
			continue
		}
		for _, s := range l.Series(at) {
			fmt.Fprintf(w, "%s{%s} %g %d\n", s.Metric, s.Labels, s.Value, at.UnixMilli())
		}
	}
	fmt.Fprintf(w, "machine_cpu_cores{boot_id=\"b\"} %d\n", cpus)
	return w.Flush()
}
