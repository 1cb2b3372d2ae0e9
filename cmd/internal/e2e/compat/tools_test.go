package compat

import (
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// A migrationTool has a recipe in the manual, under a heading with its name. The commands are shell scripts.
type migrationTool struct {
	name string
	// project is the npm project that has the tool, if any.
	project string
	// create makes an application without migrations.
	create string
	// edit puts $CODE, the recipe's Python block, into the new migration.
	edit string
	// follow adds a later migration that creates the table my_orders.
	follow  string
	migrate string
	// sync drops whatever the application's schema does not have.
	sync string
}

var migrationTools = []migrationTool{{
	name: "Alembic",
	create: `alembic init alembic
		sed -i.bak 's|^config = .*|&; import os; config.set_main_option("sqlalchemy.url", os.environ["ALEMBIC_URL"])|' alembic/env.py`,
	edit: `echo "$CODE" >> alembic/versions/regent10_schema.py`,
	follow: `alembic revision --rev-id orders -m table
		echo 'def upgrade(): op.create_table("my_orders")' >> alembic/versions/orders_table.py`,
	migrate: `alembic upgrade head`,
}, {
	name: "Django",
	create: `django-admin startproject project . && python manage.py startapp shop
		echo 'import os; INSTALLED_APPS = ["shop"]; ROOT_URLCONF = "shop.views"
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}}' >> project/settings.py
		echo 'urlpatterns = []' > shop/views.py`,
	edit: `printf '    %s\nfrom pathlib import Path\n' "$CODE" > edit
		{ tail -n 1 edit; cat shop/migrations/0001_regent10.py; head -n 1 edit; } > edited && mv edited shop/migrations/0001_regent10.py`,
	follow: `echo 'class Order(models.Model): Meta = type("Meta", (), {"db_table": "my_orders"})' >> shop/models.py
		python manage.py makemigrations shop`,
	migrate: `python manage.py migrate`,
}, drizzle("api/sdk/ts/integration"), drizzle("api/sdk/ts/integration/drizzle1")}

// drizzle returns the version of that tool which an npm project has.
func drizzle(project string) migrationTool {
	return migrationTool{
		name: "Drizzle", project: project,
		create: `echo '{}' > package.json && touch schema.ts
			echo "export default {dialect: 'postgresql', schema: 'schema.ts', dbCredentials: {url: 'postgres://'}, $SETTING}" > drizzle.config.ts`,
		follow: `echo 'import {integer, pgTable} from "drizzle-orm/pg-core"; export const t = pgTable("my_orders", {id: integer()})' > schema.ts
			npx drizzle-kit generate`,
		migrate: `npx drizzle-kit migrate`,
		sync:    `npx drizzle-kit push --force`,
	}
}

// "make test-deploy" runs this test, because the tools are slow to install.
func TestMigrationTools(t *testing.T) {
	dbtest.Long(t)
	t.Parallel()
	for _, tool := range migrationTools {
		t.Run(tool.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			if tool.project != "" {
				_, err := runTool("install/node", current.path(tool.project))
				require.NoError(t, err)
				require.NoError(t, os.Symlink(current.path(tool.project+"/node_modules"), filepath.Join(dir, "node_modules")))
			}
			fresh, old := newApplication(t, dir), newApplication(t, dir)
			fresh.shell(tool.create, "SETTING="+recipe(t, tool.name, "ts"))
			fresh.shell(recipe(t, tool.name, "sh"))
			fresh.shell(tool.edit, "CODE="+recipe(t, tool.name, "python"))
			fresh.shell(tool.follow)
			fresh.shell(tool.migrate)
			fresh.shell(tool.sync)
			fresh.requireCurrent()

			old.shell(latest.binary() + " migrate up")
			old.runFixtures(latest, "before.sql")
			old.exec(`SELECT queen.push_v1('by-the-old-release', '"kept"')`)
			before := old.snapshot(latest)
			old.shell(fmt.Sprintf(`regent migrate print --from %d > "$(find . -path '*regent10*.sql')"`, latest.release))
			old.shell(tool.migrate)
			require.Equal(t, before, old.snapshot(latest))
			old.requireCurrent()
			require.Equal(t, []string{`"kept"`}, old.query(`SELECT payload::text FROM queen.pop_v1('by-the-old-release')`))
		})
	}
}

// recipe returns the block of a language under a heading of the manual, or nothing if there is none.
func recipe(t *testing.T, heading, language string) string {
	_, section, found := strings.Cut(readFile(t, current.path("docs/operate/schema.md")), "### "+heading+"\n")
	require.True(t, found)
	section, _, _ = strings.Cut(section, "\n##")
	if block := regexp.MustCompile("(?s)```" + language + "\n(.*?)\n```").FindStringSubmatch(section); block != nil {
		return block[1]
	}
	return ""
}

// application is a project directory and a database, which it uses as a role that is no superuser.
type application struct {
	*installation
	project string
	env     []string
}

func newApplication(t *testing.T, project string) application {
	in := newInstallation(t, dbtest.NewEmpty(t).DSN)
	c := in.conn.Config()
	role := c.Database + "_app"
	in.exec(fmt.Sprintf(`CREATE ROLE %[1]s LOGIN PASSWORD 'secret'; GRANT CREATE ON DATABASE %[2]s TO %[1]s;
		GRANT CREATE ON SCHEMA public TO %[1]s`, role, c.Database))
	path := strings.Join([]string{current.path("bin"), current.path(".cache/python/bin"), os.Getenv("PATH")}, string(filepath.ListSeparator))
	return application{in, project, []string{
		"PATH=" + path, "npm_config_offline=true",
		"PGHOST=" + c.Host, fmt.Sprint("PGPORT=", c.Port), "PGDATABASE=" + c.Database, "PGUSER=" + role, "PGPASSWORD=secret",
		"DATABASE_URL=postgres:///" + url.PathEscape(c.Database), "ALEMBIC_URL=postgresql+psycopg://",
	}}
}

func (a application) shell(script string, variables ...string) {
	a.t.Helper()
	cmd := exec.CommandContext(a.t.Context(), "sh", "-ec", script)
	cmd.Dir, cmd.Env = a.project, append(append(os.Environ(), a.env...), variables...)
	output(a.t, cmd)
}

// requireCurrent checks Regent's schema, and that the application's next table is in its own.
func (a application) requireCurrent() {
	a.t.Helper()
	require.Contains(a.t, a.run(current, "", "migrate", "status"), `"state": "current"`)
	require.Equal(a.t, []string{"public"}, a.query(`SELECT schemaname::text FROM pg_tables WHERE tablename = 'my_orders'`))
	a.shell("regent verify")
}
