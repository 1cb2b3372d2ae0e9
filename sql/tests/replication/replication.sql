-- Every form of synchronous_standby_names gives the number of standbys that a commit waits for.
DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT * FROM (VALUES ('', 0), ('*', 1), ('a, b', 1), ('3', 1), ('"2 (a)"', 1), ('2 (a, b)', 2),
        ('FIRST 2(a,b,c)', 2), (' any  12 (*)', 12)) v (names, required)
    LOOP
        ASSERT queen._required_standbys(r.names) = r.required, r.names;
    END LOOP;
END $$;
