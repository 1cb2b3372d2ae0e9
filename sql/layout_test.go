package sql

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	commentOrString = regexp.MustCompile(`(?s)/\*.*?\*/|--[^\n]*|\bE'(?:[^']|'')*'|'[^']*'`)
	definition      = regexp.MustCompile(`CREATE OR REPLACE (?:FUNCTION|PROCEDURE) queen\.(\w+)`)
	call            = regexp.MustCompile(`(\w+)\s*\(`) // with or without the schema, which is on the search path
	qualifiedCall   = regexp.MustCompile(`queen\.(\w+)\s*\(`)
	loadOrderPrefix = regexp.MustCompile(`^\d+_`)
)

// functionFile lists the routines that one file defines and calls.
type functionFile struct {
	path, subject, topic string
	defines, calls       []string
}

func readFunctionFiles(t *testing.T) []functionFile {
	t.Helper()
	paths, err := fs.Glob(Functions, "functions/*/*/*.sql")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	var files []functionFile
	for _, p := range paths {
		text, err := Functions.ReadFile(p)
		require.NoError(t, err)
		code := commentOrString.ReplaceAllString(string(text), " ")
		files = append(files, functionFile{
			path:    p,
			subject: path.Base(path.Dir(path.Dir(p))),
			topic:   topicName(path.Dir(p)),
			defines: matchedNames(definition, code),
			calls:   matchedNames(call, code),
		})
	}
	return files
}

func topicName(folder string) string {
	return loadOrderPrefix.ReplaceAllString(path.Base(folder), "")
}

func matchedNames(pattern *regexp.Regexp, code string) []string {
	var names []string
	for _, match := range pattern.FindAllStringSubmatch(code, -1) {
		names = append(names, match[1])
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// A file is named after its one public function, or after its only function without the leading underscore.
// A file of several private functions may be named after their topic.
func TestFilesAreNamedAfterTheirFunction(t *testing.T) {
	for _, f := range readFunctionFiles(t) {
		fileName := loadOrderPrefix.ReplaceAllString(strings.TrimSuffix(path.Base(f.path), ".sql"), "")
		for _, function := range f.defines {
			name, private := strings.CutPrefix(function, "_")
			if !private || len(f.defines) == 1 {
				assert.Equal(t, name, fileName, "%s defines %s", f.path, function)
			}
		}
	}
}

// A function body is parsed under the caller's settings. standard_conforming_strings changes the meaning of a backslash
// outside of E'...', and array_nulls that of NULL in an array literal.
func TestLiteralsDoNotDependOnSettings(t *testing.T) {
	for _, f := range readFunctionFiles(t) {
		text, err := Functions.ReadFile(f.path)
		require.NoError(t, err)
		for _, literal := range commentOrString.FindAllString(string(text), -1) {
			assert.NotRegexp(t, `(?s)^'.*\\|^E?'\{(.*[\s,{])?NULL[\s,}]`, literal, f.path)
		}
	}
}

var (
	progressWrite = regexp.MustCompile(`(?is)\b_store_(?:cursor|open_message)\s*\(|` +
		`\b(?:INTO|DELETE\s+FROM|TRUNCATE|UPDATE)\s+(?:ONLY\s+)?(?:queen\.)?log_(?:consumers|open_messages)\b(?:(?:\s+\w+){0,2}?\s+SET\s([^;]*))?`)
	parentheses     = regexp.MustCompile(`\([^()]*\)`)
	afterSetList    = regexp.MustCompile(`(?is)\b(?:FROM|WHERE|RETURNING)\b.*`)
	limitAssignment = regexp.MustCompile(`^\s*(?:rate_tokens|rate_counted_at|counted_leases|may_be_held|token_position)\s*=`)
)

// writesProgress reports whether SQL changes a cursor or an open message, apart from the state of the limits.
func writesProgress(text string) bool {
	for _, write := range progressWrite.FindAllStringSubmatch(commentOrString.ReplaceAllString(text, " "), -1) {
		assignments := write[1]
		for parentheses.MatchString(assignments) {
			assignments = parentheses.ReplaceAllString(assignments, " ")
		}
		for assignment := range strings.SplitSeq(afterSetList.ReplaceAllString(assignments, ""), ",") {
			if !limitAssignment.MatchString(assignment) {
				return true
			}
		}
	}
	return false
}

func TestWritesOfProgressAreRecognized(t *testing.T) {
	for text, want := range map[string]bool{
		"UPDATE queen.log_consumers SET committed = 1":                                    true,
		"update queen.log_open_messages AS other\nset (due_at, attempts) = (now(), 1)":    true,
		"UPDATE queen.log_consumers x SET rate_tokens = (SELECT 1 FROM t), committed = 1": true,
		"DELETE FROM queen.log_open_messages":                                             true,
		"MERGE INTO queen.log_consumers c USING t":                                        true,
		"PERFORM queen._store_cursor(c)":                                                  true,
		"UPDATE queen.log_consumers x SET rate_tokens = least(a, b) FROM t, u":            false,
		"SELECT * INTO r FROM queen.log_consumers c FOR UPDATE":                           false,
	} {
		assert.Equal(t, want, writesProgress(text), text)
	}
}

// The state of a job follows from its group's cursor and open messages, so whoever changes them must also record what has
// become of the messages. Folder 2_log/progress does that.
func TestOnlyProgressWritesPositionsAndLeases(t *testing.T) {
	var writers []string
	for _, f := range readFunctionFiles(t) {
		text, err := Functions.ReadFile(f.path)
		require.NoError(t, err)
		if f.topic != "progress" && writesProgress(string(text)) {
			writers = append(writers, strings.TrimPrefix(f.path, "functions/"))
		}
	}
	require.Empty(t, writers)
}
