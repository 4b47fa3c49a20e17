package plugin

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// completionProgram is the program that kubectl runs to complete the plugin's arguments. If the plugin is
// started under this name, through a link, it prints completions.
const completionProgram = "kubectl_complete-gossip"

// completionTimeout keeps the shell responsive if the cluster is unreachable.
const completionTimeout = 5 * time.Second

// completeFlags registers the completion of flag values for a command and its subcommands.
func (o *options) completeFlags(c *cobra.Command) {
	register := func(f *pflag.Flag) {
		var complete cobra.CompletionFunc
		values, isChoice := f.Value.(*choiceFlag)
		switch {
		case isChoice:
			complete = cobra.FixedCompletions(values.allowed, cobra.ShellCompDirectiveNoFileComp)
		case f.Name == "namespace":
			complete = func(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
				return o.objectNames(c.Context(), "namespace"), cobra.ShellCompDirectiveNoFileComp
			}
		case f.Name == "context":
			complete = func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
				config, _ := o.clientConfig().RawConfig() // an unreadable kubeconfig has no contexts to offer
				return slices.Sorted(maps.Keys(config.Contexts)), cobra.ShellCompDirectiveNoFileComp
			}
		default:
			return
		}
		_ = c.RegisterFlagCompletionFunc(f.Name, complete) // fails only if the flag has a completion already
	}

	c.LocalFlags().VisitAll(register)
	for _, sub := range c.Commands() {
		o.completeFlags(sub)
	}
}

// completeWorkloads completes TYPE/NAME and TYPE NAME for the given types.
func (o *options) completeWorkloads(kinds ...string) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		kind, _, hasName := strings.Cut(typed, "/")
		followsType := len(args) == 1 && !strings.Contains(args[0], "/")

		var found []string
		switch {
		case followsType:
			found = o.objectNames(c.Context(), args[0])
		case len(args) > 0:
			// The workload is already complete.
		case hasName:
			for _, name := range o.objectNames(c.Context(), kind) {
				found = append(found, kind+"/"+name)
			}
		default:
			for _, kind := range kinds {
				found = append(found, kind+"/")
			}
			return withPrefix(found, typed), cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
		}
		return withPrefix(found, typed), cobra.ShellCompDirectiveNoFileComp
	}
}

func withPrefix(words []string, prefix string) []string {
	return slices.DeleteFunc(words, func(word string) bool { return !strings.HasPrefix(word, prefix) })
}

// objectNames lists the names of the objects of a type. It returns nothing on error, because shell
// completion cannot show errors.
func (o *options) objectNames(ctx context.Context, typeName string) (names []string) {
	kind, ok := source.BuiltinKind(typeName)
	if !ok {
		return nil
	}

	o.kubectl.Timeout = completionTimeout.String()
	api, err := o.connect()
	if err != nil {
		return nil
	}

	list := &metav1.PartialObjectMetadataList{TypeMeta: kind}
	list.Kind += "List"
	if api.List(ctx, list, client.InNamespace(o.cluster.Namespace)) != nil {
		return nil
	}

	for i := range list.Items {
		names = append(names, list.Items[i].Name)
	}
	return names
}
