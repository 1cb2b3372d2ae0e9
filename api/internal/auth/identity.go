package auth

import (
	"context"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// AnyRole admits every caller that has a role.
var AnyRole = Rule{name: "any-role", roles: ReadOnly.roles | WriteOnly.roles}

// Describe returns the identity and permissions of a request's caller. If authentication is not required, every
// caller is an administrator.
func Describe(ctx context.Context, required bool) wire.Identity {
	who := Caller{roles: roleAdmin}
	if c := callerOf(ctx); c != nil && required {
		who = *c
	}
	identity := wire.Identity{AuthRequired: required, Subject: Subject(ctx), Tenant: Tenant(ctx).String(),
		Roles: []string{}, AccessLevels: []string{}, ServerWide: !who.bound || who.tenant == ident.DefaultTenant}
	for _, level := range []Rule{Admin, ReadWrite, ReadOnly, WriteOnly} {
		if who.roles&keyRoles[level.name] != 0 {
			identity.Roles = append(identity.Roles, level.name)
		}
		if who.roles&level.roles != 0 {
			identity.AccessLevels = append(identity.AccessLevels, level.name)
		}
	}
	return identity
}
