// Package doctest runs the examples of the manual, checks its links and its size, and generates the SQL reference.
// It has no production code.
package doctest
