// Package goclients tests kafka-go and sarama against the server that package interop has started. It is a module of
// its own, so that Regent does not depend on them. The clients have their default settings unless a test changes one.
package goclients
