// Package compat tests that the data of every release, and the programs of the latest, work with the current version.
//
// "make test-compat" runs the tests, which build the releases from git history. The package has no production code.
package compat
