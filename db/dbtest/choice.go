package dbtest

import (
	"crypto/sha256"
	"encoding/binary"
	"flag"
	"os/exec"
	"slices"
	"strings"
	"sync"
)

// commit is empty outside a repository.
var commit = sync.OnceValue(func() []byte {
	hash, _ := exec.Command("git", "rev-parse", "HEAD").Output()
	return hash
})

// Chosen reports whether to run variant i of a test that has n, such as its languages or seeds. The hash of the commit
// chooses one variant for each name. All of them are chosen in a long run, and if the flag -run asks for subtests.
//
// Deprecated: The same tree should run the same tests. Run fixed variants, and the others if [IsLong] is true.
func Chosen(name string, i, n int) bool {
	if IsLong() || strings.Contains(flag.Lookup("test.run").Value.String(), "/") {
		return true
	}
	sum := sha256.Sum256(slices.Concat(commit(), []byte(name)))
	return int(binary.BigEndian.Uint32(sum[:])%uint32(n)) == i
}
