// Package interop tests the Kafka listener with other projects' clients, and compares its responses with those of Apache
// Kafka. Run it with make test-kafka-all; make test-kafka tests only kcat.
package interop
