package render

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// addValuesFile copies a values file and adds it to the command.
func (h *Helm) addValuesFile(ctx context.Context, name string) error {
	if strings.Contains(name, "://") {
		h.command = h.command.with("--values", name)
		return nil
	}

	info, err := os.Stat(name)
	isSpecialFile := err == nil && !info.Mode().IsRegular()
	if name == "-" || isSpecialFile {
		return fmt.Errorf("the values in %s must be in a regular file, because they are read several times", name)
	}

	f, err := h.source.copyValuesFile(ctx, name)
	if err != nil {
		return fmt.Errorf("reading the values file %s: %w", name, err)
	}

	// Helm reads the value of --values as CSV, and the path of the copy may contain commas.
	h.command = h.command.with("--values", csvField(h.source.workspace.path(f.Path)))
	h.valuesFiles = append(h.valuesFiles, f)
	return nil
}

// copyValuesFile adds a values file to the source and to its workspace.
func (s *Source) copyValuesFile(ctx context.Context, name string) (*File, error) {
	path, err := realPath(name)
	if err != nil {
		return nil, err
	}
	if isInside(path, s.workspace.root) { // The file is part of a packaged chart.
		return s.addFile(path, ReadOnly)
	}

	f, err := s.addFile(path, Shared)
	if err != nil {
		return nil, err
	}
	_, err = s.workspace.add(ctx, path, nil)
	return f, err
}

func csvField(s string) string { return `"` + strings.ReplaceAll(s, `"`, `""`) + `"` }

// chooseValuesFile selects the file to which new values are added. The named file comes from --file,
// and may be nil.
func (h *Helm) chooseValuesFile(ctx context.Context, named *File) {
	var own *File
	switch {
	case slices.Contains(h.valuesFiles, named):
		own = named
	case h.release != nil:
		h.chooseReleaseFiles() // This call updates h.OwnValues itself.
	case named != nil && named != h.defaultsFile():
		return // The file holds no values of this chart.
	case named != nil, h.command.flagValues("--values") == nil:
		own = h.defaultsFile()
	default:
		own = h.lastPlainFile(ctx)
	}
	if own == nil || own.Scope == ReadOnly {
		return
	}

	own.Scope = Own
	h.OwnValues = []Location{h.source.valuesIn(own)}
	if own.InChart && h.release == nil {
		own.Caveats = append(own.Caveats, own.Name+" has the chart's default values, so the change applies to every release of the chart. To change one environment, pass its values file with -f.")
	}
}

// valuesIn returns the place for new keys in a values file. Helm 4 merges all documents of a values
// file, and the last document takes precedence.
func (s *Source) valuesIn(f *File) Location {
	at := Location{File: f}
	for i, root := range s.Documents(f, nil) {
		if !yamledit.IsNull(root) {
			at.Document = i
		}
	}
	return at
}

// defaultsFile returns the values.yaml of the chart, or nil.
func (h *Helm) defaultsFile() *File {
	for _, f := range h.source.Files {
		if h.source.workspace.path(f.Path) == filepath.Join(h.chart, "values.yaml") {
			return f
		}
	}
	return nil
}

var (
	secretName  = regexp.MustCompile(`(?i)(^|[^a-z])(secrets?|credentials|dec|decrypted)([^a-z]|$)`)
	genericName = regexp.MustCompile(`(?i)(^|[^a-z])(common|base|shared|global|defaults?)([^a-z]|$)`)
	// neutralWord matches the words of a path that do not name an environment.
	neutralWord = regexp.MustCompile(`^(secrets?|credentials|values|dec|decrypted|enc|encrypted|sops|ya?ml|json)$`)
)

// lastPlainFile returns the last values file that does not hold secrets, because that file belongs
// to the environment. If the names suggest that only the secrets belong to the environment, it
// returns the last file. If they suggest that a shared file follows the environment's file, it
// returns nil.
func (h *Helm) lastPlainFile(ctx context.Context) *File {
	if len(h.valuesFiles) == 0 {
		return nil
	}
	h.protectUntrackedSecrets(ctx)

	last := h.valuesFiles[len(h.valuesFiles)-1]
	plain := keep(h.valuesFiles, func(f *File) bool { return f.Protected == "" })
	if len(plain) == 0 {
		return last
	}

	lastPlain := plain[len(plain)-1]
	isGeneric := hasGenericName(lastPlain) || lastPlain.InChart
	onlySecretsAreOwn := lastPlain != last && (isGeneric || h.namesOwnEnvironment(last, lastPlain))
	// The last file is protected in this case, so it is never edited, but can explain the refusal.
	if onlySecretsAreOwn {
		return last
	}

	hasStage := func(f *File) bool { return stageOf(f.Name) != "" }
	seemsShared := hasGenericName(lastPlain) && !hasStage(lastPlain)
	if seemsShared && slices.ContainsFunc(plain, hasStage) {
		return nil
	}
	return lastPlain
}

// protectUntrackedSecrets protects the values files that are named like secrets and that Git does not
// track. A chart's only values file is exempt.
func (h *Helm) protectUntrackedSecrets(ctx context.Context) {
	if len(h.valuesFiles) <= 1 {
		return
	}
	for _, f := range h.valuesFiles {
		if f.Protected == "" && secretName.MatchString(filepath.Base(f.Path)) && isUntracked(ctx, f) {
			f.Protected = "is not tracked by Git and seems to hold secrets"
		}
	}
}

func hasGenericName(f *File) bool {
	return genericName.MatchString(filepath.Base(f.Path)) || genericName.MatchString(filepath.Base(filepath.Dir(f.Name)))
}

// namesOwnEnvironment reports whether the path of a file with secrets names an environment that the path of
// a plain file does not name, as in eu/secrets.yaml and values.yaml.
func (h *Helm) namesOwnEnvironment(secrets, plain *File) bool {
	if stage := stageOf(secrets.Name); stage != "" {
		return stage != stageOf(plain.Name)
	}
	if stageOf(plain.Name) != "" || h.source.isOutside(secrets) {
		return false
	}
	words := func(f *File) []string {
		return strings.FieldsFunc(strings.ToLower(f.Name), func(r rune) bool { return strings.ContainsRune("/._-", r) })
	}
	return slices.ContainsFunc(words(secrets), func(word string) bool {
		return !neutralWord.MatchString(word) && !slices.Contains(words(plain), word)
	})
}

func isUntracked(ctx context.Context, f *File) bool {
	if f.NameInRepository == "" {
		return false
	}
	tracked, err := queryGit(ctx, repositoryRoot(f.Path), nil, "ls-files", "-z", "--", ":(literal)"+f.NameInRepository)
	return err == nil && len(tracked) == 0
}

// SetByUser reports whether a key is set outside of the chart.
func (h *Helm) SetByUser(changes Changes, key yamledit.Path) bool {
	// A --set flag has several syntaxes for a path, so any mention of the last key counts.
	if slices.ContainsFunc(h.Overrides, func(flag string) bool { return strings.Contains(flag, key.Last()) }) {
		return true
	}

	values := slices.Clone(h.releaseValues)
	for _, f := range h.valuesFiles {
		if f != h.defaultsFile() {
			values = append(values, h.source.Documents(f, changes)...)
		}
	}
	for _, at := range h.OwnValues {
		values = append(values, h.source.Node(at, changes))
	}
	for _, root := range values {
		if key.In(root) != nil {
			return true
		}
	}
	return false
}
