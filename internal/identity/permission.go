package identity

import "cmp"

// NeedsSharedToken is the operator's response to an unauthenticated client if no cluster can verify tokens.
const NeedsSharedToken = `the request needs the header "Authorization: Bearer <token>"; start the operator with --web.bearer-token-file, and send that token`

// Permission is what a client needs for a request.
type Permission struct {
	Right
	role        string // the ClusterRole that has the right
	alternative *Right // is also enough, if it is not nil
}

// ToReadPods returns the permission to read about the pods of a namespace, or of all namespaces ("").
func ToReadPods(namespace string) Permission {
	return Permission{Right: Right{Verb: "get", Resource: "pods", Namespace: namespace}, role: "view"}
}

// ToScrape returns the permission to read the metrics. A usual Prometheus needs no setup, because it may read
// the kubelets' metrics, which show the same pods.
func ToScrape() Permission {
	return Permission{
		Right:       virtualRight("get", "metrics", ""),
		role:        "kernel-gossip-metrics",
		alternative: &Right{Verb: "get", Resource: "nodes", Subresource: "metrics"},
	}
}

// ToReport returns the permission to report on a namespace, or on all namespaces ("").
func ToReport(namespace string) Permission {
	return Permission{Right: virtualRight("create", "report", namespace), role: "kernel-gossip-reporter"}
}

// virtualRight returns a right on a subresource that exists only for RBAC, so it gives access to no object.
func virtualRight(verb, subresource, namespace string) Right {
	return Right{Verb: verb, Group: "kernel-gossip.dev", Resource: "kernelwhispers", Subresource: subresource, Namespace: namespace}
}

// DescribeRejection says why a token, which may be empty, identifies nobody, and which token to send.
func DescribeRejection(token string, p Permission) string {
	account := "a ServiceAccount that has the ClusterRole " + p.role
	if token == "" {
		return `the request needs the header "Authorization: Bearer <token>" with the token of ` + account
	}
	return cmp.Or(describeExpiry(token), "the bearer token is not valid; send a token with the audience "+Audience+", of "+account)
}

// DescribeDenial says which permission a user lacks, and what to grant.
func DescribeDenial(user *User, p Permission) string {
	binding := "ClusterRoleBinding"
	if p.Namespace != "" {
		binding = "RoleBinding"
	}
	return user.Name + " may not " + p.String() + "; grant it the ClusterRole " + p.role + " with a " + binding
}
