package source

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/httpconfig"
	"github.com/kernel-gossip/kernel-gossip/internal/input"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

const (
	// defaultNamespace is used if the user may not search for the operator.
	defaultNamespace = "kernel-gossip"
	// defaultExporterNamespace is used if the user may not search for the exporters.
	defaultExporterNamespace = "kernel-gossip-node"
	// maxAnswerBytes limits the operator's answer about one workload or node.
	maxAnswerBytes = 16 << 20
)

// Operator says how to reach the operator.
type Operator struct {
	// If URL is empty, the plugin connects with kubectl port-forward.
	URL, HTTPConfig string
	// If Namespace is empty, the plugin searches for the operator.
	Namespace string
	// KubectlArgs make kubectl use the same cluster and user as the plugin.
	KubectlArgs []string
}

// Explain asks the operator why something was slow. If the operator has no record of the time
// range, Explain uses the records that are stored in findings.
func (c *Cluster) Explain(ctx context.Context, q why.Question) (why.Answer, error) {
	a, err := c.askOperator(ctx, q)
	hasRecord := err == nil && a.KnownSeconds > 0
	if q.Kind == "node" || hasRecord {
		return a, err
	}

	kept, keptErr := answerFromFindings(ctx, c.API, q)
	switch {
	case keptErr == nil && kept != nil:
		return *kept, nil
	case isDenied(err):
		show := printable.Command("kubectl", "gossip", "show", q.Kind+"/"+q.Name, "-n", q.Namespace)
		return a, fmt.Errorf("%w. No finding has a recording of that time either. For the current problem and its cause, run %s", err, printable.Code(show))
	case err != nil:
		return a, fmt.Errorf("%w. No finding has a recording of that time either", err)
	}
	return a, nil
}

func (c *Cluster) askOperator(ctx context.Context, q why.Question) (why.Answer, error) {
	if c.Operator.URL == "" && c.Operator.Namespace == "" {
		c.Operator.Namespace = cmp.Or(c.findOperatorNamespace(ctx), defaultNamespace)
	}
	return c.Operator.ask(ctx, q, c.Timeout)
}

// isDenied reports whether the user may not connect to the operator.
func isDenied(err error) bool {
	_, denied := errors.AsType[*survey.PermissionError](err)
	return denied
}

// answerFromFindings answers the question from the records that are stored in the pods' findings. It returns nil
// if no finding has such a record. If several pods have a record, the answer is about the pod that lost the most
// time.
func answerFromFindings(ctx context.Context, api client.Reader, q why.Question) (*why.Answer, error) {
	var all []*v1alpha1.KernelWhisper
	err := forEachPage(ctx, api, client.ListOptions{Namespace: q.Namespace}, func(page *v1alpha1.KernelWhisperList) { all = appendNew(all, page.Items) })
	if err != nil {
		return nil, fmt.Errorf("listing KernelWhispers: %w", err)
	}

	var best *why.Answer
	for _, w := range all {
		isAskedPod := q.Kind == "pod" && w.Spec.PodName == q.Name
		asked := isAskedPod || strings.EqualFold(w.Spec.Workload, q.Kind+"/"+q.Name)
		if w.Spec.Recording == nil || !asked {
			continue
		}

		r := why.Kept(w)
		allContainers := []event.Record{r}
		if q.Container != "" && q.Container != limit.WholePod {
			r.Containers = slices.DeleteFunc(slices.Clone(r.Containers), func(c event.ContainerRecord) bool {
				return c.ContainerName != q.Container
			})
		}

		a := why.Explain(r, allContainers, q.Span, func(namespace string) bool { return namespace == q.Namespace })
		lostMostTime := best == nil || a.Lost()*a.RunningSeconds > best.Lost()*best.RunningSeconds
		if a.KnownSeconds > 0 && lostMostTime {
			best = &a
		}
	}
	return best, nil
}

