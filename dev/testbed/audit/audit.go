// Package audit reads an API server's audit log to find out which permissions kernel-gossip's
// programs use.
package audit

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"os"

	authorizationv1 "k8s.io/api/authorization/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/tests/privileges/rights"
)

// Policy is an audit policy that logs the requests of the exporter and the operator, and all access
// reviews.
const Policy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - {level: Request, resources: [{group: authorization.k8s.io}]}
  - {level: Metadata, users: ["` + operator + `", "` + exporter + `"]}
  - {level: None}
`

const (
	namespace = "kernel-gossip"
	operator  = "system:serviceaccount:" + namespace + ":kernel-gossip-operator"
	exporter  = "system:serviceaccount:kernel-gossip-node:kernel-gossip-exporter"
)

// entry is a line of the log.
type entry struct {
	User          struct{ Username string }
	Verb          string
	ObjectRef     struct{ APIGroup, Resource, Subresource, Namespace string }
	RequestObject struct {
		Spec authorizationv1.SubjectAccessReviewSpec
	}
	Annotations map[string]string
}

// Implicit returns the permissions that the operator needs but whose verbs never appear in the
// audit log. Each permission maps to the reason why it is needed.
func Implicit() map[rights.Right]string {
	all := map[rights.Right]string{
		{Program: "operator", Verb: "list", Resource: "events", Where: rights.Cluster}: "API servers before 1.34 don't send the present objects with a watch",
	}
	for _, resource := range []string{"kernelwhispers", "podbirthcertificates", "workloadwhispers"} {
		all[rights.Right{Program: "operator", Verb: "create", Resource: resource, Where: rights.Cluster}] = "a server-side apply (patch) that creates an object needs it, too"
	}
	return all
}

// Compare returns the permissions that the programs used, and the permissions that were always
// denied. A denial that is followed by a success is ignored, because a program may start before its
// bindings exist. A permission also counts as used if the kubelet or the operator checks it in an
// access review.
func Compare(file string, documented map[rights.Right]string) (used, refused map[rights.Right]bool, err error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, nil, fmt.Errorf("reading the audit log: %w", err)
	}
	defer f.Close()
	programs := map[string]string{operator: "operator", exporter: "exporter"}
	used, refused = map[rights.Right]bool{}, map[rights.Right]bool{}
	right := func(user, verb, group, resource, subresource, in string) rights.Right {
		if subresource != "" {
			resource += "/" + subresource
		}
		r := rights.Right{Program: programs[user], Verb: verb, Resource: rights.Resource(group, resource), Where: rights.Own}
		if _, own := documented[r]; !own || in != namespace {
			r.Where = rights.Cluster
		}
		return r
	}
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		var a entry
		if err := json.Unmarshal(lines.Bytes(), &a); err != nil {
			return nil, nil, fmt.Errorf("reading the audit log: %w", err)
		}
		if o := a.ObjectRef; programs[a.User.Username] != "" && o.Resource != "" {
			r := right(a.User.Username, a.Verb, o.APIGroup, o.Resource, o.Subresource, o.Namespace)
			if a.Annotations["authorization.k8s.io/decision"] == "forbid" {
				refused[r] = true
			} else {
				used[r] = true
			}
		}
		if s := a.RequestObject.Spec; programs[s.User] != "" && s.ResourceAttributes != nil {
			o := s.ResourceAttributes
			used[right(s.User, o.Verb, o.Group, o.Resource, o.Subresource, o.Namespace)] = true
		}
	}
	maps.DeleteFunc(refused, func(r rights.Right, _ bool) bool { return used[r] })
	return used, refused, lines.Err()
}
