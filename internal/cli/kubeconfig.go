package cli

import (
	"os"
	"path/filepath"

	_ "k8s.io/client-go/plugin/pkg/client/auth" // registers the OpenID Connect login; other login methods run external programs
	"k8s.io/client-go/tools/clientcmd"
)

// KubeconfigRules returns kubectl's rules for loading a kubeconfig. The argument is a file, a list
// of files as in $KUBECONFIG, or empty for kubectl's defaults.
func KubeconfigRules(paths string) *clientcmd.ClientConfigLoadingRules {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	list := filepath.SplitList(paths)
	// An existing file is not a list, even if its name contains the list separator.
	if _, err := os.Stat(paths); err != nil && len(list) > 1 {
		rules.Precedence = list
	} else {
		rules.ExplicitPath = paths
	}
	return rules
}