// ask sends a question to the operator.
func (o Operator) ask(ctx context.Context, q why.Question, timeout time.Duration) (a why.Answer, err error) {
	base := o.URL
	if base == "" {
		forwarded, disconnect, err := o.forwardPort(ctx)
		if err != nil {
			return a, err
		}
		defer disconnect()
		base = forwarded
	}

	httpClient, err := httpconfig.NewProxiedClient(o.HTTPConfig, "operator")
	if err != nil {
		return a, fmt.Errorf("--operator-http-config: %w", err)
	}
	httpClient.Timeout = cmp.Or(timeout, httpClient.Timeout)

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, questionURL(base, q), http.NoBody)
	if err != nil {
		return a, errors.New("--operator-url is not of the form http://host:port")
	}

	response, err := httpClient.Do(request)
	if err != nil {
		return a, fmt.Errorf("querying the operator: %w", printable.RequestError(err))
	}
	defer response.Body.Close()

	body, err := io.ReadAll(input.BoundedReader(response.Body, maxAnswerBytes))
	if err != nil {
		return a, fmt.Errorf("reading the operator's response: %w", err)
	}
	if response.StatusCode != http.StatusOK {
		return a, explainErrorResponse(response, body)
	}
	if err := json.Unmarshal(body, &a); err != nil {
		return a, fmt.Errorf("reading the operator's response: %w", err)
	}

	return a, nil
}

// questionURL returns the URL at which the operator answers a question.
func questionURL(base string, q why.Question) string {
	subject := url.PathEscape(q.Name)
	if q.Kind != "node" {
		subject = url.PathEscape(q.Namespace) + "/" + url.PathEscape(q.Kind) + "/" + subject
	}

	parameters := url.Values{
		"container": {q.Container},
		"start":     {q.Start.Format(time.RFC3339)},
		"end":       {q.End.Format(time.RFC3339)},
	}
	return strings.TrimSuffix(base, "/") + why.Path + subject + "?" + parameters.Encode()
}

// explainErrorResponse returns the operator's message, or advice if the cause of the failure is known.
func explainErrorResponse(response *http.Response, body []byte) error {
	var p event.Problem
	if json.Unmarshal(body, &p) != nil {
		p.Message = strings.TrimSpace(string(body[:min(len(body), 300)]))
	}

	if strings.Contains(p.Message, "HTTP request to an HTTPS server") {
		p.Message = "it uses TLS; set --operator-url to an https:// address, and put the CA into --operator-http-config"
	}
	return fmt.Errorf("the operator responded with %s: %s", response.Status, p.Message)
}

// forwardPort connects to the operator with kubectl port-forward.
func (o Operator) forwardPort(ctx context.Context) (address string, disconnect func(), err error) {
	args := append([]string{"port-forward", "--namespace=" + o.Namespace, "service/kernel-gossip-operator", ":8080"}, o.KubectlArgs...)
	ctx, stop := context.WithCancel(ctx)
	command := exec.CommandContext(ctx, "kubectl", args...)
	var stderr bytes.Buffer
	command.Stderr = &stderr

	output, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		stop()
		return "", nil, fmt.Errorf("connecting to the operator with kubectl port-forward: %w. To connect directly, set --operator-url", err)
	}

	disconnect = func() {
		stop()
		_ = command.Wait() // the process was killed, so an error is expected
	}

	// kubectl picks a free local port, and prints "Forwarding from 127.0.0.1:PORT -> 8080".
	lines := bufio.NewScanner(output)
	for lines.Scan() {
		if _, rest, ok := strings.Cut(lines.Text(), "Forwarding from "); ok {
			at, _, _ := strings.Cut(rest, " ")
			return "http://" + at, disconnect, nil
		}
	}
	disconnect()
	return "", nil, o.explainForwardError(stderr.String())
}

// forbiddenPattern matches the verb and the resource in the API server's message about a denied request.
var forbiddenPattern = regexp.MustCompile(`cannot (\w+) resource "([\w/]+)"`)

// explainForwardError interprets the output of a failed kubectl port-forward. kubectl stops at the first
// missing permission, so the error lists the other permissions too.
func (o Operator) explainForwardError(stderr string) error {
	if denied := forbiddenPattern.FindStringSubmatch(stderr); denied != nil {
		return &survey.PermissionError{
			Permission:  denied[1] + " " + denied[2],
			Purpose:     "reach the operator in namespace " + o.Namespace,
			Alternative: `ask for "get services", "get pods", "list pods" and "create pods/portforward" there, or set --operator-url. If the operator runs in another namespace, set --operator-namespace`,
		}
	}
	if strings.Contains(stderr, "(NotFound)") {
		return fmt.Errorf("found no operator in namespace %s: %s. If it runs in another namespace, set --operator-namespace", o.Namespace, strings.TrimSpace(stderr))
	}

	return fmt.Errorf("connecting to the operator with kubectl port-forward: %s. To connect directly, set --operator-url", strings.TrimSpace(stderr))
}
