//test:slow
package regentgorm_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regentgorm"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/internal/adaptertest"
	"regent.local/regent/api/sdk/internal/program"
)

func TestMain(m *testing.M) { program.Main(m) }

// order pushes its number from a hook.
type order struct {
	ID     int
	client *regent.Client
}

func (o *order) AfterCreate(db *gorm.DB) error {
	tx, err := regentgorm.Within(o.client, db)
	if err == nil {
		_, err = tx.Push(db.Statement.Context, "orders", regent.Item[any]{Value: o.ID})
	}
	return err
}

func TestGORM(t *testing.T) {
	server := regenttest.Start(t)
	db, err := gorm.Open(postgres.Open(server.DSN))
	require.NoError(t, err)
	for _, prepared := range []bool{false, true} {
		t.Run(fmt.Sprint("prepared ", prepared), func(t *testing.T) {
			db := db.Session(&gorm.Session{PrepareStmt: prepared})
			adaptertest.Run(t, server.URL, func(ctx context.Context, c *regent.Client, work func(*regent.DatabaseTransaction) error) error {
				return db.WithContext(ctx).Transaction(func(db *gorm.DB) error {
					tx, err := regentgorm.Within(c, db)
					require.NoError(t, err)
					return work(tx)
				})
			})
			_, err := regentgorm.Within(server.Client, db)
			require.ErrorIs(t, err, regentgorm.ErrNoTransaction)
		})
	}

	t.Run("example of the README", func(t *testing.T) {
		require.NoError(t, db.Exec("CREATE TABLE customers (id serial, email text)").Error)
		program.RunExample(t, "../README.md", "REGENT_URL="+server.URL, "DATABASE_URL="+server.DSN)
		regenttest.RequirePushed(t, server.Client, "signups", map[string]any{"ID": 1, "Email": "user@example.com"}, "")
	})

	t.Run("a captured client", func(t *testing.T) {
		c, jobs := regenttest.Capture(t)
		task := regent.NewTask("captured", regent.TaskOptions[int]{}, nil)
		require.NoError(t, db.Transaction(func(db *gorm.DB) error {
			tx, err := regentgorm.Within(c, db)
			if err == nil {
				_, err = task.Enqueue(t.Context(), tx, 7)
			}
			return err
		}))
		require.Equal(t, 7, regenttest.Enqueued(jobs, task)[0].Payload)
		regenttest.RequireNotPushed(t, server.Client, task.Name())
	})

	t.Run("hooks and savepoints", func(t *testing.T) {
		require.NoError(t, db.AutoMigrate(&order{}))
		create := func(db *gorm.DB, id int) error { return db.Create(&order{id, server.Client}).Error }
		require.NoError(t, create(db, 1))
		require.NoError(t, db.Transaction(func(db *gorm.DB) error {
			require.EqualError(t, db.Transaction(func(db *gorm.DB) error { return errors.Join(create(db, 2), errors.New("undo")) }), "undo")
			return create(db, 3)
		}))
		require.ErrorIs(t, create(db.Session(&gorm.Session{SkipDefaultTransaction: true}), 4), regentgorm.ErrNoTransaction)
		require.ErrorContains(t, create(db.Session(&gorm.Session{DryRun: true}), 5), "DryRun")
		var ids []int
		for _, m := range regenttest.Pushed[int](t, server.Client, "orders") {
			ids = append(ids, m.Value)
		}
		require.Equal(t, []int{1, 3}, ids)
	})
}
