package integration

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The table of transitions is written only once, so it is true of all clients only while they have the same states.
func TestClientsHaveTheSameLeaseStates(t *testing.T) {
	t.Parallel()
	// states returns the names in the part of a file that matches declaration, in lower case and without underscores.
	states := func(file, declaration, name string) (names []string) {
		text := regexp.MustCompile(declaration).Find(must(os.ReadFile(file)))
		for _, match := range regexp.MustCompile(name).FindAllStringSubmatch(string(text), -1) {
			names = append(names, strings.ToLower(strings.ReplaceAll(match[1], "_", "")))
		}
		return names
	}
	for _, kind := range []string{"lease", "call", "acks", "hold"} {
		inGo := states("go/worker_states.go", `const \(\s+`+kind+`[^)]*`, `\t`+kind+`(\w+)`)
		require.NotEmpty(t, inGo, kind)
		require.Equal(t, inGo, states("ts/src/worker/lease.ts", `(?i)`+kind+`_?states? = .*`, `'(\w+)'`), kind)
		require.Equal(t, inGo, states("python/regent/_worker/_lease.py", `(?i)`+kind+`state = .*`, `"(\w+)"`), kind)
	}
}
