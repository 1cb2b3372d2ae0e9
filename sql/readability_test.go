package sql

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A routine is the source of a function or procedure, with its comments and strings blanked out.
type routine struct {
	name, place string
	parameters  []string // without those that are only results
	body        string
	bodyLine    int
	path        string
}

var (
	bodyQuote     = regexp.MustCompile(`\$\w*\$`)
	bareLiteral   = regexp.MustCompile(`(?i)^(?:true|false|null)(?:::[\w.\[\] ]+)?$`)
	token         = regexp.MustCompile(`"[^"]*"|[\w.]+|\S`)
	onlyReference = regexp.MustCompile(`(?m)^ \* (?:Locks|Isolation|Bounds|Raises): +(?:as|those of) (?:_\w+|\w+_v\d).*`)
)

// blank keeps the positions and lines of the remaining code. A string leaves its quotes.
func blank(text string) string {
	return commentOrString.ReplaceAllStringFunc(text, func(match string) string {
		lines := strings.Split(match, "\n")
		for i, line := range lines {
			lines[i] = strings.Repeat(" ", len(line))
		}
		spaces := strings.Join(lines, "\n")
		if strings.HasSuffix(match, "'") && !strings.HasPrefix(match, "--") {
			return "'" + spaces[1:len(spaces)-1] + "'"
		}
		return spaces
	})
}

// listAt returns the items of the list that code begins with, up to its closing parenthesis.
func listAt(code string) (items []string) {
	depth, start := 0, 0
	for i, c := range code {
		switch {
		case c == '(' || c == '[':
			depth++
		case depth > 0 && (c == ')' || c == ']'):
			depth--
		case depth == 0 && (c == ',' || c == ')'):
			if item := strings.TrimSpace(code[start:i]); item != "" {
				items = append(items, item)
			}
			if start = i + 1; c == ')' {
				return items
			}
		}
	}
	return items
}

func readRoutines(t *testing.T) (routines []routine) {
	t.Helper()
	t.Parallel()
	for _, f := range readFunctionFiles(t) {
		text, err := Functions.ReadFile(f.path)
		require.NoError(t, err)
		code := blank(string(text))
		lineAt := func(position int) int { return 1 + strings.Count(code[:position], "\n") }
		for _, at := range definition.FindAllStringSubmatchIndex(code, -1) {
			rest := code[at[1]:]
			quote := bodyQuote.FindStringIndex(rest)
			require.NotNil(t, quote, f.path)
			body, _, _ := strings.Cut(rest[quote[1]:], rest[quote[0]:quote[1]])
			r := routine{name: code[at[2]:at[3]], path: f.path, body: body, bodyLine: lineAt(at[1] + quote[1])}
			r.place = fmt.Sprintf("%s:%d: %s", f.path, lineAt(at[0]), r.name)
			r.parameters = slices.DeleteFunc(listAt(rest[1:]), func(p string) bool { return strings.HasPrefix(p, "OUT ") })
			routines = append(routines, r)
		}
	}
	return routines
}

// placeOf returns the file and line of a position in the body.
func (r routine) placeOf(position int) string {
	return fmt.Sprintf("%s:%d", r.path, r.bodyLine+strings.Count(r.body[:position], "\n"))
}

func requireNone(t *testing.T, findings []string, rule string) {
	t.Helper()
	if len(findings) > 0 {
		t.Errorf("%s:\n%s", rule, strings.Join(findings, "\n"))
	}
}

func TestBooleansAndNullsArePassedByName(t *testing.T) {
	routines := readRoutines(t)
	parameters := map[string][]string{}
	for _, r := range routines {
		parameters[r.name] = r.parameters
	}
	var findings []string
	for _, r := range routines {
		for _, at := range qualifiedCall.FindAllStringSubmatchIndex(r.body, -1) {
			name := r.body[at[2]:at[3]]
			// PostgreSQL has no named notation for the elements of a variadic parameter.
			if declared, found := parameters[name]; found && !strings.Contains(strings.Join(declared, ","), "VARIADIC") &&
				slices.ContainsFunc(listAt(r.body[at[1]:]), bareLiteral.MatchString) {
				findings = append(findings, r.placeOf(at[0])+": "+name)
			}
		}
	}
	requireNone(t, findings, "write name => before true, false and NULL")
}

// The parameters of a public function are fixed by the manual or by the calls of the latest release.
func TestPrivateFunctionsHaveFewParameters(t *testing.T) {
	var findings []string
	for _, r := range readRoutines(t) {
		if strings.HasPrefix(r.name, "_") && len(r.parameters) >= 10 {
			findings = append(findings, fmt.Sprintf("%s has %d", r.place, len(r.parameters)))
		}
	}
	requireNone(t, findings, "pass a row instead of ten or more parameters, or split the function")
}

