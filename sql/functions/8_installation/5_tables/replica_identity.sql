-- This comes last, because it locks tables until the commit. It waits for none, and leaves a busy one to maintenance.
DO $$
BEGIN
    PERFORM queen._forbid_concurrent_repack(p_max_tables => 1000, p_wait => '1ms');
END $$;
