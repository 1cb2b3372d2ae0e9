// Package interop tests the Kafka listener with other projects' clients, and compares its responses with those of Apache
// Kafka. Run it with make test-kafka, which tests only kcat unless REGENT_TEST_LONG=1.
package interop
