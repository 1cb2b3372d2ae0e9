package cli

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"regent.local/regent/api"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db"
)

func newKeyCmd() *cobra.Command {
	return parentCmd("key", "Create, list and revoke API keys",
		newKeyCreateCmd(), newKeyListCmd(), newKeyRevokeCmd())
}

// keyFlags select the database and the tenant.
type keyFlags struct {
	dsn, tenant string
	format      term.Format
}

func (f *keyFlags) addFlags(cmd *cobra.Command) {
	dsnFlag(cmd, &f.dsn)
	cmd.Flags().StringVar(&f.tenant, "tenant", "", "tenant ID (default: the database role's tenant)")
	f.format.AddFlag(cmd)
}

// with calls do with the database and the tenant.
func (f *keyFlags) with(cmd *cobra.Command, do func(ctx context.Context, c *client.SQL, tenant *uuid.UUID) error) error {
	var tenant *uuid.UUID
	if f.tenant != "" {
		id, err := uuid.Parse(f.tenant)
		if err != nil {
			return fmt.Errorf("--tenant %q is not a UUID", f.tenant)
		}
		tenant = &id
	}
	dsn, err := target.ResolveDatabase(cmd, f.dsn)
	if err != nil {
		return err
	}
	c, err := client.OpenSQL(cmd.Context(), dsn, client.NewRetrier(0, cmd))
	if err != nil {
		return err
	}
	defer c.Close()
	err = do(cmd.Context(), c, tenant)
	var own *term.CodedError
	if err == nil || errors.As(err, &own) {
		return err
	}
	return &client.SQLError{Err: err}
}

// apiKey is a key as commands show it.
type apiKey struct {
	Name     string     `json:"name"`
	ID       uuid.UUID  `json:"id"`
	Role     string     `json:"role"`
	Tenant   uuid.UUID  `json:"tenant"`
	Created  time.Time  `json:"createdAt"`
	LastUsed *time.Time `json:"lastUsedAt"`
	Revoked  *time.Time `json:"revokedAt"`
	Key      string     `json:"key,omitempty"` // set only on creation
}

func keyOf(r db.APIKeyRow) apiKey {
	return apiKey{Name: r.Name, ID: r.ID, Role: r.Role, Tenant: r.TenantID, Created: r.CreatedAt.UTC(), LastUsed: inUTC(r.LastUsedAt), Revoked: inUTC(r.RevokedAt)}
}

func inUTC(t *time.Time) *time.Time {
	if t == nil {
		return nil
	}
	utc := t.UTC()
	return &utc
}

func newKeyCreateCmd() *cobra.Command {
	var flags keyFlags
	var role string
	cmd := &cobra.Command{
		Use:   "create NAME --role ROLE",
		Short: "Create an API key",
		Long: `Create generates an API key and prints it once; the database stores only its
SHA-256. Clients send it as "Authorization: Bearer KEY". A key belongs to one
tenant.

Roles: read-only can inspect; write-only can push, replace or cancel any timer,
and replace any schedule; read-write can do both, consume and configure; admin
can also delete or pause queues and groups, set limits and purge dead letters.`,
		Example: `  regent key create shop --role write-only`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			key, hash, err := api.NewKey()
			if err != nil {
				return err
			}
			var made apiKey
			err = flags.with(cmd, func(ctx context.Context, c *client.SQL, tenant *uuid.UUID) error {
				row, err := c.Queries.CreateAPIKey(ctx, db.CreateAPIKeyParams{Name: args[0], Role: role, Sha256: hash, TenantID: tenant})
				if err != nil {
					return err
				}
				made = keyOf(row)
				return c.AwaitReplication(ctx)
			})
			if err != nil {
				return err
			}
			made.Key = key
			return flags.format.Print(cmd, made, func() term.Table {
				return term.Table{Rows: [][]string{{"key", key}, {"name", made.Name}, {"role", made.Role}, {"tenant", made.Tenant.String()}}}
			})
		},
	}
	flags.addFlags(cmd)
	enumFlag(cmd, &role, "role", "", "role of the key", "admin", "read-write", "read-only", "write-only")
	if err := cmd.MarkFlagRequired("role"); err != nil {
		panic(err)
	}
	return cmd
}

func newKeyListCmd() *cobra.Command {
	var flags keyFlags
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List API keys, without their secrets",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			keys := []apiKey{}
			err := flags.with(cmd, func(ctx context.Context, c *client.SQL, tenant *uuid.UUID) error {
				rows, err := c.Queries.ListAPIKeys(ctx, tenant)
				for _, r := range rows {
					keys = append(keys, keyOf(r))
				}
				return err
			})
			if err != nil {
				return err
			}
			return flags.format.PrintList(cmd, keys, term.Items(keys), func() term.Table { return keyTable(keys) })
		},
	}
	flags.addFlags(cmd)
	return cmd
}

func keyTable(keys []apiKey) term.Table {
	t := term.Table{Header: []string{"NAME", "ROLE", "CREATED", "LAST USED", "REVOKED", "ID"}}
	for _, k := range keys {
		t.Rows = append(t.Rows, []string{k.Name, k.Role, formatTime(&k.Created), formatTime(k.LastUsed), formatTime(k.Revoked), k.ID.String()})
	}
	return t
}

func formatTime(t *time.Time) string {
	if t == nil {
		return "-"
	}
	return t.Format(time.RFC3339)
}

func newKeyRevokeCmd() *cobra.Command {
	var flags keyFlags
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use:   "revoke NAME|ID",
		Short: "Revoke an API key",
		Long: `Revoke permanently disables an API key. Servers may accept it for up to ten more
seconds. Requires --yes; --dry-run shows the key.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var gone apiKey
			err := flags.with(cmd, func(ctx context.Context, c *client.SQL, tenant *uuid.UUID) (err error) {
				if yes && !dryRun {
					row, err := c.Queries.RevokeAPIKey(ctx, args[0], tenant)
					if err != nil {
						return err
					}
					gone = keyOf(row)
					return c.AwaitReplication(ctx)
				}
				gone, err = liveKey(ctx, c.Queries, args[0], tenant)
				return err
			})
			switch {
			case err != nil:
				return err
			case !yes && !dryRun:
				return fmt.Errorf("this would revoke key %q; use --yes to confirm", gone.Name)
			}
			return flags.format.Print(cmd, gone, func() term.Table { return keyTable([]apiKey{gone}) })
		},
	}
	flags.addFlags(cmd)
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show the key and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm the revocation")
	return cmd
}

// liveKey finds the key that revoke would revoke.
func liveKey(ctx context.Context, q *db.Queries, name string, tenant *uuid.UUID) (apiKey, error) {
	rows, err := q.ListAPIKeys(ctx, tenant)
	if err != nil {
		return apiKey{}, err
	}
	var byID *apiKey
	for _, r := range rows {
		k := keyOf(r)
		switch {
		case r.RevokedAt != nil:
		case r.Name == name:
			return k, nil
		case r.ID.String() == name:
			byID = &k
		}
	}
	if byID == nil {
		return apiKey{}, term.WithCode(term.ExitUser, fmt.Errorf("no key %q is in use", name))
	}
	return *byID, nil
}
