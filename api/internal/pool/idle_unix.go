//go:build unix

package pool

import (
	"crypto/tls"
	"net"
	"syscall"
)

// hasPendingRead reports, without blocking or consuming, whether an idle connection has data or was
// closed. PostgreSQL writes to an idle connection only to report a setting or to end the session.
func hasPendingRead(conn net.Conn) bool {
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return false
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return true
	}
	quiet := false
	// raw.Read would block behind the background reader that the driver may have left.
	err = raw.Control(func(fd uintptr) {
		var one [1]byte
		_, _, err := syscall.Recvfrom(int(fd), one[:], syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		quiet = err == syscall.EAGAIN || err == syscall.EINTR
	})
	return err != nil || !quiet
}