// longFunctions has the reasons for the exceptions.
var longFunctions = map[string]string{
	"_append_one":   "every single push would pay for a further call, so its phases only have labels",
	"_planner_sets": "it is a list of names",
}

func TestFunctionsAreShort(t *testing.T) {
	var findings []string
	for _, r := range readRoutines(t) {
		if lines := strings.Count(r.body, "\n") - 1; lines > 120 && longFunctions[r.name] == "" {
			findings = append(findings, fmt.Sprintf("%s has %d", r.place, lines))
		}
	}
	requireNone(t, findings, "split a body of more than 120 lines into phases with names")
}

// fromClause is a FROM clause that is being read, at one depth of parentheses.
type fromClause struct {
	position int
	items    [][]string // the tokens of each, outside of parentheses and without its condition
	isInItem bool
}

// shortAliases returns the aliases of fewer than three letters, if the clause has four or more items.
func (c *fromClause) shortAliases() (aliases []string) {
	if c == nil || len(c.items) < 4 {
		return nil
	}
	for _, item := range c.items {
		words := slices.DeleteFunc(item, func(word string) bool { return word == "(" || word == strings.ToUpper(word) })
		if len(words) > 0 && len(words[len(words)-1]) < 3 {
			aliases = append(aliases, words[len(words)-1])
		}
	}
	return aliases
}

var endsOfFrom = strings.Fields("WHERE GROUP HAVING WINDOW ORDER LIMIT OFFSET FOR UNION EXCEPT INTERSECT RETURNING INTO LOOP THEN CONFLICT ; )")

// findShortAliases calls report for each FROM clause with shortAliases.
func findShortAliases(code string, report func(position int, aliases []string)) {
	clauses, previous := []*fromClause{nil}, ""
	for _, at := range token.FindAllStringIndex(code, -1) {
		word, top := code[at[0]:at[1]], len(clauses)-1
		switch c := clauses[top]; {
		case word == "FROM" && previous != "DISTINCT":
			clauses[top] = &fromClause{position: at[0], items: [][]string{nil}, isInItem: true}
		case word == "(" || word == "[":
			clauses = append(clauses, nil)
		case word == "]" || slices.Contains(endsOfFrom, word):
			if aliases := c.shortAliases(); aliases != nil {
				report(c.position, aliases)
			}
			if clauses[top] = nil; (word == ")" || word == "]") && top > 0 {
				clauses = clauses[:top]
			}
		case c == nil:
		case word == "," || word == "JOIN" || word == "USING" && len(c.items) == 1:
			c.items, c.isInItem = append(c.items, nil), true
		case word == "ON":
			c.isInItem = false
		case c.isInItem:
			c.items[len(c.items)-1] = append(c.items[len(c.items)-1], word)
		}
		previous = word
	}
}

func TestShortAliasesAreFound(t *testing.T) {
	for code, want := range map[string][]string{
		"SELECT FROM one a, two b, three c;": nil,
		"SELECT FROM one a JOIN two other ON a.x = other.x CROSS JOIN LATERAL (SELECT FROM t x) c, f(a, 1) WITH ORDINALITY u (n) WHERE a.y;": {"a", "c", "u"},
		"SELECT (SELECT FROM one a, two, three, four), x, y FROM five b;":                                                                    {"a"},
		"SELECT a IS DISTINCT FROM b, c, d, e;": nil,
	} {
		var found []string
		findShortAliases(code, func(_ int, aliases []string) { found = append(found, aliases...) })
		assert.Equal(t, want, found, code)
	}
}

func TestLargeJoinsHaveWordsAsAliases(t *testing.T) {
	var findings []string
	for _, r := range readRoutines(t) {
		findShortAliases(r.body+";", func(position int, aliases []string) {
			findings = append(findings, r.placeOf(position)+": "+strings.Join(aliases, ", "))
		})
	}
	requireNone(t, findings, "in a join of four or more, name each item for what it holds")
}

func TestHeadersStateTheirFacts(t *testing.T) {
	var findings []string
	for _, f := range readFunctionFiles(t) {
		text, err := Functions.ReadFile(f.path)
		require.NoError(t, err)
		for _, at := range onlyReference.FindAllIndex(text, -1) {
			findings = append(findings, fmt.Sprintf("%s:%d:%s", f.path, 1+strings.Count(string(text[:at[0]]), "\n"), text[at[0]+2:at[1]]))
		}
	}
	requireNone(t, findings, "state what a caller needs before referring to another function, or delete the line")
}
