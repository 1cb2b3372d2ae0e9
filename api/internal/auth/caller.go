package auth

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// Caller is the identified sender of a request.
type Caller struct {
	subject string // stored with pushed messages; empty if anonymous
	roles   roles
	tenant  uuid.UUID
	bound   bool // an API key fixes the tenant
	expires time.Time
}

// Expires returns when the caller's token will no longer be accepted, or the zero time if it does not expire.
func (c *Caller) Expires() time.Time { return c.expires }

// Is reports whether two callers have the same subject and tenant. Their roles may differ.
func (c *Caller) Is(other *Caller) bool {
	return c.subject == other.subject && c.tenant == other.tenant
}

// Tenant returns the tenant that the caller works for.
func (c *Caller) Tenant() uuid.UUID { return c.tenant }

// Subject returns the name to store with the caller's messages, or nil.
func (c *Caller) Subject() *string {
	if c == nil || c.subject == "" {
		return nil
	}
	return &c.subject
}

// Satisfies reports whether the caller has one of a rule's roles.
func (c *Caller) Satisfies(rule Rule) bool { return c.roles&rule.roles != 0 }

type callerKey struct{}

// WithCaller returns a context for the requests of c.
func WithCaller(ctx context.Context, c *Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

// WithTenant returns a context for the requests of an anonymous caller of a tenant.
func WithTenant(ctx context.Context, tenant uuid.UUID) context.Context {
	return WithCaller(ctx, &Caller{tenant: tenant})
}

func callerOf(ctx context.Context) *Caller {
	c, _ := ctx.Value(callerKey{}).(*Caller)
	return c
}

// Tenant returns the tenant of a request, or the default tenant.
func Tenant(ctx context.Context) uuid.UUID {
	if c := callerOf(ctx); c != nil {
		return c.tenant
	}
	return ident.DefaultTenant
}

// Allows reports whether a request would also pass a stricter rule than that of its route. A caller without a role
// gets this far only if no credential is required.
func Allows(ctx context.Context, rule Rule) bool {
	c := callerOf(ctx)
	return c == nil || c.roles == 0 || c.Satisfies(rule)
}

// Subject returns the name to store with pushed messages, or nil. It comes from the token or API
// key, never from the body.
func Subject(ctx context.Context) *string { return callerOf(ctx).Subject() }

// TenantHeader names the tenant if Config.TenancyHeader is set.
const TenantHeader = "X-Queen-Tenant"

// selectTenant applies the tenant header. A caller that is bound to a tenant cannot name another.
func (c *Caller) selectTenant(header http.Header) error {
	given := header.Values(TenantHeader)
	if len(given) == 0 || len(given) == 1 && strings.TrimSpace(given[0]) == "" {
		return nil
	}
	id, err := uuid.Parse(strings.TrimSpace(given[0]))
	if err != nil || len(given) > 1 || len(strings.TrimSpace(given[0])) != len(uuid.Nil.String()) {
		return wire.BadRequest("invalid x-queen-tenant header (must be a UUID)")
	}
	if c.bound && c.tenant != id {
		return ErrForbidden
	}
	c.tenant = id
	return nil
}
