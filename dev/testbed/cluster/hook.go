package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// HookMount is the file that the runtime's hook mounts in every container of the first node.
const HookMount = "/product_name"

const baseSpecFile = "base-spec.json"

// hookScript acts like the createContainer hook of kind's nodes. A shell reads the container's state,
// copies a file into the root file system, and starts mount as a child process.
const hookScript = `#!/bin/sh
set -eu
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
bundle=$(sed 's/.*"bundle":"\([^"]*\)".*/\1/')
file=$bundle/rootfs` + HookMount + `
echo bed >"$file"
mount -o ro,bind "$file" "$file"
`

// writeBaseSpec writes containerd's default OCI specification, with the hook. kind installs its hook in the same way.
func (c *Cluster) writeBaseSpec() error {
	defaults, err := program.Output(exec.Command(filepath.Join(c.bin.Node, "ctr"), "oci", "spec"))
	if err != nil {
		return err
	}

	var spec, process map[string]json.RawMessage // Unknown fields must stay as they are.
	if err := json.Unmarshal([]byte(defaults), &spec); err != nil {
		return fmt.Errorf("read the output of ctr oci spec: %w", err)
	}
	if err := json.Unmarshal(spec["process"], &process); err != nil {
		return fmt.Errorf("read the process in the output of ctr oci spec: %w", err)
	}

	delete(process, "rlimits") // Pods inherit the runtime's limits, instead of getting only 1,024 open files.
	spec["process"], err = json.Marshal(process)
	if err != nil {
		return err
	}

	const hook = "/run/mount-hook" // The root of a user namespace can't enter c.Dir. /run is private to the cluster.
	spec["hooks"] = fmt.Appendf(nil, `{"createContainer": [{"path": %q}]}`, hook)
	text, err := json.Marshal(spec)
	if err != nil {
		return err
	}

	return errors.Join(os.WriteFile(hook, []byte(hookScript), 0o755), os.WriteFile(c.path(baseSpecFile), text, 0o644))
}
