package program

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// serverSets maps a program to the name under which the script servers/find provides that program.
var serverSets = map[string]string{
	"etcd":                    "etcd-and-prometheus",
	"prometheus":              "etcd-and-prometheus",
	"promtool":                "etcd-and-prometheus",
	"prometheus-alertmanager": "alertmanager",
	"amtool":                  "alertmanager",
}

// FindServer returns the path of etcd, Prometheus, Alertmanager or one of their tools. If the program
// is not on the PATH, it returns the copy that make test-servers uses, which it downloads if necessary.
func FindServer(ctx context.Context, name string) (string, error) {
	if path, err := exec.LookPath(name); err == nil {
		return path, nil
	}

	dir, err := BuildServers(ctx, os.Stderr, serverSets[name])
	if err != nil {
		return "", fmt.Errorf("finding %s: %w", name, err)
	}
	return filepath.Join(dir, name), nil
}
