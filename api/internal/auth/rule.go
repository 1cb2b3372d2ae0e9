package auth

// roles is a set of roles. No role implies another: a Rule lists all that satisfy it.
type roles uint8

const (
	roleAdmin roles = 1 << iota
	roleReadWrite
	roleReadOnly
	roleWriteOnly
)

// Rule says who may call a route.
type Rule struct {
	name   string
	roles  roles
	server bool
}

// The access levels.
var (
	Public    = Rule{name: "public"}
	ReadOnly  = Rule{name: "read-only", roles: roleReadOnly | roleReadWrite | roleAdmin}
	WriteOnly = Rule{name: "write-only", roles: roleWriteOnly | roleReadWrite | roleAdmin}
	ReadWrite = Rule{name: "read-write", roles: roleReadWrite | roleAdmin}
	Admin     = Rule{name: "admin", roles: roleAdmin}
)

// Name returns the name of the access level.
func (r Rule) Name() string { return r.name }

// ServerWide returns the rule for a route that covers all tenants, which rejects the API keys of
// tenants other than the default one.
func (r Rule) ServerWide() Rule {
	r.server = true
	return r
}

// IsServerWide reports whether the rule came from ServerWide.
func (r Rule) IsServerWide() bool { return r.server }
