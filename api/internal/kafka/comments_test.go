package kafka

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// source returns the files that match a pattern, without tests.
func source(t *testing.T, pattern string) (all string) {
	paths, _ := filepath.Glob(pattern)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		if !strings.HasSuffix(path, "_test.go") {
			all += string(text)
		}
	}
	return all
}

func TestEveryHandlerStatesItsVersionsAndDifferences(t *testing.T) {
	code := source(t, "*.go")
	// kmsg has a name of its own for one request, and capitalizes abbreviations.
	kafkaName := strings.NewReplacer("AlterPartitionAssignments", "AlterPartitionReassignments").Replace
	for key, kind := range apis {
		row := regexp.MustCompile(`(?m)^\t\tkmsg\.` + key.Name() + `: +\{.*\(\*request\)\.(\w+)`).FindStringSubmatch(code)
		require.NotNil(t, row, "the row of %s", key.Name())
		if key == kmsg.Produce {
			kind.minVersion = minProduceVersion
		}
		versions := fmt.Sprintf("versions %d (to|and) %d", kind.minVersion, kind.maxVersion)
		if kind.minVersion == kind.maxVersion {
			versions = fmt.Sprint("version ", kind.minVersion)
		}
		comment := regexp.MustCompile(`(?m)(^//.*\n)*func \(r \*request\) ` + row[1] + `\(`).FindString(code)
		assert.Regexp(t, `^// `+row[1]+` answers (?i:`+kafkaName(key.Name())+`), `+versions+`\.`, comment)
		assert.Regexp(t, `\n//\n// (Differences from Kafka:|It does not differ from Kafka\.)`, comment)
	}
}

func TestEveryErrorHasANote(t *testing.T) {
	notes, _, _ := strings.Cut(source(t, "errors.go"), "\ntype ")
	inGo, inSQL := strings.ToUpper(source(t, "*.go")), source(t, "../../../sql/functions/5_kafka/*/*.sql")
	for name := range errorsByName {
		variable := regexp.MustCompile(`KERR\.` + strings.ReplaceAll(name, "_", "") + `\b`)
		if variable.MatchString(inGo) || strings.Contains(inSQL, "'"+name+"'") {
			assert.True(t, regexp.MustCompile(`\b`+name+`\b`).MatchString(notes), "errors.go says what clients do after %s", name)
		}
	}
}
