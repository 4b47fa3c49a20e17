package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os/exec"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/httpconfig"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

// ask sends a question to the operator.
func (o *options) ask(ctx context.Context, q why.Question) (a why.Answer, err error) {
	base := o.why.operator.url
	if base == "" {
		forwarded, end, err := o.forward(ctx)
		if err != nil {
			return a, err
		}
		defer end()
		base = forwarded
	}
	httpClient, err := httpconfig.NewProxiedClient(o.why.operator.httpConfig, "operator")
	if err != nil {
		return a, fmt.Errorf("--operator-http-config: %w", err)
	}
	httpClient.Timeout = cmp.Or(o.survey.timeout, httpClient.Timeout)
	path := why.Path + url.PathEscape(q.Name)
	if q.Kind != "node" {
		path = why.Path + strings.Join([]string{url.PathEscape(q.Namespace), url.PathEscape(q.Kind), url.PathEscape(q.Name)}, "/")
	}
	parameters := url.Values{"container": {q.Container}, "start": {q.Start.Format(time.RFC3339)}, "end": {q.End.Format(time.RFC3339)}}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(base, "/")+path+"?"+parameters.Encode(), http.NoBody)
	if err != nil {
		return a, fmt.Errorf("--operator-url: %w", err)
	}
	response, err := httpClient.Do(request)
	if err != nil {
		return a, fmt.Errorf("querying the operator: %w", err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return a, fmt.Errorf("reading the operator's response: %w", err)
	}
	if response.StatusCode != http.StatusOK {
		var p event.Problem
		if json.Unmarshal(body, &p) != nil {
			p.Message = strings.TrimSpace(string(body[:min(len(body), 300)]))
		}
		if response.StatusCode == http.StatusNotFound {
			p.Message = "it is older than this plugin; upgrade it"
		}
		return a, fmt.Errorf("the operator responded with %s: %s", response.Status, p.Message)
	}
	if err := json.Unmarshal(body, &a); err != nil {
		return a, fmt.Errorf("reading the operator's response: %w", err)
	}
	return a, nil
}

// forward connects to the operator with kubectl port-forward, passing on this command's kubectl flags.
func (o *options) forward(ctx context.Context) (address string, end func(), err error) {
	args := append([]string{"port-forward", "--namespace=" + o.why.operator.namespace, "service/kernel-gossip-operator", ":8080"}, o.kubectlArgs()...)
	ctx, stop := context.WithCancel(ctx)
	command := exec.CommandContext(ctx, "kubectl", args...)
	var problem bytes.Buffer
	command.Stderr = &problem
	output, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		stop()
		return "", nil, fmt.Errorf("connecting to the operator with kubectl port-forward: %w. To connect directly, set --operator-url", err)
	}
	end = func() {
		stop()
		_ = command.Wait() // the process was killed, so an error is expected
	}
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if _, rest, ok := strings.Cut(lines.Text(), "Forwarding from "); ok {
			at, _, _ := strings.Cut(rest, " ")
			return "http://" + at, end, nil
		}
	}
	end()
	return "", nil, fmt.Errorf("connecting to the operator with kubectl port-forward: %s. To connect directly, set --operator-url", strings.TrimSpace(problem.String()))
}

// kubectlArgs returns the flags that make kubectl use the same cluster and user as this command.
func (o *options) kubectlArgs() (args []string) {
	if o.kubeconfig != "" {
		args = append(args, "--kubeconfig="+o.kubeconfig)
	}
	o.kubectlFlags.VisitAll(func(f *pflag.Flag) {
		if f.Name == clientcmd.FlagNamespace || f.Value.String() == f.DefValue {
			return
		}
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, v := range values {
			args = append(args, "--"+f.Name+"="+v)
		}
	})
	return args
}
