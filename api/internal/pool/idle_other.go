//go:build !unix

package pool

import "net"

// hasPendingRead is not available on this platform. The pool still pings connections after an idle second.
func hasPendingRead(net.Conn) bool { return false }
