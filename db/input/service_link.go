package input

import (
	"net/netip"
	"strings"
)

// IsServiceLink reports whether an environment variable has a value such as tcp://10.0.0.1:5432. Kubernetes gives every
// container such a variable NAME_PORT for each service of its namespace, so it says nothing about the user's wishes.
func IsServiceLink(value string) bool {
	protocol, address, _ := strings.Cut(value, "://")
	_, err := netip.ParseAddrPort(address)
	return err == nil && (protocol == "tcp" || protocol == "udp" || protocol == "sctp")
}
