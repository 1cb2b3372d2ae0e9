-- Lists the routines that each role may call, for the grants below and for the doctor. queen_reader reads;
-- queen_writer pushes, pops and acks; queen_admin also configures and deletes; queen_server does everything for any
-- tenant. Roles that do not exist are skipped. No other role is granted anything, and no role needs privileges on the
-- message tables. Each role has one list, in alphabetical order.
CREATE OR REPLACE FUNCTION queen._granted_routines() RETURNS TABLE (grantee text, routine regprocedure)
LANGUAGE sql STABLE AS $$
        SELECT w.grantee, p.oid::regprocedure AS routine
        FROM (VALUES
            ('queen_reader', ARRAY[
                'count_jobs_v1', 'count_task_jobs_v1', 'count_timers_v1', 'cron_times_v1', 'describe_job_v1', 'explain_job_v1',
                'find_job_v1', 'get_consumer_group_v1', 'get_dead_letter_headers_v1', 'get_dead_letter_key_v1',
                'get_dead_letter_signatures_v1', 'get_dead_letter_stack_v1', 'get_dead_letter_v1', 'get_group_controls_v1',
                'get_job_v1', 'get_job_v2', 'get_journal_v1', 'get_kv_page_v1', 'get_latest_v1', 'get_message_headers_v1',
                'get_message_series_v1', 'get_message_state_v1', 'get_message_v1', 'get_overview_v1', 'get_partition_liveness_v1',
                'get_queue_deletion_preview_v1', 'get_queue_lag_v1', 'get_queue_ops_v1', 'get_queue_options_v1',
                'get_queue_parked_replicas_v1', 'get_queue_status_v1', 'get_queue_v1', 'get_replication_v1',
                'get_retention_preview_v1', 'get_retention_series_v1', 'get_schedule_v1', 'get_stats_history_v1', 'get_status_v1',
                'get_stream_state_v1', 'get_task_history_v1', 'get_tenant_v1', 'get_timeline_v1', 'get_timer_headers_v1',
                'get_timer_v1', 'get_workload_v1', 'kv_get_v1', 'kv_list_v1', 'list_children_v1', 'list_consumer_groups_v1',
                'list_dead_letters_v1', 'list_definitions_v1', 'list_group_pins_v1', 'list_group_stats_v1', 'list_jobs_v1',
                'list_kv_namespaces_v1', 'list_kv_quotas_v1', 'list_lagging_partitions_v1', 'list_limited_partitions_v1',
                'list_messages_v1', 'list_namespaces_v1', 'list_newest_jobs_v1', 'list_partition_pins_v1', 'list_partitions_v1',
                'list_queue_stats_v1', 'list_queues_v1', 'list_schedules_v1', 'list_sinks_v1', 'list_stored_queues_v1',
                'list_stream_partitions_v1', 'list_stream_queries_v1', 'list_stream_state_v1', 'list_task_errors_v1',
                'list_task_stats_v1', 'list_tasks_v1', 'list_timer_queues_v1', 'list_timers_v1', 'list_trace_names_v1',
                'list_traces_by_name_v1', 'list_traces_v1', 'list_workers_v1', 'locate_jobs_v1', 'locate_jobs_v2',
                'log_count_matching_jobs_v1', 'log_export_v1', 'log_find_jobs_v1', 'log_follow_jobs_v1', 'log_query_jobs_v1', 'log_queue_depth_v1',
                'log_queue_stats_all_v1', 'message_mode_v1', 'partitions_changed_v1', 'read_emitted_v1', 'read_v1', 'read_v2', 'reference_v1',
                'search_dead_letters_v1', 'search_jobs_v1', 'search_messages_v1', 'summarize_dead_letters_v1']),
            ('queen_writer', ARRAY[
                'ack_lease_v1', 'ack_offset_v1', 'ack_v1', 'begin_step_v1', 'cancel_job_v1', 'cancel_job_v2',
                'cancel_jobs_step_v1',
                'cancel_jobs_v1', 'cancel_timer_v1', 'check_unencrypted_v1', 'continue_group_reset_v1', 'count_timers_v1',
                'cron_times_v1', 'delete_schedule_v1', 'describe_job_v1', 'emit_v1', 'enqueue_many_v1', 'enqueue_many_v2', 'enqueue_v1',
                'enqueue_v2', 'ensure_job_queue_v1', 'explain_job_v1', 'find_job_v1', 'finish_step_v1', 'finish_step_v2',
                'fire_schedule_v1', 'get_group_controls_v1', 'get_job_v1', 'get_job_v2', 'get_journal_v1', 'get_kv_page_v1', 'get_latest_v1',
                'get_message_headers_v1', 'get_queue_v1', 'get_schedule_v1', 'get_stream_state_v1', 'get_tenant_v1',
                'get_timeline_v1', 'get_timer_headers_v1', 'get_timer_v1', 'hold_jobs_v1', 'kv_apply_v1', 'kv_delete_v1', 'kv_get_v1', 'kv_incr_v1',
                'kv_list_v1', 'kv_put_if_v1', 'kv_put_v1', 'list_children_v1', 'list_kv_namespaces_v1', 'list_schedules_v1',
                'list_stream_partitions_v1', 'list_stream_state_v1', 'list_timer_queues_v1', 'list_timers_v1', 'log_change_jobs_v1',
                'log_count_matching_jobs_v1', 'log_find_jobs_v1', 'log_follow_jobs_v1', 'log_list_canceled_v1', 'log_query_jobs_v1', 'log_queue_depth_v1',
                'nack_v1', 'partitions_changed_v1', 'pause_schedule_v1', 'pop_discovery_v1', 'pop_discovery_v2', 'pop_v1', 'pop_v2',
                'push_jsonb_v1', 'push_jsonb_v2', 'push_many_jsonb_v1', 'push_many_jsonb_v2', 'push_many_v1', 'push_many_v2',
                'push_v1', 'push_v2', 'put_stream_state_v1', 'read_emitted_v1', 'read_v1', 'read_v2', 'record_result_v1', 'record_trace_v1',
                'reference_v1', 'refuse_job_v1', 'register_stream_query_v1', 'rerun_jobs_step_v1', 'rerun_jobs_v1', 'retry_job_v1',
                'retry_jobs_step_v1', 'retry_jobs_v1', 'schedule_v1', 'schedule_v2', 'seek_consumer_group_v1', 'send_to_job_v1', 'set_output_v1',
                'set_progress_v1', 'set_schedule_v1', 'set_stream_expiry_v1', 'signal_job_v1', 'update_subscription_v1']),
            ('queen_admin', ARRAY[
                'ack_lease_v1', 'ack_offset_v1', 'ack_v1', 'adopt_task_v1', 'begin_step_v1', 'cancel_job_v1', 'cancel_job_v2',
                'cancel_jobs_step_v1',
                'cancel_jobs_v1', 'cancel_timer_v1', 'check_unencrypted_v1', 'configure_queue_v1', 'continue_group_reset_v1',
                'count_jobs_v1', 'count_task_jobs_v1', 'count_timers_v1', 'create_api_key_v1', 'cron_times_v1',
                'dead_letter_message_v1', 'define_job_queue_v1', 'delete_consumer_group_v1', 'delete_dead_letter_v1',
                'delete_dead_letters_step_v1', 'delete_dead_letters_v1', 'delete_message_v1', 'delete_queue_v1',
                'delete_schedule_v1', 'delete_sink_v1', 'delete_stream_query_v1', 'describe_job_v1', 'detach_task_v1', 'doctor_v1',
                'emit_v1', 'enqueue_many_v1', 'enqueue_many_v2', 'enqueue_v1', 'enqueue_v2', 'ensure_job_queue_v1', 'explain_job_v1',
                'find_job_v1', 'finish_step_v1', 'finish_step_v2', 'fire_schedule_v1', 'get_cluster_metrics_v1', 'get_consumer_group_v1',
                'get_dead_letter_headers_v1', 'get_dead_letter_key_v1', 'get_dead_letter_signatures_v1', 'get_dead_letter_stack_v1',
                'get_dead_letter_v1', 'get_group_controls_v1', 'get_job_v1', 'get_job_v2', 'get_journal_v1', 'get_kv_backlog_v1',
                'get_kv_page_v1', 'get_kv_switches_v1', 'get_latest_v1', 'get_maintenance_v1', 'get_message_headers_v1',
                'get_message_series_v1', 'get_message_state_v1', 'get_message_v1', 'get_overview_v1', 'get_partition_liveness_v1',
                'get_postgres_stats_v1', 'get_queue_deletion_preview_v1', 'get_queue_lag_v1', 'get_queue_ops_v1',
                'get_queue_options_v1', 'get_queue_parked_replicas_v1', 'get_queue_status_v1', 'get_queue_v1', 'get_replication_v1',
                'get_retention_preview_v1', 'get_retention_series_v1', 'get_schedule_backlog_v1', 'get_schedule_v1',
                'get_stats_history_v1', 'get_status_v1', 'get_stream_state_v1', 'get_system_metrics_v1', 'get_task_history_v1',
                'get_tenant_v1', 'get_timeline_v1', 'get_timer_backlog_v1', 'get_timer_headers_v1', 'get_timer_v1',
                'get_worker_metrics_v1', 'get_workload_v1', 'hold_jobs_v1', 'kv_apply_v1', 'kv_delete_v1', 'kv_get_v1', 'kv_incr_v1', 'kv_list_v1',
                'kv_put_if_v1', 'kv_put_v1', 'list_api_keys_v1', 'list_children_v1', 'list_consumer_groups_v1',
                'list_dead_letters_v1', 'list_definitions_v1', 'list_group_activity_v1', 'list_group_pins_v1',
                'list_group_stats_v1', 'list_jobs_v1', 'list_kv_namespaces_v1', 'list_kv_quotas_v1', 'list_lag_v1',
                'list_lagging_partitions_v1', 'list_limited_partitions_v1', 'list_messages_v1', 'list_namespaces_v1',
                'list_newest_jobs_v1', 'list_partition_pins_v1', 'list_partitions_v1', 'list_queue_metrics_v1',
                'list_queue_stats_v1', 'list_queues_v1', 'list_restrictions_v1', 'list_retained_bytes_v1', 'list_schedules_v1',
                'list_sinks_v1', 'list_stored_queues_v1', 'list_stream_partitions_v1', 'list_stream_queries_v1',
                'list_stream_state_v1', 'list_task_errors_v1', 'list_task_health_v1', 'list_task_metrics_v1', 'list_task_stats_v1',
                'list_tasks_v1', 'list_timer_queues_v1', 'list_timers_v1', 'list_trace_names_v1', 'list_traces_by_name_v1',
                'list_traces_v1', 'list_verify_ranges_v1', 'list_workers_v1', 'locate_jobs_v1', 'locate_jobs_v2',
                'log_advance_compaction_step_v1', 'log_change_jobs_v1', 'log_check_jobs_step_v1', 'log_claim_task_v1',
                'log_cleanup_partitions_step_v1', 'log_compact_due_v1', 'log_compact_step_v1', 'log_count_matching_jobs_v1',
                'log_expire_kv_step_v1', 'log_expire_stream_state_step_v1', 'log_export_v1', 'log_feed_step_v1', 'log_find_jobs_v1',
                'log_fire_timers_step_v1', 'log_fold_partition_events_step_v1', 'log_follow_jobs_v1', 'log_forget_groups_step_v1',
                'log_index_times_step_v1', 'log_list_canceled_v1', 'log_list_feeds_v1', 'log_maintain_compaction_v1',
                'log_maintain_deliveries_v1', 'log_maintain_messages_v1', 'log_maintain_retention_v1', 'log_maintain_statistics_v1',
                'log_maintain_tables_v1', 'log_maintain_watermarks_v1', 'log_mark_clock_v1', 'log_move_arrivals_step_v1',
                'log_purge_dead_letters_step_v1', 'log_purge_hashes_step_v1', 'log_purge_metrics_step_v1',
                'log_purge_traces_step_v1', 'log_query_jobs_v1', 'log_queue_depth_v1', 'log_queue_stats_all_v1',
                'log_reclaim_step_v1', 'log_refresh_all_stats_v1', 'log_refresh_kv_usage_step_v1', 'log_refresh_retained_bytes_v1',
                'log_register_task_v1', 'log_release_task_v1', 'log_renew_task_v1', 'log_repair_searches_step_v1',
                'log_restore_positions_v1', 'log_restore_v1', 'log_retention_cutoffs_v1', 'log_retention_due_v1',
                'log_settle_heads_step_v1', 'log_sweep_many_step_v1', 'log_sweep_step_v1', 'log_walk_watermarks_step_v1',
                'measure_kv_usage_v1', 'message_mode_v1', 'nack_v1', 'partitions_changed_v1', 'pause_queue_v1', 'pause_schedule_v1',
                'pop_discovery_v1', 'pop_discovery_v2', 'pop_v1', 'pop_v2', 'push_jsonb_v1', 'push_jsonb_v2', 'push_many_jsonb_v1',
                'push_many_jsonb_v2', 'push_many_v1', 'push_many_v2', 'push_v1', 'push_v2', 'put_stream_state_v1', 'read_emitted_v1', 'read_v1',
                'read_v2', 'record_result_v1', 'record_trace_v1', 'redrive_dead_letters_step_v1', 'redrive_job_v1',
                'redrive_jobs_step_v1', 'redrive_jobs_v1', 'reference_v1', 'refuse_job_v1', 'register_stream_query_v1',
                'repair_clock_v1', 'repair_sequences_v1', 'replay_dead_letter_v1', 'rerun_jobs_step_v1', 'rerun_jobs_v1',
                'resume_queue_v1', 'retire_definition_v1', 'retry_job_v1', 'retry_jobs_step_v1', 'retry_jobs_v1',
                'retry_message_v1', 'revoke_api_key_v1', 'run_maintenance_v1', 'schedule_v1', 'schedule_v2',
                'search_dead_letters_v1', 'search_jobs_v1', 'search_messages_v1', 'seek_consumer_group_v1', 'send_to_job_v1', 'set_group_controls_v1',
                'set_kv_quota_v1', 'set_kv_switches_v1', 'set_maintenance_v1', 'set_output_v1', 'set_progress_v1',
                'set_schedule_v1', 'set_stream_expiry_v1', 'signal_job_v1', 'summarize_dead_letters_v1', 'update_subscription_v1',
                'verify_partitions_v1', 'verify_v1'])
        ) w (grantee, names)
        JOIN pg_catalog.pg_proc p ON p.pronamespace = 'queen'::regnamespace AND p.proname = ANY (w.names)
        UNION ALL
        SELECT 'queen_server', p.oid::regprocedure
        FROM pg_catalog.pg_proc p
        WHERE p.pronamespace = 'queen'::regnamespace AND p.proname NOT LIKE E'\\_%'
