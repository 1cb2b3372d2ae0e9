package integration

import (
	"github.com/stretchr/testify/require"
)

// stepTransactionScenarios show that a step in a transaction commits once, whatever its function does.
var stepTransactionScenarios = []stepScenario{
	{"a function that commits by itself does so once, and makes a dead letter", func(c *stepCase) {
		for _, rest := range []op{value(1), fail("after the commit")} {
			j := c.run(try(booking("a", op{Do: "commit"}, rest)).except(note("undo")))
			j.fails(`commit`)
			require.Equal(c, "a", j.effects())
			require.Equal(c, []int{1, 0}, mapped([]string{"(a)", "undo"}, j.count))
		}
	}},
	{"a function may change its role", func(c *stepCase) {
		c.exec(`GRANT INSERT ON effects TO pg_monitor`) // a role without any right in the schema queen
		j := c.run(transaction("a", op{Do: "setRole", Value: "pg_monitor"}, write("a"), value(1)), failTimes("after", 1))
		j.completes(`(a) a=1 after | a=1 after`)
		require.Equal(c, "a", j.effects())
	}},
	{"a serialization failure or a deadlock repeats the transaction without using an attempt", func(c *stepCase) {
		j := c.run(transaction("a", write("conflict")).withRetryLimit(0))
		j.completes(`(a) (a) (a) (a) a`)
		require.Equal(c, "conflict", j.effects())
	}},
	{"unrelated steps succeed at the level serializable", func(c *stepCase) {
		c.env.startWorkerOn(c.fixture, c.databaseURL()+"&options=-c%20default_transaction_isolation%3Dserializable", scriptTask{Name: "serializable", Steps: true})
		gate, open := c.gate("gate")
		var jobs []*scriptedJob
		for range 6 {
			jobs = append(jobs, c.newJob("serializable", booking("a", gate), booking("b")).enqueue())
		}
		jobs[0].reaches("gate")
		jobs[1].reaches("gate")
		open()
		for _, j := range jobs {
			j.ends("completed")
			require.Equal(c, "a b", j.effects())
			require.Equal(c, 1, j.runCount())
		}
	}},
}

// createConflicts makes the first three transactions fail that write the effect "conflict", when they commit.
const createConflicts = `
CREATE SEQUENCE conflicts;
CREATE FUNCTION conflict() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    state text := ('{40001,40P01,40001}'::text[])[nextval('conflicts')];
BEGIN
    IF state IS NOT NULL THEN
        RAISE 'a conflict' USING ERRCODE = state;
    END IF;
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER conflict AFTER INSERT ON effects INITIALLY DEFERRED
FOR EACH ROW WHEN (NEW.effect = 'conflict') EXECUTE FUNCTION conflict()`
