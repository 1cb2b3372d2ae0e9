package regentserver

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// chooseTenant applies Config.RoleTenant.
func (s *Server) chooseTenant(ctx context.Context) (err error) {
	if !s.cfg.RoleTenant {
		return nil
	}
	if s.cfg.Tenant, err = db.New(s.pool).GetTenant(ctx); err != nil {
		return fmt.Errorf("read the tenant of the database role: %w", err)
	}
	return nil
}

// checkTenant fails if a server without authentication would work for another tenant than its database role. Applications
// with different roles would share their queues, and what each enqueues in its own transactions would never reach its workers.
func checkTenant(ctx context.Context, cfg api.Config, conns *pgxpool.Pool) error {
	if cfg.RoleTenant || cfg.Guarded() || cfg.TenancyHeader {
		return nil
	}
	tenant, err := db.New(conns).GetTenant(ctx)
	if err != nil {
		return fmt.Errorf("read the tenant of the database role: %w", err)
	}
	if tenant != ident.DefaultTenant && tenant != cfg.Tenant {
		return configError{fmt.Errorf("the database role is mapped to tenant %s, but this server would work for another: "+
			"set REGENT_ROLE_TENANT=true, or connect with a role that is not mapped", tenant)}
	}
	return nil
}
