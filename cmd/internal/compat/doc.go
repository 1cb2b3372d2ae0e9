// Package compat tests that programs and data of the released version work with the current one.
//
// "make test-compat" builds both versions and runs the tests. The package has no production code.
package compat
