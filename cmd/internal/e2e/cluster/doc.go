// Package cluster tests Regent on three PostgreSQL nodes that Patroni manages. Run it with make test-cluster.
package cluster
