// Package compat tests that programs and data of each release work with the current version.
//
// "make test-compat" runs the tests, which build the releases from git history. The package has no production code.
package compat
