// Command generate writes the manifests, the tables of alerts and the dashboards' JSON. These files are
// derived from the alerting rules, the dashboards and the PxL scripts. Run the command in its own
// directory.
package main

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/kernel-gossip/kernel-gossip/dashboards/build"
	"github.com/kernel-gossip/kernel-gossip/pxl"
	"github.com/kernel-gossip/kernel-gossip/rules"
)

//go:generate go run .

func main() {
	for folder, generate := range map[string]func() (map[string][]byte, error){
		"rules": func() (map[string][]byte, error) { return rules.Generate(os.DirFS("../../..")) }, "dashboards": build.Generate, "pxl": func() (map[string][]byte, error) { return pxl.Generate("../../../pxl/scripts") },
	} {
		files, err := generate()
		for path, content := range files {
			if err == nil {
				err = os.WriteFile(filepath.Join("../../..", folder, path), content, 0o644)
			}
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, "generate:", err)
			os.Exit(1)
		}
	}
}