$$;

-- Grants a role the use of a SCHEMA, ROUTINE or TABLE, unless it has that grant. A GRANT in an extension's script makes
-- all grants on the object count as the extension's, after which pg_dump would omit those of an administrator.
CREATE OR REPLACE FUNCTION queen._grant_use(p_kind text, p_object text, p_role text) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
    v_privilege text;
    v_acl aclitem[];
BEGIN
    CASE p_kind
    WHEN 'SCHEMA' THEN
        SELECT 'USAGE', nspacl INTO v_privilege, v_acl FROM pg_catalog.pg_namespace WHERE oid = p_object::regnamespace;
    WHEN 'ROUTINE' THEN
        SELECT 'EXECUTE', proacl INTO v_privilege, v_acl FROM pg_catalog.pg_proc WHERE oid = p_object::regprocedure;
    WHEN 'TABLE' THEN
        SELECT 'SELECT', relacl INTO v_privilege, v_acl FROM pg_catalog.pg_class WHERE oid = p_object::regclass;
    END CASE;
    IF NOT EXISTS (
        SELECT FROM pg_catalog.aclexplode(v_acl) a WHERE a.grantee = p_role::regrole AND a.privilege_type = v_privilege
    ) THEN
        EXECUTE format('GRANT %s ON %s %s TO %I', v_privilege, p_kind, p_object, p_role);
    END IF;
END $$;

DO $$
DECLARE
    r record;
BEGIN
    -- The loader drops the routines whose catalog rows have not moved since it listed them in regent.old_routines.
    -- A GRANT would move the row, so these obsolete routines are skipped.
    FOR r IN
        SELECT g.grantee, g.routine
        FROM queen._granted_routines() g
        JOIN pg_catalog.pg_proc p ON p.oid = g.routine
        WHERE p.ctid NOT IN (SELECT unnest(nullif(current_setting('regent.old_routines', true), '')::tid[]))
    LOOP
        IF EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = r.grantee) THEN
            PERFORM queen._grant_use('SCHEMA', 'queen', r.grantee);
            PERFORM queen._grant_use('ROUTINE', r.routine::text, r.grantee);
        END IF;
    END LOOP;
    -- A server reads these tables at startup to check the schema version.
    IF EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = 'queen_server') THEN
        PERFORM queen._grant_use('TABLE', 'queen.schema_functions', 'queen_server');
        PERFORM queen._grant_use('TABLE', 'queen.schema_migrations', 'queen_server');
    END IF;
END $$;
