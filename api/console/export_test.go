package console

import (
	"maps"
	"slices"
)

// ViewNames returns the path of every page and download.
func ViewNames() []string {
	names := slices.AppendSeq(slices.Collect(maps.Keys(pages())), maps.Keys(downloads()))
	names[slices.Index(names, "{$}")] = "./"
	return names
}

// PageNames returns the path of every page.
func PageNames() []string { return slices.Collect(maps.Keys(pages())) }

// ActionNames returns the path of every action.
func ActionNames() []string { return slices.Collect(maps.Keys(actions())) }

// JobSearchTime is how long a preview counts.
const JobSearchTime = jobSearchTime
