-- What the jobs of one call of _store_jobs have. Starting a statement costs more than its work for one job, so each phase is
-- skipped unless a job needs it.
CREATE OR REPLACE VIEW queen._job_traits AS
SELECT
    NULL::integer AS jobs,
    NULL::integer AS delayed,        -- how many of them become timers because they have a time
    NULL::boolean AS has_ids,
    NULL::boolean AS has_own_ids,    -- ids that the application has chosen
    NULL::boolean AS has_unique_keys,
    NULL::boolean AS has_timer_keys, -- such a job may replace a scheduled one
    NULL::boolean AS has_key_roles,  -- such a job becomes a timer because of its unique key; see 3_jobs/jobs/held_keys.sql
    NULL::boolean AS may_defer       -- a job may become a timer if its partition is busy; see 3_jobs/jobs/busy_keys.sql
WHERE false;
