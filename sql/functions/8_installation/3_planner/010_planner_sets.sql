/*
 * Lists the named sets of planner settings, and the functions to which apply.sql gives them. A function can have
 * several sets. Its settings also apply to the functions that it calls, and prevent it from being inlined.
 *
 * A function has a SET clause of its own for a setting that no set provides. It also has one for a parameter that its
 * body changes with set_config, because that clause restores the caller's value.
 */
CREATE OR REPLACE FUNCTION queen._planner_sets() RETURNS TABLE (name text, settings text[], functions text[])
LANGUAGE sql IMMUTABLE AS $$
    SELECT s.name, s.settings::text[], s.functions
    FROM (VALUES
        -- For pops, acks and other frequent calls that read few rows by their keys. It combines generic_plans,
        -- indexes, no_bitmaps and no_jit: a session plans each statement once, and that plan still suits a table
        -- that has grown since.
        ('frequent_calls',
            '{plan_cache_mode=force_generic_plan, enable_seqscan=off, enable_bitmapscan=off, jit=off}', ARRAY[
            '_alert_watchers', '_arrivals_since', '_follow_ended_timer', '_follow_fired', '_follow_redrives', '_forget_emitted',
            '_forget_endings', '_forget_job_ids', '_forget_journals', '_holder_state', '_move_all_arrivals', '_push_and_ack', '_request_cancel_hooks',
            '_retract_earlier_runs', '_retract_emitted', '_run_bulk_action', '_select_jobs', '_states', '_unfinished_emitters',
            'ack_lease_v1', 'ack_offset_v1', 'ack_v1', 'adopt_task_v1', 'begin_step_v1', 'cancel_job_v2',
            'cancel_timer_v1', 'check_unencrypted_v1', 'count_task_jobs_v1', 'dead_letter_message_v1', 'delete_consumer_group_v1',
            'delete_schedule_v1', 'describe_job_v1', 'detach_task_v1', 'emit_v1', 'enqueue_many_v1', 'enqueue_many_v2', 'explain_job_v1',
            'finish_step_v1', 'finish_step_v2', 'fire_schedule_v1', 'get_job_v2', 'get_journal_v1', 'get_latest_v1', 'get_schedule_v1',
            'get_timer_backlog_v1', 'get_timer_v1', 'hold_jobs_v1', 'list_children_v1', 'list_jobs_v1', 'list_newest_jobs_v1',
            'list_task_errors_v1', 'locate_jobs_v1', 'locate_jobs_v2', 'log_ack_upto_v1', 'log_ack_v2', 'log_apply_timers_v1',
            'log_await_entry_v1', 'log_call_journals_v1', 'log_check_controls_v2', 'log_check_jobs_step_v1', 'log_check_partitions_v1',
            'log_claim_receipt_v1', 'log_claim_v1', 'log_compact_step_v1', 'log_complete_v1', 'log_complete_with_outputs_v1',
            'log_count_matching_jobs_v1', 'log_emit_v1', 'log_end_mailbox_v1', 'log_enqueue_v2', 'log_expire_stream_state_step_v1', 'log_export_v1',
            'log_extend_lease_v1', 'log_extend_leases_v1', 'log_feed_step_v1', 'log_fetch_v2', 'log_fetch_v3', 'log_find_jobs_v1',
            'log_find_push_v1', 'log_fire_timers_step_v1', 'log_follow_jobs_v1', 'log_get_group_deletion_v1', 'log_index_times_step_v1',
            'log_is_shared_queue_v1', 'log_kafka_end_transaction_v1', 'log_list_changes_v2', 'log_list_child_outputs_v1',
            'log_list_job_rules_v1', 'log_list_pending_v2', 'log_list_task_status_v1', 'log_list_topic_offsets_v1',
            'log_move_arrivals_step_v1', 'log_next_job_page_v1', 'log_open_journal_v1', 'log_partitions_changed_v1', 'log_pop_discovery_v2', 'log_pop_v2',
            'log_preview_cancellation_v1', 'log_produce_v1', 'log_purge_hashes_step_v1', 'log_query_jobs_v1',
            'log_read_job_page_v1', 'log_record_receipt_v1', 'log_record_result_v1', 'log_reopen_entry_v1',
            'log_repair_searches_step_v1', 'log_seconds_until_ready_v1', 'log_set_schedule_v1', 'log_settle_heads_step_v1',
            'log_sink_plan_v1', 'log_sink_read_v2', 'log_slice_task_v1', 'log_spawn_jobs_v1', 'log_store_child_output_v1',
            'log_stream_cycle_v1', 'log_subscribe_v1', 'log_sweep_many_step_v1', 'log_sweep_step_v1', 'log_withhold_jobs_v1',
            'pause_schedule_v1', 'pop_discovery_v2', 'pop_v1', 'pop_v2', 'read_emitted_v1', 'record_result_v1', 'redrive_job_v1', 'refuse_job_v1',
            'retry_job_v1', 'schedule_v2', 'search_jobs_v1', 'seek_consumer_group_v1', 'send_to_job_v1', 'set_output_v1', 'set_progress_v1',
            'signal_job_v1']),

        -- Reuses plans, where planning would cost more than execution, as in a function that is called for each
        -- partition.
        ('generic_plans', '{plan_cache_mode=force_generic_plan}', ARRAY[
            '_affected_jobs', '_changed_ranges', '_count_endings', '_count_open', '_count_open_backlog', '_count_range',
            '_count_retrying', '_count_task', '_count_written', '_estimate_retrying', '_first_open',
            '_fold_attempts', '_has_open_lease', '_hash_row_versions', '_kv_execute', '_lag_limit', '_leased_cursors',
            '_limited_until', '_matching_offsets', '_message_states', '_open_cursor', '_push', '_queue_totals', '_ranked_ranges',
            '_ready_priorities', '_refresh_range', '_sample_partitions', '_scan_consumed', '_scan_sizes', '_stalled_since',
            '_stored_groups', '_task_activity', '_task_health', '_too_large_to_count', '_too_large_to_scan',
            '_unfinished_partitions', 'continue_group_reset_v1', 'count_jobs_v1', 'enqueue_v2', 'get_retention_preview_v1',
            'get_stream_state_v1', 'list_limited_partitions_v1', 'list_stream_partitions_v1', 'log_advance_compaction_step_v1',
            'log_cleanup_partitions_step_v1', 'log_find_encrypted_v1', 'log_find_pushes_v2', 'log_get_key_hashing_v1',
            'log_get_stream_state_v1', 'log_list_canceled_v1', 'log_push_v1', 'log_reclaim_step_v1', 'log_replay_spool_v1',
            'log_restore_v1', 'log_search_messages_v1', 'log_touch_groups_v1', 'log_transaction_v2', 'pop_discovery_v1',
            'push_many_v1', 'push_many_v2', 'push_v1', 'push_v2', 'put_stream_state_v1', 'read_v1', 'redrive_dead_letters_step_v1', 'replay_dead_letter_v1',
            'retry_message_v1', 'schedule_v1', 'verify_partitions_v1']),

        -- Plans each call for its arguments, so that absent filters are removed and a prefix or position becomes an
        -- index range.
        ('custom_plans', '{plan_cache_mode=force_custom_plan}', ARRAY[
            '_busy_cursors', '_count_groups', '_dead_letter_page', '_failing_cursors', '_repair_message_times',
            '_state_with_prefix', '_task_states', 'count_timers_v1', 'get_message_series_v1', 'list_group_stats_v1',
            'list_messages_v1', 'list_partitions_v1', 'list_queue_stats_v1', 'list_schedules_v1', 'list_timers_v1',
            'log_purge_dead_letters_step_v1', 'log_refresh_retained_bytes_v1',
            'log_retention_due_v1', 'log_sink_due_v1', 'log_walk_watermarks_step_v1',
            'summarize_dead_letters_v1']),

        -- Avoids sequential scans, which look cheap while a table is small. Statistics from a time with one queue
        -- would also make the planner scan all partitions for each queue.
        ('indexes', '{enable_seqscan=off}', ARRAY[
            '_changed_logs', '_check_locked_cursor', '_configure_order', '_count_canceled', '_count_caught', '_count_held_partitions', '_count_open',
            '_count_open_backlog', '_count_range', '_count_retrying', '_count_unarchived', '_count_written', '_dead_letter_page', '_doctor_spread',
            '_estimate_retrying', '_first_open', '_forget_canceled_timers', '_forget_held_partitions', '_forget_jobs', '_forget_references',
            '_forget_unique_keys', '_has_open_lease', '_has_ranges', '_hash_row_versions', '_holds_document', '_is_canceled', '_is_wide',
            '_kv_execute', '_lag_limit', '_lift_holds', '_limited_until', '_matching_offsets', '_matching_partitions', '_measure_kv_usage',
            '_message_states', '_newest_partitions', '_open_cursor', '_partition_counts', '_partition_held_until', '_push', '_queue_totals',
            '_queues_with_new_dead_letters', '_ranges', '_ranked_ranges', '_refresh_range', '_sample_partitions',
            '_searched_partitions', '_stalled_since', '_store_partition_controls', '_try_cancellation', '_unfinished_partitions', '_watermark_since',
            'continue_group_reset_v1', 'count_jobs_v1', 'enqueue_v2', 'get_message_v1', 'get_partition_liveness_v1',
            'get_retention_preview_v1', 'get_stream_state_v1', 'kv_delete_v1', 'kv_get_v1', 'kv_incr_v1', 'kv_put_if_v1',
            'list_dead_letters_v1', 'list_limited_partitions_v1', 'list_retention_status_v1', 'list_stream_partitions_v1', 'list_stream_queries_v1',
            'list_stream_state_v1', 'list_task_health_v1', 'list_task_metrics_v1', 'list_task_stats_v1', 'list_timer_queues_v1',
            'log_advance_compaction_step_v1', 'log_cleanup_partitions_step_v1', 'log_compact_due_v1', 'log_expire_kv_step_v1',
            'log_find_encrypted_v1', 'log_find_pushes_v2', 'log_get_key_hashing_v1', 'log_get_stream_state_v1',
            'log_kafka_consumer_heartbeat_v1', 'log_kafka_describe_consumers_v1', 'log_list_canceled_v1', 'log_list_feeds_v1',
            'log_purge_dead_letters_step_v1', 'log_purge_metrics_step_v1', 'log_purge_traces_step_v1', 'log_push_v1',
            'log_reclaim_step_v1', 'log_refresh_kv_usage_step_v1', 'log_replay_spool_v1', 'log_report_worker_v1',
            'log_request_announcements_v1', 'log_restore_v1', 'log_retention_due_v1', 'log_search_messages_v1',
            'log_seconds_until_timer_v1', 'log_touch_groups_v1', 'log_walk_watermarks_step_v1', 'push_many_v1', 'push_many_v2',
            'push_v1', 'push_v2', 'put_stream_state_v1', 'read_v2', 'redrive_dead_letters_step_v1', 'replay_dead_letter_v1',
            'retry_message_v1', 'search_dead_letters_v1', 'summarize_dead_letters_v1', 'verify_partitions_v1']),

        -- A bitmap scan would read a whole range or queue before a limit applies.
        ('no_bitmaps', '{enable_bitmapscan=off}', ARRAY[
            '_affected_jobs', '_continue_reset', '_count_endings', '_count_task', '_count_written', '_fold_attempts', '_is_wide',
            '_matching_partitions', '_newest_partitions', '_sample_partitions', '_scan_consumed',
            '_searched_partitions', '_store_jobs', '_task_health', '_watermark_since', 'list_timer_queues_v1', 'log_find_pushes_v2',
            'log_reclaim_step_v1', 'log_request_announcements_v1', 'log_seconds_until_timer_v1', 'read_v2']),

        -- Reads rows in the order of an index, because a sort reads all of them before it returns the first. In
        -- _count_whole_queues, the estimated cost of rarely executed lookups would make the planner sort all
        -- partitions.
        ('index_order', '{enable_sort=off}', ARRAY[
            '_arrivals_since', '_changed_logs', '_changed_ranges', '_count_range', '_count_whole_queues', '_count_written', '_dead_letter_page',
            '_dead_letter_scope', '_expand_letters', '_expand_messages', '_expand_timers', '_find_hashed', '_find_stored',
            '_first_open', '_has_functions', '_is_wide', '_kv_scan', '_matching_partitions', '_measure_kv_usage', '_message_marks',
            '_move_all_arrivals', '_needs_steps', '_newest_partitions', '_next_check_at', '_partitions_before', '_push', '_push_job',
            '_queues_with_new_dead_letters', '_scan_consumed', '_search_partitions', '_searched_partitions', '_seek_partitions',
            '_select_jobs', '_store_batches', '_watermark_since', 'ack_lease_v1', 'ack_offset_v1', 'ack_v1', 'begin_step_v1',
            'enqueue_v2', 'finish_step_v1', 'finish_step_v2',
            'get_journal_v1', 'get_kv_backlog_v1', 'get_timer_backlog_v1', 'list_children_v1',
            'list_schedules_v1', 'list_stream_partitions_v1', 'list_stream_state_v1', 'list_timer_queues_v1', 'list_timers_v1',
            'log_ack_upto_v1', 'log_call_journals_v1', 'log_check_partitions_v1', 'log_claim_v1', 'log_complete_v1', 'log_expire_kv_step_v1',
            'log_expire_stream_state_step_v1', 'log_extend_leases_v1', 'log_feed_step_v1', 'log_fire_timers_step_v1',
            'log_list_pending_v2', 'log_list_topic_offsets_v1', 'log_move_arrivals_step_v1', 'log_pop_discovery_v2', 'log_pop_v2',
            'log_purge_dead_letters_step_v1', 'log_push_v1', 'log_record_result_v1', 'log_repair_searches_step_v1',
            'log_restore_v1', 'log_search_messages_v1', 'log_seconds_until_ready_v1', 'log_seconds_until_timer_v1',
            'log_sink_due_v1', 'log_sink_read_v2', 'log_subscribe_v1', 'pop_discovery_v2', 'pop_v1', 'pop_v2', 'push_many_v1',
            'push_many_v2', 'push_v1', 'push_v2', 'record_result_v1', 'verify_partitions_v1']),

        -- With missing or stale statistics, a nested loop join would be quadratic in the number of queues. For
        -- example, statistics from a time with one queue would make the planner scan all partitions for each queue.
        ('many_queues', '{enable_nestloop=off}', ARRAY[
            '_add_reported_pushes', '_count_range', '_count_whole_queues', '_doctor_dead_letters',
            '_doctor_group_states', '_doctor_groups', '_other_groups_lags', '_task_states', 'get_status_v1', 'get_workload_v1',
            'list_consumer_groups_v1', 'list_group_stats_v1', 'list_group_status_v1', 'list_lag_v1',
            'list_namespaces_v1', 'list_partition_pins_v1', 'list_queue_metrics_v1', 'list_queue_stats_v1',
            'list_queue_status_v1', 'list_queues_v1', 'list_retained_bytes_v1', 'list_retention_status_v1',
            'list_stored_queues_v1', 'list_tasks_v1', 'log_queue_stats_all_v1', 'log_refresh_all_stats_v1',
            'log_refresh_retained_bytes_v1', 'log_sink_due_v1', 'message_mode_v1']),

        -- For helpers that look up the rows of each queue or partition by index, even if their caller has
        -- many_queues. Statistics from a time with one queue would make the planner scan all rows for each queue.
        ('nested_lookups', '{enable_nestloop=on, enable_seqscan=off}', ARRAY[
            '_affected_jobs', '_changed_ranges', '_count_endings', '_count_task', '_doctor_retention', '_fold_attempts', '_group_holds',
            '_leased_cursors', '_measure_ranges',
            '_status_leases', '_stored_groups', '_task_activity', '_task_health', '_too_large_to_count', '_too_large_to_scan']),

        -- Compiling a statement can take far longer than running it. A public function that disables a type of plan
        -- must also disable JIT, because using that type anyway makes the plan look costly enough to compile.
        ('no_jit', '{jit=off}', ARRAY[
            '_configure_order', '_dead_letter_page', '_find_stored', '_hash_row_versions', '_measure_kv_usage', '_message_states', '_push', '_scan_consumed',
            '_searched_partitions', '_start_wide_search', '_watermark_since',
            'continue_group_reset_v1', 'count_jobs_v1', 'count_timers_v1', 'delete_dead_letter_v1',
            'delete_dead_letters_step_v1', 'doctor_v1', 'enqueue_v2', 'get_consumer_group_v1', 'get_dead_letter_signatures_v1',
            'get_kv_backlog_v1', 'get_message_series_v1', 'get_message_state_v1', 'get_message_v1',
            'get_overview_v1', 'get_partition_liveness_v1', 'get_postgres_stats_v1', 'get_queue_deletion_preview_v1', 'get_queue_lag_v1',
            'get_queue_ops_v1', 'get_queue_options_v1', 'get_queue_parked_replicas_v1', 'get_queue_status_v1',
            'get_queue_v1', 'get_retention_preview_v1', 'get_retention_series_v1', 'get_schedule_backlog_v1',
            'get_stats_history_v1', 'get_status_v1', 'get_stream_state_v1',
            'get_system_metrics_v1',
            'get_task_history_v1', 'get_worker_metrics_v1', 'get_workload_v1', 'kv_delete_v1', 'kv_get_v1',
            'kv_incr_v1', 'kv_put_if_v1', 'list_consumer_groups_v1', 'list_dead_letters_v1', 'list_group_activity_v1', 'list_group_pins_v1',
            'list_group_stats_v1', 'list_group_status_v1', 'list_lag_v1', 'list_lagging_partitions_v1',
            'list_limited_partitions_v1', 'list_messages_v1', 'list_namespaces_v1', 'list_partition_pins_v1',
            'list_partition_status_v1', 'list_partitions_v1', 'list_queue_metrics_v1', 'list_queue_stats_v1',
            'list_queue_status_v1', 'list_queues_v1', 'list_restrictions_v1', 'list_retained_bytes_v1',
            'list_retention_status_v1', 'list_schedules_v1', 'list_sink_status_v1', 'list_stored_queues_v1',
            'list_stream_partitions_v1', 'list_stream_queries_v1', 'list_stream_state_v1', 'list_task_health_v1', 'list_task_metrics_v1',
            'list_task_stats_v1', 'list_tasks_v1', 'list_timer_queues_v1', 'list_timers_v1', 'list_trace_names_v1',
            'list_traces_by_name_v1', 'list_verify_ranges_v1', 'log_advance_compaction_step_v1',
            'log_cleanup_partitions_step_v1', 'log_compact_due_v1', 'log_configure_topic_v1',
            'log_delete_records_v1', 'log_describe_topic_v1', 'log_expire_kv_step_v1', 'log_find_encrypted_v1', 'log_find_pushes_v2',
            'log_flush_metrics_v1', 'log_fold_partition_events_step_v1', 'log_forget_groups_step_v1',
            'log_get_key_hashing_v1', 'log_get_stream_state_v1',
            'log_kafka_add_to_transaction_v1', 'log_kafka_await_join_v1', 'log_kafka_commit_offsets_v1',
            'log_kafka_consumer_heartbeat_v1', 'log_kafka_delete_group_v1', 'log_kafka_delete_offsets_v1',
            'log_kafka_describe_consumers_v1', 'log_kafka_describe_group_v1', 'log_kafka_describe_producers_v1',
            'log_kafka_describe_transactions_v1', 'log_kafka_fetch_offsets_v1', 'log_kafka_heartbeat_v1',
            'log_kafka_init_producer_v1', 'log_kafka_is_committed_v1', 'log_kafka_join_group_v1',
            'log_kafka_leave_group_v1', 'log_kafka_list_groups_v1', 'log_kafka_list_transactions_v1',
            'log_kafka_record_silence_v1', 'log_kafka_sync_group_v1', 'log_list_canceled_v1', 'log_list_feeds_v1',
            'log_list_topic_sizes_v1', 'log_list_topics_v1', 'log_purge_dead_letters_step_v1',
            'log_purge_metrics_step_v1', 'log_purge_traces_step_v1', 'log_push_v1', 'log_queue_depth_v1',
            'log_queue_stats_all_v1', 'log_reclaim_step_v1', 'log_refresh_all_stats_v1',
            'log_refresh_kv_usage_step_v1', 'log_refresh_retained_bytes_v1', 'log_replay_spool_v1',
            'log_report_worker_v1', 'log_request_announcements_v1', 'log_restore_v1', 'log_retention_cutoffs_v1',
            'log_retention_due_v1', 'log_search_messages_v1', 'log_seconds_until_timer_v1', 'log_sink_due_v1', 'log_touch_groups_v1',
            'log_walk_watermarks_step_v1', 'message_mode_v1', 'push_many_v1', 'push_many_v2', 'push_v1', 'push_v2',
            'put_stream_state_v1', 'read_v2', 'redrive_dead_letters_step_v1', 'repair_clock_v1', 'repair_sequences_v1', 'replay_dead_letter_v1',
            'retry_message_v1', 'search_dead_letters_v1', 'set_group_controls_v1',
            'summarize_dead_letters_v1', 'verify_orphans_v1', 'verify_partitions_v1', 'verify_v1'])
    ) s (name, settings, functions)
$$;
