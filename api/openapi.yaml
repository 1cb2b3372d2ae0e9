components:
  examples:
    error-400:
      value:
        error: batch must be a whole number
        code: QN400
        retryable: false
        invalid: batch
    error-401:
      value:
        error: Authentication required
        code: QN401
        retryable: false
    error-403:
      value:
        error: Insufficient permissions
        code: QN403
        retryable: false
    error-404:
      value:
        error: Queue not found
        code: QN404
        retryable: false
    error-408:
      value:
        error: request body read timeout
        code: request_timeout
        retryable: false
    error-409:
      value:
        error: "the queue keeps no latest value of a key: its cleanupPolicy is delete"
        code: QN409
        retryable: false
    error-413:
      value:
        error: the request body is too large
        code: QN413
        retryable: false
    error-429:
      value:
        error: too many calls, slow down
        code: QN429
        retryable: true
    error-500:
      value:
        error: internal error
        code: internal
        retryable: false
    error-503:
      value:
        error: the database is not available
        code: QN503
        retryable: true
  schemas:
    AckBatchRequest:
      properties:
        acknowledgments:
          description: At most 250000 by default (REGENT_MAX_ITEMS).
          items:
            $ref: "#/components/schemas/AckItem"
          type: array
        consumerGroup:
          description: Group that received the messages.
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
      required:
        - acknowledgments
      type: object
    AckItem:
      properties:
        defaultRetryAfterMs:
          description: The delay to use if neither retryAfterMs nor the queue's retryBackoffMs gives one.
          format: int32
          minimum: 0
          type: integer
        error:
          description: Reason, kept with a dead letter.
          type:
            - string
            - "null"
        leaseId:
          description: As delivered. Without it the lease is not checked. An unordered queue requires it.
          type:
            - string
            - "null"
        offset:
          description: The value from the popped message. Together with leaseId, it identifies the message in place of its id. If all acknowledgments of a lease are completed and have an offset, the lease is completed up to the highest, so it is enough to send that one.
          format: int64
          minimum: 0
          type: integer
        partitionId:
          description: The value from the popped message.
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
        retryAfterMs:
          description: "With status failed or retry: milliseconds before the partition, or in an unordered queue the message, is delivered to the group again. Overrides the queue's retryBackoffMs."
          format: int32
          minimum: 0
          type: integer
        retryAfterSeconds:
          description: Replaces retryAfterMs, which ends at 24 days.
          format: int32
          minimum: 0
          type: integer
        split:
          description: "With status retry: the batch has failed as a whole. The delivery does not count toward deliveryAttempt, and the messages are delivered again with the handling singly."
          type: boolean
        stack:
          description: Stack trace of the failure. A dead letter keeps the first 16000 characters.
          type: string
        status:
          description: completed (also success, acked, ok, or none), retry, unstarted, dlq; anything else is failed.
          examples:
            - completed
          type:
            - string
            - "null"
        transactionId:
          description: The value from the popped message.
          examples:
            - order-4711
          maxLength: 65535
          type: string
        unstarted:
          description: "With status retry: the consumer has not started this message, so the delivery does not count toward deliveryAttempt. Without retryAfterMs, it and the rest of its batch also return their tokens to a rate limit. The status unstarted means the same."
          type: boolean
      type: object
    AckOutputItem:
      properties:
        defaultRetryAfterMs:
          description: The delay to use if neither retryAfterMs nor the queue's retryBackoffMs gives one.
          format: int32
          minimum: 0
          type: integer
        error:
          description: Reason, kept with a dead letter.
          type:
            - string
            - "null"
        leaseId:
          description: As delivered. Without it the lease is not checked. An unordered queue requires it.
          type:
            - string
            - "null"
        offset:
          description: The value from the popped message. Together with leaseId, it identifies the message in place of its id. If all acknowledgments of a lease are completed and have an offset, the lease is completed up to the highest, so it is enough to send that one.
          format: int64
          minimum: 0
          type: integer
        output:
          description: Any JSON value of at most 64 KiB. Every acknowledgment of its lease needs leaseId, offset and the status completed.
        outputError:
          description: Why the handler's result cannot be stored. It has the same requirements.
          type: string
        partitionId:
          description: The value from the popped message.
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
        retryAfterMs:
          description: "With status failed or retry: milliseconds before the partition, or in an unordered queue the message, is delivered to the group again. Overrides the queue's retryBackoffMs."
          format: int32
          minimum: 0
          type: integer
        retryAfterSeconds:
          description: Replaces retryAfterMs, which ends at 24 days.
          format: int32
          minimum: 0
          type: integer
        split:
          description: "With status retry: the batch has failed as a whole. The delivery does not count toward deliveryAttempt, and the messages are delivered again with the handling singly."
          type: boolean
        stack:
          description: Stack trace of the failure. A dead letter keeps the first 16000 characters.
          type: string
        status:
          description: completed (also success, acked, ok, or none), retry, unstarted, dlq; anything else is failed.
          examples:
            - completed
          type:
            - string
            - "null"
        transactionId:
          description: The value from the popped message.
          examples:
            - order-4711
          maxLength: 65535
          type: string
        unstarted:
          description: "With status retry: the consumer has not started this message, so the delivery does not count toward deliveryAttempt. Without retryAfterMs, it and the rest of its batch also return their tokens to a rate limit. The status unstarted means the same."
          type: boolean
      type: object
    AckOutputsRequest:
      properties:
        acknowledgments:
          description: At most 250000 by default (REGENT_MAX_ITEMS).
          items:
            $ref: "#/components/schemas/AckOutputItem"
          type: array
        consumerGroup:
          description: Group that received the messages.
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
      required:
        - acknowledgments
      type: object
    AckRequest:
      properties:
        consumerGroup:
          description: Group that received the message.
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
        defaultRetryAfterMs:
          description: The delay to use if neither retryAfterMs nor the queue's retryBackoffMs gives one.
          format: int32
          minimum: 0
          type: integer
        error:
          description: Reason, kept with a dead letter.
          type:
            - string
            - "null"
        leaseId:
          description: As delivered. Without it the lease is not checked. An unordered queue requires it.
          type:
            - string
            - "null"
        offset:
          description: The value from the popped message. Together with leaseId, it identifies the message in place of its id. If all acknowledgments of a lease are completed and have an offset, the lease is completed up to the highest, so it is enough to send that one.
          format: int64
          minimum: 0
          type: integer
        partitionId:
          description: The value from the popped message.
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
        retryAfterMs:
          description: "With status failed or retry: milliseconds before the partition, or in an unordered queue the message, is delivered to the group again. Overrides the queue's retryBackoffMs."
          format: int32
          minimum: 0
          type: integer
        retryAfterSeconds:
          description: Replaces retryAfterMs, which ends at 24 days.
          format: int32
          minimum: 0
          type: integer
        split:
          description: "With status retry: the batch has failed as a whole. The delivery does not count toward deliveryAttempt, and the messages are delivered again with the handling singly."
          type: boolean
        stack:
          description: Stack trace of the failure. A dead letter keeps the first 16000 characters.
          type: string
        status:
          description: completed (also success, acked, ok, or none), retry, unstarted, dlq; anything else is failed.
          examples:
            - completed
          type:
            - string
            - "null"
        transactionId:
          description: The value from the popped message.
          examples:
            - order-4711
          maxLength: 65535
          type: string
        unstarted:
          description: "With status retry: the consumer has not started this message, so the delivery does not count toward deliveryAttempt. Without retryAfterMs, it and the rest of its batch also return their tokens to a rate limit. The status unstarted means the same."
          type: boolean
      type: object
    AckResult:
      properties:
        conflated:
          description: Number of earlier messages that conflation skipped and completed.
          format: int64
          type: integer
        dlq:
          description: The message is a dead letter now.
          type: boolean
        error:
          description: null on success.
          type:
            - string
            - "null"
        index:
          format: int64
          type: integer
        leaseReleased:
          type: boolean
        noop:
          description: The message was already completed.
          type: boolean
        success:
          description: Whether the acknowledgment was applied, whatever its status.
          type: boolean
        transactionId:
          type: string
      required:
        - index
        - transactionId
        - success
        - error
        - leaseReleased
        - dlq
        - noop
      type: object
    BrowsedMessage:
      properties:
        busStatus:
          $ref: "#/components/schemas/BusStatus"
        createdAt:
          format: date-time
          type: string
        data: {}
        headers:
          additionalProperties:
            type: string
          description: Absent if the message has none. Names that start with regent- are added by Regent.
          type: object
        id:
          format: uuid
          type:
            - string
            - "null"
        isEncrypted:
          description: Whether it is stored encrypted; absent when not.
          type: boolean
        leaseExpiresAt:
          format: date-time
          type:
            - string
            - "null"
        namespace:
          type: string
        partition:
          examples:
            - customer-17
          type: string
        partitionId:
          format: uuid
          type: string
        payload:
          description: The same as data.
        payloadAvailable:
          description: "false: the stored payload cannot be read; id, transactionId and data are null."
          type: boolean
        payloadPreview:
          description: With the parameter preview, a part of a large payload, whose data is then null. Empty if it is encrypted.
          type: string
        producerSub:
          type:
            - string
            - "null"
        queue:
          examples:
            - orders
          type: string
        queuePath:
          examples:
            - orders/customer-17
          type: string
        queueStatus:
          description: Status for consumers without a group.
          enum:
            - pending
            - processing
            - completed
          type: string
        segment:
          $ref: "#/components/schemas/SegmentPlace"
        state:
          description: pending, processing, completed, canceled or dead_letter, for the requested group or as the queue's counts define them.
          examples:
            - pending
          type: string
        status:
          description: dead_letter if any group has a dead letter, otherwise the status for consumers without a group.
          enum:
            - pending
            - processing
            - completed
            - dead_letter
          type: string
        task:
          type: string
        traceId:
          type:
            - string
            - "null"
        transactionId:
          type:
            - string
            - "null"
        txnHash:
          description: Hash of the transactionId in its partition.
          examples:
            - 9f3b1e4a527d0c11
          type: string
      required:
        - id
        - transactionId
        - txnHash
        - partitionId
        - queuePath
        - queue
        - partition
        - namespace
        - task
        - status
        - queueStatus
        - busStatus
        - traceId
        - producerSub
        - payloadAvailable
        - segment
        - createdAt
        - leaseExpiresAt
        - data
        - payload
      type: object
    BufferStats:
      properties:
        dbHealthy:
          description: Whether the last database call succeeded.
          type: boolean
        failedCount:
          description: Messages that the database rejected permanently. They are kept in failedFiles.
          format: int64
          type: integer
        failedFiles:
          $ref: "#/components/schemas/FailedFiles"
        pendingCount:
          description: Messages that wait in this server's spool.
          format: int64
          type: integer
      required:
        - pendingCount
        - failedCount
        - dbHealthy
        - failedFiles
      type: object
    Buffers:
      properties:
        dbHealthy:
          description: Whether the last database call succeeded.
          type: boolean
        failed:
          description: Messages that the database rejected permanently.
          format: int64
          type: integer
        pending:
          description: Messages that wait in the spool.
          format: int64
          type: integer
        worker:
          description: Always 0.
          format: int64
          type: integer
      required:
        - pending
        - failed
        - dbHealthy
        - worker
      type: object
    BusStatus:
      properties:
        consumedBy:
          format: int32
          type: integer
        totalGroups:
          format: int32
          type: integer
      required:
        - consumedBy
        - totalGroups
      type: object
    CanceledMessage:
      properties:
        offset:
          format: int64
          type: integer
        partitionId:
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
      required:
        - partitionId
        - offset
      type: object
    CancellationsRequest:
      properties:
        consumerGroup:
          description: Group that received the messages.
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
        ranges:
          description: One range for each lease.
          items:
            $ref: "#/components/schemas/OffsetRange"
          maxItems: 10000
          type: array
      required:
        - ranges
      type: object
    CancellationsResponse:
      properties:
        canceled:
          description: At most 10000.
          items:
            $ref: "#/components/schemas/CanceledMessage"
          type: array
      required:
        - canceled
      type: object
    ChangedEntry:
      properties:
        error:
          description: The queue does not exist, or after is not valid for this queue and mode. A standby reports a queue that it has not received as REPLICA_LAG.
          enum:
            - UNKNOWN_TOPIC_OR_PARTITION
            - BAD_CURSOR
            - REPLICA_LAG
          type: string
        next:
          description: Pass as after to get the next page; null on the last page. Absent with an error.
          type:
            - string
            - "null"
        partitions:
          description: Absent with an error.
          items:
            $ref: "#/components/schemas/ChangedPartition"
          type: array
        queue:
          type: string
      required:
        - queue
      type: object
    ChangedPartition:
      properties:
        lastOffset:
          description: The newest offset, or -1 if there is none.
          format: int64
          type: integer
        lastWriteAt:
          description: Up to a second before the newest message.
          format: date-time
          type: string
        logStart:
          description: The oldest retained offset.
          format: int64
          type: integer
        name:
          type: string
      required:
        - name
        - lastOffset
        - logStart
        - lastWriteAt
      type: object
    ChangedQuery:
      properties:
        after:
          description: The opaque next value of the previous page.
          type:
            - string
            - "null"
        limit:
          default: 1000
          description: Partitions of a page; clamped to between 1 and 1000.
          examples:
            - 1000
          format: int64
          type:
            - integer
            - "null"
        queue:
          examples:
            - orders
          maxLength: 255
          minLength: 1
          type: string
        since:
          description: Partitions written at or after it, by time and name; no overlap is needed, the server adds some. Without it all partitions, by name. Finer than a microsecond is cut off.
          examples:
            - "2025-01-31T12:00:00.000000Z"
          format: date-time
          type:
            - string
            - "null"
      required:
        - queue
      type: object
    ChangedRequest:
      properties:
        entries:
          description: Queues to list. Without any, the response has the safe time only.
          items:
            $ref: "#/components/schemas/ChangedQuery"
          maxItems: 64
          type: array
      required:
        - entries
      type: object
    ChangedResponse:
      properties:
        entries:
          items:
            $ref: "#/components/schemas/ChangedEntry"
          type: array
        safeTime:
          description: No message with an earlier time can become visible any more. Once next is null, take it as the next since.
          format: date-time
          type: string
        safeTimeDegraded:
          description: Some transactions are prepared or hidden by privileges, so safeTime is a time recorded before any of them began to write.
          type: boolean
        safeTimeHeldBy:
          description: What holds safeTime back, when it is more than five seconds old.
          type: string
        timeline:
          description: The PostgreSQL timeline. If it changes, a failover may have reused offsets. Absent if unknown.
          examples:
            - 1
          format: int64
          type: integer
      required:
        - safeTime
        - safeTimeDegraded
        - entries
      type: object
    ConfigureOptions:
      properties:
        cleanupPolicy:
          description: delete (the default), compact, or compact,delete.
          examples:
            - delete
          pattern: ^(delete|compact|compact,delete)$
          type:
            - string
            - "null"
        completedRetentionSeconds:
          description: Seconds; default 0.
          format: int32
          type:
            - integer
            - "null"
        deadLetterQueue:
          description: Default true.
          type:
            - boolean
            - "null"
        deadLetterRetentionSeconds:
          description: "Seconds; default 0: dead letters are kept."
          format: int32
          minimum: 0
          type:
            - integer
            - "null"
        dedupWindowSeconds:
          description: Seconds; default 3600; below 0 is 0.
          examples:
            - 600
          format: int32
          type:
            - integer
            - "null"
        delayedProcessing:
          description: Seconds; default 0.
          format: int32
          type:
            - integer
            - "null"
        deleteRetentionSeconds:
          description: "Seconds; default 86400; 0: no grace."
          format: int32
          minimum: 0
          type:
            - integer
            - "null"
        dlqAfterMaxRetries:
          description: Default true.
          type:
            - boolean
            - "null"
        encryptionEnabled:
          description: Default false.
          type:
            - boolean
            - "null"
        feedQueue:
          description: Queue with numberedPartitions that receives a copy of every message, with the name of its partition as the key. Default empty, off.
          maxLength: 250
          type:
            - string
            - "null"
        groupIdleSeconds:
          description: "Seconds; default 0: a group never counts as idle. 1 to 299 are rejected."
          format: int32
          minimum: 0
          type:
            - integer
            - "null"
        leaseTime:
          description: Seconds; default 300.
          examples:
            - 120
          format: int32
          type:
            - integer
            - "null"
        maxDeliveries:
          description: Deliveries ending in an expired lease after which a message is dead-lettered. Default 0, no limit.
          format: int32
          minimum: 0
          type:
            - integer
            - "null"
        maxSize:
          format: int32
          type:
            - integer
            - "null"
        maxWaitTimeSeconds:
          description: Seconds; default 0.
          format: int32
          type:
            - integer
            - "null"
        minCompactionLagSeconds:
          description: Seconds; default 0.
          format: int32
          minimum: 0
          type:
            - integer
            - "null"
        minPopWaitTime:
          description: Milliseconds; default 0; clamped to between 0 and 60000.
          format: int32
          type:
            - integer
            - "null"
        namespace:
          description: Label to find queues by.
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
        numberedPartitions:
          description: Number of fixed partitions, Default-0 and up, among which a key selects as in Kafka's Java client. It can only grow, and excludes spreadPartitions. Default 0, off.
          format: int32
          maximum: 1024
          minimum: 0
          type:
            - integer
            - "null"
        ordered:
          description: "If false, messages are independent jobs: each has its own lease, attempts and back-off, and none waits for another. False excludes numberedPartitions, compaction and stream queries. Default true."
          type:
            - boolean
            - "null"
        priority:
          format: int32
          type:
            - integer
            - "null"
        retentionBytes:
          description: "Bytes a partition may keep; default 0: no limit."
          examples:
            - 1073741824
          format: int64
          minimum: 0
          type:
            - integer
            - "null"
        retentionEnabled:
          description: Default false.
          type:
            - boolean
            - "null"
        retentionMessages:
          description: "Messages a partition may keep; default 0: no limit."
          format: int64
          minimum: 0
          type:
            - integer
            - "null"
        retentionSeconds:
          description: Seconds; default 0.
          format: int32
          type:
            - integer
            - "null"
        retentionSinkHold:
          description: Default empty. Anything other than the pattern is rejected.
          pattern: ^[A-Za-z0-9._-]{0,64}$
          type:
            - string
            - "null"
        retentionSinkHoldMaxSeconds:
          description: Seconds; default 604800. Rejected out of range.
          format: int32
          maximum: 31536000
          minimum: 60
          type:
            - integer
            - "null"
        retryBackoffMaxMs:
          description: Upper limit of the back-off in milliseconds; 0 means no limit. Default 60000.
          format: int32
          minimum: 0
          type:
            - integer
            - "null"
        retryBackoffMs:
          description: Milliseconds that a partition waits after a failed ack; doubles with each failure. Default 0, no back-off.
          format: int32
          minimum: 0
          type:
            - integer
            - "null"
        retryDelay:
          description: Milliseconds; default 1000.
          format: int32
          type:
            - integer
            - "null"
        retryLimit:
          description: Default 3.
          examples:
            - 5
          format: int32
          type:
            - integer
            - "null"
        spreadPartitions:
          description: "Number of partitions over which messages for the default partition are spread, so that they run in parallel and in no particular order. Default 0: off, or four partitions in an unordered queue."
          format: int32
          maximum: 1024
          minimum: 0
          type:
            - integer
            - "null"
        task:
          description: Second label to find queues by.
          examples:
            - invoice
          maxLength: 255
          type:
            - string
            - "null"
        ttl:
          description: Seconds; default 3600.
          format: int32
          type:
            - integer
            - "null"
        windowBuffer:
          description: Seconds; default 0.
          format: int32
          type:
            - integer
            - "null"
      type: object
    ConfigureRequest:
      properties:
        dryRun:
          description: Changes nothing. Returns the resulting configuration, and what retention and compaction would then delete.
          type:
            - boolean
            - "null"
        mode:
          description: merge (the default) keeps what is not mentioned, replace sets it back to its default.
          enum:
            - merge
            - replace
          type:
            - string
            - "null"
        namespace:
          description: As options.namespace, which wins; empty or null is as absent beside an options object.
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
        options:
          $ref: "#/components/schemas/ConfigureOptions"
          description: The options to set.
        queue:
          description: Name of the queue. The empty name is legal.
          examples:
            - orders
          maxLength: 255
          type: string
        task:
          description: As options.task, which wins; empty or null is as absent beside an options object.
          examples:
            - invoice
          maxLength: 255
          type:
            - string
            - "null"
      required:
        - queue
      type: object
    ConfigureResponse:
      properties:
        configured:
          examples:
            - true
          type: boolean
        dryRun:
          description: Nothing was changed; configured is false then, and queueId all zero for a queue that does not exist.
          type: boolean
        namespace:
          examples:
            - billing
          type: string
        options:
          $ref: "#/components/schemas/QueueSettings"
        partitionId:
          description: "Always null: partitions are made by the first push that names them."
          format: uuid
          type:
            - string
            - "null"
        queue:
          examples:
            - orders
          type: string
        queueId:
          examples:
            - 0198c0de-0000-7000-8000-000000000001
          format: uuid
          type: string
        retention:
          $ref: "#/components/schemas/RetentionPreview"
          description: "With dryRun: what retention and compaction would now delete under these options."
        storage:
          enum:
            - segments
          examples:
            - segments
          type: string
        task:
          examples:
            - invoice
          type: string
        warnings:
          description: Options that are unknown, not enforced, replaced by another value, or without effect until another option is set.
          items:
            type: string
          type: array
      required:
        - configured
        - queueId
        - partitionId
        - queue
        - namespace
        - task
        - storage
        - options
      type: object
    ConsumedCursor:
      properties:
        batchesConsumed:
          description: "Always 0: batches are not counted."
          examples:
            - 0
          format: int64
          type: integer
        totalConsumed:
          description: Messages that all groups together have consumed.
          examples:
            - 25000
          format: int64
          type: integer
      required:
        - totalConsumed
        - batchesConsumed
      type: object
    ConsumedQueue:
      properties:
        id:
          examples:
            - 0198c0de-0000-7000-8000-000000000001
          format: uuid
          type: string
        name:
          examples:
            - orders
          type: string
        namespace:
          examples:
            - billing
          type: string
        partitions:
          examples:
            - 8
          format: int64
          type: integer
        task:
          examples:
            - invoice
          type: string
        totalConsumed:
          description: Messages that all groups together have consumed.
          examples:
            - 25000
          format: int64
          type: integer
      required:
        - id
        - name
        - namespace
        - task
        - partitions
        - totalConsumed
      type: object
    ConsumerGroup:
      properties:
        approximate:
          description: Whether the queue is too large to count, so that the counts are from the last statistics refresh.
          type: boolean
        conflation:
          type: boolean
        controls:
          $ref: "#/components/schemas/GroupControls"
          description: Null unless the group is paused or has a limit.
        groupState:
          description: paused, stuck, limited, lagging, behind or up_to_date. Later versions may add states.
          examples:
            - behind
          type: string
        maxTimeLag:
          description: Seconds since the oldest of them was stored.
          examples:
            - 12
          format: int64
          type: integer
        members:
          description: The same as partitionCursors.
          examples:
            - 8
          format: int64
          type: integer
        name:
          examples:
            - billing
          type: string
        partitionCursors:
          description: Partitions that the group has a cursor on.
          examples:
            - 8
          format: int64
          type: integer
        partitionsWithLag:
          examples:
            - 2
          format: int64
          type: integer
        queueName:
          examples:
            - orders
          type: string
        state:
          description: "The state as Queen MQ defines it; prefer groupState. Lagging: the lag is above 300 seconds. Otherwise Dead if the group has never completed a message, and Stable if it has."
          enum:
            - Stable
            - Lagging
            - Dead
          type: string
        storage:
          enum:
            - segments
          type: string
        subscriptionCreatedAt:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type:
            - string
            - "null"
        subscriptionMode:
          description: all, new or timestamp; null for a group that never popped from the whole queue.
          examples:
            - new
          type:
            - string
            - "null"
        subscriptionTimestamp:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type:
            - string
            - "null"
        topics:
          description: The queue, as a list of one.
          examples:
            - - orders
          items:
            type: string
          type: array
        totalLag:
          description: Messages that the group has not finished.
          examples:
            - 310
          format: int64
          type: integer
      required:
        - name
        - topics
        - queueName
        - members
        - partitionCursors
        - partitionsWithLag
        - totalLag
        - maxTimeLag
        - state
        - storage
        - subscriptionMode
        - subscriptionTimestamp
        - subscriptionCreatedAt
        - conflation
      type: object
    ConsumerGroupPartition:
      properties:
        lastConsumedAt:
          description: "Always null: it is not kept."
          format: date-time
          type:
            - string
            - "null"
        lastError:
          $ref: "#/components/schemas/DeliveryError"
          description: Null unless a pending message has failed.
        leaseActive:
          type: boolean
        offsetLag:
          description: Messages not finished.
          examples:
            - 310
          format: int64
          type: integer
        partition:
          examples:
            - customer-17
          type: string
        stuckDeliveries:
          description: Number of deliveries of the message at stuckOffset.
          format: int32
          type:
            - integer
            - "null"
        stuckOffset:
          description: Offset of the message that is stuck, or null.
          format: int64
          type:
            - integer
            - "null"
        stuckReason:
          description: timeout, no_progress or deliveries; null if the partition is not stuck. Later versions may add reasons.
          examples:
            - timeout
          type:
            - string
            - "null"
        timeLagSeconds:
          examples:
            - 12
          format: int64
          type: integer
        totalConsumed:
          examples:
            - 12904
          format: int64
          type: integer
        worker:
          description: Name of the consumer that holds the active lease; null without one, or if it gave no name.
          examples:
            - app-1:4711
          type:
            - string
            - "null"
        workerId:
          description: The lease on it, live or not.
          type:
            - string
            - "null"
      required:
        - partition
        - workerId
        - lastConsumedAt
        - totalConsumed
        - offsetLag
        - timeLagSeconds
        - leaseActive
      type: object
    ConsumerGroupQueue:
      properties:
        conflation:
          type: boolean
        controls:
          $ref: "#/components/schemas/GroupControls"
          description: Null unless the group is paused or has a limit.
        kafka:
          $ref: "#/components/schemas/KafkaGroup"
          description: Null unless Kafka consumers of the group subscribe to the queue. While they do, the group's pops find nothing.
        partitions:
          description: Those that the group has a cursor on, by name.
          items:
            $ref: "#/components/schemas/ConsumerGroupPartition"
          type: array
        pendingOnly:
          description: Whether maxPartitions or the size of the queue has left out the partitions without pending messages, and any beyond a limit.
          type: boolean
        unordered:
          description: Whether the group receives the queue's messages without order.
          type: boolean
      required:
        - conflation
        - partitions
      type: object
    CronTimes:
      properties:
        next:
          description: The next five times in UTC.
          items:
            format: date-time
            type: string
          type: array
      required:
        - next
      type: object
    DayCount:
      properties:
        day:
          examples:
            - "2026-07-30"
          type: string
        "n":
          format: int64
          type: integer
      required:
        - day
        - "n"
      type: object
    DeadLetter:
      properties:
        consumerGroup:
          examples:
            - billing
          type: string
        createdAt:
          description: The same as failedAt.
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type: string
        data:
          description: The payload; null also when the message was deleted before it failed.
        errorMessage:
          description: Reason that the consumer gave.
          examples:
            - card declined
          type:
            - string
            - "null"
        failedAt:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type: string
        headers:
          additionalProperties:
            type: string
          description: Absent if the message has none. Names that start with regent- are added by Regent.
          type: object
        id:
          description: Id of the dead letter, not of the message.
          examples:
            - 0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
          format: uuid
          type: string
        isEncrypted:
          description: Whether it is stored encrypted; absent when not.
          type: boolean
        key:
          description: The message key. Absent if the message has none.
          type: string
        offset:
          description: Offset of the original message. Absent from GET /api/v1/dlq.
          examples:
            - 1090
          format: int64
          type: integer
        partition:
          examples:
            - customer-17
          type: string
        partitionId:
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          format: uuid
          type: string
        payloadPreview:
          description: With the parameter preview, a part of a large payload, whose data is then null. Empty if it is encrypted.
          type: string
        producerSub:
          description: Always null here; a redrive keeps it.
          type:
            - string
            - "null"
        queue:
          examples:
            - orders
          type: string
        retryCount:
          description: Failed attempts before the message became a dead letter.
          examples:
            - 3
          format: int32
          type: integer
        stack:
          description: Stack trace of the last failure. Absent if the consumer sent none.
          type: string
        transactionId:
          examples:
            - order-4711
          type: string
      required:
        - id
        - transactionId
        - partitionId
        - queue
        - partition
        - consumerGroup
        - errorMessage
        - retryCount
        - data
        - producerSub
        - createdAt
        - failedAt
      type: object
    DeadLetterBatchRequest:
      properties:
        after:
          description: The value of next from the previous step.
          type: string
        all:
          description: Must be true if no queue is given.
          type: boolean
        consumerGroup:
          description: Only this group.
          examples:
            - billing
          type: string
        details:
          description: "Redrive only: list the result for each dead letter."
          type: boolean
        error:
          description: Only errors that contain this text, case-sensitively.
          type: string
        from:
          description: Only failures at or after this time.
          type: string
        limit:
          description: Dead letters in this step. The default is 100.
          examples:
            - 500
          format: int32
          maximum: 1000
          minimum: 1
          type: integer
        onlyGroup:
          description: "Redrive only: deliver each message only to the group that failed. By default every group receives it."
          type: boolean
        partition:
          description: Only this partition.
          type: string
        queue:
          description: Only this queue.
          examples:
            - orders
          type: string
        signature:
          description: Only errors with this signature, as returned by the summary.
          type: string
        to:
          description: Only failures before this time.
          type: string
        transactionId:
          description: Only this message.
          type: string
      type: object
    DeadLetterCause:
      properties:
        count:
          examples:
            - 3200
          format: int64
          type: integer
        firstFailedAt:
          format: date-time
          type: string
        functions:
          description: The first five Django tasks by name among the newest 100.
          items:
            type: string
          type: array
        lastFailedAt:
          format: date-time
          type: string
        queues:
          description: The first five affected queues by name.
          items:
            type: string
          type: array
        signature:
          description: The error with ids, dates and numbers replaced, or <none>.
          examples:
            - card <n> declined
          type: string
      required:
        - signature
        - count
        - queues
        - firstFailedAt
        - lastFailedAt
      type: object
    DeadLetterList:
      properties:
        messages:
          items:
            $ref: "#/components/schemas/DeadLetter"
          type: array
        pagination:
          $ref: "#/components/schemas/Pagination"
        total:
          description: Length of this page.
          examples:
            - 1
          format: int64
          type: integer
      required:
        - messages
        - pagination
        - total
      type: object
    DeadLetterMessageRequest:
      properties:
        offset:
          description: Offset of the group's next message in the partition or, on an unordered queue, of any that it has received and not finished.
          examples:
            - 1090
          format: int64
          minimum: 0
          type: integer
        reason:
          description: Stored as the dead letter's error, followed by the last error of the message.
          examples:
            - the customer was deleted
          maxLength: 1000
          type: string
      required:
        - offset
      type: object
    DeadLetterMessageResponse:
      properties:
        consumerGroup:
          examples:
            - billing
          type: string
        offset:
          examples:
            - 1090
          format: int64
          type: integer
        partition:
          examples:
            - customer-17
          type: string
        queue:
          examples:
            - orders
          type: string
      required:
        - queue
        - consumerGroup
        - partition
        - offset
      type: object
    DeadLetterPage:
      properties:
        messages:
          items:
            $ref: "#/components/schemas/DeadLetter"
          type: array
        next:
          description: Pass as after to get the next page. Absent on the last page.
          type: string
      required:
        - messages
      type: object
    DeadLetterSignatures:
      properties:
        avgBytes:
          format: int64
          type: integer
        byDay:
          description: By the day, in UTC, that they failed on.
          items:
            $ref: "#/components/schemas/DayCount"
          type: array
        groups:
          items:
            $ref: "#/components/schemas/GroupCount"
          type: array
        newest:
          format: date-time
          type:
            - string
            - "null"
        oldest:
          format: date-time
          type:
            - string
            - "null"
        queue:
          type: string
        retryCounts:
          items:
            $ref: "#/components/schemas/RetryCount"
          type: array
        rowsNow:
          format: int64
          type: integer
        sample:
          description: Number of recent dead letters sampled for signatures and avgBytes.
          format: int64
          type: integer
        signatures:
          description: The eight most frequent.
          items:
            $ref: "#/components/schemas/ErrorSignature"
          type: array
      required:
        - queue
        - rowsNow
        - sample
        - retryCounts
        - groups
        - oldest
        - newest
        - avgBytes
        - signatures
        - byDay
      type: object
    DeadLetterSummary:
      properties:
        at:
          description: Time of the count. Pass it as to, so that a redrive or purge leaves later failures alone.
          examples:
            - "2026-07-30T09:12:44.011204Z"
          type: string
        causes:
          description: The 50 most frequent, most frequent first.
          items:
            $ref: "#/components/schemas/DeadLetterCause"
          type: array
        sampled:
          description: How many of them, newest first, were grouped into causes; at most 10000.
          examples:
            - 5000
          format: int64
          type: integer
        total:
          description: All matching dead letters.
          examples:
            - 5000
          format: int64
          type: integer
      required:
        - at
        - total
        - sampled
        - causes
      type: object
    DefineJobQueueResponse:
      properties:
        changed:
          description: The members that were applied because they differ from the previous definition.
          items:
            type: string
          type: array
        created:
          description: False if the queue already existed.
          type: boolean
        warnings:
          description: One sentence for each member in which the queue differs from the definition.
          items:
            type: string
          type: array
      required:
        - created
        - changed
        - warnings
      type: object
    DeleteDeadLettersResponse:
      properties:
        consumerGroup:
          examples:
            - billing
          type: string
        deleted:
          examples:
            - 12
          format: int64
          type: integer
        queue:
          examples:
            - orders
          type: string
        success:
          type: boolean
      required:
        - success
        - deleted
        - queue
      type: object
    DeleteGroupResponse:
      properties:
        consumerGroup:
          examples:
            - billing
          type: string
        deletedPartitions:
          description: Cursors removed.
          examples:
            - 8
          format: int64
          type: integer
        metadataDeleted:
          description: Whether deletion of the subscription was requested.
          type: boolean
        queueName:
          description: Only when one queue was named.
          examples:
            - orders
          type: string
        success:
          type: boolean
        warning:
          description: Names the tasks whose stored jobs run again, because the group was theirs.
          type: string
      required:
        - success
        - consumerGroup
        - deletedPartitions
        - metadataDeleted
      type: object
    DeleteMessageResponse:
      properties:
        message:
          examples:
            - "dead letters deleted: 2"
          type: string
        partitionId:
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          format: uuid
          type: string
        success:
          type: boolean
        transactionId:
          examples:
            - order-4711
          type: string
      required:
        - success
        - partitionId
        - transactionId
        - message
      type: object
    DeleteQueueResponse:
      properties:
        deleted:
          examples:
            - true
          type: boolean
        existed:
          examples:
            - true
          type: boolean
        message:
          description: Only when nothing was deleted.
          examples:
            - Queue not found, nothing was deleted
          type: string
        queue:
          examples:
            - orders
          type: string
      required:
        - deleted
        - queue
        - existed
      type: object
    DeliveredLag:
      properties:
        avgLagMs:
          format: double
          type: number
        maxLagMs:
          format: int64
          type: integer
        popCount:
          format: int64
          type: integer
        queueName:
          type: string
      required:
        - queueName
        - popCount
        - avgLagMs
        - maxLagMs
      type: object
    DeliveryError:
      properties:
        error:
          description: The first 1000 characters of the consumer's error, or a note that the lease expired.
          examples:
            - card declined
          type: string
        failedAt:
          format: date-time
          type: string
        offset:
          description: Offset of the message, or of the first one of an expired lease.
          examples:
            - 1090
          format: int64
          type: integer
      required:
        - error
        - offset
        - failedAt
      type:
        - object
        - "null"
    DiskStatus:
      properties:
        full:
          description: The database's disk has no free space, so writes fail unless a table has space to reuse.
          type: boolean
      required:
        - full
      type: object
    DoctorFinding:
      properties:
        check:
          examples:
            - maintenance
          type: string
        finding:
          type: string
        object:
          description: What is affected.
          type: string
        severity:
          enum:
            - error
            - warning
            - note
          type: string
        statement:
          description: SQL that fixes it, one statement per line.
          type:
            - string
            - "null"
      required:
        - check
        - severity
        - object
        - finding
        - statement
      type: object
    DoctorReport:
      properties:
        findings:
          description: Most severe first.
          items:
            $ref: "#/components/schemas/DoctorFinding"
          type: array
        total:
          description: All findings, including those beyond the limit.
          examples:
            - 1
          format: int64
          type: integer
      required:
        - findings
        - total
      type: object
    EnqueueRequest:
      additionalProperties: false
      properties:
        jobs:
          description: At most 10000. Those of one partition keep their order.
          items:
            $ref: "#/components/schemas/NewJob"
          type: array
        queue:
          examples:
            - emails
          maxLength: 255
          minLength: 1
          type: string
      required:
        - queue
        - jobs
      type: object
    EnqueueResponse:
      properties:
        jobs:
          items:
            $ref: "#/components/schemas/EnqueuedJob"
          type: array
      required:
        - jobs
      type: object
    EnqueuedJob:
      properties:
        canceling:
          description: It is a duplicate of a running job that has been canceled, so its work will not be done.
          type: boolean
        duplicate:
          description: Whether its id or unique key was taken. reference and transactionId are then those of the first job.
          type: boolean
        reference:
          description: Identifies the job in later calls.
          type: string
        transactionId:
          examples:
            - welcome-7
          type: string
      required:
        - reference
        - duplicate
        - transactionId
      type: object
    EnsureJobQueueResponse:
      properties:
        created:
          description: False if the queue already existed.
          type: boolean
      required:
        - created
      type: object
    Error:
      properties:
        code:
          description: "Machine-readable code: QNxxx, an SQLSTATE, or a keyword."
          examples:
            - QN400
          type: string
        detail:
          description: "Key-value and timer routes: the message, because error repeats the code."
          type: string
        error:
          description: Human-readable error message.
          examples:
            - items[3].queue is longer than 255 characters
          type: string
        invalid:
          description: The invalid option or argument, if known.
          type: string
        reason:
          description: "Key-value, timer and transaction routes: a more specific code. On other routes, outcome_unknown if a write may have committed despite a 503."
          type: string
        retryable:
          description: Whether the same call may succeed later.
          type: boolean
      required:
        - error
        - code
        - retryable
      type: object
    ErrorSignature:
      properties:
        "n":
          format: int64
          type: integer
        share:
          description: Of the sample.
          format: double
          type: number
        text:
          description: Ids are <id>, dates <date>, numbers <n>.
          type: string
      required:
        - text
        - "n"
        - share
      type: object
    ExtendLeasesRequest:
      properties:
        alive:
          description: "With alone: the consumer sends this once more if it loses the lease, to show that it has not crashed. After an expiry, the server waits for that before it dead-letters the message."
          type: boolean
        alone:
          description: "For a lease taken with isolateCrashes: its message is the only one in the process that is suspected of a crash, so an expiry may dead-letter the message."
          type: boolean
        consumerGroup:
          description: Group of the leases; queue mode is __QUEUE_MODE__. Without it, all groups are searched.
          examples:
            - billing
          maxLength: 255
          type: string
        leaseIds:
          description: The values from the popped messages.
          items:
            type: string
          maxItems: 10000
          type: array
        seconds:
          description: New duration from now. A lease is never shortened.
          examples:
            - 120
          format: int32
          maximum: 2147483647
          minimum: 1
          type: integer
        stopping:
          description: The consumer is stopping. If it is killed before its handlers end, the expiry of these leases does not count toward maxDeliveries.
          type: boolean
        timedOut:
          description: Whether the handlers are still running after their timeout, which makes their partitions stuck. Omit it if they have no timeout.
          type: boolean
        unstarted:
          description: For each lease, the number of messages at its end that wait behind a slow handler and will not be started under a rate limit. They return their tokens now, and the lease returns no more later.
          items:
            format: int32
            type: integer
          maxItems: 10000
          type: array
      required:
        - leaseIds
        - seconds
      type: object
    ExtendLeasesResponse:
      properties:
        results:
          items:
            $ref: "#/components/schemas/LeaseExtension"
          type: array
      required:
        - results
      type: object
    ExtendRequest:
      properties:
        seconds:
          default: 60
          description: New duration from now, at least 1. A lease is never shortened.
          examples:
            - 120
          format: int32
          type: integer
      type: object
    ExtendResponse:
      properties:
        expiresAt:
          description: The same expiry time.
          format: date-time
          type:
            - string
            - "null"
        leaseId:
          type: string
        lease_expires_at:
          description: The same expiry time.
          format: date-time
          type:
            - string
            - "null"
        newExpiresAt:
          description: Earliest expiry of the extended leases.
          format: date-time
          type:
            - string
            - "null"
        renewed:
          description: "Leases that were extended: one per partition."
          format: int64
          type: integer
        success:
          description: Whether any lease was extended. An expired one is not.
          type: boolean
      required:
        - leaseId
        - success
        - renewed
        - newExpiresAt
        - expiresAt
        - lease_expires_at
      type: object
    FailedFiles:
      properties:
        count:
          format: int64
          type: integer
        failoverCount:
          format: int64
          type: integer
        qos0Count:
          format: int64
          type: integer
        totalBytes:
          format: int64
          type: integer
        totalMB:
          format: double
          type: number
      required:
        - count
        - totalBytes
        - totalMB
        - failoverCount
        - qos0Count
      type: object
    FetchEntry:
      properties:
        maxBytes:
          default: 1048576
          description: Payload bytes as they are stored, compressed; clamped to between 1 and 8388608. Whole segments of up to 1000 messages are read; only the first one of a call may be larger.
          examples:
            - 1048576
          format: int64
          type: integer
        offset:
          description: First offset to read.
          examples:
            - 1400
          format: int64
          minimum: 0
          type: integer
        partition:
          description: Partition name. Required if the queue is unordered or has spreadPartitions or numberedPartitions; otherwise Default if omitted. A number is read as text.
          examples:
            - customer-17
          maxLength: 255
          type:
            - string
            - "null"
        queue:
          examples:
            - orders
          maxLength: 255
          type: string
      required:
        - queue
        - offset
      type: object
    FetchRequest:
      properties:
        entries:
          description: What to read, answered in this order.
          items:
            $ref: "#/components/schemas/FetchEntry"
          maxItems: 1024
          type: array
        maxWaitMs:
          description: Longest wait for minBytes, in milliseconds; clamped to between 0 and 30000.
          examples:
            - 5000
          format: int64
          type: integer
        minBytes:
          default: 1
          description: "Payload bytes, of all entries, that end the wait. 0: never wait."
          examples:
            - 1
          format: int64
          type: integer
      required:
        - entries
      type: object
    FetchResponse:
      properties:
        entries:
          items:
            $ref: "#/components/schemas/FetchedEntry"
          type: array
        timeline:
          description: The PostgreSQL timeline. If it changes, a failover may have reused offsets. Absent if unknown.
          examples:
            - 1
          format: int64
          type: integer
      required:
        - entries
      type: object
    FetchedEntry:
      properties:
        error:
          description: No such queue, or an offset below logStartOffset or above highWatermark. A partition that nobody pushed to is an empty log. A standby reports a queue or offset that it has not received as REPLICA_LAG.
          enum:
            - UNKNOWN_TOPIC_OR_PARTITION
            - OFFSET_OUT_OF_RANGE
            - REPLICA_LAG
          type: string
        highWatermark:
          description: The offset that the next message gets. To read from there is valid, and empty for now.
          format: int64
          type: integer
        logStartOffset:
          description: The oldest retained offset.
          format: int64
          type: integer
        partition:
          type: string
        queue:
          type: string
        records:
          description: At most 10000 records in offset order. Continue after the last one.
          items:
            $ref: "#/components/schemas/FetchedRecord"
          type: array
      required:
        - queue
        - partition
        - records
        - highWatermark
        - logStartOffset
      type: object
    FetchedRecord:
      properties:
        headers:
          additionalProperties:
            type: string
          description: Absent if the message has none. Names that start with regent- are added by Regent.
          type: object
        key:
          description: The key that it was pushed with; absent without one.
          type: string
        offset:
          description: Ascends; after compaction some are missing.
          format: int64
          type: integer
        payload:
          description: Byte for byte as pushed.
        transactionId:
          type: string
        ts:
          description: When it was stored; microseconds, UTC.
          format: date-time
          type: string
      required:
        - offset
        - transactionId
        - payload
        - ts
      type: object
    FoundJob:
      properties:
        attempts:
          description: Deliveries so far. Except on the queue of a task, a completed job has attempts and worker only if it has an output.
          format: int32
          type:
            - integer
            - "null"
        consumerGroup:
          description: The group whose state this is. __QUEUE_MODE__ means consumers without a group.
          examples:
            - billing
          type:
            - string
            - "null"
        createdAt:
          description: When the message was stored; null if only its dead letter remains.
          format: date-time
          type:
            - string
            - "null"
        deadLetterId:
          type:
            - string
            - "null"
        details:
          $ref: "#/components/schemas/JobDetails"
          description: Only with explain, and if the job was found.
        durationMs:
          description: How long it has been running, or how long its last attempt took if it is finished.
          format: int64
          type:
            - integer
            - "null"
        expired:
          description: Whether it is canceled because it had not started by expiresAt.
          type: boolean
        expiresAt:
          description: The time by which it must have started.
          format: date-time
          type: string
        finishedAt:
          description: When it ended. A completed job has times only on the queue of a task.
          format: date-time
          type: string
        isEncrypted:
          description: Whether the payload is stored encrypted.
          type: boolean
        lastError:
          type:
            - string
            - "null"
        limited:
          description: Whether partitionConcurrency or partitionRate holds it back.
          type: boolean
        offset:
          description: Null unless the message was found.
          format: int64
          type:
            - integer
            - "null"
        output:
          description: The JSON value that its handler has stored. Absent if there is none or it has expired.
        outputError:
          description: Why the result of its handler could not be stored as the output.
          type: string
        outputPending:
          description: Its handler has completed it in a transaction, and the worker has yet to store the result.
          type: boolean
        partition:
          examples:
            - customer-17
          type: string
        partitionId:
          description: Null unless the message was found.
          type:
            - string
            - "null"
        payloadPreview:
          description: The first 200 characters of the payload's JSON text. Null if it is lost, or if it is encrypted and either the key is missing or it is stored in more than 16 KiB.
          type:
            - string
            - "null"
        payloadTruncated:
          description: Whether the payload is longer than its preview.
          type: boolean
        postponed:
          description: Whether it is retrying because its handler has asked for a later time, and not because it has failed.
          type: boolean
        progress:
          description: The JSON value that its handler has last reported as its progress.
        queue:
          description: After a redrive, queue, partition and offset are those of the new message.
          examples:
            - orders
          type: string
        reference:
          description: Identifies the job in later calls.
          type: string
        replacedBy:
          description: The offset of the message that a conflating group has received instead. The job shares its state, error and output.
          format: int64
          type: integer
        runAt:
          description: The time of its timer or of its next retry.
          format: date-time
          type:
            - string
            - "null"
        startedAt:
          description: When it was last delivered.
          format: date-time
          type: string
        state:
          description: "canceling: a consumer has it, and it will not be retried. unknown: it was not stored, or has been deleted."
          enum:
            - scheduled
            - pending
            - running
            - retrying
            - canceling
            - canceled
            - completed
            - dead_letter
            - unknown
          type: string
        task:
          description: The dotted path of a Django task, or else the name of the queue.
          examples:
            - emails
          type: string
        transactionId:
          examples:
            - order-4711
          type: string
        why:
          $ref: "#/components/schemas/JobWait"
          description: Only with explain, and while it is scheduled, pending or retrying.
        worker:
          description: Name of the worker that has it or had it last.
          type:
            - string
            - "null"
      required:
        - task
        - payloadPreview
        - payloadTruncated
        - isEncrypted
        - durationMs
        - createdAt
        - reference
        - state
        - queue
        - partition
        - transactionId
        - partitionId
        - offset
        - consumerGroup
        - attempts
        - lastError
        - worker
        - runAt
        - limited
        - deadLetterId
      type: object
    GroupControls:
      properties:
        consumerGroup:
          examples:
            - billing
          type: string
        maxConcurrency:
          description: Partitions that may be leased at once; null for no limit.
          examples:
            - 4
          format: int32
          type:
            - integer
            - "null"
        partitionConcurrency:
          description: Leases that one partition of an unordered queue may have at once; null for no limit.
          examples:
            - 2
          format: int32
          type:
            - integer
            - "null"
        partitionRate:
          $ref: "#/components/schemas/RateLimit"
          description: The limit for each partition; null for none.
        paused:
          description: Whether the group itself is paused.
          type: boolean
        pausedAt:
          description: When the earlier of the two pauses began.
          format: date-time
          type:
            - string
            - "null"
        queue:
          examples:
            - orders
          type: string
        queuePaused:
          description: Whether the whole queue is paused.
          type: boolean
        rateLimit:
          $ref: "#/components/schemas/RateLimit"
          description: Null for no limit.
        subscribed:
          description: Whether the group has popped from the queue. Controls can be set before that.
          type: boolean
      required:
        - queue
        - consumerGroup
        - subscribed
        - paused
        - queuePaused
        - pausedAt
        - maxConcurrency
        - rateLimit
      type:
        - object
        - "null"
    GroupControlsRequest:
      properties:
        maxConcurrency:
          description: Partitions that may be leased at once.
          examples:
            - 4
          format: int32
          maximum: 1000000
          minimum: 1
          type:
            - integer
            - "null"
        partitionConcurrency:
          description: Leases that one partition of an unordered queue may have at once.
          examples:
            - 2
          format: int32
          maximum: 1000
          minimum: 1
          type:
            - integer
            - "null"
        partitionRate:
          $ref: "#/components/schemas/RateLimit"
          description: Limits the deliveries from each partition.
        paused:
          description: Pops find nothing while the group is paused. Pushes and acks continue.
          type:
            - boolean
            - "null"
        rateLimit:
          $ref: "#/components/schemas/RateLimit"
          description: Limits deliveries, including repeated ones.
      type: object
    GroupCount:
      properties:
        group:
          type: string
        "n":
          format: int64
          type: integer
      required:
        - group
        - "n"
      type: object
    GroupDelivery:
      properties:
        consumerGroup:
          examples:
            - billing
          type: string
        deadLetterId:
          format: uuid
          type:
            - string
            - "null"
        deliveries:
          description: How often the message has been delivered, if it is the group's next message or, on an unordered queue, is not finished; otherwise 0.
          examples:
            - 1
          format: int32
          type: integer
        errorMessage:
          description: The dead letter's error.
          type:
            - string
            - "null"
        forOtherGroup:
          description: The message was redriven to another group alone, so this group never receives it.
          type: boolean
        lastError:
          $ref: "#/components/schemas/DeliveryError"
          description: Null unless the message is pending or processing, and has failed. On an ordered queue, only the last failure in a partition is kept.
        leaseExpiresAt:
          description: Set while the status is processing.
          format: date-time
          type:
            - string
            - "null"
        nextOffset:
          description: Offset of the group's next message in the partition.
          examples:
            - 1090
          format: int64
          type: integer
        retryAt:
          description: End of the message's retry back-off; null without one.
          format: date-time
          type:
            - string
            - "null"
        skipped:
          description: The status is completed because of a seek or a cancellation.
          type: boolean
        state:
          description: The same as status, or canceled.
          examples:
            - pending
          type: string
        status:
          description: completed means that the group is past the message, by an ack, a seek, a cancellation or its subscription.
          enum:
            - pending
            - processing
            - completed
            - dead_letter
          type: string
        unordered:
          description: Whether the message is delivered without waiting for earlier ones to finish.
          type: boolean
      required:
        - consumerGroup
        - status
        - nextOffset
        - deliveries
        - leaseExpiresAt
        - deadLetterId
        - errorMessage
      type: object
    GroupStats:
      properties:
        consumedPerSecond:
          description: Between the last two refreshes, over HTTP and SQL.
          examples:
            - 40
          format: double
          type: number
        consumerGroup:
          description: __QUEUE_MODE__ for consumers without a group.
          examples:
            - billing
          type: string
        controls:
          $ref: "#/components/schemas/GroupControls"
          description: Null unless the group is paused or has a limit.
        countedAt:
          description: Time of the counts. If null, the group has not been counted yet and they are 0.
          format: date-time
          type:
            - string
            - "null"
        groupState:
          description: paused, stuck, limited, lagging, behind or up_to_date; null until the group is counted. Later versions may add states.
          examples:
            - behind
          type:
            - string
            - "null"
        lag:
          description: The same as pending.
          examples:
            - 310
          format: int64
          type: integer
        lagSeconds:
          description: Age of the oldest pending message at countedAt; 0 if there is none.
          examples:
            - 12
          format: int64
          type: integer
        laggingPartitions:
          examples:
            - 2
          format: int64
          type: integer
        lastActiveAt:
          format: date-time
          type:
            - string
            - "null"
        leases:
          description: Partitions under an active lease.
          examples:
            - 1
          format: int64
          type: integer
        oldestPendingAt:
          description: When the oldest pending message was stored.
          format: date-time
          type:
            - string
            - "null"
        partitions:
          description: Partitions in which the group has a cursor.
          examples:
            - 8
          format: int64
          type: integer
        pending:
          description: Messages that the group has not completed.
          examples:
            - 310
          format: int64
          type: integer
        queue:
          examples:
            - orders
          type: string
        stuckPartitions:
          description: Partitions that have a stuckReason.
          examples:
            - 0
          format: int64
          type: integer
        subscriptionMode:
          description: all, new or timestamp; null for a group that never popped from the whole queue.
          examples:
            - all
          type:
            - string
            - "null"
      required:
        - queue
        - consumerGroup
        - countedAt
        - lag
        - oldestPendingAt
        - partitions
        - laggingPartitions
        - stuckPartitions
        - leases
        - consumedPerSecond
        - lastActiveAt
        - subscriptionMode
      type: object
    GroupStatsPage:
      properties:
        groups:
          items:
            $ref: "#/components/schemas/GroupStats"
          type: array
        next:
          description: Pass as after to get the next page. Absent on the last page.
          type: string
        total:
          description: Matching groups on all pages.
          examples:
            - 1
          format: int64
          type: integer
      required:
        - groups
        - total
      type: object
    Health:
      properties:
        commit:
          description: The commit from which the server was built, if that is known.
          type: string
        database:
          description: connected means that the database responds and, unless readOnly is set, accepts writes.
          enum:
            - connected
            - disconnected
          examples:
            - connected
          type: string
        diskFull:
          description: A write of this server has failed because the database's disk is full, and it still is.
          type: boolean
        engine:
          examples:
            - segments-rust
          type: string
        readOnly:
          description: The server was started with --read-only and rejects writes.
          type: boolean
        status:
          enum:
            - healthy
            - unhealthy
          examples:
            - healthy
          type: string
        version:
          examples:
            - 1.0.0
          type: string
      required:
        - status
        - database
        - engine
        - version
      type: object
    Identity:
      properties:
        accessLevels:
          description: The access levels of the routes that these roles may call.
          items:
            type: string
          type: array
        authRequired:
          description: Whether the server requires a token.
          type: boolean
        roles:
          description: admin, read-write, read-only or write-only. Without authentication, admin.
          items:
            type: string
          type: array
        serverWide:
          description: Whether the caller may use routes that cover all tenants.
          type: boolean
        subject:
          description: The token's subject or the API key's name.
          type:
            - string
            - "null"
        tenant:
          format: uuid
          type: string
      required:
        - authRequired
        - subject
        - roles
        - accessLevels
        - tenant
        - serverWide
      type: object
    Job:
      properties:
        attempts:
          description: Deliveries so far. Except on the queue of a task, a completed job has attempts and worker only if it has an output.
          format: int32
          type:
            - integer
            - "null"
        consumerGroup:
          description: The group whose state this is. __QUEUE_MODE__ means consumers without a group.
          examples:
            - billing
          type:
            - string
            - "null"
        deadLetterId:
          type:
            - string
            - "null"
        details:
          $ref: "#/components/schemas/JobDetails"
          description: Only with explain, and if the job was found.
        expired:
          description: Whether it is canceled because it had not started by expiresAt.
          type: boolean
        expiresAt:
          description: The time by which it must have started.
          format: date-time
          type: string
        finishedAt:
          description: When it ended. A completed job has times only on the queue of a task.
          format: date-time
          type: string
        lastError:
          type:
            - string
            - "null"
        limited:
          description: Whether partitionConcurrency or partitionRate holds it back.
          type: boolean
        offset:
          description: Null unless the message was found.
          format: int64
          type:
            - integer
            - "null"
        output:
          description: The JSON value that its handler has stored. Absent if there is none or it has expired.
        outputError:
          description: Why the result of its handler could not be stored as the output.
          type: string
        outputPending:
          description: Its handler has completed it in a transaction, and the worker has yet to store the result.
          type: boolean
        partition:
          examples:
            - customer-17
          type: string
        partitionId:
          description: Null unless the message was found.
          type:
            - string
            - "null"
        progress:
          description: The JSON value that its handler has last reported as its progress.
        queue:
          description: After a redrive, queue, partition and offset are those of the new message.
          examples:
            - orders
          type: string
        reference:
          description: Identifies the job in later calls.
          type: string
        replacedBy:
          description: The offset of the message that a conflating group has received instead. The job shares its state, error and output.
          format: int64
          type: integer
        runAt:
          description: The time of its timer or of its next retry.
          format: date-time
          type:
            - string
            - "null"
        startedAt:
          description: When it was last delivered.
          format: date-time
          type: string
        state:
          description: "canceling: a consumer has it, and it will not be retried. unknown: it was not stored, or has been deleted."
          enum:
            - scheduled
            - pending
            - running
            - retrying
            - canceling
            - canceled
            - completed
            - dead_letter
            - unknown
          type: string
        transactionId:
          examples:
            - order-4711
          type: string
        why:
          $ref: "#/components/schemas/JobWait"
          description: Only with explain, and while it is scheduled, pending or retrying.
        worker:
          description: Name of the worker that has it or had it last.
          type:
            - string
            - "null"
      required:
        - reference
        - state
        - queue
        - partition
        - transactionId
        - partitionId
        - offset
        - consumerGroup
        - attempts
        - lastError
        - worker
        - runAt
        - limited
        - deadLetterId
      type: object
    JobCounts:
      properties:
        canceled:
          format: int64
          type: integer
        completed:
          format: int64
          type: integer
        dead_letter:
          format: int64
          type: integer
        partial:
          description: Whether maxPartitions has stopped the count. All counts but scheduled are then lower bounds.
          type: boolean
        pending:
          format: int64
          type: integer
        retrying:
          format: int64
          type: integer
        running:
          description: Includes those that are canceling.
          format: int64
          type: integer
        scheduled:
          description: Timers of the queue.
          format: int64
          type: integer
      required:
        - scheduled
        - pending
        - running
        - retrying
        - dead_letter
        - canceled
        - completed
      type: object
    JobDetails:
      properties:
        createdAt:
          description: When its message or timer was stored.
          format: date-time
          type: string
        failedAt:
          description: The time of the last error of an unfinished job.
          format: date-time
          type: string
        maxAttempts:
          description: The attempts that it will have had if all remaining ones fail.
          format: int64
          type: integer
        postponed:
          description: Whether it is retrying because its handler has asked for a later time, and not because it has failed.
          type: boolean
        stack:
          description: The stack trace of the last failure of an unfinished job or a dead letter.
          type: string
        task:
          description: The dotted path of a Django task whose payload is not encrypted, or else the name of the queue.
          examples:
            - emails
          type: string
      required:
        - task
      type: object
    JobPage:
      properties:
        jobs:
          items:
            $ref: "#/components/schemas/ListedJob"
          type: array
        next:
          description: Pass it as after for the next page, even if this one is empty.
          type: string
      required:
        - jobs
      type: object
    JobRules:
      properties:
        expiresMs:
          description: Cancels a job unless it starts within this time after it is due.
          examples:
            - 300000
          format: int64
          minimum: 1
          type:
            - integer
            - "null"
        needsPartition:
          description: The code computes a partition, so other callers must give it.
          type: boolean
        needsUniqueKey:
          description: The code computes a uniqueKey, so other callers must give it.
          type: boolean
        priority:
          description: high, normal or low. A job with a partition does not get it.
          examples:
            - high
          type:
            - string
            - "null"
        unique:
          description: A job is a duplicate while one with an equal payload is unfinished.
          type: boolean
      type: object
    JobSearchPage:
      properties:
        jobs:
          items:
            $ref: "#/components/schemas/FoundJob"
          type: array
        next:
          description: Pass it as after for the next page, even if this one is empty.
          type: string
        notes:
          description: Sentences that tell why the filter may have missed jobs.
          items:
            type: string
          type: array
      required:
        - jobs
      type: object
    JobStateCount:
      properties:
        events:
          description: How many of them are events of consumer groups, on a queue that is not a task's.
          format: int64
          type: integer
        jobs:
          examples:
            - 1000
          format: int64
          type: integer
        postponed:
          description: With the state retrying, how many of them are only postponed.
          format: int64
          type: integer
        queue:
          examples:
            - emails
          type: string
        state:
          examples:
            - retrying
          type: string
      required:
        - queue
        - state
        - jobs
      type: object
    JobStep:
      properties:
        before:
          description: The time from which on later jobs are left alone.
          examples:
            - "2026-07-30T09:12:44.011204Z"
          type: string
        canceling:
          description: Those of the canceled jobs that a consumer has.
          examples:
            - 0
          format: int64
          type: integer
        changed:
          description: Those whose back-off it has ended, or that it has canceled or redriven. The others were due, had finished meanwhile, or are kept.
          examples:
            - 1000
          format: int64
          type: integer
        kept:
          description: The dead letters that could not be redriven.
          examples:
            - 0
          format: int64
          type: integer
        matched:
          description: The jobs that this step has found.
          examples:
            - 1000
          format: int64
          type: integer
        next:
          description: Pass it as after to continue, even if this step has found nothing. Absent when the action is complete.
          type: string
        notes:
          description: Sentences that tell why the filter may have missed jobs.
          items:
            type: string
          type: array
        postponed:
          description: Those of the matched jobs that were only postponed, and had not failed.
          format: int64
          type: integer
        queues:
          description: The jobs that it has found, by queue and state.
          items:
            $ref: "#/components/schemas/JobStateCount"
          type: array
        reason:
          description: Why the first of those is kept.
          type: string
      required:
        - matched
        - changed
        - canceling
        - kept
        - queues
        - before
      type: object
    JobStepRequest:
      properties:
        after:
          description: The value of next from the previous step.
          type: string
        all:
          description: Must be true if neither queue nor task is given.
          type: boolean
        before:
          description: Leave the jobs alone that were enqueued, or became dead letters, from this time on. Pass the value from a dry run. The default is the time of the first step.
          type: string
        consumerGroup:
          description: Only this group. The default is the workers of a task, and on other queues each group that reads them.
          type: string
        dryRun:
          description: Only count the jobs, up to 200000 in a step.
          type: boolean
        error:
          description: Only jobs whose last error contains this text, case-sensitively.
          type: string
        excludePostponed:
          description: Leave out the postponed jobs, so that retrying selects only those that have failed.
          type: boolean
        from:
          description: Only jobs that finished at or after this time, or if they have not finished, that were enqueued then.
          type: string
        kind:
          description: With the value task, only the jobs of tasks, and not the messages of other queues and groups.
          type: string
        limit:
          description: Jobs in this step. The default is 1000.
          examples:
            - 1000
          format: int32
          maximum: 5000
          minimum: 1
          type: integer
        match:
          description: Only payloads that contain this JSON, as the @> operator of PostgreSQL defines it. Encrypted payloads never match.
          examples:
            - "{\"user\":7}"
          type: string
        partition:
          description: Only partitions with this name.
          type: string
        queue:
          description: Only this queue.
          examples:
            - emails
          type: string
        state:
          description: "Only these states, separated by commas: scheduled, pending, running, retrying, postponed, dead_letter, canceled or completed. running includes canceling, and retrying includes postponed."
          examples:
            - retrying
          type: string
        task:
          description: "Only this task: the name of its queue, or the dotted path of a Django task."
          type: string
        text:
          description: Only payloads whose JSON text contains this, case-sensitively. Encrypted payloads never match.
          type: string
        to:
          description: Only jobs that finished before this time, or if they have not finished, that were enqueued then.
          type: string
      type: object
    JobWait:
      properties:
        blockedBy:
          description: The reference of the job that must finish first.
          type: string
        cause:
          description: One of scheduled, paused, no_worker, no_key, backoff, behind, limit, delay and ready. Later releases may add others.
          examples:
            - no_worker
          type: string
        text:
          description: The reason in one sentence.
          examples:
            - No worker has this task.
          type: string
        until:
          description: When this cause ends, if that is known.
          format: date-time
          type: string
      required:
        - cause
        - text
      type: object
    KVDeleteRequest:
      properties:
        expect:
          description: The version that the key must have.
          format: int64
          type: integer
      type: object
    KVEntry:
      properties:
        expired:
          description: Whether the key has expired and awaits deletion.
          type: boolean
        expiresAt:
          description: Null for never.
          format: date-time
          type:
            - string
            - "null"
        key:
          type: string
        updatedAt:
          format: date-time
          type: string
        value:
          description: Omitted with keysOnly.
        version:
          format: int64
          type: integer
      required:
        - key
        - version
        - expiresAt
        - updatedAt
      type: object
    KVListRequest:
      properties:
        after:
          description: nextAfter of the previous page.
          type: string
        includeExpired:
          description: Include expired keys that have not been deleted yet.
          type: boolean
        keysOnly:
          description: Omit the values.
          type: boolean
        limit:
          description: Keys per page; 100 by default, at most 1000.
          format: int32
          type: integer
        namespace:
          type: string
        prefix:
          description: A literal prefix.
          type: string
      required:
        - namespace
      type: object
    KVNamespace:
      properties:
        keys:
          description: Includes expired keys that have not been deleted yet.
          format: int64
          type: integer
        namespace:
          type: string
      required:
        - namespace
        - keys
      type: object
    KVNamespaceList:
      properties:
        namespaces:
          items:
            $ref: "#/components/schemas/KVNamespace"
          type: array
      required:
        - namespaces
      type: object
    KVOperation:
      properties:
        after:
          description: "getPrefix: nextAfter of the previous page."
          type: string
        delta:
          description: "incr: the number to add."
          format: double
          type: number
        expect:
          description: "put, delete: the version that the key must have, or 0 if it must be absent."
          format: int64
          type: integer
        forever:
          description: The key never expires.
          type: boolean
        key:
          description: Required, except for getMany and getPrefix.
          type: string
        keys:
          description: "getMany: the keys to read."
          items:
            type: string
          type: array
        keysOnly:
          description: "getPrefix: omit the values."
          type: boolean
        limit:
          description: "getPrefix: keys per page; 100 by default, at most 1000."
          format: int64
          type: integer
        max:
          description: "incr: the largest allowed result."
          format: double
          type: number
        min:
          description: "incr: the smallest allowed result."
          format: double
          type: number
        ns:
          description: "Namespace: 1 to 64 lower-case letters, digits, dots, underscores or hyphens."
          type: string
        op:
          enum:
            - get
            - getMany
            - getPrefix
            - put
            - putIfAbsent
            - delete
            - incr
          type: string
        prefix:
          description: "getPrefix: a literal, non-empty prefix."
          type: string
        required:
          description: Roll back the whole call if this write is not applied.
          type: boolean
        ttlSeconds:
          description: "put, putIfAbsent, incr: time to live. Give either this or forever."
          format: int64
          type: integer
        value:
          description: "put, putIfAbsent: any JSON value."
      required:
        - op
        - ns
      type: object
    KVPage:
      properties:
        bytes:
          description: Size of the returned values.
          format: int64
          type: integer
        nextAfter:
          description: Pass as after for the next page.
          type:
            - string
            - "null"
        rows:
          items:
            $ref: "#/components/schemas/KVEntry"
          type: array
        truncated:
          description: Whether there is another page.
          type: boolean
      required:
        - rows
        - truncated
        - nextAfter
        - bytes
      type: object
    KVPutRequest:
      properties:
        expect:
          description: The version that the key must have, or 0 if it must be absent.
          format: int64
          type: integer
        forever:
          description: The key never expires.
          type: boolean
        ttlSeconds:
          description: Time to live. Give either this or forever.
          format: int64
          type: integer
        value:
          description: Any JSON value.
      required:
        - value
      type: object
    KVRequest:
      properties:
        operations:
          description: Executed in one transaction. A key may be written only once.
          items:
            $ref: "#/components/schemas/KVOperation"
          type: array
      required:
        - operations
      type: object
    KVResponse:
      properties:
        failedIndex:
          description: Index of that operation.
          format: int64
          type: integer
        kvReason:
          description: Why it was not applied.
          type: string
        ok:
          description: Present and false if a required operation was not applied. Nothing was written.
          type: boolean
        reason:
          description: kv_precondition.
          type: string
        results:
          description: One per operation, in request order.
          items:
            $ref: "#/components/schemas/KVResult"
          type: array
        value:
          description: Current value of its key.
        version:
          description: Current version of its key; 0 if absent.
          format: int64
          type: integer
      type: object
    KVResult:
      properties:
        applied:
          description: Whether a write took effect.
          type: boolean
        expiresAt:
          description: "get: null for never."
          format: date-time
          type:
            - string
            - "null"
        found:
          description: "get: whether the key exists."
          type: boolean
        index:
          description: Position of the operation in the request.
          format: int64
          type: integer
        key:
          type: string
        missing:
          description: "getMany: the absent keys, in request order."
          items:
            type: string
          type: array
        nextAfter:
          description: "getPrefix: pass as after for the next page."
          type:
            - string
            - "null"
        op:
          type: string
        reason:
          description: "Why not: exists, absent, version, limit or type."
          type: string
        rows:
          description: "getMany, getPrefix: in byte order of keys."
          items:
            $ref: "#/components/schemas/KVEntry"
          type: array
        truncated:
          description: Whether more rows exist than were returned.
          type: boolean
        updatedAt:
          format: date-time
          type: string
        value:
          description: The current value, or the one that was deleted.
        version:
          description: Changes with every write; 0 if absent. Compare only for equality.
          format: int64
          type: integer
      required:
        - index
        - op
      type: object
    KVSwitchRequest:
      properties:
        kv:
          description: Allow key-value reads and writes.
          type: boolean
        timersFire:
          description: Fire timers that are due.
          type: boolean
        timersSchedule:
          description: Allow scheduling timers.
          type: boolean
      type: object
    KVSwitches:
      properties:
        kvEnabled:
          type: boolean
        quotaAgeMs:
          description: Time since this server read them.
          format: int64
          type: integer
        quotaHot:
          description: Whether any tenant is close to a limit.
          type: boolean
        quotaTenants:
          description: Tenants that have a quota or measured usage.
          format: int64
          type: integer
        timersFireEnabled:
          type: boolean
        timersScheduleEnabled:
          type: boolean
      required:
        - kvEnabled
        - timersScheduleEnabled
        - timersFireEnabled
        - quotaTenants
        - quotaAgeMs
        - quotaHot
      type: object
    KafkaGroup:
      properties:
        generation:
          description: Rises with each rebalance.
          examples:
            - 3
          format: int32
          type: integer
        groupProtocol:
          description: "The group.protocol of the members: classic or consumer."
          examples:
            - classic
          type: string
        members:
          items:
            $ref: "#/components/schemas/KafkaMember"
          type: array
        protocol:
          description: The assignment strategy; null before the first generation.
          examples:
            - cooperative-sticky
          type:
            - string
            - "null"
        state:
          description: Stable; during a rebalance, PreparingRebalance or CompletingRebalance in the classic protocol, and Assigning or Reconciling in the other.
          examples:
            - Stable
          type: string
      required:
        - state
        - generation
        - protocol
        - members
      type:
        - object
        - "null"
    KafkaMember:
      properties:
        clientId:
          examples:
            - billing
          type: string
        host:
          description: The address from which it joined, as Kafka writes it.
          examples:
            - /10.0.0.7
          type: string
        instanceId:
          description: The group.instance.id of a static member.
          type:
            - string
            - "null"
        lastSeenAt:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type: string
        memberId:
          examples:
            - billing-7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
        partitions:
          description: The partitions of this queue that are assigned to it.
          items:
            type: string
          type: array
      required:
        - memberId
        - instanceId
        - clientId
        - host
        - lastSeenAt
      type: object
    KeptDeadLetter:
      properties:
        error:
          type: string
        id:
          format: uuid
          type: string
        result:
          enum:
            - duplicate
            - failed
            - busy
          type: string
      required:
        - id
        - result
        - error
      type: object
    LabelMessages:
      properties:
        pending:
          description: Messages that at least one group has not completed, including those being processed.
          examples:
            - 310
          format: int64
          type: integer
        total:
          description: Messages kept, consumed or not.
          examples:
            - 12904
          format: int64
          type: integer
      required:
        - total
        - pending
      type: object
    LagNumbers:
      properties:
        avg:
          examples:
            - 0.31
          format: double
          type: number
        max:
          examples:
            - 0.8
          format: double
          type: number
        median:
          examples:
            - 0.25
          format: double
          type: number
        min:
          description: Always 0.
          examples:
            - 0
          format: double
          type: number
      required:
        - avg
        - median
        - min
        - max
      type: object
    LaggingPartition:
      properties:
        consumer_group:
          examples:
            - billing
          type: string
        lag_hours:
          examples:
            - 1.5
          format: double
          type: number
        last_consumed_at:
          description: "Always null: it is not kept."
          format: date-time
          type:
            - string
            - "null"
        offset_lag:
          description: Messages not finished.
          examples:
            - 310
          format: int64
          type: integer
        oldest_unconsumed_at:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type:
            - string
            - "null"
        partial:
          description: Whether a limit has been reached in this queue, so that further partitions may lag.
          type: boolean
        partition_id:
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          format: uuid
          type: string
        partition_name:
          examples:
            - customer-17
          type: string
        queue_name:
          examples:
            - orders
          type: string
        time_lag_seconds:
          examples:
            - 5400
          format: int64
          type: integer
        worker_id:
          description: The lease on it, live or not.
          type:
            - string
            - "null"
      required:
        - consumer_group
        - queue_name
        - partition_name
        - partition_id
        - worker_id
        - offset_lag
        - time_lag_seconds
        - lag_hours
        - oldest_unconsumed_at
        - last_consumed_at
      type: object
    LatestMessage:
      properties:
        createdAt:
          description: Microseconds, UTC.
          format: date-time
          type: string
        data:
          description: The payload, byte for byte as pushed.
        headers:
          additionalProperties:
            type: string
          description: Absent if the message has none. Names that start with regent- are added by Regent.
          type: object
        id:
          format: uuid
          type: string
        key:
          examples:
            - ACME
          type: string
        offset:
          examples:
            - 1400
          format: int64
          type: integer
        partition:
          examples:
            - eu
          type: string
        partitionId:
          format: uuid
          type: string
        queue:
          examples:
            - prices
          type: string
        transactionId:
          type: string
      required:
        - queue
        - partition
        - partitionId
        - key
        - offset
        - id
        - transactionId
        - data
        - createdAt
      type: object
    Leaf:
      properties:
        avg:
          format: double
          type:
            - number
            - "null"
        last:
          format: double
          type:
            - number
            - "null"
        max:
          format: double
          type:
            - number
            - "null"
        min:
          format: double
          type:
            - number
            - "null"
      required:
        - avg
        - min
        - max
        - last
      type: object
    LeaseExtension:
      properties:
        expiresAt:
          description: When the lease now ends.
          format: date-time
          type:
            - string
            - "null"
        leaseId:
          type: string
        locked:
          description: An open transaction prevented the extension. The lease has not ended, so try again.
          type: boolean
        success:
          description: Whether the lease was extended.
          type: boolean
      required:
        - leaseId
        - success
        - locked
        - expiresAt
      type: object
    LetterError:
      properties:
        count:
          examples:
            - 2
          format: int64
          type: integer
        error:
          examples:
            - card declined
          type: string
      required:
        - error
        - count
      type: object
    LimitedPartition:
      properties:
        limit:
          description: The control that it has reached.
          enum:
            - partitionConcurrency
            - partitionRate
          type: string
        nextTokenAt:
          description: When partitionRate allows the next delivery; null if it does now.
          format: date-time
          type:
            - string
            - "null"
        partition:
          examples:
            - customer-17
          type: string
        partitionId:
          type: string
        waiting:
          description: Pending messages without a lease.
          format: int64
          type: integer
      required:
        - partition
        - partitionId
        - limit
        - waiting
        - nextTokenAt
      type: object
    LimitedPartitionPage:
      properties:
        next:
          description: Pass it as after for the next page.
          type: string
        partial:
          description: Whether the queue is too large to scan, so that further partitions may be at a limit.
          type: boolean
        partitions:
          items:
            $ref: "#/components/schemas/LimitedPartition"
          type: array
      required:
        - partitions
      type: object
    ListedJob:
      properties:
        attempts:
          description: Deliveries so far. Except on the queue of a task, a completed job has attempts and worker only if it has an output.
          format: int32
          type:
            - integer
            - "null"
        consumerGroup:
          description: The group whose state this is. __QUEUE_MODE__ means consumers without a group.
          examples:
            - billing
          type:
            - string
            - "null"
        createdAt:
          description: When the message was stored; null if only its dead letter remains.
          format: date-time
          type:
            - string
            - "null"
        deadLetterId:
          type:
            - string
            - "null"
        details:
          $ref: "#/components/schemas/JobDetails"
          description: Only with explain, and if the job was found.
        expired:
          description: Whether it is canceled because it had not started by expiresAt.
          type: boolean
        expiresAt:
          description: The time by which it must have started.
          format: date-time
          type: string
        finishedAt:
          description: When it ended. A completed job has times only on the queue of a task.
          format: date-time
          type: string
        lastError:
          type:
            - string
            - "null"
        limited:
          description: Whether partitionConcurrency or partitionRate holds it back.
          type: boolean
        offset:
          description: Null unless the message was found.
          format: int64
          type:
            - integer
            - "null"
        output:
          description: The JSON value that its handler has stored. Absent if there is none or it has expired.
        outputError:
          description: Why the result of its handler could not be stored as the output.
          type: string
        outputPending:
          description: Its handler has completed it in a transaction, and the worker has yet to store the result.
          type: boolean
        partition:
          examples:
            - customer-17
          type: string
        partitionId:
          description: Null unless the message was found.
          type:
            - string
            - "null"
        progress:
          description: The JSON value that its handler has last reported as its progress.
        queue:
          description: After a redrive, queue, partition and offset are those of the new message.
          examples:
            - orders
          type: string
        reference:
          description: Identifies the job in later calls.
          type: string
        replacedBy:
          description: The offset of the message that a conflating group has received instead. The job shares its state, error and output.
          format: int64
          type: integer
        runAt:
          description: The time of its timer or of its next retry.
          format: date-time
          type:
            - string
            - "null"
        startedAt:
          description: When it was last delivered.
          format: date-time
          type: string
        state:
          description: "canceling: a consumer has it, and it will not be retried. unknown: it was not stored, or has been deleted."
          enum:
            - scheduled
            - pending
            - running
            - retrying
            - canceling
            - canceled
            - completed
            - dead_letter
            - unknown
          type: string
        transactionId:
          examples:
            - order-4711
          type: string
        why:
          $ref: "#/components/schemas/JobWait"
          description: Only with explain, and while it is scheduled, pending or retrying.
        worker:
          description: Name of the worker that has it or had it last.
          type:
            - string
            - "null"
      required:
        - createdAt
        - reference
        - state
        - queue
        - partition
        - transactionId
        - partitionId
        - offset
        - consumerGroup
        - attempts
        - lastError
        - worker
        - runAt
        - limited
        - deadLetterId
      type: object
    ListedWorker:
      properties:
        id:
          type: string
        lastSeenAt:
          format: date-time
          type: string
        name:
          type: string
        startedAt:
          description: The time of its first report.
          format: date-time
          type: string
        tasks:
          items:
            $ref: "#/components/schemas/WorkerTask"
          type: array
      required:
        - id
        - name
        - startedAt
        - lastSeenAt
        - tasks
      type: object
    LocatedJobs:
      properties:
        partial:
          description: Whether some partitions were not examined, so that further jobs may have the id.
          type: boolean
        references:
          description: At most 20.
          items:
            type: string
          type: array
      required:
        - references
      type: object
    LoggedOut:
      properties:
        ok:
          type: boolean
      required:
        - ok
      type: object
    MaintenanceStatus:
      properties:
        bufferHealthy:
          description: Whether this server has a spool that takes messages.
          type: boolean
        bufferStats:
          $ref: "#/components/schemas/BufferStats"
        bufferedMessages:
          description: Messages in this server's spool.
          format: int64
          type: integer
        maintenanceMode:
          description: Whether pushes are paused on all servers.
          type: boolean
        popMaintenanceMode:
          description: Whether pops are paused on all servers.
          type: boolean
      required:
        - maintenanceMode
        - popMaintenanceMode
        - bufferedMessages
        - bufferHealthy
        - bufferStats
      type: object
    MaintenanceTask:
      properties:
        enabled:
          type: boolean
        holder:
          description: The server that holds the task's lease.
          type:
            - string
            - "null"
        lastDurationMs:
          examples:
            - 12
          format: int64
          type:
            - integer
            - "null"
        lastEndAt:
          description: End of the last successful run.
          format: date-time
          type:
            - string
            - "null"
        lastStartAt:
          format: date-time
          type:
            - string
            - "null"
        nextDueAt:
          format: date-time
          type:
            - string
            - "null"
        overdueSeconds:
          description: 0 if the task is not due, is running or is disabled.
          examples:
            - 0
          format: int64
          type: integer
        periodSeconds:
          examples:
            - 10
          format: double
          type: number
        running:
          type: boolean
        runs:
          description: Successful runs.
          examples:
            - 360
          format: int64
          type: integer
        task:
          examples:
            - retention
          type: string
      required:
        - task
        - enabled
        - periodSeconds
        - nextDueAt
        - overdueSeconds
        - running
        - holder
        - lastStartAt
        - lastEndAt
        - lastDurationMs
        - runs
      type: object
    MaintenanceTaskList:
      properties:
        tasks:
          items:
            $ref: "#/components/schemas/MaintenanceTask"
          type: array
      required:
        - tasks
      type: object
    Me:
      properties:
        act_cluster_header:
          examples:
            - x-queen-act-cluster
          type: string
        acting_cluster:
          $ref: "#/components/schemas/MyCluster"
        cluster:
          type:
            - string
            - "null"
        clusters:
          items:
            $ref: "#/components/schemas/MyCluster"
          type: array
        email:
          type:
            - string
            - "null"
        is_operator:
          type: boolean
        operator_enabled:
          type: boolean
        operator_live:
          type: boolean
        role:
          examples:
            - admin
          type: string
        standalone:
          type: boolean
        tenant_slug:
          examples:
            - local
          type: string
        user_id:
          examples:
            - standalone
          type: string
      required:
        - user_id
        - email
        - tenant_slug
        - is_operator
        - operator_enabled
        - operator_live
        - acting_cluster
        - clusters
        - act_cluster_header
        - role
        - cluster
        - standalone
      type: object
    MemoryMetrics:
      properties:
        arrayBuffers:
          description: Always 0.
          format: int64
          type: integer
        external:
          description: Always 0.
          format: int64
          type: integer
        heapTotal:
          description: Always 0.
          format: int64
          type: integer
        heapUsed:
          description: Always 0.
          format: int64
          type: integer
        rss:
          description: Resident memory.
          format: int64
          type: integer
      required:
        - rss
        - heapTotal
        - heapUsed
        - external
        - arrayBuffers
      type: object
    MessageConsumer:
      properties:
        consumed:
          type: boolean
        group:
          description: The same as name.
          examples:
            - billing
          type: string
        leaseExpiresAt:
          description: While the group holds it.
          format: date-time
          type:
            - string
            - "null"
        name:
          examples:
            - billing
          type: string
        state:
          description: pending, processing, completed or dead_letter.
          examples:
            - pending
          type: string
      required:
        - name
        - group
        - consumed
        - leaseExpiresAt
      type: object
    MessageDetail:
      properties:
        consumerGroups:
          items:
            $ref: "#/components/schemas/MessageConsumer"
          type: array
        createdAt:
          description: When the message was stored, or when it failed if only its dead letter remains.
          format: date-time
          type: string
        data: {}
        errorMessage:
          description: Why it is a dead letter.
          type:
            - string
            - "null"
        headers:
          additionalProperties:
            type: string
          description: Absent if the message has none. Names that start with regent- are added by Regent.
          type: object
        id:
          format: uuid
          type: string
        isEncrypted:
          description: Whether it is stored encrypted.
          type: boolean
        leaseExpiresAt:
          format: date-time
          type:
            - string
            - "null"
        mode:
          $ref: "#/components/schemas/MessageMode"
        namespace:
          type: string
        partition:
          examples:
            - customer-17
          type: string
        partitionId:
          format: uuid
          type: string
        payload:
          description: The same as data.
        producerSub:
          type:
            - string
            - "null"
        queue:
          examples:
            - orders
          type: string
        queueConfig:
          $ref: "#/components/schemas/QueueOptions"
        queuePath:
          examples:
            - orders/customer-17
          type: string
        retryCount:
          description: Failed attempts before it became a dead letter, else 0.
          format: int32
          type: integer
        state:
          description: pending, processing, completed or dead_letter, as the queue's counts define them.
          examples:
            - pending
          type: string
        status:
          description: dead_letter if any group has a dead letter, otherwise the status for consumers without a group.
          enum:
            - pending
            - processing
            - completed
            - dead_letter
          type: string
        task:
          type: string
        traceId:
          type:
            - string
            - "null"
        transactionId:
          examples:
            - order-4711
          type: string
      required:
        - id
        - transactionId
        - data
        - payload
        - traceId
        - producerSub
        - createdAt
        - partitionId
        - partition
        - isEncrypted
        - queue
        - queuePath
        - namespace
        - task
        - status
        - errorMessage
        - retryCount
        - leaseExpiresAt
        - consumerGroups
        - mode
        - queueConfig
      type: object
    MessageList:
      properties:
        messages:
          items:
            $ref: "#/components/schemas/BrowsedMessage"
          type: array
        mode:
          $ref: "#/components/schemas/MessageMode"
        total:
          description: Length of this page.
          examples:
            - 1
          format: int64
          type: integer
      required:
        - messages
        - mode
        - total
      type: object
    MessageMode:
      properties:
        busGroupsCount:
          description: Named groups.
          format: int64
          type: integer
        hasQueueMode:
          description: Whether it has consumers without a group.
          type: boolean
        type:
          enum:
            - queue
            - bus
            - hybrid
            - none
          type: string
      required:
        - hasQueueMode
        - busGroupsCount
        - type
      type: object
    MessagePoint:
      properties:
        messages:
          examples:
            - 120
          format: int64
          type: integer
        timestamp:
          description: Start of the interval.
          examples:
            - "2026-07-30T09:00:00.000Z"
          format: date-time
          type: string
      required:
        - timestamp
        - messages
      type: object
    MessageSearchPage:
      properties:
        messages:
          items:
            $ref: "#/components/schemas/StoredMessage"
          type: array
        next:
          description: Pass as after to continue, even if this page is empty. Absent when the search is complete.
          type: string
        scannedPartitions:
          description: Partitions examined by this request.
          examples:
            - 8
          format: int64
          type: integer
      required:
        - messages
        - scannedPartitions
      type: object
    MessageSeries:
      properties:
        dataPoints:
          items:
            $ref: "#/components/schemas/MessagePoint"
          type: array
        from:
          examples:
            - "2026-07-29T09:12:44.011Z"
          format: date-time
          type: string
        interval:
          enum:
            - minute
            - hour
            - day
          examples:
            - hour
          type: string
        partial:
          description: Whether a queue is too large to scan, so that the counts are lower bounds.
          type: boolean
        to:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type: string
      required:
        - dataPoints
        - interval
        - from
        - to
      type: object
    MessageState:
      properties:
        groups:
          description: By name.
          items:
            $ref: "#/components/schemas/GroupDelivery"
          type: array
        message:
          $ref: "#/components/schemas/StoredMessage"
      required:
        - message
        - groups
      type: object
    MissingDeadLetter:
      properties:
        code:
          description: "Machine-readable code: QNxxx, an SQLSTATE, or a keyword."
          examples:
            - QN400
          type: string
        detail:
          description: "Key-value and timer routes: the message, because error repeats the code."
          type: string
        dlqId:
          type: string
        error:
          description: Human-readable error message.
          examples:
            - items[3].queue is longer than 255 characters
          type: string
        invalid:
          description: The invalid option or argument, if known.
          type: string
        message:
          type: string
        reason:
          description: "Key-value, timer and transaction routes: a more specific code. On other routes, outcome_unknown if a write may have committed despite a 503."
          type: string
        result:
          enum:
            - gone
          type: string
        retryable:
          description: Whether the same call may succeed later.
          type: boolean
        success:
          type: boolean
      required:
        - success
        - result
        - dlqId
        - message
        - error
        - code
        - retryable
      type: object
    MissingMessage:
      properties:
        code:
          description: "Machine-readable code: QNxxx, an SQLSTATE, or a keyword."
          examples:
            - QN400
          type: string
        detail:
          description: "Key-value and timer routes: the message, because error repeats the code."
          type: string
        error:
          description: Human-readable error message.
          examples:
            - items[3].queue is longer than 255 characters
          type: string
        invalid:
          description: The invalid option or argument, if known.
          type: string
        message:
          type: string
        partitionId:
          type: string
        reason:
          description: "Key-value, timer and transaction routes: a more specific code. On other routes, outcome_unknown if a write may have committed despite a 503."
          type: string
        retryable:
          description: Whether the same call may succeed later.
          type: boolean
        success:
          type: boolean
        transactionId:
          type: string
      required:
        - success
        - partitionId
        - transactionId
        - message
        - error
        - code
        - retryable
      type: object
    MyCluster:
      properties:
        cell_slug:
          examples:
            - local
          type: string
        id:
          type: string
        role:
          examples:
            - admin
          type: string
        slug:
          examples:
            - local
          type: string
        status:
          examples:
            - active
          type: string
        tenant_id:
          type: string
        tenant_slug:
          examples:
            - local
          type: string
      required:
        - id
        - slug
      type: object
    NamedTrace:
      properties:
        consumer_group:
          examples:
            - billing
          type: string
        created_at:
          format: date-time
          type: string
        data: {}
        data_preview:
          description: "Only for the console: the beginning of large data, which is then null."
          type: string
        event_type:
          examples:
            - info
          type: string
        id:
          format: uuid
          type: string
        message_payload:
          description: Always null.
          type:
            - string
            - "null"
        partition_id:
          format: uuid
          type: string
        partition_name:
          type:
            - string
            - "null"
        queue_name:
          description: As it was when the trace was stored; null when there was no such partition.
          type:
            - string
            - "null"
        trace_names:
          items:
            type: string
          type: array
        transaction_id:
          examples:
            - order-4711
          type: string
        worker_id:
          type: string
      required:
        - transaction_id
        - partition_id
        - queue_name
        - partition_name
        - message_payload
        - id
        - event_type
        - data
        - consumer_group
        - worker_id
        - created_at
        - trace_names
      type: object
    NamedTraceList:
      properties:
        pagination:
          $ref: "#/components/schemas/Pagination"
        total:
          description: Traces under the name.
          examples:
            - 3
          format: int64
          type: integer
        traces:
          items:
            $ref: "#/components/schemas/NamedTrace"
          type: array
      required:
        - traces
        - total
        - pagination
      type: object
    NamespaceList:
      properties:
        approximate:
          description: Whether a queue is too large to scan, so that its partitions are counted as of the last statistics refresh.
          type: boolean
        namespaces:
          items:
            $ref: "#/components/schemas/NamespaceNumbers"
          type: array
      required:
        - namespaces
      type: object
    NamespaceNumbers:
      properties:
        messages:
          $ref: "#/components/schemas/LabelMessages"
        namespace:
          examples:
            - billing
          type: string
        partitions:
          examples:
            - 16
          format: int64
          type: integer
        queues:
          examples:
            - 2
          format: int64
          type: integer
      required:
        - namespace
        - queues
        - partitions
        - messages
      type: object
    NewJob:
      additionalProperties: false
      properties:
        debounceKey:
          description: Replaces the scheduled job with this key and partition, and is then reported as its duplicate. It has at most 512 bytes, and needs a delayed job that is alone in its request.
          type:
            - string
            - "null"
        delayMs:
          description: Makes the job a timer that is due after this time.
          format: int64
          type:
            - integer
            - "null"
        deliverAt:
          description: Instead of delayMs.
          format: date-time
          type:
            - string
            - "null"
        expiresAt:
          description: Instead of expiresMs.
          format: date-time
          type:
            - string
            - "null"
        expiresMs:
          description: Cancels the job unless it starts within this time after it is due.
          examples:
            - 300000
          format: int64
          minimum: 1
          type:
            - integer
            - "null"
        headers:
          additionalProperties:
            type: string
          description: The server sets regent-unique-key and regent-expires-at, and drops them here.
          type: object
        partition:
          description: Defaults to Default.
          type:
            - string
            - "null"
        payload:
          description: Any JSON value, which is stored byte for byte.
        priority:
          description: high, normal or low. It needs an unordered queue, and no partition.
          examples:
            - high
          type:
            - string
            - "null"
        transactionId:
          description: Jobs with the same id, partition and priority are stored once within the deduplication window. A delayed job replaces one with its id that is still scheduled.
          examples:
            - welcome-7
          type:
            - string
            - "null"
        unique:
          description: Makes the job a duplicate while a unique job with an equal payload is unfinished.
          type: boolean
        uniqueKey:
          description: Like unique, with this key in place of the payload. It has at most 1024 bytes, and is not encrypted.
          examples:
            - user-7
          type:
            - string
            - "null"
      required:
        - payload
      type: object
    OffsetRange:
      properties:
        firstOffset:
          format: int64
          minimum: 0
          type: integer
        lastOffset:
          description: The range includes it.
          format: int64
          minimum: 0
          type: integer
        partitionId:
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
      required:
        - partitionId
        - firstOffset
        - lastOffset
      type: object
    OutputRequest:
      properties:
        consumerGroup:
          description: Group that received the message.
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
        error:
          description: Why the handler's result cannot be stored. The job then has no output, and this is its outputError unless it is empty.
          type: string
        leaseId:
          description: The value from the popped message.
          type: string
        offset:
          description: The value from the popped message.
          format: int64
          minimum: 0
          type: integer
        output:
          description: Any JSON value of at most 64 KiB.
        partitionId:
          description: The value from the popped message.
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
        ttlSeconds:
          description: Seconds until it expires. By default that is a day, and on the queue of a task it stays as long as the job.
          format: int32
          maximum: 31536000
          minimum: 1
          type:
            - integer
            - "null"
      required:
        - partitionId
        - offset
        - leaseId
        - output
      type: object
    Overview:
      properties:
        lag:
          $ref: "#/components/schemas/OverviewLag"
        messages:
          $ref: "#/components/schemas/OverviewMessages"
        namespaces:
          examples:
            - 3
          format: int64
          type: integer
        partitions:
          examples:
            - 480
          format: int64
          type: integer
        queues:
          examples:
            - 12
          format: int64
          type: integer
        statsAge:
          description: "Seconds since the numbers were counted; -1: never."
          examples:
            - 4
          format: int64
          minimum: -1
          type: integer
        tasks:
          examples:
            - 4
          format: int64
          type: integer
        throughput:
          $ref: "#/components/schemas/OverviewThroughput"
        timestamp:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type: string
      required:
        - queues
        - partitions
        - namespaces
        - tasks
        - messages
        - lag
        - throughput
        - timestamp
        - statsAge
      type: object
    OverviewLag:
      properties:
        offset:
          $ref: "#/components/schemas/LagNumbers"
          description: Messages per queue.
        time:
          $ref: "#/components/schemas/LagNumbers"
          description: Seconds.
      required:
        - time
        - offset
      type: object
    OverviewMessages:
      properties:
        completed:
          description: Acknowledged since installation; for another tenant, total without pending and dead letters.
          examples:
            - 1290090
          format: int64
          type: integer
        deadLetter:
          description: Dead-lettered since installation; for another tenant, dead letters now.
          examples:
            - 0
          format: int64
          type: integer
        failed:
          description: Acks with status failed since installation; for another tenant 0.
          examples:
            - 7
          format: int64
          type: integer
        pending:
          description: Messages that at least one group has not completed, including those being processed.
          examples:
            - 310
          format: int64
          type: integer
        processing:
          description: Under a live lease.
          examples:
            - 24
          format: int64
          type: integer
        total:
          description: Pushed since installation; for another tenant than the default one, kept.
          examples:
            - 1290400
          format: int64
          type: integer
      required:
        - total
        - pending
        - processing
        - completed
        - failed
        - deadLetter
      type: object
    OverviewThroughput:
      properties:
        ingestedPerSecond:
          description: Messages pushed per second.
          examples:
            - 41.5
          format: double
          type: number
        processedPerSecond:
          description: Messages acknowledged per second.
          examples:
            - 41.5
          format: double
          type: number
      required:
        - ingestedPerSecond
        - processedPerSecond
      type: object
    Pagination:
      properties:
        limit:
          examples:
            - 100
          format: int32
          type: integer
        offset:
          examples:
            - 0
          format: int32
          type: integer
      required:
        - limit
        - offset
      type: object
    ParkedPoint:
      properties:
        bucket:
          format: date-time
          type: string
        hostname:
          type: string
        parkedCount:
          format: double
          type: number
        queueName:
          type: string
        workerId:
          format: int32
          type: integer
      required:
        - bucket
        - queueName
        - hostname
        - workerId
        - parkedCount
      type: object
    ParkedReplicas:
      properties:
        bucketMinutes:
          format: int32
          type: integer
        replicas:
          items:
            $ref: "#/components/schemas/Replica"
          type: array
        series:
          description: Oldest first.
          items:
            $ref: "#/components/schemas/ParkedPoint"
          type: array
        timeRange:
          $ref: "#/components/schemas/TimeRange"
      required:
        - timeRange
        - bucketMinutes
        - series
        - replicas
      type: object
    PartitionDepth:
      properties:
        partition:
          examples:
            - Default
          type: string
        pending:
          examples:
            - 310
          format: int64
          type: integer
        processing:
          examples:
            - 24
          format: int64
          type: integer
        ready:
          examples:
            - 286
          format: int64
          type: integer
        retrying:
          examples:
            - 6
          format: int64
          type: integer
      required:
        - partition
        - pending
        - processing
        - ready
      type: object
    PartitionLiveness:
      properties:
        capturedAt:
          format: date-time
          type: string
        rows:
          description: Most partitions first.
          items:
            $ref: "#/components/schemas/QueueLiveness"
          type: array
      required:
        - capturedAt
        - rows
      type: object
    PartitionPage:
      properties:
        next:
          description: Pass as after to get the next page. Absent on the last page.
          type: string
        partial:
          description: Whether maxPartitions or the size of the queue has left partitions unexamined, which may belong in the list.
          type: boolean
        partitions:
          items:
            $ref: "#/components/schemas/PartitionState"
          type: array
      required:
        - partitions
      type: object
    PartitionState:
      properties:
        consumerGroup:
          description: "The group that the remaining fields describe: the requested one, or the one with the oldest pending message. Null if no group reads the partition."
          examples:
            - billing
          type:
            - string
            - "null"
        deadLetters:
          description: Dead letters of the requested group, or of all groups.
          examples:
            - 0
          format: int64
          type: integer
        deliveries:
          description: How often the message at stuckOffset, or else the next, has been delivered.
          examples:
            - 1
          format: int32
          type: integer
        failures:
          description: Failed acks that count toward retryLimit.
          examples:
            - 0
          format: int32
          type: integer
        headOffset:
          description: Last assigned offset; -1 before the first push.
          examples:
            - 1399
          format: int64
          type: integer
        id:
          format: uuid
          type: string
        lag:
          description: The same as pending.
          examples:
            - 310
          format: int64
          type: integer
        lagSeconds:
          description: Age of the oldest pending message; 0 if there is none.
          examples:
            - 12
          format: int64
          type: integer
        lastError:
          $ref: "#/components/schemas/DeliveryError"
          description: Null unless a pending message has failed.
        lastPushAt:
          format: date-time
          type:
            - string
            - "null"
        leaseExpiresAt:
          description: Null without an active lease.
          format: date-time
          type:
            - string
            - "null"
        leasedAt:
          description: When the active lease began; null without one.
          format: date-time
          type:
            - string
            - "null"
        logStart:
          description: First retained offset.
          examples:
            - 0
          format: int64
          type: integer
        messages:
          description: Retained messages, consumed or not.
          examples:
            - 1400
          format: int64
          type: integer
        name:
          examples:
            - customer-17
          type: string
        nextOffset:
          description: Offset of the group's next message, which is its oldest pending one; headOffset + 1 if there is none.
          examples:
            - 1090
          format: int64
          type: integer
        oldestPendingAt:
          description: When the next message was stored.
          format: date-time
          type:
            - string
            - "null"
        pending:
          description: Messages that the group has not completed; if none was requested, that any group has not.
          examples:
            - 310
          format: int64
          type: integer
        processing:
          description: Messages under an active lease.
          examples:
            - 10
          format: int64
          type: integer
        retryAt:
          description: End of the current retry back-off.
          format: date-time
          type:
            - string
            - "null"
        sizeBytes:
          description: "Size of the retained messages as pushed: payloads, headers, transaction ids and keys."
          examples:
            - 194883
          format: int64
          type: integer
        stuck:
          description: Whether there is a stuckReason.
          type: boolean
        stuckOffset:
          description: Offset of the message that is stuck, or null.
          format: int64
          type:
            - integer
            - "null"
        stuckReason:
          description: timeout, no_progress or deliveries; null if the partition is not stuck. Later versions may add reasons.
          examples:
            - timeout
          type:
            - string
            - "null"
        unordered:
          description: Whether each message has its own lease and attempts. The lease fields then describe the stuck or else the oldest lease, and lastError the stuck or else the oldest failed message.
          type: boolean
        worker:
          description: Name of the consumer that holds the active lease; null without one, or if it gave no name.
          examples:
            - app-1:4711
          type:
            - string
            - "null"
      required:
        - id
        - name
        - logStart
        - headOffset
        - messages
        - sizeBytes
        - deadLetters
        - lastPushAt
        - consumerGroup
        - nextOffset
        - lag
        - oldestPendingAt
        - deliveries
        - failures
        - leaseExpiresAt
        - retryAt
      type: object
    PartitionStatus:
      properties:
        createdAt:
          examples:
            - "2026-07-30T09:12:44.031Z"
          format: date-time
          type: string
        cursor:
          $ref: "#/components/schemas/ConsumedCursor"
        id:
          examples:
            - 0198c0de-0000-7000-8000-000000000002
          format: uuid
          type: string
        lastActivity:
          description: Time of the most recent lease.
          examples:
            - "2026-07-30T10:44:02.9Z"
          format: date-time
          type:
            - string
            - "null"
        messages:
          $ref: "#/components/schemas/QueueCounts"
        name:
          examples:
            - Default
          type: string
        newestMessage:
          description: Newest message kept.
          examples:
            - "2026-07-30T10:44:02.9Z"
          format: date-time
          type:
            - string
            - "null"
        oldestMessage:
          description: Oldest message that is pending.
          examples:
            - "2026-07-30T09:12:45.1Z"
          format: date-time
          type:
            - string
            - "null"
        stats:
          $ref: "#/components/schemas/QueueCounts"
          description: The same as messages.
      required:
        - id
        - name
        - createdAt
        - messages
        - stats
        - cursor
        - lastActivity
        - oldestMessage
        - newestMessage
      type: object
    Percentiles:
      properties:
        p50:
          format: double
          type: number
        p95:
          format: double
          type: number
        p99:
          format: double
          type: number
      required:
        - p50
        - p95
        - p99
      type: object
    PeriodicSchedule:
      properties:
        catchUp:
          enum:
            - latest
            - all
            - none
          type: string
        createdAt:
          format: date-time
          type: string
        cron:
          type: string
        encrypted:
          description: The payload is stored encrypted.
          type: boolean
        headers:
          additionalProperties:
            type: string
          type: object
        lastError:
          description: Why its times cannot be computed.
          type:
            - string
            - "null"
        lastFiredAt:
          description: The latest of its times that has fired.
          format: date-time
          type:
            - string
            - "null"
        lastMissedAt:
          description: When it last skipped times, because it had missed them or its unique key was held.
          format: date-time
          type:
            - string
            - "null"
        name:
          type: string
        next:
          description: The next five times in UTC; none while the schedule is paused or has an error.
          items:
            format: date-time
            type: string
          type: array
        partition:
          type: string
        paused:
          type: boolean
        payload:
          description: The payload, byte for byte as it was set. Lists omit it.
        producerSub:
          description: The authenticated subject that last changed the definition.
          type:
            - string
            - "null"
        queue:
          type: string
        status:
          description: Only in the response to a change.
          enum:
            - created
            - updated
            - unchanged
          type: string
        timezone:
          type: string
        updatedAt:
          format: date-time
          type: string
        warnings:
          description: The parts of the expression that another scheduler reads differently, and after a change the rules of a task that the schedule skips.
          items:
            type: string
          type: array
      required:
        - queue
        - name
        - cron
        - timezone
        - partition
        - catchUp
        - paused
        - next
        - lastFiredAt
        - lastMissedAt
        - lastError
        - encrypted
        - producerSub
        - createdAt
        - updatedAt
      type: object
    Pin:
      properties:
        consumerGroup:
          examples:
            - billing
          type: string
        countedAt:
          format: date-time
          type: string
        holdsBack:
          description: "Whether it delays deletion: completedRetentionSeconds is in effect, and groupIdleSeconds does not exclude the group."
          type: boolean
        lastActiveAt:
          format: date-time
          type:
            - string
            - "null"
        messages:
          description: Messages that it has not consumed in them.
          examples:
            - 310
          format: int64
          type: integer
        partitions:
          description: Partitions in which its cursor is behind.
          examples:
            - 2
          format: int64
          type: integer
        pinnedSince:
          description: When the oldest of them was stored.
          format: date-time
          type:
            - string
            - "null"
      required:
        - consumerGroup
        - partitions
        - messages
        - pinnedSince
        - lastActiveAt
        - holdsBack
        - countedAt
      type: object
    PinPage:
      properties:
        next:
          description: Pass as after to get the next page. Absent on the last page.
          type: string
        pins:
          items:
            $ref: "#/components/schemas/Pin"
          type: array
      required:
        - pins
      type: object
    PoolMetrics:
      properties:
        idleConnections:
          format: int32
          type: integer
        poolSize:
          format: int32
          type: integer
        waitingRequests:
          description: Always 0.
          format: int32
          type: integer
      required:
        - poolSize
        - idleConnections
        - waitingRequests
      type: object
    PopAutopilot:
      properties:
        batch:
          format: int64
          type: integer
        partitions:
          format: int64
          type: integer
        waitMs:
          description: Advised pause before the next pop; always 0.
          format: int64
          type: integer
      required:
        - partitions
        - batch
        - waitMs
      type: object
    PopResponse:
      properties:
        autopilot:
          $ref: "#/components/schemas/PopAutopilot"
        conflation:
          description: Whether the group receives only the newest message of each partition. Also present when there are no messages.
          type: boolean
        conflationConflict:
          description: The pop asked for another policy than the one that the group's first pop stored.
          type: boolean
        consumerGroup:
          type: string
        leaseId:
          description: Empty with autoAck. One lease covers every partition of the response, unless separateLeases is set.
          type: string
        leasedAfterMs:
          description: "With separateLeases: the leases began at least this long after the server received the request. They last until at least this plus leaseSeconds after it was sent."
          format: int64
          type: integer
        messages:
          description: In offset order inside each partition.
          items:
            $ref: "#/components/schemas/PoppedMessage"
          type: array
        partition:
          description: Of the first message.
          type: string
        partitionId:
          description: Of the first message.
          type: string
        partitionsClaimed:
          format: int64
          type: integer
        queue:
          type: string
        separateLeases:
          description: Each partition has its own leaseId, as the parameter leases asked.
          type: boolean
        skipped:
          description: Number of messages that retention deleted from these partitions before the group read them. Reported once; absent if 0.
          format: int64
          type: integer
        success:
          type: boolean
        waitedMs:
          description: "With separateLeases: the time that the server spent on the request. The rest of the round trip shows how old the response can be."
          format: int64
          type: integer
      required:
        - success
        - queue
        - partition
        - partitionId
        - leaseId
        - consumerGroup
        - messages
        - partitionsClaimed
      type: object
    PopSwitch:
      properties:
        message:
          type: string
        popMaintenanceMode:
          type: boolean
      required:
        - popMaintenanceMode
        - message
      type: object
    PoppedMessage:
      properties:
        consumerGroup:
          type: string
        createdAt:
          description: Microseconds, UTC. Messages stored together share it.
          format: date-time
          type: string
        data:
          description: The payload, byte for byte as pushed.
        deliveryAttempt:
          description: Number of deliveries of the first message of this partition's batch, or in an unordered queue of this message.
          format: int64
          minimum: 1
          type: integer
        handling:
          description: "With separateLeases, on the first message of a lease. singly: the batch has failed as a whole, so handle its messages one at a time. alone: the message may have crashed a consumer; see isolateCrashes."
          type: string
        headers:
          additionalProperties:
            type: string
          description: Absent if the message has none. Names that start with regent- are added by Regent.
          type: object
        id:
          description: Ids rise with the order inside a partition.
          format: uuid
          type: string
        key:
          description: The key that it was pushed with; absent without one.
          type: string
        lastAttempt:
          description: "Only on the queue of a task: the message has no retry left, so a failure ends it."
          type: boolean
        leaseId:
          type: string
        offset:
          description: Position in the partition, from 0.
          format: int64
          type: integer
        partition:
          type: string
        partitionId:
          format: uuid
          type: string
        producerSub:
          type:
            - string
            - "null"
        skipped:
          description: "On the first message of a partition: that partition's part of the response's skipped."
          format: int64
          type: integer
        traceId:
          type:
            - string
            - "null"
        transactionId:
          description: Identifies the message in an acknowledgment.
          type: string
        unordered:
          description: The queue is unordered, so an acknowledgment needs the leaseId and affects no other message, unless it is completed with an offset.
          type: boolean
      required:
        - id
        - transactionId
        - traceId
        - data
        - producerSub
        - createdAt
        - partitionId
        - partition
        - leaseId
        - consumerGroup
        - deliveryAttempt
      type: object
    PostgresStats:
      properties:
        activeQueries:
          description: Sessions by state; hidden are those of other roles that this one may not see.
          items:
            additionalProperties: {}
            type: object
          type: array
        autovacuumStatus:
          items:
            additionalProperties: {}
            type: object
          type: array
        bufferConfig:
          additionalProperties:
            type: string
          type: object
        bufferUsage:
          additionalProperties: {}
          type: object
        cacheSummary:
          additionalProperties: {}
          type: object
        database:
          additionalProperties: {}
          type: object
        databaseCache:
          additionalProperties: {}
          type: object
        deadTuples:
          items:
            additionalProperties: {}
            type: object
          type: array
        hotUpdates:
          items:
            additionalProperties: {}
            type: object
          type: array
        indexCache:
          items:
            additionalProperties: {}
            type: object
          type: array
        streamStateBytes:
          description: Size of the stream state table with its indexes.
          format: int64
          type: integer
        tableCache:
          description: The 20 tables that read most.
          items:
            additionalProperties: {}
            type: object
          type: array
        tableSizes:
          description: The 20 largest tables of Regent.
          items:
            additionalProperties: {}
            type: object
          type: array
        timestamp:
          format: date-time
          type: string
      required:
        - timestamp
        - database
        - databaseCache
        - tableCache
        - indexCache
        - cacheSummary
        - deadTuples
        - hotUpdates
        - activeQueries
        - autovacuumStatus
        - bufferConfig
        - bufferUsage
        - tableSizes
      type: object
    Probe:
      properties:
        reason:
          description: Why the status is unavailable.
          type: string
        status:
          enum:
            - ok
            - ready
            - unavailable
            - stopping
          examples:
            - ok
          type: string
      required:
        - status
      type: object
    ProcessMetrics:
      properties:
        cpu:
          $ref: "#/components/schemas/ProcessorShares"
        database:
          $ref: "#/components/schemas/PoolMetrics"
        memory:
          $ref: "#/components/schemas/MemoryMetrics"
        messages:
          $ref: "#/components/schemas/Throughput"
          description: Messages stored and messages delivered.
        requests:
          $ref: "#/components/schemas/Throughput"
          description: Pushes, pops and ack calls.
        uptime:
          description: Seconds since the process started.
          format: double
          type: number
      required:
        - uptime
        - requests
        - messages
        - database
        - memory
        - cpu
      type: object
    ProcessorShares:
      properties:
        system:
          description: Always 0.
          format: double
          type: number
        user:
          description: Always 0.
          format: double
          type: number
      required:
        - user
        - system
      type: object
    ProgressRequest:
      properties:
        consumerGroup:
          description: Group that received the message.
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
        leaseId:
          description: The value from the popped message.
          type: string
        offset:
          description: The value from the popped message.
          format: int64
          minimum: 0
          type: integer
        partitionId:
          description: The value from the popped message.
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
        progress:
          description: Any JSON value of at most 64 KiB.
      required:
        - partitionId
        - offset
        - leaseId
        - progress
      type: object
    PurgeResponse:
      properties:
        deleted:
          examples:
            - 500
          format: int64
          type: integer
        next:
          description: Pass as after to continue. Absent when the purge is complete.
          type: string
      required:
        - deleted
      type: object
    PushItem:
      properties:
        definition:
          $ref: "#/components/schemas/QueueDefinition"
          description: For the job of a task whose queue may not exist yet. It is applied first, as by POST /api/v1/resources/queues/{queue}/definition, and is spooled with the job.
        headers:
          additionalProperties:
            type: string
          description: Text that travels with the message and is never encrypted. At most 16384 bytes of names and values.
          maxProperties: 128
          type: object
        key:
          description: Message key. Compacted queues keep the latest message of each key.
          maxLength: 1024
          type:
            - string
            - "null"
        partition:
          description: Defaults to Default. Order is kept inside a partition.
          examples:
            - customer-17
          maxLength: 255
          type:
            - string
            - "null"
        payload:
          description: Any JSON value, including null. It is delivered byte for byte.
        queue:
          description: Created with defaults on first use.
          examples:
            - orders
          maxLength: 255
          type: string
        transactionId:
          description: The deduplication key. Defaults to the message id.
          examples:
            - order-4711
          maxLength: 65535
          type:
            - string
            - "null"
      required:
        - queue
        - payload
      type: object
    PushRequest:
      properties:
        items:
          description: Messages for any queues and partitions. Messages for one partition keep their order. At most 250000 by default (REGENT_MAX_ITEMS). They are stored in atomic parts of up to 10000 messages and 4 MiB for one partition.
          items:
            $ref: "#/components/schemas/PushItem"
          type: array
      required:
        - items
      type: object
    PushResult:
      properties:
        error:
          description: Why it failed.
          type: string
        index:
          description: Position in the request.
          format: int64
          type: integer
        message_id:
          description: The message id. For a duplicate, the id of the original, or all zeros if that was deleted. For a buffered message, the generated transaction id, or all zeros if the client sent one.
          format: uuid
          type: string
        queueName:
          type: string
        reference:
          description: Identifies the job for status, cancel and retry. Absent if it failed.
          type: string
        status:
          description: "queued: stored. duplicate: already stored. buffered: on the server's disk, to be stored exactly once when the database accepts it. failed: not stored."
          enum:
            - queued
            - duplicate
            - buffered
            - failed
          type: string
        transaction_id:
          description: The deduplication key that was used.
          type: string
      required:
        - index
        - message_id
        - transaction_id
        - queueName
        - status
      type: object
    PushSwitchResult:
      properties:
        bufferHealthy:
          type: boolean
        bufferedMessages:
          format: int64
          type: integer
        maintenanceMode:
          type: boolean
        message:
          type: string
      required:
        - maintenanceMode
        - bufferedMessages
        - bufferHealthy
        - message
      type: object
    QueueCounts:
      properties:
        completed:
          description: Total without pending and dead letters.
          examples:
            - 12594
          format: int64
          type: integer
        deadLetter:
          examples:
            - 0
          format: int64
          type: integer
        failed:
          description: "Always null: there is no such state."
          format: int64
          type:
            - integer
            - "null"
        pending:
          description: Messages that at least one group has not completed, including those being processed.
          examples:
            - 310
          format: int64
          type: integer
        processing:
          description: Messages under an active lease, counted once for each group; at most pending.
          examples:
            - 24
          format: int64
          type: integer
        total:
          description: Messages kept, consumed or not.
          examples:
            - 12904
          format: int64
          type: integer
      required:
        - total
        - pending
        - processing
        - completed
        - failed
        - deadLetter
      type: object
    QueueDefinition:
      properties:
        conflation:
          description: Whether the task has one run for each partition. Its workers then use the group tasks instead of queue mode.
          type: boolean
        jobs:
          $ref: "#/components/schemas/JobRules"
          description: The rules for each job, which /api/v1/enqueue applies. Without this member they are unknown.
        maxConcurrency:
          description: Jobs that may run at once.
          examples:
            - 4
          format: int32
          maximum: 1000000
          minimum: 1
          type:
            - integer
            - "null"
        ordered:
          description: Whether the task needs the order of each partition.
          type: boolean
        partitionConcurrency:
          description: Jobs of one partition that may run at once.
          examples:
            - 2
          format: int32
          maximum: 1000
          minimum: 1
          type:
            - integer
            - "null"
        partitionRate:
          $ref: "#/components/schemas/RateLimit"
          description: Limits the deliveries from each partition.
        rateLimit:
          $ref: "#/components/schemas/RateLimit"
          description: Limits deliveries, including repeated ones.
        retryBackoffMaxMs:
          description: Longest delay between attempts; 3600000 in a new queue.
          examples:
            - 600000
          format: int32
          minimum: 0
          type:
            - integer
            - "null"
        retryBackoffMs:
          description: Delay before the first retry; 5000 in a new queue.
          examples:
            - 1000
          format: int32
          minimum: 0
          type:
            - integer
            - "null"
        retryLimit:
          description: Retries before a job becomes a dead letter; 12 in a new queue.
          examples:
            - 5
          format: int32
          minimum: 0
          type:
            - integer
            - "null"
        schedules:
          description: Up to 1000 periodic jobs. The queue has those of the definition in force. A producer's are ignored.
          items:
            $ref: "#/components/schemas/TaskSchedule"
          type: array
      type: object
    QueueDepth:
      properties:
        approximate:
          description: Whether the queue is too large to count. The totals are then from the last statistics refresh, retrying and ready are estimates, and partitions has at most 1000.
          type: boolean
        conflation:
          description: Whether the group takes only the last value of a partition.
          examples:
            - false
          type: boolean
        effectivePending:
          description: "Deliveries that remain: partitionsPending for a conflating group, else pending."
          examples:
            - 310
          format: int64
          type: integer
        effectiveReady:
          description: As effectivePending, of what is ready.
          examples:
            - 286
          format: int64
          type: integer
        group:
          description: The group asked for, null for the slowest one.
          type:
            - string
            - "null"
        partitions:
          description: By name.
          items:
            $ref: "#/components/schemas/PartitionDepth"
          type: array
        partitionsPending:
          description: Partitions with something pending.
          examples:
            - 4
          format: int64
          type: integer
        partitionsReady:
          description: Partitions with something ready.
          examples:
            - 3
          format: int64
          type: integer
        pending:
          description: Pending messages, including those being processed.
          examples:
            - 310
          format: int64
          type: integer
        processing:
          description: Messages under an active lease, counted once for each group; at most pending.
          examples:
            - 24
          format: int64
          type: integer
        queue:
          examples:
            - orders
          type: string
        ready:
          description: pending without processing, and without the messages in a back-off.
          examples:
            - 286
          format: int64
          type: integer
        retrying:
          description: Messages whose state as a job is retrying. Once its back-off has ended, such a message is also ready.
          examples:
            - 6
          format: int64
          type: integer
      required:
        - queue
        - group
        - pending
        - processing
        - ready
        - partitionsPending
        - partitionsReady
        - conflation
        - effectivePending
        - effectiveReady
        - partitions
      type: object
    QueueDetail:
      properties:
        approximate:
          description: Whether the queue has too many partitions to list. The totals are then from the last statistics refresh.
          type: boolean
        createdAt:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type: string
        heldBy:
          description: The group whose oldest pending message keeps completedRetentionSeconds from deleting; null if there is none. It can be __QUEUE_MODE__, which pending leaves out beside named groups.
          type:
            - string
            - "null"
        heldMessages:
          description: Messages pending for that group.
          examples:
            - 0
          format: int64
          type: integer
        id:
          examples:
            - 0198c0de-0000-7000-8000-000000000001
          format: uuid
          type: string
        lagSeconds:
          description: Age of the oldest pending message; 0 if there is none.
          examples:
            - 12
          format: int64
          type: integer
        name:
          examples:
            - orders
          type: string
        namespace:
          examples:
            - billing
          type: string
        options:
          $ref: "#/components/schemas/QueueOptions"
        partitionCount:
          description: The number of partitions, also if maxPartitions leaves them out.
          examples:
            - 16
          format: int64
          type: integer
        partitions:
          description: By name.
          items:
            $ref: "#/components/schemas/QueuePartition"
          type: array
        pausedAt:
          description: When the queue was paused for all groups; null if it is not paused.
          format: date-time
          type:
            - string
            - "null"
        retainedBytes:
          description: "Stored size: the space that the payloads take in PostgreSQL, after compression and with a header per segment."
          examples:
            - 194883
          format: int64
          type: integer
        segments:
          $ref: "#/components/schemas/QueueSegments"
        sizeBytes:
          description: "Size of the retained messages as pushed: payloads, headers, transaction ids and keys."
          examples:
            - 410233
          format: int64
          type: integer
        task:
          examples:
            - invoice
          type: string
        totals:
          $ref: "#/components/schemas/QueueCounts"
      required:
        - id
        - name
        - namespace
        - task
        - createdAt
        - options
        - partitions
        - totals
        - retainedBytes
        - segments
      type: object
    QueueIdentity:
      properties:
        config:
          $ref: "#/components/schemas/QueueStatusConfig"
        createdAt:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type: string
        id:
          examples:
            - 0198c0de-0000-7000-8000-000000000001
          format: uuid
          type: string
        name:
          examples:
            - orders
          type: string
        namespace:
          examples:
            - billing
          type: string
        priority:
          examples:
            - 0
          format: int64
          type: integer
        task:
          examples:
            - invoice
          type: string
      required:
        - id
        - name
        - namespace
        - task
        - priority
        - createdAt
        - config
      type: object
    QueueLagPoint:
      properties:
        avgLagMs:
          description: Average age at delivery; null when nothing was delivered.
          format: double
          type:
            - number
            - "null"
        bucketMinutes:
          format: int32
          type: integer
        bucketTime:
          format: date-time
          type: string
        maxLagMs:
          format: int64
          type:
            - integer
            - "null"
        popCount:
          description: Messages delivered.
          format: int64
          type: integer
        queueName:
          type: string
      required:
        - queueName
        - popCount
        - avgLagMs
        - maxLagMs
        - bucketMinutes
        - bucketTime
      type: object
    QueueList:
      properties:
        queues:
          items:
            $ref: "#/components/schemas/QueueSummary"
          type: array
      required:
        - queues
      type: object
    QueueLiveness:
      properties:
        created24h:
          format: int64
          type: integer
        live1h:
          description: Written in the last hour.
          format: int64
          type: integer
        live24h:
          format: int64
          type: integer
        live7d:
          format: int64
          type: integer
        namespace:
          type: string
        newestWriteAt:
          format: date-time
          type:
            - string
            - "null"
        oldestWriteAt:
          format: date-time
          type:
            - string
            - "null"
        partial:
          description: Whether the queue is too large to scan. partitions is then from the last refresh, and the other counts and times cover those written last.
          type: boolean
        partitions:
          format: int64
          type: integer
        pending:
          description: From the last refresh.
          format: int64
          type: integer
        queue:
          type: string
        task:
          type: string
      required:
        - queue
        - namespace
        - task
        - partitions
        - live1h
        - live24h
        - live7d
        - created24h
        - oldestWriteAt
        - newestWriteAt
        - pending
      type: object
    QueueOps:
      properties:
        bucketMinutes:
          format: int32
          type: integer
        queues:
          items:
            type: string
          type: array
        series:
          description: Oldest first.
          items:
            $ref: "#/components/schemas/QueueOpsPoint"
          type: array
        timeRange:
          $ref: "#/components/schemas/TimeRange"
      required:
        - timeRange
        - bucketMinutes
        - series
        - queues
      type: object
    QueueOpsPoint:
      properties:
        ackFailed:
          description: Rejected, or anything but completed.
          format: int64
          type: integer
        ackPerSecond:
          format: double
          type: number
        ackRequests:
          format: int64
          type: integer
        ackSuccess:
          description: Completed, autoAck included.
          format: int64
          type: integer
        avgLagMs:
          format: double
          type:
            - number
            - "null"
        bucket:
          format: date-time
          type: string
        emptyPerSecond:
          format: double
          type: number
        maxLagMs:
          format: int64
          type:
            - integer
            - "null"
        parkedCount:
          description: Average number of waiting pops on all servers.
          format: double
          type: number
        partitionCount:
          description: From the last refresh; 0 before the first.
          format: int64
          type: integer
        partitionsCreated:
          format: int64
          type: integer
        partitionsDeleted:
          format: int64
          type: integer
        popEmpty:
          description: Pops that found nothing.
          format: int64
          type: integer
        popMessages:
          format: int64
          type: integer
        popPerSecond:
          format: double
          type: number
        pushMessages:
          description: Messages stored.
          format: int64
          type: integer
        pushPerSecond:
          format: double
          type: number
        pushRequests:
          format: int64
          type: integer
        queueName:
          type: string
        transactions:
          format: int64
          type: integer
      required:
        - bucket
        - queueName
        - pushRequests
        - pushMessages
        - popMessages
        - popEmpty
        - ackRequests
        - ackSuccess
        - ackFailed
        - transactions
        - partitionsCreated
        - partitionsDeleted
        - partitionCount
        - avgLagMs
        - maxLagMs
        - pushPerSecond
        - popPerSecond
        - ackPerSecond
        - emptyPerSecond
        - parkedCount
      type: object
    QueueOption:
      properties:
        accepts:
          description: The valid values, in words.
          examples:
            - true or false
          type: string
        default: {}
        description:
          type: string
        enforced:
          description: False if the option is only stored.
          type: boolean
        name:
          examples:
            - leaseTime
          type: string
        type:
          enum:
            - number
            - boolean
            - string
          type: string
        value: {}
      required:
        - name
        - type
        - value
        - default
        - accepts
        - enforced
        - description
      type: object
    QueueOptionList:
      properties:
        options:
          items:
            $ref: "#/components/schemas/QueueOption"
          type: array
        queue:
          examples:
            - orders
          type: string
      required:
        - queue
        - options
      type: object
    QueueOptions:
      properties:
        cleanupPolicy:
          description: "delete: age and size limits apply. compact: the newest message of each key is kept, and age and size delete nothing. compact,delete: both. Absent: delete."
          examples:
            - compact
          pattern: ^(delete|compact|compact,delete)$
          type: string
        completedRetentionSeconds:
          description: Age at which messages that every group has consumed are deleted; 0 means never. Needs retentionEnabled. In seconds.
          examples:
            - 0
          format: int32
          type: integer
        deadLetterQueue:
          description: Keeps the messages that are set aside as dead letters. Off only when dlqAfterMaxRetries is off too.
          examples:
            - true
          type: boolean
        deadLetterRetentionSeconds:
          description: "Age at which a dead letter is deleted; 0 means never. In seconds. Absent: 0."
          examples:
            - 604800
          format: int32
          type: integer
        dedupWindowSeconds:
          description: Time in which a repeated transactionId is a duplicate; 0 turns the check off. In seconds.
          examples:
            - 3600
          format: int32
          type: integer
        delayedProcessing:
          description: Age that a message must reach before it is delivered. In seconds.
          examples:
            - 0
          format: int32
          type: integer
        deleteRetentionSeconds:
          description: "Time for which compaction keeps the message that deletes a key. In seconds. Absent: 86400."
          examples:
            - 3600
          format: int32
          type: integer
        dlqAfterMaxRetries:
          description: As deadLetterQueue; either one switches dead letters on.
          examples:
            - true
          type: boolean
        encryptionEnabled:
          description: Payloads are stored encrypted from now on.
          examples:
            - false
          type: boolean
        feedQueue:
          description: "Queue with numberedPartitions that receives a copy of every message. Absent: none."
          type: string
        groupIdleSeconds:
          description: "Time without a pop, ack, lease extension or seek anywhere on the queue after which a group no longer holds back completedRetentionSeconds; 0 means never. In seconds. Absent: 0."
          examples:
            - 604800
          format: int32
          type: integer
        leaseTime:
          description: Time that a consumer has for a batch before it is delivered again. A queue that a push or pop creates starts with one minute. In seconds.
          examples:
            - 120
          format: int32
          type: integer
        maxDeliveries:
          description: "Deliveries ending in an expired lease after which a message is dead-lettered; 0 means no limit. Absent: 0."
          format: int32
          type: integer
        maxSize:
          description: Stored but not enforced.
          examples:
            - 0
          format: int32
          type: integer
        maxWaitTimeSeconds:
          description: Age at which messages are deleted, consumed or not, whatever else is set; 0 means never. In seconds.
          examples:
            - 0
          format: int32
          type: integer
        minCompactionLagSeconds:
          description: "Age below which compaction leaves a message alone. In seconds. Absent: 0."
          examples:
            - 60
          format: int32
          type: integer
        minPopWaitTime:
          description: Time that a pop waits for a fuller batch, at most one minute. In milliseconds.
          examples:
            - 0
          format: int32
          type: integer
        namespace:
          description: Label to find queues by.
          examples:
            - billing
          type: string
        numberedPartitions:
          description: "Number of fixed partitions, among which a key selects as in Kafka's Java client; 0 if the queue has none. Absent: 0."
          format: int32
          type: integer
        ordered:
          description: "Whether each partition is delivered in order, to one consumer of a group at a time. Absent: true."
          type: boolean
        priority:
          description: Stored but not enforced.
          examples:
            - 0
          format: int32
          type: integer
        retentionBytes:
          description: "Size that a partition may reach before its oldest segments are deleted, consumed or not; the newest segment stays. 0 means no limit. Needs retentionEnabled. In bytes. Absent: 0."
          examples:
            - 1073741824
          format: int64
          type: integer
        retentionEnabled:
          description: Enables the age and size limits.
          examples:
            - false
          type: boolean
        retentionMessages:
          description: "Messages that a partition may keep before its oldest segments are deleted, consumed or not; the newest segment stays. 0 means no limit. Needs retentionEnabled. Absent: 0."
          examples:
            - 1000000
          format: int64
          type: integer
        retentionSeconds:
          description: Age at which messages are deleted, consumed or not; 0 means never. Needs retentionEnabled. In seconds.
          examples:
            - 0
          format: int32
          type: integer
        retentionSinkHold:
          description: "Name of a sink that must have copied a message before retention deletes it: at most 64 letters, digits, dots, underscores or hyphens."
          examples:
            - ""
          type: string
        retentionSinkHoldMaxSeconds:
          description: Longest time for which the sink may delay retention, from one minute to 365 days. In seconds.
          examples:
            - 604800
          format: int32
          type: integer
        retryBackoffMaxMs:
          description: "Upper limit of the back-off; 0 means no limit. In milliseconds. Absent: 60000."
          format: int32
          type: integer
        retryBackoffMs:
          description: "Time that a partition waits after a failed ack; doubles with each failure. In milliseconds. Absent: 0, no back-off."
          format: int32
          type: integer
        retryDelay:
          description: Stored but not enforced. In milliseconds.
          examples:
            - 1000
          format: int32
          type: integer
        retryLimit:
          description: Redeliveries after a failed ack before the message is set aside.
          examples:
            - 3
          format: int32
          type: integer
        spreadPartitions:
          description: "Number of partitions over which messages for the default partition are spread; 0 turns that off, or means four in an unordered queue. Absent: 0."
          format: int32
          type: integer
        task:
          description: Second label to find queues by.
          examples:
            - invoice
          type: string
        ttl:
          description: Stored but not enforced. In seconds.
          examples:
            - 3600
          format: int32
          type: integer
        windowBuffer:
          description: Time for which a partition must be quiet before it is delivered. In seconds.
          examples:
            - 0
          format: int32
          type: integer
      required:
        - namespace
        - task
        - priority
        - leaseTime
        - retryLimit
        - retryDelay
        - maxSize
        - ttl
        - deadLetterQueue
        - dlqAfterMaxRetries
        - delayedProcessing
        - windowBuffer
        - retentionSeconds
        - completedRetentionSeconds
        - retentionEnabled
        - encryptionEnabled
        - maxWaitTimeSeconds
        - minPopWaitTime
        - dedupWindowSeconds
        - retentionSinkHold
        - retentionSinkHoldMaxSeconds
      type: object
    QueuePartition:
      properties:
        createdAt:
          examples:
            - "2026-07-30T09:12:44.031Z"
          format: date-time
          type: string
        id:
          examples:
            - 0198c0de-0000-7000-8000-000000000002
          format: uuid
          type: string
        name:
          examples:
            - Default
          type: string
        newestMessage:
          description: Newest message kept.
          examples:
            - "2026-07-30T10:44:02.9Z"
          format: date-time
          type:
            - string
            - "null"
        oldestMessage:
          description: Oldest message that is pending.
          examples:
            - "2026-07-30T09:12:45.1Z"
          format: date-time
          type:
            - string
            - "null"
        stats:
          $ref: "#/components/schemas/QueueCounts"
      required:
        - id
        - name
        - createdAt
        - stats
        - oldestMessage
        - newestMessage
      type: object
    QueuePause:
      properties:
        paused:
          type: boolean
        pausedAt:
          format: date-time
          type:
            - string
            - "null"
        pausedGroups:
          description: Groups that are paused separately, and stay so when the queue is resumed.
          items:
            type: string
          type: array
        queue:
          examples:
            - orders
          type: string
      required:
        - queue
        - paused
        - pausedAt
        - pausedGroups
      type: object
    QueueSegments:
      properties:
        messages:
          description: Messages kept, consumed or not.
          examples:
            - 12904
          format: int64
          type: integer
        segments:
          description: Rows that hold the messages.
          examples:
            - 41
          format: int64
          type: integer
      required:
        - segments
        - messages
      type: object
    QueueSettings:
      properties:
        cleanupPolicy:
          description: "delete: age and size limits apply. compact: the newest message of each key is kept, and age and size delete nothing. compact,delete: both. Absent: delete."
          examples:
            - compact
          pattern: ^(delete|compact|compact,delete)$
          type: string
        completedRetentionSeconds:
          description: Age at which messages that every group has consumed are deleted; 0 means never. Needs retentionEnabled. In seconds.
          examples:
            - 0
          format: int32
          type: integer
        deadLetterQueue:
          description: Keeps the messages that are set aside as dead letters. Off only when dlqAfterMaxRetries is off too.
          examples:
            - true
          type: boolean
        deadLetterRetentionSeconds:
          description: "Age at which a dead letter is deleted; 0 means never. In seconds. Absent: 0."
          examples:
            - 604800
          format: int32
          type: integer
        dedupWindowSeconds:
          description: Time in which a repeated transactionId is a duplicate; 0 turns the check off. In seconds.
          examples:
            - 3600
          format: int32
          type: integer
        delayedProcessing:
          description: Age that a message must reach before it is delivered. In seconds.
          examples:
            - 0
          format: int32
          type: integer
        deleteRetentionSeconds:
          description: "Time for which compaction keeps the message that deletes a key. In seconds. Absent: 86400."
          examples:
            - 3600
          format: int32
          type: integer
        dlqAfterMaxRetries:
          description: As deadLetterQueue; either one switches dead letters on.
          examples:
            - true
          type: boolean
        encryptionEnabled:
          description: Payloads are stored encrypted from now on.
          examples:
            - false
          type: boolean
        feedQueue:
          description: "Queue with numberedPartitions that receives a copy of every message. Absent: none."
          type: string
        groupIdleSeconds:
          description: "Time without a pop, ack, lease extension or seek anywhere on the queue after which a group no longer holds back completedRetentionSeconds; 0 means never. In seconds. Absent: 0."
          examples:
            - 604800
          format: int32
          type: integer
        leaseTime:
          description: Time that a consumer has for a batch before it is delivered again. A queue that a push or pop creates starts with one minute. In seconds.
          examples:
            - 120
          format: int32
          type: integer
        maxDeliveries:
          description: "Deliveries ending in an expired lease after which a message is dead-lettered; 0 means no limit. Absent: 0."
          format: int32
          type: integer
        maxSize:
          description: Stored but not enforced.
          examples:
            - 0
          format: int32
          type: integer
        maxWaitTimeSeconds:
          description: Age at which messages are deleted, consumed or not, whatever else is set; 0 means never. In seconds.
          examples:
            - 0
          format: int32
          type: integer
        minCompactionLagSeconds:
          description: "Age below which compaction leaves a message alone. In seconds. Absent: 0."
          examples:
            - 60
          format: int32
          type: integer
        minPopWaitTime:
          description: Time that a pop waits for a fuller batch, at most one minute. In milliseconds.
          examples:
            - 0
          format: int32
          type: integer
        numberedPartitions:
          description: "Number of fixed partitions, among which a key selects as in Kafka's Java client; 0 if the queue has none. Absent: 0."
          format: int32
          type: integer
        ordered:
          description: "Whether each partition is delivered in order, to one consumer of a group at a time. Absent: true."
          type: boolean
        priority:
          description: Stored but not enforced.
          examples:
            - 0
          format: int32
          type: integer
        retentionBytes:
          description: "Size that a partition may reach before its oldest segments are deleted, consumed or not; the newest segment stays. 0 means no limit. Needs retentionEnabled. In bytes. Absent: 0."
          examples:
            - 1073741824
          format: int64
          type: integer
        retentionEnabled:
          description: Enables the age and size limits.
          examples:
            - false
          type: boolean
        retentionMessages:
          description: "Messages that a partition may keep before its oldest segments are deleted, consumed or not; the newest segment stays. 0 means no limit. Needs retentionEnabled. Absent: 0."
          examples:
            - 1000000
          format: int64
          type: integer
        retentionSeconds:
          description: Age at which messages are deleted, consumed or not; 0 means never. Needs retentionEnabled. In seconds.
          examples:
            - 0
          format: int32
          type: integer
        retentionSinkHold:
          description: "Name of a sink that must have copied a message before retention deletes it: at most 64 letters, digits, dots, underscores or hyphens."
          examples:
            - ""
          type: string
        retentionSinkHoldMaxSeconds:
          description: Longest time for which the sink may delay retention, from one minute to 365 days. In seconds.
          examples:
            - 604800
          format: int32
          type: integer
        retryBackoffMaxMs:
          description: "Upper limit of the back-off; 0 means no limit. In milliseconds. Absent: 60000."
          format: int32
          type: integer
        retryBackoffMs:
          description: "Time that a partition waits after a failed ack; doubles with each failure. In milliseconds. Absent: 0, no back-off."
          format: int32
          type: integer
        retryDelay:
          description: Stored but not enforced. In milliseconds.
          examples:
            - 1000
          format: int32
          type: integer
        retryLimit:
          description: Redeliveries after a failed ack before the message is set aside.
          examples:
            - 3
          format: int32
          type: integer
        spreadPartitions:
          description: "Number of partitions over which messages for the default partition are spread; 0 turns that off, or means four in an unordered queue. Absent: 0."
          format: int32
          type: integer
        ttl:
          description: Stored but not enforced. In seconds.
          examples:
            - 3600
          format: int32
          type: integer
        windowBuffer:
          description: Time for which a partition must be quiet before it is delivered. In seconds.
          examples:
            - 0
          format: int32
          type: integer
      required:
        - priority
        - leaseTime
        - retryLimit
        - retryDelay
        - maxSize
        - ttl
        - deadLetterQueue
        - dlqAfterMaxRetries
        - delayedProcessing
        - windowBuffer
        - retentionSeconds
        - completedRetentionSeconds
        - retentionEnabled
        - encryptionEnabled
        - maxWaitTimeSeconds
        - minPopWaitTime
        - dedupWindowSeconds
        - retentionSinkHold
        - retentionSinkHoldMaxSeconds
      type: object
    QueueStats:
      properties:
        cleanupPolicy:
          examples:
            - delete
          type: string
        consumedPerSecond:
          description: Summed over all groups.
          examples:
            - 40
          format: double
          type: number
        countedAt:
          description: Time of the counts. If null, the queue has not been counted yet and they are 0.
          format: date-time
          type:
            - string
            - "null"
        createdAt:
          format: date-time
          type: string
        deadLetters:
          examples:
            - 0
          format: int64
          type: integer
        groups:
          examples:
            - 2
          format: int64
          type: integer
        heldBy:
          description: The group whose oldest pending message keeps completedRetentionSeconds from deleting; null if there is none. It can be __QUEUE_MODE__, which pending leaves out beside named groups.
          type:
            - string
            - "null"
        heldMessages:
          description: Messages pending for that group.
          examples:
            - 0
          format: int64
          type: integer
        lagSeconds:
          description: Age of the oldest pending message at countedAt; 0 if there is none.
          examples:
            - 12
          format: int64
          type: integer
        messages:
          description: Retained messages, consumed or not.
          examples:
            - 12904
          format: int64
          type: integer
        name:
          examples:
            - orders
          type: string
        namespace:
          examples:
            - billing
          type: string
        oldestPendingAt:
          description: When the oldest pending message was stored.
          format: date-time
          type:
            - string
            - "null"
        partitions:
          examples:
            - 8
          format: int64
          type: integer
        pausedAt:
          description: When the queue was paused for all groups; null if it is not paused.
          format: date-time
          type:
            - string
            - "null"
        pending:
          description: Messages that at least one group has not completed, including those being processed.
          examples:
            - 310
          format: int64
          type: integer
        processing:
          description: Messages under an active lease, counted once for each group; at most pending.
          examples:
            - 24
          format: int64
          type: integer
        pushedPerSecond:
          description: Between the last two refreshes, over HTTP and SQL.
          examples:
            - 41.5
          format: double
          type: number
        retainedBytes:
          description: "Stored size: the space that the payloads take in PostgreSQL, after compression and with a header per segment. Null until it is measured."
          examples:
            - 194883
          format: int64
          type:
            - integer
            - "null"
        sizeBytes:
          description: "Size of the retained messages as pushed: payloads, headers, transaction ids and keys. Null until it is counted."
          examples:
            - 410233
          format: int64
          type:
            - integer
            - "null"
        slowestGroup:
          description: Of the groups that count toward pending, the one with the most pending messages; null if there is none.
          examples:
            - billing
          type:
            - string
            - "null"
        task:
          examples:
            - invoice
          type: string
      required:
        - name
        - namespace
        - task
        - cleanupPolicy
        - createdAt
        - countedAt
        - partitions
        - messages
        - pending
        - processing
        - deadLetters
        - oldestPendingAt
        - retainedBytes
        - pushedPerSecond
        - consumedPerSecond
        - groups
        - slowestGroup
      type: object
    QueueStatsPage:
      properties:
        next:
          description: Pass as after to get the next page. Absent on the last page.
          type: string
        queues:
          items:
            $ref: "#/components/schemas/QueueStats"
          type: array
        total:
          description: Matching queues on all pages.
          examples:
            - 1
          format: int64
          type: integer
      required:
        - queues
        - total
      type: object
    QueueStatus:
      properties:
        approximate:
          description: Whether the queue has too many partitions to list. The totals are then from the last statistics refresh.
          type: boolean
        partitionCount:
          description: The number of partitions, also if maxPartitions leaves them out.
          examples:
            - 16
          format: int64
          type: integer
        partitions:
          description: By name.
          items:
            $ref: "#/components/schemas/PartitionStatus"
          type: array
        queue:
          $ref: "#/components/schemas/QueueIdentity"
        totals:
          $ref: "#/components/schemas/QueueStatusTotalsDoc"
      required:
        - queue
        - partitions
        - totals
      type: object
    QueueStatusConfig:
      properties:
        deadLetterQueue:
          examples:
            - true
          type: boolean
        leaseTime:
          description: Seconds.
          examples:
            - 300
          format: int64
          type: integer
        maxQueueSize:
          examples:
            - 0
          format: int64
          type: integer
        retryDelay:
          description: Milliseconds.
          examples:
            - 1000
          format: int64
          type: integer
        retryLimit:
          examples:
            - 3
          format: int64
          type: integer
        ttl:
          description: Seconds.
          examples:
            - 3600
          format: int64
          type: integer
      required:
        - leaseTime
        - retryLimit
        - retryDelay
        - ttl
        - maxQueueSize
        - deadLetterQueue
      type: object
    QueueStatusItem:
      properties:
        createdAt:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type: string
        id:
          examples:
            - 0198c0de-0000-7000-8000-000000000001
          format: uuid
          type: string
        messages:
          $ref: "#/components/schemas/StoredCounts"
        name:
          examples:
            - orders
          type: string
        namespace:
          examples:
            - billing
          type: string
        partitions:
          examples:
            - 8
          format: int64
          type: integer
        task:
          examples:
            - invoice
          type: string
      required:
        - id
        - name
        - namespace
        - task
        - createdAt
        - partitions
        - messages
      type: object
    QueueStatusList:
      properties:
        pagination:
          $ref: "#/components/schemas/Pagination"
        queues:
          items:
            $ref: "#/components/schemas/QueueStatusItem"
          type: array
      required:
        - queues
        - pagination
      type: object
    QueueStatusTotalsDoc:
      properties:
        messages:
          $ref: "#/components/schemas/QueueCounts"
      required:
        - messages
      type: object
    QueueSummary:
      properties:
        approximate:
          description: Whether partitions and messages.total are also statsAge seconds old, as in a queue that is too large to count.
          type: boolean
        createdAt:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type: string
        heldBy:
          description: The group whose oldest pending message keeps completedRetentionSeconds from deleting; null if there is none. It can be __QUEUE_MODE__, which pending leaves out beside named groups.
          type:
            - string
            - "null"
        heldMessages:
          description: Messages pending for that group.
          examples:
            - 0
          format: int64
          type: integer
        id:
          examples:
            - 0198c0de-0000-7000-8000-000000000001
          format: uuid
          type: string
        messages:
          $ref: "#/components/schemas/QueueTotalsList"
        name:
          examples:
            - orders
          type: string
        namespace:
          examples:
            - billing
          type: string
        partitions:
          examples:
            - 8
          format: int64
          type: integer
        pausedAt:
          description: When the queue was paused for all groups; null if it is not paused.
          format: date-time
          type:
            - string
            - "null"
        retainedBytes:
          description: "Stored size: the space that the payloads take in PostgreSQL, after compression and with a header per segment. As last measured; 0 before that."
          examples:
            - 194883
          format: int64
          type: integer
        segments:
          $ref: "#/components/schemas/QueueSegments"
        sizeBytes:
          description: "Size of the retained messages as pushed: payloads, headers, transaction ids and keys. Null until it is counted."
          examples:
            - 410233
          format: int64
          type:
            - integer
            - "null"
        statsAge:
          description: Seconds since pending, processing, sizeBytes and heldMessages were counted; -1 if they have not been.
          examples:
            - 4
          format: int64
          type: integer
        task:
          examples:
            - invoice
          type: string
      required:
        - id
        - name
        - namespace
        - task
        - createdAt
        - partitions
        - retainedBytes
        - segments
        - messages
      type: object
    QueueTotalsList:
      properties:
        pending:
          description: Messages that at least one group has not completed, including those being processed.
          examples:
            - 310
          format: int64
          type: integer
        processing:
          description: Messages under an active lease, counted once for each group; at most pending.
          examples:
            - 24
          format: int64
          type: integer
        total:
          description: Messages kept, consumed or not.
          examples:
            - 12904
          format: int64
          type: integer
      required:
        - total
        - pending
        - processing
      type: object
    RateLimit:
      properties:
        messages:
          description: Messages that may be delivered at once, and in each period.
          examples:
            - 10
          format: int32
          maximum: 1000000000
          minimum: 1
          type: integer
        perSeconds:
          description: Length of the period.
          examples:
            - 1
          format: int32
          maximum: 31536000
          minimum: 1
          type: integer
      required:
        - messages
        - perSeconds
      type:
        - object
        - "null"
    RedriveResponse:
      properties:
        busy:
          description: Kept, because another session held a lock. Another redrive can move them.
          examples:
            - 0
          format: int64
          type: integer
        duplicate:
          description: Kept, because the partition already has the transactionId, or an unfinished job has the unique key.
          examples:
            - 0
          format: int64
          type: integer
        failed:
          description: Kept, because the payload cannot be pushed.
          examples:
            - 0
          format: int64
          type: integer
        gone:
          description: Redriven or deleted concurrently.
          examples:
            - 0
          format: int64
          type: integer
        kept:
          items:
            $ref: "#/components/schemas/KeptDeadLetter"
          type: array
        moved:
          description: Appended to their partitions and deleted.
          examples:
            - 500
          format: int64
          type: integer
        next:
          description: Pass as after to continue. Absent when the redrive is complete.
          type: string
        results:
          description: Only with details.
          items:
            $ref: "#/components/schemas/RedriveResult"
          type: array
      required:
        - moved
        - duplicate
        - failed
        - busy
        - gone
        - kept
      type: object
    RedriveResult:
      properties:
        consumerGroup:
          type: string
        dlqId:
          format: uuid
          type: string
        error:
          type: string
        failedAt:
          format: date-time
          type: string
        offset:
          description: That of the new message.
          format: int64
          type:
            - integer
            - "null"
        partition:
          type: string
        queue:
          type: string
        result:
          enum:
            - moved
            - duplicate
            - failed
            - busy
            - gone
          type: string
        transactionId:
          type: string
      required:
        - dlqId
        - result
        - queue
        - partition
        - consumerGroup
        - transactionId
        - failedAt
        - offset
      type: object
    RefusalRequest:
      properties:
        consumerGroup:
          description: Group that received the message.
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
        error:
          description: The reason, which the job's status shows in lastError.
          minLength: 1
          type: string
        leaseId:
          description: The value from the popped message.
          type: string
        offset:
          description: The value from the popped message.
          format: int64
          minimum: 0
          type: integer
        partitionId:
          description: The value from the popped message.
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
        rolloutSeconds:
          description: How long after its first refusal the job waits for another worker.
          examples:
            - 600
          format: int32
          minimum: 0
          type: integer
      required:
        - partitionId
        - offset
        - leaseId
        - error
        - rolloutSeconds
      type: object
    RefusalResponse:
      properties:
        postponeMs:
          description: Acknowledge the job as unstarted, with this as defaultRetryAfterMs. 0 means that its time is over, so it fails.
          format: int32
          type: integer
      required:
        - postponeMs
      type: object
    ReplayFailure:
      properties:
        code:
          description: "Machine-readable code: QNxxx, an SQLSTATE, or a keyword."
          examples:
            - QN400
          type: string
        detail:
          description: "Key-value and timer routes: the message, because error repeats the code."
          type: string
        dlqId:
          format: uuid
          type: string
        dlqRowRemoved:
          description: false if nothing changed; null if the outcome is unknown.
          type:
            - boolean
            - "null"
        error:
          description: Human-readable error message.
          examples:
            - items[3].queue is longer than 255 characters
          type: string
        invalid:
          description: The invalid option or argument, if known.
          type: string
        reason:
          description: "Key-value, timer and transaction routes: a more specific code. On other routes, outcome_unknown if a write may have committed despite a 503."
          type: string
        result:
          enum:
            - failed
            - maintenance
          type: string
        retryable:
          description: Whether the same call may succeed later.
          type: boolean
        success:
          type: boolean
      required:
        - success
        - dlqRowRemoved
        - error
        - code
        - retryable
      type: object
    ReplayRequest:
      properties:
        onlyGroup:
          description: Deliver the message only to the group that failed. By default every group receives it.
          type: boolean
        partition:
          description: Another partition, created when it is missing. Trimmed; blank is rejected.
          type:
            - string
            - "null"
        queue:
          description: Another queue, created when it is missing. Trimmed; blank is rejected.
          examples:
            - orders-repair
          type:
            - string
            - "null"
      type: object
    ReplayResponse:
      properties:
        consumerGroup:
          description: Group that the dead letter belonged to.
          examples:
            - billing
          type: string
        dlqId:
          examples:
            - 0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
          format: uuid
          type: string
        dlqRowRemoved:
          type: boolean
        originalTransactionId:
          examples:
            - order-4711
          type: string
        partition:
          description: Destination partition.
          examples:
            - customer-17
          type: string
        queue:
          description: Destination queue.
          examples:
            - orders
          type: string
        reason:
          description: "Why it is a duplicate: the partition has its transactionId, or an unfinished job has its unique key."
          type: string
        replayedAs:
          $ref: "#/components/schemas/ReplayedAs"
        result:
          description: "moved: the message was appended and the dead letter deleted. duplicate: nothing was stored and the dead letter is kept."
          enum:
            - moved
            - duplicate
          type: string
        success:
          type: boolean
      required:
        - success
        - result
        - queue
        - partition
        - consumerGroup
        - dlqId
        - originalTransactionId
        - replayedAs
        - dlqRowRemoved
      type: object
    ReplayedAs:
      properties:
        index:
          format: int64
          type: integer
        message_id:
          description: All zero for a duplicate.
          format: uuid
          type: string
        offset:
          description: Offset of the new message, or of the existing one with its transactionId.
          examples:
            - 17
          format: int64
          type:
            - integer
            - "null"
        queueName:
          examples:
            - orders
          type: string
        status:
          enum:
            - queued
            - duplicate
          type: string
        transaction_id:
          examples:
            - dlq:0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
          type: string
      required:
        - index
        - message_id
        - transaction_id
        - queueName
        - status
        - offset
      type: object
    Replica:
      properties:
        hostname:
          type: string
        workerId:
          format: int32
          type: integer
      required:
        - hostname
        - workerId
      type: object
    ReportedSchedule:
      properties:
        name:
          maxLength: 255
          type: string
        queue:
          maxLength: 255
          type: string
      required:
        - queue
        - name
      type: object
    ReportedTask:
      properties:
        definition:
          $ref: "#/components/schemas/QueueDefinition"
        queue:
          maxLength: 255
          type: string
        running:
          description: Jobs whose handlers are running.
          format: int32
          minimum: 0
          type: integer
        waitsFor:
          description: "Why the worker cannot start a job of this task: concurrency, maxRunning, abandoned (maxRunning, with slots that abandoned handlers hold), suspect (a job runs alone after crashes) or stop."
          maxLength: 32
          type: string
      required:
        - queue
        - definition
        - running
      type: object
    RequestCounts:
      properties:
        ack:
          examples:
            - 12904
          format: int64
          type: integer
        pop:
          examples:
            - 12904
          format: int64
          type: integer
        push:
          examples:
            - 12904
          format: int64
          type: integer
      required:
        - push
        - pop
        - ack
      type: object
    RequestEfficiency:
      properties:
        ack:
          examples:
            - 99.5
          format: double
          type: number
        pop:
          examples:
            - 99.5
          format: double
          type: number
        push:
          examples:
            - 100
          format: double
          type: number
      required:
        - push
        - pop
        - ack
      type: object
    ReservationRequest:
      properties:
        consumerGroup:
          description: Group that received the message.
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
        leaseId:
          description: The value from the popped message.
          type: string
        offset:
          description: The value from the popped message.
          format: int64
          minimum: 0
          type: integer
        partitionId:
          description: The value from the popped message.
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
      required:
        - partitionId
        - offset
        - leaseId
      type: object
    RetentionBucket:
      properties:
        bucket:
          examples:
            - "2026-07-30T09:00:00Z"
          format: date-time
          type: string
        completedRetentionMsgs:
          description: By completedRetentionSeconds.
          examples:
            - 0
          format: int64
          type: integer
        eventCount:
          description: Steps that deleted.
          examples:
            - 3
          format: int64
          type: integer
        evictionMsgs:
          description: By maxWaitTimeSeconds.
          examples:
            - 0
          format: int64
          type: integer
        retentionMsgs:
          description: By retentionSeconds.
          examples:
            - 300
          format: int64
          type: integer
        rules:
          additionalProperties:
            $ref: "#/components/schemas/RetentionRuleDone"
          description: "The same for each rule that deleted something: retention, completed_retention, max_wait_time_eviction, retention_bytes, retention_messages, compaction, delete_records."
          type: object
        totalMsgs:
          description: By all rules, limits of size and compaction included.
          examples:
            - 300
          format: int64
          type: integer
      required:
        - bucket
        - retentionMsgs
        - completedRetentionMsgs
        - evictionMsgs
        - totalMsgs
        - eventCount
        - rules
      type: object
    RetentionCompaction:
      properties:
        bytes:
          description: As sent.
          examples:
            - 380
          format: int64
          type: integer
        complete:
          description: False if the preview stopped after 100000 messages, 64 MiB or 10000 partitions.
          type: boolean
        later:
          description: Further replaced messages and tombstones. They stay while they are in the newest segment, too young or held for a sink.
          examples:
            - 0
          format: int64
          type: integer
        messages:
          description: Messages that a newer one with their key has replaced, and expired tombstones. A leased one goes after its lease.
          examples:
            - 19
          format: int64
          type: integer
        partitions:
          examples:
            - 1
          format: int64
          type: integer
        tombstones:
          description: The expired tombstones among them.
          examples:
            - 0
          format: int64
          type: integer
        unread:
          description: Those among them that some group has not consumed; all of them when there is no group.
          examples:
            - 0
          format: int64
          type: integer
      required:
        - partitions
        - messages
        - tombstones
        - unread
        - bytes
        - later
        - complete
      type: object
    RetentionCut:
      properties:
        bytes:
          examples:
            - 80000
          format: int64
          type: integer
        firstOffset:
          examples:
            - 0
          format: int64
          type: integer
        lastOffset:
          examples:
            - 399
          format: int64
          type: integer
        messages:
          examples:
            - 400
          format: int64
          type: integer
        partition:
          examples:
            - customer-7
          type: string
        partitionId:
          examples:
            - 0198c0de-0000-7000-8000-000000000001
          format: uuid
          type: string
        rule:
          examples:
            - retention
          type: string
        segments:
          examples:
            - 4
          format: int64
          type: integer
        unread:
          examples:
            - 0
          format: int64
          type: integer
      required:
        - partition
        - partitionId
        - rule
        - firstOffset
        - lastOffset
        - segments
        - messages
        - unread
        - bytes
      type: object
    RetentionDeadLetters:
      properties:
        bytes:
          description: Of their payloads.
          examples:
            - 400
          format: int64
          type: integer
        complete:
          description: False if there are more than 100000.
          type: boolean
        messages:
          examples:
            - 2
          format: int64
          type: integer
      required:
        - messages
        - bytes
        - complete
      type: object
    RetentionDeleted:
      properties:
        completedRetentionMsgs:
          description: By completedRetentionSeconds.
          examples:
            - 0
          format: int64
          type: integer
        eventCount:
          description: Steps that deleted.
          examples:
            - 3
          format: int64
          type: integer
        evictionMsgs:
          description: By maxWaitTimeSeconds.
          examples:
            - 0
          format: int64
          type: integer
        retentionMsgs:
          description: By retentionSeconds.
          examples:
            - 300
          format: int64
          type: integer
        rules:
          additionalProperties:
            $ref: "#/components/schemas/RetentionRuleDone"
          description: "The same for each rule that deleted something: retention, completed_retention, max_wait_time_eviction, retention_bytes, retention_messages, compaction, delete_records."
          type: object
        totalMsgs:
          description: By all rules, limits of size and compaction included.
          examples:
            - 300
          format: int64
          type: integer
      required:
        - retentionMsgs
        - completedRetentionMsgs
        - evictionMsgs
        - totalMsgs
        - eventCount
        - rules
      type: object
    RetentionGrouped:
      properties:
        completedRetentionMsgs:
          description: By completedRetentionSeconds.
          examples:
            - 0
          format: int64
          type: integer
        eventCount:
          description: Steps that deleted.
          examples:
            - 3
          format: int64
          type: integer
        evictionMsgs:
          description: By maxWaitTimeSeconds.
          examples:
            - 0
          format: int64
          type: integer
        key:
          examples:
            - orders
          type: string
        queues:
          examples:
            - 1
          format: int64
          type: integer
        retentionMsgs:
          description: By retentionSeconds.
          examples:
            - 300
          format: int64
          type: integer
        rules:
          additionalProperties:
            $ref: "#/components/schemas/RetentionRuleDone"
          description: "The same for each rule that deleted something: retention, completed_retention, max_wait_time_eviction, retention_bytes, retention_messages, compaction, delete_records."
          type: object
        totalMsgs:
          description: By all rules, limits of size and compaction included.
          examples:
            - 300
          format: int64
          type: integer
      required:
        - key
        - queues
        - retentionMsgs
        - completedRetentionMsgs
        - evictionMsgs
        - totalMsgs
        - eventCount
        - rules
      type: object
    RetentionHashes:
      properties:
        partitions:
          examples:
            - 3
          format: int64
          type: integer
        rows:
          examples:
            - 12
          format: int64
          type: integer
      required:
        - partitions
        - rows
      type: object
    RetentionPreview:
      properties:
        at:
          description: The time from which the cutoffs are computed.
          examples:
            - "2026-07-30T09:00:00.000Z"
          format: date-time
          type: string
        compaction:
          $ref: "#/components/schemas/RetentionCompaction"
          description: What compaction would delete, in addition to the totals. Absent before 0.8.0.
        complete:
          description: False if the preview reached its limit of 10000 partitions or 100000 segments per partition, or if compaction or deadLetters is incomplete.
          type: boolean
        deadLetters:
          $ref: "#/components/schemas/RetentionDeadLetters"
          description: What deadLetterRetentionSeconds would delete. Absent before 0.8.0.
        hashes:
          $ref: "#/components/schemas/RetentionHashes"
          description: Expired deduplication entries that would be deleted. Their messages stay.
        partitions:
          description: At most 1000 of the ranges that would be deleted, by partition.
          items:
            $ref: "#/components/schemas/RetentionCut"
          type: array
        queue:
          examples:
            - orders
          type: string
        rules:
          $ref: "#/components/schemas/RetentionRules"
        totals:
          $ref: "#/components/schemas/RetentionSums"
          description: The messages that would be deleted for their age or size.
        wouldDelete:
          description: The totals by rule; empty if no rule on age or size would delete a message.
          items:
            $ref: "#/components/schemas/RetentionRuleSum"
          type: array
      required:
        - queue
        - at
        - rules
        - wouldDelete
        - totals
        - hashes
        - partitions
        - complete
      type: object
    RetentionRange:
      properties:
        from:
          examples:
            - "2026-07-30T08:00:00.000Z"
          format: date-time
          type: string
        to:
          examples:
            - "2026-07-30T09:00:00.000Z"
          format: date-time
          type: string
      required:
        - from
        - to
      type: object
    RetentionRuleDone:
      properties:
        bytes:
          description: As sent.
          examples:
            - 60000
          format: int64
          type: integer
        messages:
          examples:
            - 300
          format: int64
          type: integer
        rows:
          description: Segments.
          examples:
            - 3
          format: int64
          type: integer
        unread:
          description: Of them, those that some group had not consumed.
          examples:
            - 0
          format: int64
          type: integer
      required:
        - messages
        - unread
        - bytes
        - rows
      type: object
    RetentionRuleSum:
      properties:
        bytes:
          description: As sent.
          examples:
            - 240000
          format: int64
          type: integer
        messages:
          examples:
            - 1200
          format: int64
          type: integer
        partitions:
          examples:
            - 3
          format: int64
          type: integer
        rule:
          description: retention, completed_retention, retention_bytes, retention_messages or max_wait_time_eviction.
          examples:
            - retention
          type: string
        segments:
          examples:
            - 12
          format: int64
          type: integer
        unread:
          description: Messages among them that some group has not consumed; all of them when there is no group.
          examples:
            - 0
          format: int64
          type: integer
      required:
        - rule
        - partitions
        - segments
        - messages
        - unread
        - bytes
      type: object
    RetentionRules:
      properties:
        ageBefore:
          description: "Cutoff of retentionSeconds: older messages are deleted, consumed or not."
          format: date-time
          type:
            - string
            - "null"
        completedBefore:
          description: "Cutoff of completedRetentionSeconds: older messages are deleted if every group has consumed them."
          format: date-time
          type:
            - string
            - "null"
        evictBefore:
          description: "Cutoff of maxWaitTimeSeconds: older messages are deleted unconditionally."
          format: date-time
          type:
            - string
            - "null"
        hashesBefore:
          description: Cutoff for deduplication entries.
          format: date-time
          type:
            - string
            - "null"
        hold:
          description: "Source of that cutoff: pointer or cap."
          type:
            - string
            - "null"
        holdBefore:
          description: The latest cutoff that the sink hold allows for the two retention ages.
          format: date-time
          type:
            - string
            - "null"
        maxBytes:
          description: retentionBytes.
          format: int64
          type:
            - integer
            - "null"
        maxMessages:
          description: retentionMessages.
          format: int64
          type:
            - integer
            - "null"
      required:
        - ageBefore
        - completedBefore
        - evictBefore
        - hashesBefore
        - maxBytes
        - maxMessages
        - holdBefore
        - hold
      type: object
    RetentionSeries:
      properties:
        bucketMinutes:
          examples:
            - 1
          format: int32
          type: integer
        rows:
          description: "With groupBy: most messages first."
          items:
            $ref: "#/components/schemas/RetentionGrouped"
          type: array
        series:
          description: Oldest bucket first; one without a deletion is left out.
          items:
            $ref: "#/components/schemas/RetentionBucket"
          type: array
        timeRange:
          $ref: "#/components/schemas/RetentionRange"
        totals:
          $ref: "#/components/schemas/RetentionDeleted"
      required:
        - timeRange
        - bucketMinutes
        - series
        - totals
      type: object
    RetentionStatus:
      properties:
        active:
          description: Whether any rule deletes messages.
          type: boolean
        approximate:
          description: Whether the queue is too large to scan, so that messages and sizeBytes are from the last statistics refresh.
          type: boolean
        deletedBytesLastDay:
          examples:
            - 1290000
          format: int64
          type: integer
        deletedLastDay:
          description: Messages deleted in the last 24 hours.
          examples:
            - 86000
          format: int64
          type: integer
        inactiveBecause:
          description: Why no rule is active.
          type:
            - string
            - "null"
        lastDeletedAt:
          format: date-time
          type:
            - string
            - "null"
        messages:
          examples:
            - 12904
          format: int64
          type: integer
        oldestMessageAt:
          format: date-time
          type:
            - string
            - "null"
        overdueSeconds:
          description: By how much the oldest message exceeds retentionSeconds.
          examples:
            - 0
          format: int64
          type: integer
        queue:
          examples:
            - orders
          type: string
        sizeBytes:
          description: "Size of the retained messages as pushed: payloads, headers, transaction ids and keys."
          examples:
            - 194883
          format: int64
          type: integer
      required:
        - queue
        - active
        - inactiveBecause
        - messages
        - sizeBytes
        - oldestMessageAt
        - overdueSeconds
        - deletedLastDay
        - deletedBytesLastDay
        - lastDeletedAt
      type: object
    RetentionSums:
      properties:
        bytes:
          description: As sent.
          examples:
            - 240000
          format: int64
          type: integer
        messages:
          examples:
            - 1200
          format: int64
          type: integer
        partitions:
          examples:
            - 3
          format: int64
          type: integer
        segments:
          examples:
            - 12
          format: int64
          type: integer
        unread:
          description: Messages among them that some group has not consumed; all of them when there is no group.
          examples:
            - 0
          format: int64
          type: integer
      required:
        - partitions
        - segments
        - messages
        - unread
        - bytes
      type: object
    RetireDefinitionRequest:
      properties:
        number:
          description: Its number in the list of definitions.
          format: int32
          minimum: 1
          type: integer
      required:
        - number
      type: object
    RetryCount:
      properties:
        "n":
          format: int64
          type: integer
        retryCount:
          format: int32
          type: integer
      required:
        - retryCount
        - "n"
      type: object
    ScheduleDeletion:
      properties:
        deleted:
          description: False if the schedule did not exist.
          type: boolean
      required:
        - deleted
      type: object
    ScheduleFiring:
      properties:
        messageId:
          format: uuid
          type: string
        scheduledAt:
          description: The time in its header regent-scheduled-at.
          format: date-time
          type: string
        transactionId:
          type: string
      required:
        - messageId
        - transactionId
        - scheduledAt
      type: object
    SchedulePage:
      properties:
        next:
          description: The value of after for the next page; absent on the last.
          type: string
        schedules:
          items:
            $ref: "#/components/schemas/PeriodicSchedule"
          type: array
      required:
        - schedules
      type: object
    ScheduleRequest:
      properties:
        applyDefinition:
          description: Takes the uniqueness, priority and expiry that are not given from the task of the queue, and refuses a missing key.
          type: boolean
        catchUp:
          description: "Which missed times fire after an outage: the latest (the default), all of the last 1000, or none."
          enum:
            - latest
            - all
            - none
          type: string
        cron:
          description: Five fields, or six with leading seconds; @hourly, @daily, @weekly, @monthly or @yearly; or @every with a duration such as 90s.
          examples:
            - 0 6 * * mon-fri
          maxLength: 1000
          minLength: 1
          type: string
        expiresMs:
          description: Cancels a job unless it starts within this time after it is due. Shown as the header regent-expires-ms.
          format: int64
          minimum: 1
          type: integer
        headers:
          additionalProperties:
            type: string
          description: The headers of each message, which also has regent-schedule and regent-scheduled-at.
          type: object
        messageKey:
          description: "The key of each message, as key is in a push: it selects a numbered or spread partition, and compaction matches it. Shown as the header regent-message-key of the schedule."
          maxLength: 1024
          minLength: 1
          type: string
        partition:
          description: Defaults to Default.
          maxLength: 255
          minLength: 1
          type: string
        paused:
          description: If omitted, a new schedule is active and an existing one keeps its state.
          type: boolean
        payload:
          description: Any JSON value. Each message has it byte for byte.
        timezone:
          description: An IANA name. Defaults to UTC.
          examples:
            - Europe/Berlin
          type: string
        unique:
          description: Skips a time while a unique job with an equal payload is unfinished, such as the previous one. The key is shown as the header regent-unique-key.
          type: boolean
        uniqueKey:
          description: Like unique, with this key in place of the payload.
          maxLength: 1024
          minLength: 1
          type: string
      required:
        - cron
        - payload
      type: object
    SeekPartitionResponse:
      properties:
        consumerGroup:
          examples:
            - billing
          type: string
        partitionName:
          examples:
            - customer-17
          type: string
        preview:
          $ref: "#/components/schemas/SeekPreview"
          description: "With dryRun: what the seek would do."
        queueName:
          examples:
            - orders
          type: string
        seekToEnd:
          type: boolean
        skipped:
          description: Unfinished messages that the group will not receive. Absent with dryRun.
          examples:
            - 310
          format: int64
          type: integer
        success:
          type: boolean
        targetTimestamp:
          examples:
            - "2026-07-30T09:00:00.000Z"
          format: date-time
          type:
            - string
            - "null"
        updated:
          type: boolean
      required:
        - success
        - consumerGroup
        - queueName
        - partitionName
        - seekToEnd
        - targetTimestamp
        - updated
      type: object
    SeekPreview:
      properties:
        leasesEnded:
          examples:
            - 1
          format: int64
          type: integer
        partial:
          description: Whether the queue is too large to count. The numbers are then lower bounds.
          type: boolean
        partitions:
          description: Partitions in which the group's position would change.
          examples:
            - 2
          format: int64
          type: integer
        repeated:
          description: Messages behind the group's position that would become pending.
          examples:
            - 0
          format: int64
          type: integer
        skipped:
          description: Pending messages that would not be delivered.
          examples:
            - 310
          format: int64
          type: integer
      required:
        - partitions
        - skipped
        - repeated
        - leasesEnded
      type: object
    SeekRequest:
      properties:
        dryRun:
          description: Changes nothing and returns a preview.
          type:
            - boolean
            - "null"
        expectedOffset:
          description: "For one partition: returns 409 unless this is still the group's nextOffset."
          format: int64
          minimum: 0
          type:
            - integer
            - "null"
        offset:
          description: "For one partition, instead of toEnd or timestamp: the offset to deliver next, from logStart to headOffset + 1."
          format: int64
          minimum: 0
          type:
            - integer
            - "null"
        timestamp:
          description: Before the first messages stored at or after this time; without a zone it is UTC. Not read with toEnd.
          examples:
            - "2026-07-30T09:00:00Z"
          type:
            - string
            - "null"
        toEnd:
          description: Move past the last message.
          examples:
            - true
          type:
            - boolean
            - "null"
      type: object
    SeekResponse:
      properties:
        consumerGroup:
          examples:
            - billing
          type: string
        partitionsUpdated:
          examples:
            - 8
          format: int64
          type: integer
        preview:
          $ref: "#/components/schemas/SeekPreview"
          description: "With dryRun: what the seek would do."
        queueName:
          examples:
            - orders
          type: string
        seekToEnd:
          type: boolean
        skipped:
          description: Unfinished messages that the group will not receive. Absent with dryRun.
          examples:
            - 310
          format: int64
          type: integer
        success:
          type: boolean
        targetTimestamp:
          examples:
            - "2026-07-30T09:00:00.000Z"
          format: date-time
          type:
            - string
            - "null"
      required:
        - success
        - consumerGroup
        - queueName
        - seekToEnd
        - targetTimestamp
        - partitionsUpdated
      type: object
    SegmentPlace:
      properties:
        frameIdx:
          description: Its offset less seq.
          format: int64
          type: integer
        seq:
          description: First offset of its segment.
          format: int64
          type: integer
      required:
        - seq
        - frameIdx
      type: object
    ServerStatus:
      properties:
        engine:
          examples:
            - segments-rust
          type: string
        status:
          enum:
            - ok
          examples:
            - ok
          type: string
      required:
        - status
        - engine
      type: object
    SharedState:
      properties:
        enabled:
          description: "Always false: servers share nothing but the database."
          type: boolean
        maintenance_mode:
          type: boolean
        pop_maintenance_mode:
          type: boolean
        reason:
          type: string
      required:
        - enabled
        - reason
        - maintenance_mode
        - pop_maintenance_mode
      type: object
    SinkList:
      properties:
        sinks:
          description: One entry per sink and queue; empty if nothing is archived.
          items:
            $ref: "#/components/schemas/SinkStatus"
          type: array
      required:
        - sinks
      type: object
    SinkStatus:
      properties:
        archivedUntil:
          description: "The pointer: the sink has processed every earlier message."
          format: date-time
          type:
            - string
            - "null"
        bytes:
          description: Size of the objects written.
          format: int64
          type: integer
        destination:
          examples:
            - s3://archive/queen
          type:
            - string
            - "null"
        hold:
          description: Whether the queue's retentionSinkHold names this sink.
          type: boolean
        lagSeconds:
          description: Age of the pointer. Up to the maximum window age is normal.
          format: int64
          type: integer
        lastCommitAt:
          format: date-time
          type:
            - string
            - "null"
        lastError:
          description: The latest failure. It remains after the sink has recovered.
          type:
            - string
            - "null"
        lastErrorAt:
          format: date-time
          type:
            - string
            - "null"
        owner:
          description: The server that is working on the queue, or did so last.
          type:
            - string
            - "null"
        queue:
          examples:
            - orders
          type: string
        records:
          description: Messages archived.
          format: int64
          type: integer
        recordsLost:
          description: Messages deleted before they were archived.
          format: int64
          type: integer
        safeTimeHeldBy:
          description: The open transaction that the sink is waiting for.
          type:
            - string
            - "null"
        sink:
          examples:
            - default
          type: string
        state:
          description: ok; failing (it is retried); conflict (it needs an operator); paused; stopped (no server runs it); or missing (the queue does not exist).
          examples:
            - ok
          type: string
        windows:
          description: Number of the last committed window.
          format: int64
          type: integer
      required:
        - sink
        - queue
        - state
        - destination
        - owner
        - archivedUntil
        - lagSeconds
        - windows
        - records
        - bytes
        - recordsLost
        - hold
        - lastCommitAt
        - lastError
        - lastErrorAt
        - safeTimeHeldBy
      type: object
    StatsHistory:
      properties:
        points:
          description: Oldest first. A step without a statistics refresh has no point.
          items:
            $ref: "#/components/schemas/StatsPoint"
          type: array
        stepSeconds:
          description: Resolution of the points.
          examples:
            - 10
          format: int32
          type: integer
      required:
        - stepSeconds
        - points
      type: object
    StatsPoint:
      properties:
        at:
          description: Time of the last refresh in the step.
          format: date-time
          type: string
        consumedPerSecond:
          description: Of the requested group, or summed over all groups.
          examples:
            - 40
          format: double
          type: number
        deadLetters:
          examples:
            - 0
          format: int64
          type: integer
        lagSeconds:
          description: Age of the oldest pending message.
          examples:
            - 12
          format: int64
          type: integer
        pending:
          examples:
            - 310
          format: int64
          type: integer
        pushedPerSecond:
          examples:
            - 41.5
          format: double
          type: number
      required:
        - at
        - pushedPerSecond
        - consumedPerSecond
        - pending
        - deadLetters
        - lagSeconds
      type: object
    StatsSummary:
      properties:
        engine:
          enum:
            - segments
          examples:
            - segments
          type: string
        namespaces:
          $ref: "#/components/schemas/StatsSummaryNamespacesStruct"
        queuesChanged:
          description: Queues whose counts changed since the last refresh.
          examples:
            - 3
          format: int64
          type: integer
        queuesUpdated:
          examples:
            - 12
          format: int64
          type: integer
        refreshedAt:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type: string
        segPartitions:
          description: Partitions of all queues.
          examples:
            - 480
          format: int64
          type: integer
        system:
          $ref: "#/components/schemas/StatsSummarySystemStruct"
        tasks:
          $ref: "#/components/schemas/StatsSummaryTasksStruct"
      required:
        - engine
        - queuesUpdated
        - queuesChanged
        - segPartitions
        - namespaces
        - tasks
        - system
        - refreshedAt
      type: object
    StatsSummaryNamespacesStruct:
      properties:
        namespacesUpdated:
          examples:
            - 3
          format: int64
          type: integer
      required:
        - namespacesUpdated
      type: object
    StatsSummarySystemStruct:
      properties:
        systemUpdated:
          examples:
            - 1
          format: int64
          type: integer
      required:
        - systemUpdated
      type: object
    StatsSummaryTasksStruct:
      properties:
        tasksUpdated:
          examples:
            - 4
          format: int64
          type: integer
      required:
        - tasksUpdated
      type: object
    Status:
      properties:
        bucketMinutes:
          examples:
            - 1
          format: int64
          type: integer
        deadLetterQueue:
          $ref: "#/components/schemas/StatusLetters"
        errors:
          $ref: "#/components/schemas/StatusErrors"
          description: In the range.
        leases:
          $ref: "#/components/schemas/StatusLeases"
        messages:
          $ref: "#/components/schemas/StatusMessages"
        partial:
          description: Whether a queue is too large to scan, so that the numbers of leases are lower bounds.
          type: boolean
        pointCount:
          examples:
            - 60
          format: int64
          type: integer
        queues:
          description: Queues that keep messages, from the last refresh.
          items:
            $ref: "#/components/schemas/ConsumedQueue"
          type: array
        statsAge:
          description: "Seconds since the queues were counted; -1: never."
          examples:
            - 4
          format: int64
          minimum: -1
          type: integer
        throughput:
          description: Newest first; times without a flush are left out.
          items:
            $ref: "#/components/schemas/ThroughputPoint"
          type: array
        timeRange:
          $ref: "#/components/schemas/TimeRange"
        workers:
          description: Servers that flushed their counters in the last two minutes.
          items:
            $ref: "#/components/schemas/StatusWorker"
          type: array
      required:
        - timeRange
        - bucketMinutes
        - pointCount
        - throughput
        - queues
        - messages
        - leases
        - deadLetterQueue
        - workers
        - errors
        - statsAge
      type: object
    StatusErrors:
      properties:
        ackFailed:
          examples:
            - 0
          format: int64
          type: integer
        dbErrors:
          examples:
            - 0
          format: int64
          type: integer
        dlqMessages:
          examples:
            - 0
          format: int64
          type: integer
      required:
        - dbErrors
        - ackFailed
        - dlqMessages
      type: object
    StatusLeases:
      properties:
        active:
          examples:
            - 3
          format: int64
          type: integer
        partitionsWithLeases:
          examples:
            - 3
          format: int64
          type: integer
        totalAcked:
          description: Always 0.
          examples:
            - 0
          format: int64
          type: integer
        totalBatchSize:
          description: Messages under a live lease, of each group.
          examples:
            - 24
          format: int64
          type: integer
      required:
        - active
        - partitionsWithLeases
        - totalBatchSize
        - totalAcked
      type: object
    StatusLetters:
      properties:
        affectedPartitions:
          examples:
            - 1
          format: int64
          type: integer
        currentMessages:
          description: Dead letters now.
          examples:
            - 2
          format: int64
          type: integer
        topErrors:
          description: The five most common reasons.
          items:
            $ref: "#/components/schemas/LetterError"
          type: array
        totalMessages:
          description: Dead-lettered since installation.
          examples:
            - 7
          format: int64
          type: integer
      required:
        - totalMessages
        - currentMessages
        - affectedPartitions
        - topErrors
      type: object
    StatusMessages:
      properties:
        batchEfficiency:
          $ref: "#/components/schemas/RequestEfficiency"
          description: Messages per call.
        completed:
          description: Acknowledged since installation.
          examples:
            - 1290090
          format: int64
          type: integer
        deadLetter:
          description: Dead-lettered since installation.
          examples:
            - 0
          format: int64
          type: integer
        failed:
          description: Acks with status failed since installation.
          examples:
            - 7
          format: int64
          type: integer
        pending:
          description: Messages that at least one group has not completed, including those being processed.
          examples:
            - 310
          format: int64
          type: integer
        processing:
          description: Under a live lease.
          examples:
            - 24
          format: int64
          type: integer
        requests:
          $ref: "#/components/schemas/RequestCounts"
          description: Calls since installation.
        total:
          description: Pushed since installation.
          examples:
            - 1290400
          format: int64
          type: integer
      required:
        - total
        - pending
        - processing
        - completed
        - failed
        - deadLetter
        - requests
        - batchEfficiency
      type: object
    StatusWorker:
      properties:
        avgEventLoopLagMs:
          examples:
            - 0
          format: double
          type: number
        dbConnections:
          examples:
            - 8
          format: int64
          type: integer
        freeSlots:
          examples:
            - 8
          format: double
          type: number
        hostname:
          examples:
            - app-1
          type: string
        jobQueueSize:
          description: Always null.
          format: double
          type:
            - number
            - "null"
        maxEventLoopLagMs:
          examples:
            - 0
          format: double
          type: number
        messagesProcessed:
          description: Messages pushed, delivered and acknowledged.
          examples:
            - 3585
          format: int64
          type: integer
        workerId:
          examples:
            - 0
          format: int64
          type: integer
      required:
        - hostname
        - workerId
        - avgEventLoopLagMs
        - maxEventLoopLagMs
        - freeSlots
        - dbConnections
        - jobQueueSize
        - messagesProcessed
      type: object
    StoredCounts:
      properties:
        completed:
          description: Total without pending and dead letters.
          examples:
            - 12594
          format: int64
          type: integer
        deadLetter:
          examples:
            - 0
          format: int64
          type: integer
        pending:
          description: Messages that at least one group has not completed, including those being processed.
          examples:
            - 310
          format: int64
          type: integer
        processing:
          description: Messages under a live lease.
          examples:
            - 24
          format: int64
          type: integer
        total:
          description: Messages kept, consumed or not.
          examples:
            - 12904
          format: int64
          type: integer
      required:
        - total
        - pending
        - processing
        - completed
        - deadLetter
      type: object
    StoredMessage:
      properties:
        createdAt:
          format: date-time
          type: string
        data:
          description: The payload as pushed.
        headers:
          additionalProperties:
            type: string
          description: Absent if the message has none. Names that start with regent- are added by Regent.
          type: object
        id:
          format: uuid
          type: string
        isEncrypted:
          description: Whether it is stored encrypted.
          type: boolean
        key:
          type:
            - string
            - "null"
        offset:
          examples:
            - 1090
          format: int64
          type: integer
        partition:
          examples:
            - customer-17
          type: string
        partitionId:
          format: uuid
          type: string
        payloadPreview:
          description: With the parameter preview, a part of a large payload, whose data is then null. Empty if it is encrypted.
          type: string
        producerSub:
          type:
            - string
            - "null"
        queue:
          examples:
            - orders
          type: string
        traceId:
          type:
            - string
            - "null"
        transactionId:
          examples:
            - order-4711
          type: string
      required:
        - queue
        - partition
        - partitionId
        - offset
        - id
        - transactionId
        - key
        - traceId
        - producerSub
        - createdAt
        - isEncrypted
        - data
      type: object
    StreamAck:
      properties:
        count:
          description: With release_lease false and no transactionId, the number of messages to complete.
          format: int32
          minimum: 0
          type: integer
        leaseId:
          type: string
        status:
          description: Default completed. failed releases the lease without moving the cursor or counting a retry.
          type: string
        transactionId:
          description: With release_lease false, the last message to complete.
          type: string
      required:
        - leaseId
      type: object
    StreamAckResult:
      properties:
        count:
          description: Messages completed.
          format: int64
          type: integer
        dlq:
          description: Always false.
          type: boolean
        lease_released:
          type: boolean
        success:
          type: boolean
      required:
        - success
        - count
        - lease_released
        - dlq
      type:
        - object
        - "null"
    StreamCycleRequest:
      properties:
        ack:
          $ref: "#/components/schemas/StreamAck"
          description: Without it, no lease is needed and the cursor stays.
        consumer_group:
          description: The group that holds the lease.
          type: string
        partition_id:
          type: string
        push_items:
          items:
            $ref: "#/components/schemas/StreamPushItem"
          type: array
        query_id:
          type: string
        release_lease:
          description: False completes only part of the batch and keeps the lease for the rest. Default true.
          type: boolean
        state_ops:
          description: Applied in order.
          items:
            $ref: "#/components/schemas/StreamStateOp"
          type: array
      required:
        - query_id
        - partition_id
      type: object
    StreamCycleResult:
      properties:
        ack_result:
          $ref: "#/components/schemas/StreamAckResult"
        code:
          description: "With error: QN404 for an unknown query, QN409 for a conflict."
          type: string
        error:
          type: string
        partition_id:
          type: string
        push_results:
          description: One per queue and partition.
          items:
            $ref: "#/components/schemas/StreamPushResult"
          type: array
        query_id:
          type: string
        queueName:
          description: The source queue.
          type: string
        state_changed:
          description: "With error: a condition of state_ops failed. A lease is still held."
          type: boolean
        state_ops_applied:
          format: int64
          type: integer
        state_updated_at:
          description: The updated_at of the keys that the cycle stored.
          format: date-time
          type: string
        success:
          type: boolean
      required:
        - success
        - query_id
        - partition_id
        - queueName
        - state_ops_applied
        - push_results
        - ack_result
      type: object
    StreamPartition:
      properties:
        partition:
          type: string
        partition_id:
          type: string
        queue:
          type: string
        state_keys:
          description: Keys that match the filter.
          format: int64
          type: integer
      required:
        - partition_id
        - queue
        - partition
        - state_keys
      type: object
    StreamPartitionPage:
      properties:
        nextAfter:
          description: The value of after for the next page, or null on the last.
          type:
            - string
            - "null"
        rows:
          items:
            $ref: "#/components/schemas/StreamPartition"
          type: array
      required:
        - rows
        - nextAfter
      type: object
    StreamPushItem:
      properties:
        data:
          description: Used if payload is absent.
        headers:
          additionalProperties:
            type: string
          description: Text that travels with the message and is never encrypted. At most 16384 bytes of names and values.
          maxProperties: 128
          type: object
        key:
          description: Compaction key.
          type: string
        messageId:
          description: Used as transactionId if that is absent. The server assigns message ids.
          type: string
        partition:
          description: Default if absent.
          type: string
        payload:
          description: Any JSON. Default {}.
        queue:
          description: An item with an empty name is skipped.
          type: string
        transactionId:
          description: A duplicate is skipped; the cycle still commits.
          type: string
      required:
        - queue
      type: object
    StreamPushResult:
      properties:
        baseOffset:
          description: Offset of the first stored message.
          format: int64
          type:
            - integer
            - "null"
        count:
          description: Messages stored.
          format: int64
          type: integer
        partition:
          type: string
        queue:
          type: string
        status:
          description: queued, or duplicate if all messages were duplicates.
          type: string
      required:
        - queue
        - partition
        - status
        - baseOffset
        - count
      type: object
    StreamQuery:
      properties:
        config_hash:
          type: string
        name:
          type: string
        query_id:
          type: string
        sink_queue:
          type:
            - string
            - "null"
        source_queue:
          type: string
        state_bytes:
          description: Stored size of the keys and values.
          format: int64
          type: integer
        state_idle_seconds:
          description: 0 if state does not expire.
          format: int32
          type: integer
        state_keys:
          format: int64
          type: integer
      required:
        - query_id
        - name
        - source_queue
        - sink_queue
        - config_hash
        - state_idle_seconds
        - state_keys
        - state_bytes
      type: object
    StreamQueryDeletion:
      properties:
        deleted:
          description: False if the query did not exist.
          type: boolean
      required:
        - deleted
      type: object
    StreamQueryList:
      properties:
        queries:
          items:
            $ref: "#/components/schemas/StreamQuery"
          type: array
      required:
        - queries
      type: object
    StreamQueryRequest:
      properties:
        config_hash:
          description: Any text that changes when the format of the state does.
          examples:
            - v1
          type: string
        name:
          description: Unique within the tenant.
          examples:
            - revenue
          type: string
        reset:
          description: If the name has another config_hash, delete its state instead of failing.
          type: boolean
        sink_queue:
          description: Informational.
          examples:
            - totals
          type: string
        source_queue:
          description: Informational.
          examples:
            - orders
          type: string
        state_idle_seconds:
          description: Delete keys that are not written for this long. 0 keeps them. If absent, the setting is unchanged.
          format: int32
          maximum: 2147483647
          minimum: 0
          type: integer
      required:
        - name
        - source_queue
        - config_hash
      type: object
    StreamRegistration:
      properties:
        config_hash:
          type: string
        fresh:
          description: Whether the name was new.
          type: boolean
        name:
          type: string
        query_id:
          type: string
        reset:
          description: Whether the state was deleted.
          type: boolean
        success:
          type: boolean
      required:
        - success
        - query_id
        - name
        - config_hash
        - fresh
        - reset
      type: object
    StreamState:
      properties:
        rows:
          items:
            $ref: "#/components/schemas/StreamStateRow"
          type: array
        success:
          type: boolean
      required:
        - success
        - rows
      type: object
    StreamStateOp:
      properties:
        if_absent:
          description: The cycle fails if the key exists.
          type: boolean
        if_updated_at:
          description: The cycle fails unless the key still has this updated_at. Pass the text that was read, with all its digits.
          type: string
        key:
          description: At most 2048 bytes, without NUL.
          type: string
        type:
          description: upsert or delete.
          type: string
        value:
          description: Any JSON. Default {}.
      required:
        - type
        - key
      type: object
    StreamStatePage:
      properties:
        nextStart:
          description: The value of start for the next page, or null on the last.
          type:
            - string
            - "null"
        partition:
          type: string
        queue:
          type: string
        rows:
          items:
            $ref: "#/components/schemas/StreamStateRow"
          type: array
      required:
        - queue
        - partition
        - rows
        - nextStart
      type: object
    StreamStateRequest:
      properties:
        key_prefix:
          description: Literal text, not a pattern.
          type: string
        keys:
          description: Empty selects all keys.
          items:
            type: string
          type: array
        partition_id:
          description: The partitionId of a source message.
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
        query_id:
          examples:
            - 5b0c7a52-9d41-4c1b-9a60-2f1d8f0c5e11
          type: string
        ripe_at_or_before:
          description: Selects values whose member windowEnd is a number no greater than this.
          format: int64
          type: integer
      required:
        - query_id
        - partition_id
      type: object
    StreamStateRow:
      properties:
        key:
          type: string
        updated_at:
          format: date-time
          type: string
        value: {}
      required:
        - key
        - value
        - updated_at
      type: object
    SubscriptionRequest:
      properties:
        subscriptionTimestamp:
          description: A time that PostgreSQL can read; without a zone it is UTC.
          examples:
            - "2026-07-30T09:00:00Z"
          type: string
      required:
        - subscriptionTimestamp
      type: object
    SubscriptionResponse:
      properties:
        consumerGroup:
          examples:
            - billing
          type: string
        newTimestamp:
          examples:
            - "2026-07-30T09:00:00.000Z"
          format: date-time
          type: string
        rowsUpdated:
          description: Queues on which the group is registered; 0 for one that never popped.
          examples:
            - 3
          format: int64
          type: integer
        success:
          type: boolean
      required:
        - success
        - consumerGroup
        - newTimestamp
        - rowsUpdated
      type: object
    Switch:
      properties:
        enabled:
          type: boolean
      required:
        - enabled
      type: object
    SystemMetrics:
      properties:
        bucketMinutes:
          format: int32
          type: integer
        pointCount:
          format: int64
          type: integer
        replicaCount:
          format: int64
          type: integer
        replicas:
          items:
            $ref: "#/components/schemas/SystemReplica"
          type: array
        timeRange:
          $ref: "#/components/schemas/TimeRange"
      required:
        - timeRange
        - bucketMinutes
        - pointCount
        - replicaCount
        - replicas
      type: object
    SystemPoint:
      properties:
        metrics:
          $ref: "#/components/schemas/SystemValues"
        sampleCount:
          description: Number of samples, one per second.
          format: int64
          type: integer
        timestamp:
          format: date-time
          type: string
      required:
        - timestamp
        - sampleCount
        - metrics
      type: object
    SystemReplica:
      properties:
        hostname:
          type: string
        port:
          format: int32
          type: integer
        timeSeries:
          description: Oldest first.
          items:
            $ref: "#/components/schemas/SystemPoint"
          type: array
        workerId:
          format: int32
          type: integer
      required:
        - hostname
        - port
        - workerId
        - timeSeries
      type: object
    SystemValues:
      properties:
        cpu:
          $ref: "#/components/schemas/SystemValuesCPUStruct"
        database:
          $ref: "#/components/schemas/SystemValuesDatabaseStruct"
        memory:
          $ref: "#/components/schemas/SystemValuesMemoryStruct"
        shared_state:
          $ref: "#/components/schemas/SystemValuesSharedStateStruct"
        threadpool:
          description: Always null.
          type:
            - string
            - "null"
        uptime_seconds:
          $ref: "#/components/schemas/Leaf"
      required:
        - cpu
        - memory
        - database
        - threadpool
        - uptime_seconds
        - shared_state
      type: object
    SystemValuesCPUStruct:
      properties:
        system_us:
          $ref: "#/components/schemas/Leaf"
          description: Percent times 100.
        user_us:
          $ref: "#/components/schemas/Leaf"
          description: Percent times 100.
      required:
        - user_us
        - system_us
      type: object
    SystemValuesDatabaseStruct:
      properties:
        pool_active:
          $ref: "#/components/schemas/Leaf"
        pool_idle:
          $ref: "#/components/schemas/Leaf"
        pool_size:
          $ref: "#/components/schemas/Leaf"
      required:
        - pool_size
        - pool_idle
        - pool_active
      type: object
    SystemValuesMemoryStruct:
      properties:
        rss_bytes:
          $ref: "#/components/schemas/Leaf"
      required:
        - rss_bytes
      type: object
    SystemValuesSharedStateStruct:
      properties:
        enabled:
          description: Always false.
          type: boolean
      required:
        - enabled
      type: object
    TaskActivity:
      properties:
        canceled:
          description: Jobs that were canceled, also while they were delayed, or skipped by a seek. Like expired and deleted, it can be absent if 0, and is not counted for each Django task of a shared queue.
          format: int64
          type: integer
        completed:
          format: int64
          type: integer
        completedPerSecond:
          format: double
          type: number
        deleted:
          description: Unfinished jobs that retention deleted.
          format: int64
          type: integer
        expired:
          description: Jobs that expired before they started.
          format: int64
          type: integer
        failed:
          description: Jobs that failed for good.
          format: int64
          type: integer
        failedPerSecond:
          format: double
          type: number
        retried:
          description: Attempts that failed or whose lease expired, and that are repeated.
          format: int64
          type: integer
        retriedPerSecond:
          format: double
          type: number
        runSeconds:
          $ref: "#/components/schemas/Percentiles"
          description: The duration of the attempts that completed a job. Absent if there was none.
        waitSeconds:
          $ref: "#/components/schemas/Percentiles"
          description: From when a job was due until its first attempt. Absent if no first attempt has ended.
      required:
        - completed
        - retried
        - failed
        - completedPerSecond
        - retriedPerSecond
        - failedPerSecond
      type: object
    TaskDefinition:
      properties:
        definition:
          $ref: "#/components/schemas/QueueDefinition"
        firstSeenAt:
          format: date-time
          type: string
        lastSeenAt:
          format: date-time
          type: string
        number:
          description: Counts the definitions in the order in which they were first seen.
          format: int32
          type: integer
        state:
          description: The newest active definition is in force. One lapses after five minutes without a worker, in which another had one.
          enum:
            - in_force
            - active
            - lapsed
            - retired
          type: string
      required:
        - number
        - state
        - definition
        - firstSeenAt
        - lastSeenAt
      type: object
    TaskDefinitions:
      properties:
        definitions:
          description: Newest first.
          items:
            $ref: "#/components/schemas/TaskDefinition"
          type: array
      required:
        - definitions
      type: object
    TaskErrorCause:
      properties:
        count:
          format: int64
          type: integer
        lastError:
          type: string
        lastFailedAt:
          format: date-time
          type: string
        reference:
          description: The job that failed last.
          type: string
        signature:
          description: The error with ids, dates and numbers replaced, except for status codes.
          type: string
        task:
          description: The dotted path of a Django task, or else the name of the queue.
          type: string
      required:
        - signature
        - task
        - count
        - lastError
        - lastFailedAt
        - reference
      type: object
    TaskErrors:
      properties:
        causes:
          description: The 50 most frequent.
          items:
            $ref: "#/components/schemas/TaskErrorCause"
          type: array
        sampled:
          description: The jobs that were examined, at most 1000.
          format: int64
          type: integer
      required:
        - sampled
        - causes
      type: object
    TaskFunction:
      properties:
        failingJobs:
          description: The affected jobs if it is failing, and otherwise 0.
          format: int64
          type: integer
        name:
          examples:
            - shop.tasks.send_receipt
          type: string
        recent:
          $ref: "#/components/schemas/TaskActivity"
        unfinished:
          $ref: "#/components/schemas/UnfinishedJobs"
      required:
        - name
        - failingJobs
        - unfinished
        - recent
      type: object
    TaskHealth:
      properties:
        affectedJobs:
          description: The jobs that the problem affects, or 0 if there is no problem.
          format: int64
          type: integer
        delaySeconds:
          description: The longest time for which a job has been due without starting.
          format: int64
          type: integer
        reason:
          description: The problem in words.
          type: string
        state:
          description: One of idle, active, limited and paused, or of the problems no_worker, failing, stuck, late and expiring. Later releases may add others.
          examples:
            - failing
          type: string
      required:
        - state
        - affectedJobs
        - delaySeconds
      type: object
    TaskHistory:
      properties:
        points:
          description: Every step, oldest first. The last one ends at the last statistics refresh.
          items:
            $ref: "#/components/schemas/TaskPoint"
          type: array
        stepSeconds:
          format: int32
          type: integer
        total:
          $ref: "#/components/schemas/TaskActivity"
      required:
        - stepSeconds
        - total
        - points
      type: object
    TaskJobCounts:
      properties:
        approximate:
          description: Whether there were too many to examine all. The counts of a Django task are then lower bounds.
          type: boolean
        canceled:
          format: int64
          type: integer
        canceledLastDay:
          description: The jobs that were canceled or expired in the last day, as of the last statistics refresh. Unlike canceled, it includes delayed jobs, which are no longer stored. Can be absent if 0.
          format: int64
          type: integer
        completed:
          format: int64
          type: integer
        countedAt:
          description: The time of the oldest stored count that is included. Null if all are current.
          format: date-time
          type:
            - string
            - "null"
        deadLetters:
          format: int64
          type: integer
        moreScheduled:
          description: Whether scheduled has reached its limit.
          type: boolean
        pending:
          format: int64
          type: integer
        postponed:
          format: int64
          type: integer
        retrying:
          description: Excludes those that are postponed.
          format: int64
          type: integer
        running:
          format: int64
          type: integer
        scheduled:
          description: At most 10000.
          format: int64
          type: integer
      required:
        - scheduled
        - deadLetters
        - canceled
        - completed
        - countedAt
        - pending
        - running
        - retrying
        - postponed
      type: object
    TaskList:
      properties:
        approximate:
          description: Whether a queue is too large to scan, so that its partitions are counted as of the last statistics refresh.
          type: boolean
        tasks:
          items:
            $ref: "#/components/schemas/TaskNumbers"
          type: array
      required:
        - tasks
      type: object
    TaskNumbers:
      properties:
        messages:
          $ref: "#/components/schemas/LabelMessages"
        partitions:
          examples:
            - 16
          format: int64
          type: integer
        queues:
          examples:
            - 2
          format: int64
          type: integer
        task:
          examples:
            - invoice
          type: string
      required:
        - task
        - queues
        - partitions
        - messages
      type: object
    TaskPoint:
      properties:
        at:
          description: The start of the step.
          format: date-time
          type: string
        canceled:
          description: Jobs that were canceled, also while they were delayed, or skipped by a seek. Like expired and deleted, it can be absent if 0, and is not counted for each Django task of a shared queue.
          format: int64
          type: integer
        completed:
          format: int64
          type: integer
        completedPerSecond:
          format: double
          type: number
        deleted:
          description: Unfinished jobs that retention deleted.
          format: int64
          type: integer
        expired:
          description: Jobs that expired before they started.
          format: int64
          type: integer
        failed:
          description: Jobs that failed for good.
          format: int64
          type: integer
        failedPerSecond:
          format: double
          type: number
        retried:
          description: Attempts that failed or whose lease expired, and that are repeated.
          format: int64
          type: integer
        retriedPerSecond:
          format: double
          type: number
        runSeconds:
          $ref: "#/components/schemas/Percentiles"
          description: The duration of the attempts that completed a job. Absent if there was none.
        waitSeconds:
          $ref: "#/components/schemas/Percentiles"
          description: From when a job was due until its first attempt. Absent if no first attempt has ended.
      required:
        - at
        - completed
        - retried
        - failed
        - completedPerSecond
        - retriedPerSecond
        - failedPerSecond
      type: object
    TaskSchedule:
      properties:
        cron:
          description: As in a schedule.
          examples:
            - 0 6 * * *
          type: string
        expiresMs:
          description: Cancels a job unless it starts within this time after it is due.
          format: int64
          minimum: 1
          type:
            - integer
            - "null"
        headers:
          additionalProperties:
            type: string
          type: object
        name:
          description: Name of the schedule within its queue.
          examples:
            - cron
          type: string
        partition:
          description: Defaults to Default.
          type:
            - string
            - "null"
        payload:
          description: Any JSON value; by default null.
        priority:
          description: high, normal or low.
          type:
            - string
            - "null"
        timezone:
          description: An IANA name. Defaults to UTC.
          examples:
            - Europe/Berlin
          type:
            - string
            - "null"
        unique:
          description: Skips a time while a unique job with an equal payload is unfinished.
          type: boolean
        uniqueKey:
          description: Like unique, with this key in place of the payload.
          type:
            - string
            - "null"
      required:
        - name
        - cron
      type: object
    TaskStats:
      properties:
        consumerGroup:
          description: The group of its workers.
          type: string
        countedAt:
          description: Time of these three counts. If null, the queue has not been counted yet and they are 0.
          format: date-time
          type:
            - string
            - "null"
        deadLetters:
          format: int64
          type: integer
        dueOrRunning:
          description: The jobs that are running, or due unless the task is paused; for autoscaling. Can be absent if 0.
          format: int64
          type: integer
        functions:
          description: Up to 200 Django tasks that share the queue. The other numbers include theirs.
          items:
            $ref: "#/components/schemas/TaskFunction"
          type: array
        health:
          $ref: "#/components/schemas/TaskHealth"
        lagSeconds:
          description: The age of the oldest of them.
          format: int64
          type: integer
        paused:
          description: Whether the queue or that group is paused.
          type: boolean
        pending:
          description: Stored jobs that have not ended, including those that are running or retrying.
          format: int64
          type: integer
        queue:
          type: string
        recent:
          $ref: "#/components/schemas/TaskActivity"
        running:
          description: Jobs whose handlers were running at their last reports.
          format: int64
          type: integer
        unfinished:
          $ref: "#/components/schemas/UnfinishedJobs"
        withoutWorker:
          description: Whether jobs are due and not paused, no listed worker has the task, and its group holds no lease and has been inactive for two minutes.
          type: boolean
        workers:
          description: The listed workers that have the task.
          format: int64
          type: integer
      required:
        - queue
        - consumerGroup
        - paused
        - workers
        - running
        - withoutWorker
        - pending
        - lagSeconds
        - deadLetters
        - countedAt
        - recent
      type: object
    TaskStatsPage:
      properties:
        next:
          description: Pass as after to get the next page. Absent on the last page.
          type: string
        tasks:
          items:
            $ref: "#/components/schemas/TaskStats"
          type: array
        total:
          description: Matching tasks on all pages.
          format: int64
          type: integer
      required:
        - tasks
        - total
      type: object
    Throughput:
      properties:
        rate:
          description: "Always 0: take the difference of two totals."
          format: double
          type: number
        total:
          format: int64
          type: integer
      required:
        - total
        - rate
      type: object
    ThroughputPoint:
      properties:
        ackFailed:
          examples:
            - 0
          format: int64
          type: integer
        avgEventLoopLagMs:
          examples:
            - 0
          format: double
          type: number
        avgLagMs:
          description: Age of messages when they were delivered; null without deliveries.
          examples:
            - 41.2
          format: double
          type:
            - number
            - "null"
        dbErrors:
          examples:
            - 0
          format: int64
          type: integer
        dbPoolActive:
          examples:
            - 2
          format: double
          type: number
        dbPoolIdle:
          examples:
            - 6
          format: double
          type: number
        dbPoolSize:
          examples:
            - 8
          format: double
          type: number
        dlqCount:
          examples:
            - 0
          format: int64
          type: integer
        ingested:
          description: Messages pushed.
          examples:
            - 1200
          format: int64
          type: integer
        ingestedPerSecond:
          examples:
            - 20
          format: double
          type: number
        maxEventLoopLagMs:
          examples:
            - 0
          format: double
          type: number
        maxLagMs:
          examples:
            - 380
          format: double
          type:
            - number
            - "null"
        minFreeSlots:
          examples:
            - 8
          format: double
          type: number
        popMessages:
          description: Messages delivered.
          examples:
            - 1195
          format: int64
          type: integer
        popPerSecond:
          examples:
            - 19.92
          format: double
          type: number
        processed:
          description: Messages acknowledged.
          examples:
            - 1190
          format: int64
          type: integer
        processedPerSecond:
          examples:
            - 19.83
          format: double
          type: number
        queenCpuSysPct:
          examples:
            - 1.2
          format: double
          type: number
        queenCpuUserPct:
          examples:
            - 3.1
          format: double
          type: number
        queenRssMb:
          examples:
            - 48.2
          format: double
          type: number
        timestamp:
          description: Start of the bucket.
          examples:
            - "2026-07-30T09:12:00.000Z"
          format: date-time
          type: string
      required:
        - timestamp
        - ingested
        - processed
        - popMessages
        - ingestedPerSecond
        - processedPerSecond
        - popPerSecond
        - avgLagMs
        - maxLagMs
        - avgEventLoopLagMs
        - maxEventLoopLagMs
        - minFreeSlots
        - dbErrors
        - ackFailed
        - dlqCount
        - queenCpuUserPct
        - queenCpuSysPct
        - queenRssMb
        - dbPoolActive
        - dbPoolIdle
        - dbPoolSize
      type: object
    TimeRange:
      properties:
        from:
          examples:
            - "2026-07-30T08:12:44.011Z"
          format: date-time
          type: string
        to:
          examples:
            - "2026-07-30T09:12:44.011Z"
          format: date-time
          type: string
      required:
        - from
        - to
      type: object
    Timer:
      properties:
        attempts:
          description: Failed attempts to fire the timer.
          format: int32
          type: integer
        claimed:
          description: "Always false: a timer fires in one database transaction."
          type: boolean
        createdAt:
          format: date-time
          type: string
        deliverAt:
          format: date-time
          type: string
        encrypted:
          description: The stored payload is encrypted.
          type: boolean
        lastError:
          type:
            - string
            - "null"
        messageId:
          description: The id that the message will have.
          format: uuid
          type: string
        partition:
          type: string
        payloadZstd:
          description: "Always false: payloads are decompressed when they are scheduled."
          type: boolean
        producerSub:
          description: The authenticated subject that scheduled the timer.
          type:
            - string
            - "null"
        queue:
          type: string
        timerKey:
          type: string
        txn:
          description: The transactionId that the message will have.
          type: string
        updatedAt:
          description: When the timer was last scheduled.
          format: date-time
          type: string
      required:
        - queue
        - timerKey
        - partition
        - deliverAt
        - txn
        - messageId
        - payloadZstd
        - encrypted
        - producerSub
        - attempts
        - lastError
        - claimed
        - createdAt
        - updatedAt
      type: object
    TimerList:
      properties:
        count:
          description: The only member with mode=count.
          format: int64
          type: integer
        nextAfter:
          description: The value of after for the next page.
          type:
            - string
            - "null"
        rows:
          items:
            $ref: "#/components/schemas/Timer"
          type: array
        truncated:
          description: More timers follow.
          type: boolean
      type: object
    TimerLookup:
      properties:
        attempts:
          description: Failed attempts to fire the timer.
          format: int32
          type: integer
        claimed:
          description: "Always false: a timer fires in one database transaction."
          type: boolean
        createdAt:
          format: date-time
          type: string
        deliverAt:
          format: date-time
          type: string
        encrypted:
          description: The stored payload is encrypted.
          type: boolean
        found:
          description: If false, no other member is present.
          type: boolean
        headers:
          additionalProperties:
            type: string
          description: Absent if the message has none. Names that start with regent- are added by Regent.
          type: object
        lastError:
          type:
            - string
            - "null"
        messageId:
          description: The id that the message will have.
          format: uuid
          type: string
        partition:
          type: string
        payload:
          description: The stored JSON text in base64. It is not decrypted.
          type: string
        payloadZstd:
          description: "Always false: payloads are decompressed when they are scheduled."
          type: boolean
        producerSub:
          description: The authenticated subject that scheduled the timer.
          type:
            - string
            - "null"
        queue:
          type: string
        timerKey:
          type: string
        txn:
          description: The transactionId that the message will have.
          type: string
        updatedAt:
          description: When the timer was last scheduled.
          format: date-time
          type: string
      required:
        - found
      type: object
    TimerOperation:
      properties:
        delayMs:
          description: To schedule, give this or deliverAt. Milliseconds from the database's current time; zero or less is due immediately.
          examples:
            - 60000
          format: double
          type: number
        deliverAt:
          description: The time to fire, by the database's clock, instead of delayMs. A past time is due immediately.
          format: date-time
          type: string
        encrypted:
          description: Records that the caller encrypted the payload. Not allowed for an encrypted queue.
          type: boolean
        headers:
          additionalProperties:
            type: string
          description: Text that travels with the message and is never encrypted. At most 16384 bytes of names and values.
          maxProperties: 128
          type: object
        messageKey:
          description: "The key of the message, as key is in a push: it selects a numbered or spread partition, and compaction matches it. Shown as the header regent-message-key until the timer fires."
          maxLength: 1024
          minLength: 1
          type: string
        op:
          description: schedule and reschedule both create the timer or replace it.
          enum:
            - schedule
            - reschedule
            - cancel
          examples:
            - schedule
          type: string
        partition:
          description: Defaults to Default.
          maxLength: 255
          minLength: 1
          type:
            - string
            - "null"
        payload:
          description: Required to schedule. JSON text in padded standard base64.
          examples:
            - eyJjYXJ0IjoxN30=
          type: string
        payloadZstd:
          description: The JSON text was compressed with Zstandard before base64.
          type: boolean
        queue:
          description: Created with defaults when the timer fires.
          examples:
            - reminders
          maxLength: 255
          minLength: 1
          type: string
        timerKey:
          description: Identifies the timer within its queue.
          examples:
            - cart-17
          maxLength: 1024
          minLength: 1
          type: string
        txn:
          description: The transactionId of the message; defaults to its id. A cancel does not compare it.
          maxLength: 65535
          minLength: 1
          type:
            - string
            - "null"
      required:
        - op
        - queue
        - timerKey
      type: object
    TimerQueue:
      properties:
        capped:
          description: Whether the queue has more timers than were counted.
          type: boolean
        failing:
          description: Timers that have failed to fire. Null if capped.
          examples:
            - 0
          format: int64
          type:
            - integer
            - "null"
        nextDeliverAt:
          description: When the earliest timer is due. Null if capped.
          format: date-time
          type:
            - string
            - "null"
        queue:
          examples:
            - reminders
          type: string
        timers:
          description: Pending timers, up to 10000.
          examples:
            - 17
          format: int64
          type: integer
      required:
        - queue
        - timers
        - capped
        - failing
        - nextDeliverAt
      type: object
    TimerQueuePage:
      properties:
        next:
          description: Pass as after to get the next page. Absent on the last page.
          type: string
        queues:
          items:
            $ref: "#/components/schemas/TimerQueue"
          type: array
      required:
        - queues
      type: object
    TimerResult:
      properties:
        deliverAt:
          description: The message is not pushed before this time.
          format: date-time
          type: string
        messageId:
          description: The id that the message will have.
          format: uuid
          type: string
        ok:
          description: False if the status is absent.
          type: boolean
        queue:
          type: string
        reference:
          description: Identifies the scheduled job for status, cancel and retry, also after the timer has fired.
          type: string
        status:
          description: A timer that has already fired is absent.
          enum:
            - scheduled
            - rescheduled
            - cancelled
            - absent
          type: string
        timerKey:
          type: string
        txn:
          description: The timer's transaction id; for an absent timer, the one in the request.
          type:
            - string
            - "null"
      required:
        - ok
        - status
        - queue
        - timerKey
        - txn
      type: object
    TimersRequest:
      properties:
        operations:
          description: At most 256 by default (QUEEN_TIMERS_MAX_OPS_PER_CALL), and one per timer.
          items:
            $ref: "#/components/schemas/TimerOperation"
          type: array
      required:
        - operations
      type: object
    TimersResponse:
      properties:
        results:
          items:
            $ref: "#/components/schemas/TimerResult"
          type: array
      required:
        - results
      type: object
    Trace:
      properties:
        consumer_group:
          examples:
            - billing
          type: string
        created_at:
          format: date-time
          type: string
        data: {}
        data_preview:
          description: "Only for the console: the beginning of large data, which is then null."
          type: string
        event_type:
          examples:
            - info
          type: string
        id:
          format: uuid
          type: string
        trace_names:
          items:
            type: string
          type: array
        worker_id:
          type: string
      required:
        - id
        - event_type
        - data
        - consumer_group
        - worker_id
        - created_at
        - trace_names
      type: object
    TraceList:
      properties:
        traces:
          items:
            $ref: "#/components/schemas/Trace"
          type: array
      required:
        - traces
      type: object
    TraceName:
      properties:
        last_seen:
          format: date-time
          type: string
        message_count:
          examples:
            - 2
          format: int64
          type: integer
        trace_count:
          examples:
            - 3
          format: int64
          type: integer
        trace_name:
          examples:
            - order 4711
          type: string
      required:
        - trace_name
        - trace_count
        - message_count
        - last_seen
      type: object
    TraceNameList:
      properties:
        pagination:
          $ref: "#/components/schemas/Pagination"
        total:
          description: Total number of names.
          examples:
            - 1
          format: int64
          type: integer
        trace_names:
          items:
            $ref: "#/components/schemas/TraceName"
          type: array
      required:
        - trace_names
        - total
        - pagination
      type: object
    TraceRefusal:
      properties:
        code:
          description: "Machine-readable code: QNxxx, an SQLSTATE, or a keyword."
          examples:
            - QN400
          type: string
        detail:
          description: "Key-value and timer routes: the message, because error repeats the code."
          type: string
        error:
          description: Human-readable error message.
          examples:
            - items[3].queue is longer than 255 characters
          type: string
        invalid:
          description: The invalid option or argument, if known.
          type: string
        reason:
          description: "Key-value, timer and transaction routes: a more specific code. On other routes, outcome_unknown if a write may have committed despite a 503."
          type: string
        retryable:
          description: Whether the same call may succeed later.
          type: boolean
        success:
          type: boolean
      required:
        - success
        - error
        - code
        - retryable
      type: object
    TraceRequest:
      properties:
        consumerGroup:
          description: Default __QUEUE_MODE__.
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
        data:
          description: Anything but null.
        eventType:
          description: Default info.
          examples:
            - step
          maxLength: 255
          type:
            - string
            - "null"
        partitionId:
          description: Identifies the message.
          format: uuid
          type: string
        traceNames:
          description: A name or several that tie traces of many messages together; anything else is ignored.
        transactionId:
          description: Identifies the message, which need not exist.
          examples:
            - order-4711
          type: string
      required:
        - transactionId
        - partitionId
        - data
      type: object
    TraceResponse:
      properties:
        success:
          type: boolean
        traceId:
          format: uuid
          type: string
      required:
        - success
        - traceId
      type: object
    TransactionItem:
      properties:
        data:
          description: Alternative name for payload.
        headers:
          additionalProperties:
            type: string
          description: Text that travels with the message and is never encrypted. At most 16384 bytes of names and values.
          maxProperties: 128
          type: object
        key:
          description: Message key. Compacted queues keep the latest message of each key.
          maxLength: 1024
          type:
            - string
            - "null"
        partition:
          description: Defaults to Default.
          examples:
            - customer-17
          maxLength: 255
          type:
            - string
            - "null"
        payload:
          description: Any JSON value, including null. Defaults to data, then to an empty object.
        queue:
          description: Created with defaults on first use.
          examples:
            - orders
          maxLength: 255
          type: string
        traceId:
          description: A UUID that is delivered with the message; anything else is dropped.
        transactionId:
          description: "push: the deduplication key; the message id if omitted or empty. ack: as delivered."
          examples:
            - order-4711
          maxLength: 65535
          type:
            - string
            - "null"
      type: object
    TransactionOperation:
      properties:
        consumerGroup:
          description: "ack: the group that received the message."
          examples:
            - billing
          maxLength: 255
          type:
            - string
            - "null"
        data:
          description: Alternative name for payload.
        error:
          description: "ack: reason, kept with a dead letter."
          type:
            - string
            - "null"
        headers:
          additionalProperties:
            type: string
          description: Text that travels with the message and is never encrypted. At most 16384 bytes of names and values.
          maxProperties: 128
          type: object
        items:
          description: "push: the messages. If omitted, the operation itself is the message."
          items:
            $ref: "#/components/schemas/TransactionItem"
          type:
            - array
            - "null"
        key:
          description: Message key. Compacted queues keep the latest message of each key.
          maxLength: 1024
          type:
            - string
            - "null"
        leaseId:
          description: "ack: as delivered. Defaults to the group's current lease on the partition, if the request names any lease."
          type:
            - string
            - "null"
        partition:
          description: Defaults to Default.
          examples:
            - customer-17
          maxLength: 255
          type:
            - string
            - "null"
        partitionId:
          description: "ack: as delivered."
          examples:
            - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
          type: string
        payload:
          description: Any JSON value, including null. Defaults to data, then to an empty object.
        queue:
          description: Created with defaults on first use.
          examples:
            - orders
          maxLength: 255
          type: string
        status:
          description: "ack: completed (also success, acked, ok, or none), retry, dlq; anything else is failed."
          examples:
            - completed
          type:
            - string
            - "null"
        traceId:
          description: A UUID that is delivered with the message; anything else is dropped.
        transactionId:
          description: "push: the deduplication key; the message id if omitted or empty. ack: as delivered."
          examples:
            - order-4711
          maxLength: 65535
          type:
            - string
            - "null"
        type:
          enum:
            - push
            - ack
          examples:
            - push
          type: string
      required:
        - type
      type: object
    TransactionRequest:
      properties:
        kv:
          description: At most 64 key-value operations on 256 keys, without getPrefix. They run first.
          items:
            $ref: "#/components/schemas/KVOperation"
          type:
            - array
            - "null"
        operations:
          description: May be empty if there are kv or timers operations. Pushes and acknowledgments for any queues, partitions and groups. At most 250000 messages and acknowledgments by default (REGENT_MAX_ITEMS).
          items:
            $ref: "#/components/schemas/TransactionOperation"
          type: array
        requiredLeases:
          description: Leases under which the acknowledged messages were delivered.
          items:
            type: string
          type:
            - array
            - "null"
        timers:
          description: Timers to schedule or cancel.
          items:
            $ref: "#/components/schemas/TimerOperation"
          type:
            - array
            - "null"
      required:
        - operations
      type: object
    TransactionResponse:
      properties:
        error:
          description: The reason as text. Begins with QDUP when a pushed transactionId already exists, with QTXN when an acknowledgment cannot be applied.
          type: string
        failedIndex:
          description: "kv_precondition: the index that the result of the required operation would have had."
          format: int64
          type: integer
        kvReason:
          description: "kv_precondition: why it was not applied."
          type: string
        ok:
          description: "kv_precondition: false."
          type: boolean
        reason:
          description: Why the transaction was rolled back.
          enum:
            - duplicate
            - ack_rejected
            - kv_precondition
            - payload_too_large
            - db_error
          type: string
        results:
          description: One result per message and acknowledgment, in request order, then per kv operation, then per timer operation. Empty after a rollback.
          items:
            $ref: "#/components/schemas/TransactionResult"
          type: array
        success:
          description: False if the transaction was rolled back.
          type: boolean
        transactionId:
          description: Identifies this request.
          format: uuid
          type: string
        value:
          description: "kv_precondition: the current value of its key."
        version:
          description: "kv_precondition: the current version of its key; 0 if absent."
          format: int64
          type: integer
      required:
        - transactionId
        - success
        - results
      type: object
    TransactionResult:
      properties:
        applied:
          description: "kv: whether the write took effect."
          type: boolean
        deliverAt:
          description: "timer: when it is due."
          format: date-time
          type: string
        dlq:
          description: "ack: the message is a dead letter now."
          type: boolean
        duplicate:
          description: "push: the message repeats an earlier one in this request and has its id."
          type: boolean
        error:
          description: "ack: always null."
          type:
            - string
            - "null"
        expiresAt:
          description: "kv: the expiry, or null."
          format: date-time
          type:
            - string
            - "null"
        found:
          description: "kv: whether the key exists."
          type: boolean
        index:
          format: int64
          type: integer
        key:
          description: "kv: the key."
          type: string
        messageId:
          description: "push, timer: id of the message."
          format: uuid
          type: string
        missing:
          description: "kv: the keys that it did not find."
          items:
            type: string
          type: array
        ok:
          description: "timer: false if the status is absent."
          type: boolean
        op:
          description: "kv: the operation. The other kv members are those of KVResult."
          type: string
        opIndex:
          description: "kv, timer: position in the operation's own array."
          format: int64
          type: integer
        queue:
          description: "timer: its queue."
          type: string
        queueName:
          description: "push: its queue."
          type: string
        reason:
          description: "kv: why it did not."
          type: string
        reference:
          description: "push, scheduled timer: identifies the job for status, cancel and retry."
          type: string
        rows:
          description: "kv: the keys that getMany found."
          items:
            $ref: "#/components/schemas/KVEntry"
          type: array
        status:
          description: "timer: scheduled, rescheduled, cancelled or absent."
          type: string
        success:
          description: False only for an ack with a status other than completed for an already completed message, which has no effect.
          type: boolean
        timerKey:
          description: "timer: its key."
          type: string
        transactionId:
          description: Empty for kv and timer.
          type: string
        truncated:
          description: "kv: whether it omitted rows."
          type: boolean
        txn:
          description: "timer: the transactionId of its message."
          type:
            - string
            - "null"
        type:
          enum:
            - push
            - ack
            - kv
            - timer
          type: string
        updatedAt:
          description: "kv: the time of the last write."
          format: date-time
          type: string
        value:
          description: "kv: the value."
        version:
          description: "kv: the version."
          format: int64
          type: integer
      required:
        - index
        - type
        - success
        - transactionId
      type: object
    UnfinishedJobs:
      properties:
        approximate:
          description: Whether there were too many to examine all. The counts of a Django task are then lower bounds.
          type: boolean
        pending:
          format: int64
          type: integer
        postponed:
          format: int64
          type: integer
        retrying:
          description: Excludes those that are postponed.
          format: int64
          type: integer
        running:
          format: int64
          type: integer
      required:
        - pending
        - running
        - retrying
        - postponed
      type: object
    WaitRequest:
      properties:
        groups:
          items:
            $ref: "#/components/schemas/WaitingGroup"
          maxItems: 10000
          minItems: 1
          type: array
        timeoutMs:
          description: The longest wait in milliseconds.
          format: int32
          maximum: 3600000
          minimum: 1000
          type: integer
      required:
        - groups
        - timeoutMs
      type: object
    WaitResponse:
      properties:
        ready:
          description: Elements of groups, as they were sent. Empty after the timeout.
          items:
            $ref: "#/components/schemas/WaitingGroup"
          type: array
      required:
        - ready
      type: object
    WaitingGroup:
      properties:
        consumerGroup:
          description: Absent in queue mode.
          maxLength: 255
          type: string
        queue:
          maxLength: 255
          minLength: 1
          type: string
      required:
        - queue
      type: object
    WorkerList:
      properties:
        workers:
          description: By name.
          items:
            $ref: "#/components/schemas/ListedWorker"
          type: array
      required:
        - workers
      type: object
    WorkerMetrics:
      properties:
        bucketMinutes:
          format: int32
          type: integer
        pointCount:
          format: int64
          type: integer
        queues:
          description: Queues of which something was delivered.
          items:
            $ref: "#/components/schemas/DeliveredLag"
          type: array
        summary:
          $ref: "#/components/schemas/WorkerSummary"
        timeRange:
          $ref: "#/components/schemas/TimeRange"
        timeSeries:
          description: Newest first.
          items:
            $ref: "#/components/schemas/WorkerPoint"
          type: array
        workers:
          description: Servers that flushed in the last five minutes.
          items:
            $ref: "#/components/schemas/WorkerStatus"
          type: array
      required:
        - timeRange
        - bucketMinutes
        - pointCount
        - timeSeries
        - workers
        - queues
        - summary
      type: object
    WorkerPoint:
      properties:
        ackFailed:
          format: int64
          type: integer
        ackMessages:
          format: int64
          type: integer
        ackPerSecond:
          format: double
          type: number
        ackRequests:
          format: int64
          type: integer
        ackSuccess:
          format: int64
          type: integer
        avgEventLoopLagMs:
          description: Timer delay of the process.
          format: double
          type: number
        avgFreeSlots:
          description: Free connections of a pool.
          format: double
          type: number
        avgJobQueueSize:
          description: Always null.
          format: double
          type:
            - number
            - "null"
        avgLagMs:
          format: double
          type: number
        backoffSize:
          description: Always null.
          format: int64
          type:
            - integer
            - "null"
        dbConnections:
          format: int64
          type: integer
        dbErrors:
          format: int64
          type: integer
        dlqCount:
          format: int64
          type: integer
        jobsDone:
          description: Successful database calls.
          format: int64
          type: integer
        lagCount:
          format: int64
          type: integer
        maxEventLoopLagMs:
          format: int64
          type: integer
        maxJobQueueSize:
          description: Always null.
          format: int64
          type:
            - integer
            - "null"
        maxLagMs:
          format: int64
          type: integer
        minFreeSlots:
          format: int64
          type: integer
        popMessages:
          format: int64
          type: integer
        popPerSecond:
          format: double
          type: number
        popRequests:
          format: int64
          type: integer
        pushMessages:
          format: int64
          type: integer
        pushPerSecond:
          format: double
          type: number
        pushRequests:
          format: int64
          type: integer
        timestamp:
          format: date-time
          type: string
      required:
        - timestamp
        - pushMessages
        - popMessages
        - ackMessages
        - pushRequests
        - popRequests
        - ackRequests
        - jobsDone
        - pushPerSecond
        - popPerSecond
        - ackPerSecond
        - avgEventLoopLagMs
        - maxEventLoopLagMs
        - avgFreeSlots
        - minFreeSlots
        - dbConnections
        - avgJobQueueSize
        - maxJobQueueSize
        - backoffSize
        - avgLagMs
        - maxLagMs
        - lagCount
        - dbErrors
        - ackSuccess
        - ackFailed
        - dlqCount
      type: object
    WorkerRemoval:
      properties:
        removed:
          type: boolean
      required:
        - removed
      type: object
    WorkerReport:
      properties:
        name:
          description: A name for operators, such as the host and process id.
          maxLength: 255
          type: string
        schedules:
          description: The schedules that the worker's code declares.
          items:
            $ref: "#/components/schemas/ReportedSchedule"
          maxItems: 10000
          type: array
        tasks:
          items:
            $ref: "#/components/schemas/ReportedTask"
          maxItems: 10000
          type: array
      required:
        - name
        - tasks
        - schedules
      type: object
    WorkerReportResponse:
      properties:
        priorities:
          additionalProperties:
            type: string
          description: "For each task that waits for maxRunning and whose queue has priorities: high or normal if such a job is ready, and otherwise low."
          type: object
        warnings:
          description: Tasks and schedules that no worker has, and definitions that cannot be applied.
          items:
            type: string
          type: array
      required:
        - warnings
      type: object
    WorkerStatus:
      properties:
        avgEventLoopLagMs:
          format: double
          type: number
        backoffSize:
          description: Always null.
          format: int64
          type:
            - integer
            - "null"
        dbConnections:
          format: int64
          type: integer
        freeSlots:
          format: int64
          type: integer
        hostname:
          type: string
        jobQueueSize:
          description: Always null.
          format: int64
          type:
            - integer
            - "null"
        lastSeen:
          format: date-time
          type: string
        maxEventLoopLagMs:
          format: int64
          type: integer
        messagesProcessed:
          description: Stored, delivered and acknowledged.
          format: int64
          type: integer
        workerId:
          format: int32
          type: integer
      required:
        - hostname
        - workerId
        - avgEventLoopLagMs
        - maxEventLoopLagMs
        - freeSlots
        - dbConnections
        - jobQueueSize
        - backoffSize
        - messagesProcessed
        - lastSeen
      type: object
    WorkerSummary:
      properties:
        pendingMessages:
          description: From the last refresh.
          format: int64
          type: integer
        totalAckFailed:
          format: int64
          type: integer
        totalAckMessages:
          format: int64
          type: integer
        totalAckRequests:
          format: int64
          type: integer
        totalDbErrors:
          format: int64
          type: integer
        totalDlq:
          format: int64
          type: integer
        totalPopMessages:
          format: int64
          type: integer
        totalPopRequests:
          format: int64
          type: integer
        totalPushMessages:
          format: int64
          type: integer
        totalPushRequests:
          format: int64
          type: integer
      required:
        - totalPushMessages
        - totalPopMessages
        - totalAckMessages
        - totalPushRequests
        - totalPopRequests
        - totalAckRequests
        - totalDbErrors
        - totalAckFailed
        - totalDlq
        - pendingMessages
      type: object
    WorkerTask:
      properties:
        queue:
          type: string
        running:
          description: Jobs whose handlers were running at the last report.
          format: int32
          type: integer
        waitsFor:
          description: "Why the worker could not start a job of this task: concurrency, maxRunning, abandoned, suspect or stop. Later releases may add others."
          type: string
      required:
        - queue
        - running
      type: object
    Workload:
      properties:
        bucketMinutes:
          examples:
            - 1
          format: int32
          type: integer
        buckets:
          description: Start of each bucket in which something was counted on a queue of the tenant, oldest first.
          items:
            format: date-time
            type: string
          type: array
        groupBy:
          examples:
            - namespace
          type: string
        rows:
          description: Most messages pushed first, then by key.
          items:
            $ref: "#/components/schemas/WorkloadRow"
          type: array
        tenant:
          $ref: "#/components/schemas/WorkloadSums"
          description: Totals for all queues of the tenant, regardless of filters.
        timeRange:
          $ref: "#/components/schemas/TimeRange"
      required:
        - timeRange
        - bucketMinutes
        - groupBy
        - buckets
        - rows
        - tenant
      type: object
    WorkloadNow:
      properties:
        deadLetter:
          examples:
            - 1
          format: int64
          type: integer
        groups:
          description: Groups that read or have subscribed, counted for each queue; reading without a group is one too.
          examples:
            - 1
          format: int64
          type: integer
        partitions:
          examples:
            - 4
          format: int64
          type: integer
        pending:
          examples:
            - 10
          format: int64
          type: integer
        pendingWithoutGroup:
          description: Pending messages of these.
          examples:
            - 0
          format: int64
          type: integer
        processing:
          examples:
            - 2
          format: int64
          type: integer
        queuesActive:
          description: Queues of which messages were stored or delivered in the range.
          examples:
            - 1
          format: int64
          type: integer
        queuesTouched:
          description: Queues with any request in the range, empty pops included.
          examples:
            - 1
          format: int64
          type: integer
        queuesWithoutGroup:
          description: Queues that nobody reads.
          examples:
            - 0
          format: int64
          type: integer
        retainedBytes:
          examples:
            - 240000
          format: int64
          type: integer
      required:
        - pending
        - processing
        - deadLetter
        - retainedBytes
        - partitions
        - groups
        - queuesWithoutGroup
        - pendingWithoutGroup
        - queuesTouched
        - queuesActive
      type: object
    WorkloadRow:
      properties:
        key:
          examples:
            - orders
          type: string
        namespace:
          description: With groupBy=queue.
          type: string
        now:
          $ref: "#/components/schemas/WorkloadNow"
        queues:
          examples:
            - 1
          format: int64
          type: integer
        series:
          $ref: "#/components/schemas/WorkloadSeries"
        task:
          description: With groupBy=queue.
          type: string
        window:
          $ref: "#/components/schemas/WorkloadWindow"
      required:
        - key
        - queues
        - window
        - series
        - now
      type: object
    WorkloadSeries:
      properties:
        ackFailed:
          items:
            format: int64
            type:
              - integer
              - "null"
          type: array
        avgLagMs:
          items:
            format: double
            type:
              - number
              - "null"
          type: array
        maxLagMs:
          items:
            format: int64
            type:
              - integer
              - "null"
          type: array
        parked:
          description: Average number of waiting pops.
          items:
            format: double
            type:
              - number
              - "null"
          type: array
        pop:
          description: Messages delivered.
          items:
            format: int64
            type:
              - integer
              - "null"
          type: array
        popEmpty:
          items:
            format: int64
            type:
              - integer
              - "null"
          type: array
        push:
          description: Messages stored.
          items:
            format: int64
            type:
              - integer
              - "null"
          type: array
      required:
        - push
        - pop
        - popEmpty
        - ackFailed
        - parked
        - avgLagMs
        - maxLagMs
      type: object
    WorkloadSums:
      properties:
        now:
          $ref: "#/components/schemas/WorkloadNow"
        queues:
          examples:
            - 1
          format: int64
          type: integer
        series:
          $ref: "#/components/schemas/WorkloadSeries"
        window:
          $ref: "#/components/schemas/WorkloadWindow"
      required:
        - queues
        - window
        - series
        - now
      type: object
    WorkloadWindow:
      properties:
        ackFailed:
          description: Rejected, or anything but completed.
          examples:
            - 1
          format: int64
          type: integer
        ackRequests:
          examples:
            - 12
          format: int64
          type: integer
        ackSuccess:
          description: Completed, autoAck included.
          examples:
            - 1199
          format: int64
          type: integer
        avgLagMs:
          description: Average age at delivery; null when nothing was delivered.
          examples:
            - 8.5
          format: double
          type:
            - number
            - "null"
        conflated:
          description: Messages skipped by conflation.
          examples:
            - 0
          format: int64
          type: integer
        maxLagMs:
          examples:
            - 40
          format: int64
          type:
            - integer
            - "null"
        parkedAvg:
          description: Average number of waiting pops on all servers during the range.
          examples:
            - 2.5
          format: double
          type: number
        partitionsCreated:
          examples:
            - 4
          format: int64
          type: integer
        partitionsDeleted:
          examples:
            - 0
          format: int64
          type: integer
        popEmpty:
          description: Pops that found nothing.
          examples:
            - 3
          format: int64
          type: integer
        popMessages:
          examples:
            - 1200
          format: int64
          type: integer
        pushMessages:
          description: Messages stored.
          examples:
            - 1200
          format: int64
          type: integer
        pushRequests:
          examples:
            - 12
          format: int64
          type: integer
        transactions:
          examples:
            - 0
          format: int64
          type: integer
      required:
        - pushMessages
        - pushRequests
        - popMessages
        - popEmpty
        - ackRequests
        - ackSuccess
        - ackFailed
        - transactions
        - conflated
        - partitionsCreated
        - partitionsDeleted
        - parkedAvg
        - avgLagMs
        - maxLagMs
      type: object
  securitySchemes:
    token:
      description: A JSON web token or an API key. Not required if authentication is disabled.
      scheme: bearer
      type: http
info:
  description: A message log inside PostgreSQL, over HTTP. Pushed messages are durable when the response arrives; consumers of a group get each partition in order, at least once.
  license:
    name: Apache-2.0
  title: Regent
  version: 0.8.0
openapi: 3.1.0
paths:
  /api/v1/ack:
    post:
      description: Returns 200 with a result for each acknowledgment. The request is safe to retry.
      operationId: ack
      requestBody:
        content:
          application/json:
            example:
              consumerGroup: billing
              leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
              partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
              status: completed
              transactionId: order-4711
            schema:
              $ref: "#/components/schemas/AckRequest"
        description: The acknowledgment.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                - dlq: false
                  error: null
                  index: 0
                  leaseReleased: true
                  noop: false
                  success: true
                  transactionId: order-4711
              schema:
                items:
                  $ref: "#/components/schemas/AckResult"
                type: array
          description: One element an acknowledgment, in request order.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Acknowledge one message
      tags:
        - messages
      x-access-level: read-write
  /api/v1/ack/batch:
    post:
      description: Returns 200 with a result for each acknowledgment. The request is safe to retry.
      operationId: ack-batch
      requestBody:
        content:
          application/json:
            example:
              acknowledgments:
                - leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
                  partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                  status: completed
                  transactionId: order-4711
              consumerGroup: billing
            schema:
              $ref: "#/components/schemas/AckBatchRequest"
        description: The acknowledgments.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                - dlq: false
                  error: null
                  index: 0
                  leaseReleased: true
                  noop: false
                  success: true
                  transactionId: order-4711
              schema:
                items:
                  $ref: "#/components/schemas/AckResult"
                type: array
          description: One element an acknowledgment, in request order.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Acknowledge messages of a group
      tags:
        - messages
      x-access-level: read-write
  /api/v1/ack/outputs:
    post:
      description: Returns 200 with a result for each acknowledgment. The request is safe to retry. An output commits together with its completion. If it cannot be stored, the job completes with an outputError.
      operationId: ack-with-outputs
      requestBody:
        content:
          application/json:
            example:
              acknowledgments:
                - leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
                  offset: 1090
                  output:
                    invoice: 4711
                  partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                  status: completed
                  transactionId: order-4711
              consumerGroup: billing
            schema:
              $ref: "#/components/schemas/AckOutputsRequest"
        description: The acknowledgments.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                - dlq: false
                  error: null
                  index: 0
                  leaseReleased: true
                  noop: false
                  success: true
                  transactionId: order-4711
              schema:
                items:
                  $ref: "#/components/schemas/AckResult"
                type: array
          description: One element an acknowledgment, in request order.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Acknowledge messages and store their outputs
      tags:
        - messages
      x-access-level: read-write
  /api/v1/analytics/dlq-signatures:
    get:
      description: Looks at the newest dead letters and gathers those whose errors differ only in ids and numbers.
      operationId: get-dead-letter-signatures
      parameters:
        - description: The queue; required.
          explode: false
          in: query
          name: queue
          schema:
            description: The queue; required.
            examples:
              - orders
            type: string
        - description: Number of recent dead letters to sample, at most 1000.
          explode: false
          in: query
          name: limit
          schema:
            default: 200
            description: Number of recent dead letters to sample, at most 1000.
            format: int32
            maximum: 2147483647
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                queue: shop.gone
                rowsNow: 1
                sample: 1
                retryCounts:
                  - retryCount: 0
                    "n": 1
                groups:
                  - group: billing
                    "n": 1
                oldest: "2026-07-30T09:56:10.542Z"
                newest: "2026-07-30T09:56:10.542Z"
                avgBytes: 1
                signatures:
                  - text: card declined
                    "n": 1
                    share: 1.0
                byDay:
                  - day: "2026-07-30"
                    "n": 1
              schema:
                $ref: "#/components/schemas/DeadLetterSignatures"
          description: The most frequent errors first.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: What the dead letters of a queue have in common
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/analytics/partition-liveness:
    get:
      description: Partitions of each queue by how long ago the last message was stored in them.
      operationId: get-partition-liveness
      parameters:
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            examples:
              - orders
            type: string
        - description: Only queues with this label.
          explode: false
          in: query
          name: task
          schema:
            description: Only queues with this label.
            type: string
        - description: Number of queues, at most 200.
          explode: false
          in: query
          name: limit
          schema:
            default: 20
            description: Number of queues, at most 200.
            format: int32
            maximum: 2147483647
            minimum: 1
            type: integer
        - description: Only queues with this label. An empty value selects queues without a label.
          explode: false
          in: query
          name: namespace
          schema:
            description: Only queues with this label. An empty value selects queues without a label.
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                capturedAt: "2026-07-30T09:55:50.324Z"
                rows:
                  - queue: shop.orders
                    namespace: ""
                    task: ""
                    partitions: 4
                    live1h: 4
                    live24h: 4
                    live7d: 4
                    created24h: 4
                    oldestWriteAt: "2026-07-30T09:54:33.000Z"
                    newestWriteAt: "2026-07-30T09:54:33.000Z"
                    pending: 30
              schema:
                $ref: "#/components/schemas/PartitionLiveness"
          description: Queues with most partitions first.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: How many partitions are alive
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/analytics/postgres-stats:
    get:
      description: Over all tenants. Since the statistics of the database were reset.
      operationId: get-postgres-stats
      responses:
        "200":
          content:
            application/json:
              example:
                timestamp: "2026-07-30T09:55:50.349Z"
                database:
                  name: postgres
                  sizeBytes: 11239939
                  connections: 10
                  commits: 1214
                  rollbacks: 0
                  deadlocks: 0
                  tempFiles: 0
                  tempBytes: 0
                  version: "15.20"
                databaseCache:
                  hits: 114618
                  reads: 963
                  hitRatio: 0.9917
                tableCache:
                  - table: maintenance_leases
                    hits: 1020
                    reads: 25
                    hitRatio: 0.9761
                indexCache:
                  - table: log_partitions
                    hits: 1486
                    reads: 15
                    hitRatio: 0.99
                cacheSummary:
                  heapHits: 2810
                  heapReads: 51
                  indexHits: 7274
                  indexReads: 110
                deadTuples:
                  - table: maintenance_leases
                    live: 7
                    dead: 80
                hotUpdates:
                  - table: maintenance_leases
                    updates: 175
                    hot: 175
                activeQueries:
                  - state: idle
                    waitEventType: Client
                    sessions: 9
                    oldestSeconds: 91
                autovacuumStatus:
                  - table: api_keys
                    lastAutovacuum: null
                    lastAutoanalyze: null
                    autovacuums: 0
                    autoanalyzes: 0
                bufferConfig:
                  shared_buffers: 128MB
                  effective_cache_size: 4GB
                  work_mem: 4MB
                  maintenance_work_mem: 64MB
                  max_connections: "100"
                bufferUsage:
                  cleanerWrites: 0
                  allocated: 1095
                tableSizes:
                  - table: maintenance_leases
                    totalBytes: 229376
                    tableBytes: 212992
                    indexBytes: 16384
              schema:
                $ref: "#/components/schemas/PostgresStats"
          description: Cache, dead rows, vacuum, sessions and sizes.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: What PostgreSQL counts about this database
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/analytics/queue-lag:
    get:
      description: A bucket is a minute wide up to an hour, then 5 minutes (6 hours), 15 (a day), 60 (a week) and 360. What servers did is known up to their last flush (METRICS_FLUSH_MS).
      operationId: get-queue-lag
      parameters:
        - description: Start of the range; an hour ago by default.
          explode: false
          in: query
          name: from
          schema:
            description: Start of the range; an hour ago by default.
            examples:
              - "2026-07-30T09:00:00Z"
            type: string
        - description: End of the range; now by default.
          explode: false
          in: query
          name: to
          schema:
            description: End of the range; now by default.
            type: string
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                - queueName: shop.orders
                  popCount: 28
                  avgLagMs: 1543.7558214285714
                  maxLagMs: 2593
                  bucketMinutes: 1
                  bucketTime: "2026-07-30T09:55:00.000Z"
              schema:
                items:
                  $ref: "#/components/schemas/QueueLagPoint"
                type: array
          description: Newest first, then by name.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: How old messages were when they were delivered
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/analytics/queue-ops:
    get:
      description: A bucket is a minute wide up to an hour, then 5 minutes (6 hours), 15 (a day), 60 (a week) and 360. What servers did is known up to their last flush (METRICS_FLUSH_MS).
      operationId: get-queue-ops
      parameters:
        - description: Start of the range; an hour ago by default.
          explode: false
          in: query
          name: from
          schema:
            description: Start of the range; an hour ago by default.
            examples:
              - "2026-07-30T09:00:00Z"
            type: string
        - description: End of the range; now by default.
          explode: false
          in: query
          name: to
          schema:
            description: End of the range; now by default.
            type: string
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                timeRange:
                  from: "2026-07-30T08:55:50.584Z"
                  to: "2026-07-30T09:55:50.584Z"
                bucketMinutes: 1
                series:
                  - bucket: "2026-07-30T09:54:00.000Z"
                    queueName: shop.orders
                    pushRequests: 0
                    pushMessages: 0
                    popMessages: 0
                    popEmpty: 0
                    ackRequests: 0
                    ackSuccess: 0
                    ackFailed: 0
                    transactions: 0
                    partitionsCreated: 4
                    partitionsDeleted: 0
                    partitionCount: 0
                    avgLagMs: null
                    maxLagMs: null
                    pushPerSecond: 0.0
                    popPerSecond: 0.0
                    ackPerSecond: 0.0
                    emptyPerSecond: 0.0
                    parkedCount: 0
                queues:
                  - shop.orders
                  - shop.prices
              schema:
                $ref: "#/components/schemas/QueueOps"
          description: By bucket and queue.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: What happened on queues
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/analytics/queue-parked-replicas:
    get:
      description: A bucket is a minute wide up to an hour, then 5 minutes (6 hours), 15 (a day), 60 (a week) and 360. What servers did is known up to their last flush (METRICS_FLUSH_MS).
      operationId: get-queue-parked-replicas
      parameters:
        - description: Start of the range; an hour ago by default.
          explode: false
          in: query
          name: from
          schema:
            description: Start of the range; an hour ago by default.
            examples:
              - "2026-07-30T09:00:00Z"
            type: string
        - description: End of the range; now by default.
          explode: false
          in: query
          name: to
          schema:
            description: End of the range; now by default.
            type: string
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                timeRange:
                  from: "2026-07-30T08:55:50.608Z"
                  to: "2026-07-30T09:55:50.608Z"
                bucketMinutes: 1
                series: []
                replicas: []
              schema:
                $ref: "#/components/schemas/ParkedReplicas"
          description: By bucket, queue and server.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Where pops were parked
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/analytics/retention:
    get:
      description: Counts are messages, not segments. Goes back METRICS_RETENTION_DAYS.
      operationId: get-retention-series
      parameters:
        - description: Start of the range; an hour ago by default.
          explode: false
          in: query
          name: from
          schema:
            description: Start of the range; an hour ago by default.
            examples:
              - "2026-07-30T08:00:00Z"
            type: string
        - description: End of the range; now by default.
          explode: false
          in: query
          name: to
          schema:
            description: End of the range; now by default.
            type: string
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            examples:
              - orders
            type: string
        - description: "namespace, task or queue: adds rows. Anything else is rejected."
          explode: false
          in: query
          name: groupBy
          schema:
            description: "namespace, task or queue: adds rows. Anything else is rejected."
            examples:
              - queue
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                series:
                  - rules:
                      compaction:
                        rows: 0
                        bytes: 100
                        unread: 0
                        messages: 5
                    bucket: "2026-07-30T09:54:00Z"
                    totalMsgs: 5
                    eventCount: 1
                    evictionMsgs: 0
                    retentionMsgs: 0
                    completedRetentionMsgs: 0
                totals:
                  rules:
                    compaction:
                      rows: 0
                      bytes: 100
                      unread: 0
                      messages: 5
                  totalMsgs: 5
                  eventCount: 1
                  evictionMsgs: 0
                  retentionMsgs: 0
                  completedRetentionMsgs: 0
                timeRange:
                  to: "2026-07-30T09:55:50.636Z"
                  from: "2026-07-30T08:55:50.636Z"
                bucketMinutes: 1
              schema:
                $ref: "#/components/schemas/RetentionSeries"
          description: The series.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get retention history by rule
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/analytics/system-metrics:
    get:
      description: Over all tenants. A bucket is a minute wide up to an hour, then 5 minutes (6 hours), 15 (a day), 60 (a week) and 360. What servers did is known up to their last flush (METRICS_FLUSH_MS).
      operationId: get-system-metrics
      parameters:
        - description: Start of the range; an hour ago by default.
          explode: false
          in: query
          name: from
          schema:
            description: Start of the range; an hour ago by default.
            examples:
              - "2026-07-30T09:00:00Z"
            type: string
        - description: End of the range; now by default.
          explode: false
          in: query
          name: to
          schema:
            description: End of the range; now by default.
            type: string
        - description: Only servers on this host.
          explode: false
          in: query
          name: hostname
          schema:
            description: Only servers on this host.
            type: string
        - description: Only this worker; a server is worker 0 of its host.
          explode: false
          in: query
          name: workerId
          schema:
            description: Only this worker; a server is worker 0 of its host.
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                timeRange:
                  from: "2026-07-30T08:55:50.667Z"
                  to: "2026-07-30T09:55:50.667Z"
                bucketMinutes: 1
                pointCount: 3
                replicaCount: 1
                replicas:
                  - hostname: app-1
                    port: 6632
                    workerId: 0
                    timeSeries:
                      - timestamp: "2026-07-30T09:53:00.000Z"
                        sampleCount: 1
                        metrics:
                          cpu:
                            user_us:
                              avg: 618.698678224
                              min: 618.698678224
                              max: 618.698678224
                              last: 618.698678224
                            system_us:
                              avg: 395.2776941793998
                              min: 395.2776941793998
                              max: 395.2776941793998
                              last: 395.2776941793998
                          memory:
                            rss_bytes:
                              avg: 28020736
                              min: 28020736
                              max: 28020736
                              last: 28020736
                          database:
                            pool_size:
                              avg: 9
                              min: 9
                              max: 9
                              last: 9
                            pool_idle:
                              avg: 2
                              min: 2
                              max: 2
                              last: 2
                            pool_active:
                              avg: 4
                              min: 4
                              max: 4
                              last: 4
                          threadpool: null
                          uptime_seconds:
                            avg: 2.479041986
                            min: 2.479041986
                            max: 2.479041986
                            last: 2.479041986
                          shared_state:
                            enabled: false
              schema:
                $ref: "#/components/schemas/SystemMetrics"
          description: By server and bucket.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: What each server process used
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/analytics/worker-metrics:
    get:
      description: Over all tenants. A bucket is a minute wide up to an hour, then 5 minutes (6 hours), 15 (a day), 60 (a week) and 360. What servers did is known up to their last flush (METRICS_FLUSH_MS).
      operationId: get-worker-metrics
      parameters:
        - description: Start of the range; an hour ago by default.
          explode: false
          in: query
          name: from
          schema:
            description: Start of the range; an hour ago by default.
            examples:
              - "2026-07-30T09:00:00Z"
            type: string
        - description: End of the range; now by default.
          explode: false
          in: query
          name: to
          schema:
            description: End of the range; now by default.
            type: string
        - description: Only this queue, in queues.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue, in queues.
            examples:
              - orders
            type: string
        - description: Only servers on this host.
          explode: false
          in: query
          name: hostname
          schema:
            description: Only servers on this host.
            type: string
        - description: Only this worker; a server is worker 0 of its host.
          explode: false
          in: query
          name: workerId
          schema:
            description: Only this worker; a server is worker 0 of its host.
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                timeRange:
                  from: "2026-07-30T08:55:50.733Z"
                  to: "2026-07-30T09:55:50.733Z"
                bucketMinutes: 1
                pointCount: 3
                timeSeries:
                  - timestamp: "2026-07-30T09:55:00.000Z"
                    pushMessages: 46
                    popMessages: 28
                    ackMessages: 26
                    pushRequests: 46
                    popRequests: 7
                    ackRequests: 6
                    jobsDone: 98
                    pushPerSecond: 0.767
                    popPerSecond: 0.467
                    ackPerSecond: 0.433
                    avgEventLoopLagMs: 2.045524590163934
                    maxEventLoopLagMs: 39
                    avgFreeSlots: 8.754098360655737
                    minFreeSlots: 5
                    dbConnections: 9
                    avgJobQueueSize: null
                    maxJobQueueSize: null
                    backoffSize: null
                    avgLagMs: 1543.7558214285714
                    maxLagMs: 2593
                    lagCount: 28
                    dbErrors: 0
                    ackSuccess: 24
                    ackFailed: 2
                    dlqCount: 2
                workers:
                  - hostname: app-1
                    workerId: 0
                    avgEventLoopLagMs: 4.116289617486339
                    maxEventLoopLagMs: 201
                    freeSlots: 6
                    dbConnections: 9
                    jobQueueSize: null
                    backoffSize: null
                    messagesProcessed: 100
                    lastSeen: "2026-07-30T09:55:29.455Z"
                queues:
                  - queueName: shop.orders
                    popCount: 28
                    avgLagMs: 1543.7558214285714
                    maxLagMs: 2593
                summary:
                  totalPushMessages: 46
                  totalPopMessages: 28
                  totalAckMessages: 26
                  totalPushRequests: 46
                  totalPopRequests: 7
                  totalAckRequests: 6
                  totalDbErrors: 0
                  totalAckFailed: 2
                  totalDlq: 2
                  pendingMessages: 31
              schema:
                $ref: "#/components/schemas/WorkerMetrics"
          description: By bucket, with the servers that are there and lifetime totals.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: What the servers did
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/analytics/workload:
    get:
      description: A bucket is a minute wide up to an hour, then 5 minutes (6 hours), 15 (a day), 60 (a week) and 360. What servers did is known up to their last flush (METRICS_FLUSH_MS). At most the 1,000 rows with the most messages pushed are shown; tenant covers all queues.
      operationId: get-workload
      parameters:
        - description: Start of the range; an hour ago by default.
          explode: false
          in: query
          name: from
          schema:
            description: Start of the range; an hour ago by default.
            examples:
              - "2026-07-30T09:00:00Z"
            type: string
        - description: End of the range; now by default.
          explode: false
          in: query
          name: to
          schema:
            description: End of the range; now by default.
            type: string
        - description: namespace, task or queue. Anything else is rejected.
          explode: false
          in: query
          name: groupBy
          schema:
            default: namespace
            description: namespace, task or queue. Anything else is rejected.
            examples:
              - queue
            type: string
        - description: Only queues with this label, in rows.
          explode: false
          in: query
          name: namespace
          schema:
            description: Only queues with this label, in rows.
            type: string
        - description: Only queues with this label, in rows.
          explode: false
          in: query
          name: task
          schema:
            description: Only queues with this label, in rows.
            type: string
        - description: Only this queue, in rows.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue, in rows.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                timeRange:
                  from: "2026-07-30T08:55:50.806Z"
                  to: "2026-07-30T09:55:50.806Z"
                bucketMinutes: 1
                groupBy: namespace
                buckets:
                  - "2026-07-30T09:54:00.000Z"
                  - "2026-07-30T09:55:00.000Z"
                rows:
                  - key: ""
                    queues: 2
                    window:
                      pushMessages: 46
                      pushRequests: 46
                      popMessages: 28
                      popEmpty: 0
                      ackRequests: 6
                      ackSuccess: 24
                      ackFailed: 2
                      transactions: 0
                      conflated: 0
                      partitionsCreated: 5
                      partitionsDeleted: 0
                      parkedAvg: 0
                      avgLagMs: 1543.7558214285714
                      maxLagMs: 2593
                    series:
                      push:
                        - 0
                        - 46
                      pop:
                        - 0
                        - 28
                      popEmpty:
                        - 0
                        - 0
                      ackFailed:
                        - 0
                        - 2
                      parked:
                        - 0
                        - 0
                      avgLagMs:
                        - null
                        - 1543.7558214285714
                      maxLagMs:
                        - null
                        - 2593
                    now:
                      pending: 31
                      processing: 2
                      deadLetter: 2
                      retainedBytes: 0
                      partitions: 5
                      groups: 2
                      queuesWithoutGroup: 1
                      pendingWithoutGroup: 1
                      queuesTouched: 2
                      queuesActive: 2
                tenant:
                  queues: 2
                  window:
                    pushMessages: 46
                    pushRequests: 46
                    popMessages: 28
                    popEmpty: 0
                    ackRequests: 6
                    ackSuccess: 24
                    ackFailed: 2
                    transactions: 0
                    conflated: 0
                    partitionsCreated: 5
                    partitionsDeleted: 0
                    parkedAvg: 0
                    avgLagMs: 1543.7558214285714
                    maxLagMs: 2593
                  series:
                    push:
                      - 0
                      - 46
                    pop:
                      - 0
                      - 28
                    popEmpty:
                      - 0
                      - 0
                    ackFailed:
                      - 0
                      - 2
                    parked:
                      - 0
                      - 0
                    avgLagMs:
                      - null
                      - 1543.7558214285714
                    maxLagMs:
                      - null
                      - 2593
                  now:
                    pending: 31
                    processing: 2
                    deadLetter: 2
                    retainedBytes: 0
                    partitions: 5
                    groups: 2
                    queuesWithoutGroup: 1
                    pendingWithoutGroup: 1
                    queuesTouched: 2
                    queuesActive: 2
              schema:
                $ref: "#/components/schemas/Workload"
          description: Most messages pushed first, and all queues of the tenant together.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: What was done and what is owed, by namespace, task or queue
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/cancellations:
    post:
      description: Changes nothing. Acknowledge a canceled message as failed or unstarted; it is neither retried nor made a dead letter.
      operationId: list-cancellations
      requestBody:
        content:
          application/json:
            example:
              consumerGroup: billing
              ranges:
                - partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                  firstOffset: 1090
                  lastOffset: 1099
            schema:
              $ref: "#/components/schemas/CancellationsRequest"
        description: The messages that the consumer holds.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                canceled:
                  - partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    offset: 1090
              schema:
                $ref: "#/components/schemas/CancellationsResponse"
          description: The canceled ones.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Find out which leased messages have been canceled
      tags:
        - jobs
      x-access-level: read-write
  /api/v1/configure:
    post:
      description: Omitted options keep their value, or are reset with mode replace. A null resets an option. Options may also be given at the top level. Unknown options are ignored and listed in warnings. An invalid value is rejected, with its name in invalid, and nothing changes.
      operationId: configure-queue
      requestBody:
        content:
          application/json:
            example:
              namespace: shop
              options:
                completedRetentionSeconds: 86400
                leaseTime: 60
                retentionEnabled: true
                retryLimit: 3
              queue: orders
            schema:
              $ref: "#/components/schemas/ConfigureRequest"
        description: The queue and the options to set.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                task: ""
                queue: shop.orders
                options:
                  ttl: 3600
                  maxSize: 0
                  priority: 0
                  leaseTime: 60
                  retryDelay: 1000
                  retryLimit: 3
                  windowBuffer: 0
                  minPopWaitTime: 0
                  deadLetterQueue: true
                  retentionEnabled: true
                  retentionSeconds: 604800
                  delayedProcessing: 0
                  encryptionEnabled: false
                  retentionSinkHold: ""
                  dedupWindowSeconds: 3600
                  dlqAfterMaxRetries: true
                  maxWaitTimeSeconds: 0
                  completedRetentionSeconds: 86400
                  retentionSinkHoldMaxSeconds: 604800
                queueId: 6f7e617b-2a2b-4ccb-95e7-a4e2e6cd0cd0
                storage: segments
                namespace: ""
                configured: true
                partitionId: null
              schema:
                $ref: "#/components/schemas/ConfigureResponse"
          description: The whole configuration as it now stands.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Create a queue or edit its options
      tags:
        - queues
      x-access-level: read-write
  /api/v1/consumer-groups:
    get:
      description: Returns every group that has a cursor, with its current lag, unless approximate is set.
      operationId: list-consumer-groups
      responses:
        "200":
          content:
            application/json:
              example:
                - name: billing
                  topics:
                    - orders
                  queueName: orders
                  members: 8
                  partitionCursors: 8
                  partitionsWithLag: 2
                  totalLag: 310
                  maxTimeLag: 12
                  state: Stable
                  storage: segments
                  subscriptionMode: new
                  subscriptionTimestamp: "2026-07-30T09:00:00Z"
                  subscriptionCreatedAt: "2026-07-30T09:00:00Z"
                  conflation: false
                  groupState: ""
                  controls: null
                  approximate: false
              schema:
                items:
                  $ref: "#/components/schemas/ConsumerGroup"
                type: array
          description: By group and queue.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List all consumer groups, once for each queue
      tags:
        - groups
      x-access-level: read-only
  /api/v1/consumer-groups/lagging:
    get:
      description: Returns, by default for all groups, the partitions whose oldest pending message is older than minLagSeconds.
      operationId: list-lagging-partitions
      parameters:
        - description: Minimum lag in seconds. The default is 3600.
          explode: false
          in: query
          name: minLagSeconds
          schema:
            description: Minimum lag in seconds. The default is 3600.
            examples:
              - "3600"
            type: string
        - description: Only this consumer group.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Only this consumer group.
            examples:
              - billing
            type: string
        - description: In a queue with more partitions, examine only this many of those with pending messages.
          explode: false
          in: query
          name: maxPartitions
          schema:
            description: In a queue with more partitions, examine only this many of those with pending messages.
            examples:
              - 1000
            format: int32
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              example: []
              schema:
                items:
                  $ref: "#/components/schemas/LaggingPartition"
                type: array
          description: The longest lag first.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the partitions on which a group is far behind
      tags:
        - groups
      x-access-level: read-only
  /api/v1/consumer-groups/{group}:
    delete:
      description: Returns 200 even if the group does not exist. Its next pop starts a new group. Returns 409 for the group of a feedQueue.
      operationId: delete-consumer-group
      parameters:
        - description: Name of the consumer group, percent-encoded.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded.
            examples:
              - billing
            type: string
        - description: "Whether to delete the subscription too: true (the default), false, 1, 0, yes or no."
          explode: false
          in: query
          name: deleteMetadata
          schema:
            description: "Whether to delete the subscription too: true (the default), false, 1, 0, yes or no."
            examples:
              - "true"
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                consumerGroup: shipping
                deletedPartitions: 4
                metadataDeleted: true
              schema:
                $ref: "#/components/schemas/DeleteGroupResponse"
          description: What was forgotten.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Delete a consumer group from every queue
      tags:
        - groups
      x-access-level: admin
    get:
      description: Returns the group's position and lease for each partition in which it has a cursor. An unknown group returns an empty object.
      operationId: get-consumer-group
      parameters:
        - description: Name of the consumer group, percent-encoded.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded.
            examples:
              - billing
            type: string
        - description: In a queue with more partitions, list only those with pending messages, and at most this many.
          explode: false
          in: query
          name: maxPartitions
          schema:
            description: In a queue with more partitions, list only those with pending messages, and at most this many.
            examples:
              - 1000
            format: int32
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                shop.orders:
                  conflation: false
                  partitions:
                    - partition: customer-0
                      workerId: null
                      lastConsumedAt: null
                      totalConsumed: 0
                      offsetLag: 10
                      timeLagSeconds: 78
                      leaseActive: false
              schema:
                additionalProperties:
                  $ref: "#/components/schemas/ConsumerGroupQueue"
                type: object
          description: By queue; empty for a group without a cursor.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get a consumer group
      tags:
        - groups
      x-access-level: read-only
  /api/v1/consumer-groups/{group}/queues/{queue}:
    delete:
      description: Returns 200 even if the group or queue does not exist. Returns 409 for the group of a feedQueue.
      operationId: delete-consumer-group-on-queue
      parameters:
        - description: Name of the consumer group, percent-encoded.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded.
            examples:
              - billing
            type: string
        - description: "Whether to delete the subscription too: true (the default), false, 1, 0, yes or no."
          explode: false
          in: query
          name: deleteMetadata
          schema:
            description: "Whether to delete the subscription too: true (the default), false, 1, 0, yes or no."
            examples:
              - "true"
            type: string
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                consumerGroup: gone
                queueName: shop.gone
                deletedPartitions: 1
                metadataDeleted: true
              schema:
                $ref: "#/components/schemas/DeleteGroupResponse"
          description: What was forgotten.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Delete a consumer group from one queue
      tags:
        - groups
      x-access-level: admin
  /api/v1/consumer-groups/{group}/queues/{queue}/controls:
    get:
      description: The queue must exist, but the group need not.
      operationId: get-group-controls
      parameters:
        - description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
            examples:
              - billing
            type: string
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                queue: orders
                consumerGroup: billing
                subscribed: true
                paused: false
                queuePaused: false
                pausedAt: null
                maxConcurrency: 4
                rateLimit:
                  messages: 10
                  perSeconds: 1
                partitionConcurrency: null
                partitionRate: null
              schema:
                $ref: "#/components/schemas/GroupControls"
          description: The controls.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the pause and limits of a group
      tags:
        - groups
      x-access-level: read-only
    put:
      description: The controls apply to all consumers of the group together, on every server and in SQL. An absent member is kept, and null resets it. The queue must exist, but the group need not. A pause or limit is refused while Kafka consumers use the group.
      operationId: set-group-controls
      parameters:
        - description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
            examples:
              - billing
            type: string
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
      requestBody:
        content:
          application/json:
            example:
              rateLimit:
                messages: 10
                perSeconds: 1
            schema:
              $ref: "#/components/schemas/GroupControlsRequest"
        description: The controls to change.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                queue: orders
                consumerGroup: billing
                subscribed: true
                paused: false
                queuePaused: false
                pausedAt: null
                maxConcurrency: 4
                rateLimit:
                  messages: 10
                  perSeconds: 1
                partitionConcurrency: null
                partitionRate: null
              schema:
                $ref: "#/components/schemas/GroupControls"
          description: The controls after the change.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Pause, resume or limit a group
      tags:
        - groups
      x-access-level: admin
  /api/v1/consumer-groups/{group}/queues/{queue}/job-counts:
    get:
      description: The counts are exact unless partial is set. Their cost grows with the partitions, but not with the pending or completed messages.
      operationId: count-jobs
      parameters:
        - description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
            examples:
              - billing
            type: string
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
        - description: Stop after more partitions than this, and set partial. For a queue that is too large to count, the default is 10000.
          explode: false
          in: query
          name: maxPartitions
          schema:
            description: Stop after more partitions than this, and set partial. For a queue that is too large to count, the default is 10000.
            examples:
              - 10000
            format: int32
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                scheduled: 0
                pending: 12
                running: 2
                retrying: 0
                dead_letter: 0
                canceled: 0
                completed: 0
              schema:
                $ref: "#/components/schemas/JobCounts"
          description: The counts.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Count a group's jobs by state
      tags:
        - jobs
      x-access-level: read-only
  /api/v1/consumer-groups/{group}/queues/{queue}/jobs:
    get:
      description: Jobs are in order of partition. Within one, the oldest come first, or if they are finished the newest. A request examines at most 5000 partitions or 50000 jobs, so a page can be short or empty. Continue until next is absent.
      operationId: list-jobs
      parameters:
        - description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
            examples:
              - billing
            type: string
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
        - description: The state of the jobs. Scheduled jobs are the queue's timers.
          explode: false
          in: query
          name: state
          schema:
            default: pending
            description: The state of the jobs. Scheduled jobs are the queue's timers.
            enum:
              - pending
              - running
              - retrying
              - dead_letter
              - canceled
              - completed
            type: string
        - description: Only this partition.
          explode: false
          in: query
          name: partition
          schema:
            description: Only this partition.
            type: string
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                jobs:
                  - reference: b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA
                    state: pending
                    queue: orders
                    partition: customer-17
                    transactionId: order-4711
                    partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    offset: 1090
                    consumerGroup: billing
                    attempts: null
                    lastError: null
                    worker: null
                    runAt: null
                    limited: false
                    deadLetterId: null
                    createdAt: null
              schema:
                $ref: "#/components/schemas/JobPage"
          description: A page of jobs.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List a group's jobs in one state
      tags:
        - jobs
      x-access-level: read-only
  /api/v1/consumer-groups/{group}/queues/{queue}/limited-partitions:
    get:
      description: Lists by name the partitions in which messages wait for the group's partitionConcurrency or partitionRate.
      operationId: list-limited-partitions
      parameters:
        - description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
            examples:
              - billing
            type: string
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                partitions:
                  - partition: customer-17
                    partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    limit: partitionConcurrency
                    waiting: 12
                    nextTokenAt: null
              schema:
                $ref: "#/components/schemas/LimitedPartitionPage"
          description: A page of partitions.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the partitions that are at a limit
      tags:
        - jobs
      x-access-level: read-only
  /api/v1/consumer-groups/{group}/queues/{queue}/partitions/{partition}/dead-letter:
    post:
      description: Ends the group's lease on the partition, and the group continues with the following message. Returns 409 unless offset is still the group's next message. On an unordered queue, offset can also be any message that the group has received and not finished, and other leases stay valid. Other groups are not affected.
      operationId: dead-letter-message
      parameters:
        - description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded. __QUEUE_MODE__ means consumers without a group.
            examples:
              - billing
            type: string
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
        - description: Name of the partition, percent-encoded.
          in: path
          name: partition
          required: true
          schema:
            description: Name of the partition, percent-encoded.
            examples:
              - customer-17
            type: string
      requestBody:
        content:
          application/json:
            example:
              offset: 1090
              reason: the customer was deleted
            schema:
              $ref: "#/components/schemas/DeadLetterMessageRequest"
        description: The message.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                queue: orders
                consumerGroup: billing
                partition: customer-17
                offset: 1090
              schema:
                $ref: "#/components/schemas/DeadLetterMessageResponse"
          description: It is a dead letter now.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Make a group's failing or stuck message a dead letter
      tags:
        - groups
      x-access-level: admin
  /api/v1/consumer-groups/{group}/queues/{queue}/partitions/{partition}/seek:
    post:
      description: Without a body, moves the group to the end.
      operationId: seek-partition
      parameters:
        - description: Name of the consumer group, percent-encoded.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded.
            examples:
              - billing
            type: string
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
        - description: Name of the partition, percent-encoded.
          in: path
          name: partition
          required: true
          schema:
            description: Name of the partition, percent-encoded.
            examples:
              - customer-17
            type: string
      requestBody:
        content:
          application/json:
            example:
              timestamp: "2026-07-30T09:00:00Z"
            schema:
              $ref: "#/components/schemas/SeekRequest"
        description: Where to.
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                consumerGroup: shipping
                queueName: shop.orders
                partitionName: customer-1
                seekToEnd: false
                targetTimestamp: "2026-07-30T09:00:00.000Z"
                updated: true
              schema:
                $ref: "#/components/schemas/SeekPartitionResponse"
          description: What was moved.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              example:
                code: QN409
                error: the group is now at offset 1091, not 1090
                retryable: false
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Move a group on one partition, to the end, a time or an offset
      tags:
        - groups
      x-access-level: read-write
  /api/v1/consumer-groups/{group}/queues/{queue}/seek:
    post:
      description: Ends the group's leases. Leased messages may be delivered again, and their acknowledgments are rejected. A seek that repeats finished jobs of a task leaves the earlier ones alone if they have started.
      operationId: seek-queue
      parameters:
        - description: Name of the consumer group, percent-encoded.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded.
            examples:
              - billing
            type: string
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
      requestBody:
        content:
          application/json:
            example:
              timestamp: "2026-07-30T09:00:00Z"
            schema:
              $ref: "#/components/schemas/SeekRequest"
        description: Where to.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                consumerGroup: billing
                queueName: orders
                seekToEnd: false
                targetTimestamp: "2026-07-30T09:00:00Z"
                partitionsUpdated: 8
                skipped: 310
              schema:
                $ref: "#/components/schemas/SeekResponse"
          description: What was moved.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Move a group on all partitions of a queue, to the end or to a time
      tags:
        - groups
      x-access-level: read-write
  /api/v1/consumer-groups/{group}/subscription:
    post:
      description: Does not move existing cursors. Use a seek for that.
      operationId: update-subscription
      parameters:
        - description: Name of the consumer group, percent-encoded.
          in: path
          name: group
          required: true
          schema:
            description: Name of the consumer group, percent-encoded.
            examples:
              - billing
            type: string
      requestBody:
        content:
          application/json:
            example:
              subscriptionTimestamp: "2026-07-30T09:00:00Z"
            schema:
              $ref: "#/components/schemas/SubscriptionRequest"
        description: The instant.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                consumerGroup: shipping
                newTimestamp: "2026-07-30T09:00:00.000Z"
                rowsUpdated: 1
              schema:
                $ref: "#/components/schemas/SubscriptionResponse"
          description: What was moved.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Change where a group starts in partitions it has not read
      tags:
        - groups
      x-access-level: read-write
  /api/v1/cron-times:
    get:
      description: Returns the next times at which a schedule with this expression would fire, and stores nothing.
      operationId: get-cron-times
      parameters:
        - description: The expression.
          explode: false
          in: query
          name: cron
          required: true
          schema:
            description: The expression.
            examples:
              - 0 6 * * mon-fri
            type: string
        - description: An IANA name. Defaults to UTC.
          explode: false
          in: query
          name: timezone
          schema:
            description: An IANA name. Defaults to UTC.
            examples:
              - Europe/Berlin
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                next:
                  - "2026-07-31T04:00:00Z"
                  - "2026-08-01T04:00:00Z"
                  - "2026-08-02T04:00:00Z"
                  - "2026-08-03T04:00:00Z"
                  - "2026-08-04T04:00:00Z"
              schema:
                $ref: "#/components/schemas/CronTimes"
          description: The times.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Check a cron expression
      tags:
        - schedules
      x-access-level: read-only
  /api/v1/dlq:
    delete:
      description: Returns 200 even if there are none. Deletion runs in batches, so repeat the request if it fails.
      operationId: delete-dead-letters
      parameters:
        - description: Queue whose dead letters are deleted. Required.
          explode: false
          in: query
          name: queue
          schema:
            description: Queue whose dead letters are deleted. Required.
            examples:
              - orders
            type: string
        - description: Only those of this group.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Only those of this group.
            examples:
              - billing
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                deleted: 2
                queue: shop.orders
              schema:
                $ref: "#/components/schemas/DeleteDeadLettersResponse"
          description: How many were deleted.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Delete the dead letters of a queue
      tags:
        - dead letters
      x-access-level: admin
    get:
      description: Returns messages that a group could not process, with the error and the original payload. They are kept until they are redriven or deleted, or the queue's deadLetterRetentionSeconds pass.
      operationId: list-dead-letters
      parameters:
        - description: Only those of this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only those of this queue.
            examples:
              - orders
            type: string
        - description: Only those of this group.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Only those of this group.
            examples:
              - billing
            type: string
        - description: Page size, at most 1000.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size, at most 1000.
            format: int32
            maximum: 2147483647
            minimum: 0
            type: integer
        - description: Number of rows to skip.
          explode: false
          in: query
          name: offset
          schema:
            default: 0
            description: Number of rows to skip.
            format: int32
            maximum: 2147483647
            minimum: 0
            type: integer
        - description: With true, a payload of more than 16 KiB is null, and payloadPreview has its beginning.
          explode: false
          in: query
          name: preview
          schema:
            description: With true, a payload of more than 16 KiB is null, and payloadPreview has its beginning.
            examples:
              - "true"
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                messages:
                  - id: 0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
                    transactionId: order-4711
                    partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    queue: orders
                    partition: customer-17
                    consumerGroup: billing
                    errorMessage: card declined
                    retryCount: 3
                    data:
                      total: 12.5
                    producerSub: null
                    createdAt: "2026-07-30T09:00:00Z"
                    failedAt: "2026-07-30T09:00:00Z"
                pagination:
                  limit: 100
                  offset: 0
                total: 1
              schema:
                $ref: "#/components/schemas/DeadLetterList"
          description: A page of dead letters.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List dead letters, newest first
      tags:
        - dead letters
      x-access-level: read-only
  /api/v1/dlq/purge:
    post:
      description: Deletes one batch, oldest first. Repeat the request with after set to next until next is absent. Failures after the first step are left alone.
      operationId: purge-dead-letters
      requestBody:
        content:
          application/json:
            example:
              queue: orders
              signature: card <n> declined
            schema:
              $ref: "#/components/schemas/DeadLetterBatchRequest"
        description: The filter and position.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                deleted: 42
              schema:
                $ref: "#/components/schemas/PurgeResponse"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Delete matching dead letters
      tags:
        - dead letters
      x-access-level: admin
  /api/v1/dlq/redrive:
    post:
      description: Redrives one batch, oldest first. Every group receives the new messages, or with onlyGroup the one that failed. A dead letter moves only once, so it is safe to repeat a step. Repeat the request with after set to next until next is absent. Failures after the first step are left alone.
      operationId: redrive-dead-letters
      requestBody:
        content:
          application/json:
            example:
              queue: orders
              signature: card <n> declined
            schema:
              $ref: "#/components/schemas/DeadLetterBatchRequest"
        description: The filter and position.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                busy: 0
                duplicate: 0
                failed: 0
                gone: 0
                kept: []
                moved: 100
                next: eyJGYWlsZWRBdCI6IjIwMjYtMDctMzAifQ
              schema:
                $ref: "#/components/schemas/RedriveResponse"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Move matching dead letters back to their queues
      tags:
        - dead letters
      x-access-level: read-write
  /api/v1/dlq/search:
    get:
      description: The summary, redrive and purge take the same filters.
      operationId: search-dead-letters
      parameters:
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            examples:
              - orders
            type: string
        - description: Only this group.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Only this group.
            examples:
              - billing
            type: string
        - description: Only this partition.
          explode: false
          in: query
          name: partition
          schema:
            description: Only this partition.
            type: string
        - description: Only this message.
          explode: false
          in: query
          name: transactionId
          schema:
            description: Only this message.
            type: string
        - description: Only errors that contain this text, case-sensitively.
          explode: false
          in: query
          name: error
          schema:
            description: Only errors that contain this text, case-sensitively.
            type: string
        - description: Only errors with this signature, as returned by the summary.
          explode: false
          in: query
          name: signature
          schema:
            description: Only errors with this signature, as returned by the summary.
            type: string
        - description: Only failures at or after this time.
          explode: false
          in: query
          name: from
          schema:
            description: Only failures at or after this time.
            type: string
        - description: Only failures before this time.
          explode: false
          in: query
          name: to
          schema:
            description: Only failures before this time.
            type: string
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
        - description: With true, a payload of more than 16 KiB is null, and payloadPreview has its beginning.
          explode: false
          in: query
          name: preview
          schema:
            description: With true, a payload of more than 16 KiB is null, and payloadPreview has its beginning.
            examples:
              - "true"
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                messages:
                  - id: 0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
                    transactionId: order-4711
                    partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    queue: orders
                    partition: customer-17
                    consumerGroup: billing
                    errorMessage: card declined
                    retryCount: 3
                    data:
                      total: 12.5
                    producerSub: null
                    createdAt: "2026-07-30T09:00:00Z"
                    failedAt: "2026-07-30T09:00:00Z"
              schema:
                $ref: "#/components/schemas/DeadLetterPage"
          description: A page of dead letters.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Search dead letters, newest first
      tags:
        - dead letters
      x-access-level: read-only
  /api/v1/dlq/summary:
    get:
      description: The total is exact. The causes cover the newest 10000 matches.
      operationId: summarize-dead-letters
      parameters:
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            examples:
              - orders
            type: string
        - description: Only this group.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Only this group.
            examples:
              - billing
            type: string
        - description: Only this partition.
          explode: false
          in: query
          name: partition
          schema:
            description: Only this partition.
            type: string
        - description: Only this message.
          explode: false
          in: query
          name: transactionId
          schema:
            description: Only this message.
            type: string
        - description: Only errors that contain this text, case-sensitively.
          explode: false
          in: query
          name: error
          schema:
            description: Only errors that contain this text, case-sensitively.
            type: string
        - description: Only errors with this signature, as returned by the summary.
          explode: false
          in: query
          name: signature
          schema:
            description: Only errors with this signature, as returned by the summary.
            type: string
        - description: Only failures at or after this time.
          explode: false
          in: query
          name: from
          schema:
            description: Only failures at or after this time.
            type: string
        - description: Only failures before this time.
          explode: false
          in: query
          name: to
          schema:
            description: Only failures before this time.
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                at: "2026-07-30T09:12:44.011204Z"
                causes:
                  - count: 3200
                    firstFailedAt: "2026-07-30T09:00:00.000Z"
                    lastFailedAt: "2026-07-30T09:00:12.000Z"
                    queues:
                      - orders
                    signature: card <n> declined
                sampled: 3200
                total: 3200
              schema:
                $ref: "#/components/schemas/DeadLetterSummary"
          description: The counts.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Count dead letters by cause
      tags:
        - dead letters
      x-access-level: read-only
  /api/v1/dlq/{id}:
    delete:
      description: Other groups keep their dead letters of the same message.
      operationId: delete-dead-letter
      parameters:
        - description: Id of the dead letter.
          in: path
          name: id
          required: true
          schema:
            description: Id of the dead letter.
            examples:
              - 0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                deleted: 1
              schema:
                $ref: "#/components/schemas/PurgeResponse"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Delete a dead letter
      tags:
        - dead letters
      x-access-level: read-write
    get:
      description: Returns the error and the original payload.
      operationId: get-dead-letter
      parameters:
        - description: Id of the dead letter.
          in: path
          name: id
          required: true
          schema:
            description: Id of the dead letter.
            examples:
              - 0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                id: 0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
                transactionId: order-4711
                partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                queue: orders
                partition: customer-17
                consumerGroup: billing
                errorMessage: card declined
                retryCount: 3
                data:
                  total: 12.5
                producerSub: null
                createdAt: "2026-07-30T09:00:00Z"
                failedAt: "2026-07-30T09:00:00Z"
              schema:
                $ref: "#/components/schemas/DeadLetter"
          description: The dead letter.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get a dead letter
      tags:
        - dead letters
      x-access-level: read-only
  /api/v1/dlq/{id}/replay:
    post:
      description: In one transaction, appends the message to a partition with the transactionId dlq:<id> and deletes the dead letter. Every group receives the new message, or with onlyGroup the one that failed. Its header regent-original-transaction-id has the former transactionId. If the partition already has that transactionId, the dead letter is kept. A plaintext payload is encrypted if the destination requires it; an encrypted one stays encrypted.
      operationId: replay-dead-letter
      parameters:
        - description: Id of the dead letter.
          in: path
          name: id
          required: true
          schema:
            description: Id of the dead letter.
            examples:
              - 0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
            type: string
      requestBody:
        content:
          application/json:
            example:
              queue: orders-repair
            schema:
              $ref: "#/components/schemas/ReplayRequest"
        description: Where to, when not where it came from.
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                result: moved
                queue: orders
                partition: customer-17
                consumerGroup: billing
                dlqId: 0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
                originalTransactionId: order-4711
                replayedAs:
                  index: 0
                  message_id: 01890a5d-ac96-7000-8000-0000002dd000
                  transaction_id: dlq:0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
                  queueName: orders
                  status: queued
                  offset: 17
                dlqRowRemoved: true
              schema:
                $ref: "#/components/schemas/ReplayResponse"
          description: What became of the dead letter.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              example:
                success: false
                result: gone
                dlqId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                message: It was replayed or deleted before, or never was.
                error: Message not found
                code: QN404
                retryable: false
              schema:
                $ref: "#/components/schemas/MissingDeadLetter"
          description: There is no such dead letter.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                anyOf:
                  - $ref: "#/components/schemas/ReplayFailure"
                  - $ref: "#/components/schemas/Error"
          description: "It was refused and is kept, or the outcome is not known: see dlqRowRemoved."
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                anyOf:
                  - $ref: "#/components/schemas/ReplayFailure"
                  - $ref: "#/components/schemas/Error"
          description: Not now; the dead letter is kept.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Move a dead letter back to its queue
      tags:
        - dead letters
      x-access-level: read-write
  /api/v1/doctor:
    get:
      description: Runs queen.doctor_v1, which changes nothing. It reads every cursor, so do not call it every few seconds.
      operationId: run-doctor
      parameters:
        - description: Maximum number of findings.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Maximum number of findings.
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
        - description: Warn if a queue without limits will reach this size within 30 days.
          explode: false
          in: query
          name: sizeBytes
          schema:
            default: 107374182400
            description: Warn if a queue without limits will reach this size within 30 days.
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                findings: []
                total: 0
              schema:
                $ref: "#/components/schemas/DoctorReport"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Check the installation
      tags:
        - operations
      x-access-level: admin
  /api/v1/enqueue:
    post:
      description: "Each job gets the uniqueness of the task's stored definition, and its priority and expiry unless it has its own. If the task's code computes a key, partition or uniqueKey is required. Stores all jobs or none, and never spools them. A retry is safe if every job has a transactionId: those that the first attempt has stored are then duplicates. The quotas and switches of timers apply to delayed jobs. An unknown member is an error."
      operationId: enqueue-task-jobs
      requestBody:
        content:
          application/json:
            example:
              queue: emails
              jobs:
                - payload:
                    user: 7
                  transactionId: welcome-7
                  unique: true
                  expiresMs: 300000
            schema:
              $ref: "#/components/schemas/EnqueueRequest"
        description: The jobs.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                jobs:
                  - reference: ZW1haWxzH0RlZmF1bHQfd2VsY29tZS03HzEwOTA
                    duplicate: false
                    transactionId: welcome-7
              schema:
                $ref: "#/components/schemas/EnqueueResponse"
          description: The jobs.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Enqueue jobs of a task
      tags:
        - jobs
      x-access-level: write-only
  /api/v1/fetch:
    post:
      description: "Reads partitions from absolute offsets: no consumer group, no lease, no cursor, and nothing is written. delayedProcessing and windowBuffer do not hold messages back here. A response holds at most 64 MiB."
      operationId: fetch
      requestBody:
        content:
          application/json:
            example:
              entries:
                - offset: 1400
                  partition: customer-17
                  queue: orders
              maxWaitMs: 5000
            schema:
              $ref: "#/components/schemas/FetchRequest"
        description: Where to read.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                entries:
                  - highWatermark: 1401
                    logStartOffset: 200
                    partition: customer-17
                    queue: orders
                    records:
                      - offset: 1400
                        payload:
                          total: 12.5
                        transactionId: order-4711
                        ts: "2025-01-31T12:00:00.000001Z"
              schema:
                $ref: "#/components/schemas/FetchResponse"
          description: One element an entry.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Read messages by offset
      tags:
        - messages
      x-access-level: read-only
  /api/v1/jobs:
    get:
      description: Finds the next timer with the id, or else the newest message within the deduplication window or among the 5000 segments of its partition before that.
      operationId: find-job
      parameters:
        - description: Name of the queue.
          explode: false
          in: query
          name: queue
          required: true
          schema:
            description: Name of the queue.
            examples:
              - orders
            type: string
        - description: The id of the push, or the txn of the timer.
          explode: false
          in: query
          name: transactionId
          required: true
          schema:
            description: The id of the push, or the txn of the timer.
            examples:
              - order-4711
            type: string
        - description: The partition that the push named. Defaults to Default, which includes all spread partitions.
          explode: false
          in: query
          name: partition
          schema:
            description: The partition that the push named. Defaults to Default, which includes all spread partitions.
            examples:
              - customer-17
            type: string
        - description: Selects one group. __QUEUE_MODE__ means consumers without a group.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Selects one group. __QUEUE_MODE__ means consumers without a group.
            examples:
              - billing
            type: string
        - description: Also return its details, and why it does not run.
          explode: false
          in: query
          name: explain
          schema:
            description: Also return its details, and why it does not run.
            type: boolean
      responses:
        "200":
          content:
            application/json:
              example:
                reference: b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA
                state: running
                queue: orders
                partition: customer-17
                transactionId: order-4711
                partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                offset: 1090
                consumerGroup: billing
                attempts: 1
                lastError: card declined
                worker: worker-1
                runAt: null
                limited: false
                deadLetterId: null
              schema:
                $ref: "#/components/schemas/Job"
          description: The status, with a reference.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the status of a job by its id
      tags:
        - jobs
      x-access-level: read-only
    post:
      description: "For callers that have the task's code, and send all of its options; others use /api/v1/enqueue. Stores all jobs or none, and never spools them. A retry is safe if every job has a transactionId: those that the first attempt has stored are then duplicates. The quotas and switches of timers apply to delayed jobs. An unknown member is an error."
      operationId: enqueue-jobs
      requestBody:
        content:
          application/json:
            example:
              queue: emails
              jobs:
                - payload:
                    user: 7
                  transactionId: welcome-7
                  unique: true
                  expiresMs: 300000
            schema:
              $ref: "#/components/schemas/EnqueueRequest"
        description: The jobs.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                jobs:
                  - reference: ZW1haWxzH0RlZmF1bHQfd2VsY29tZS03HzEwOTA
                    duplicate: false
                    transactionId: welcome-7
              schema:
                $ref: "#/components/schemas/EnqueueResponse"
          description: The jobs.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Enqueue jobs with only the given options
      tags:
        - jobs
      x-access-level: write-only
  /api/v1/jobs/cancel:
    post:
      description: Applies to scheduled, pending, running and retrying jobs. With consumerGroup it applies to scheduled ones only if state names them, because they are canceled for all groups. Repeat the request with after set to next until next is absent. Jobs that are enqueued after the first step are left alone. It is safe to repeat a step.
      operationId: cancel-jobs
      requestBody:
        content:
          application/json:
            example:
              task: emails
              error: timeout
            schema:
              $ref: "#/components/schemas/JobStepRequest"
        description: The filter and position.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                before: "2026-07-30T09:12:44.011204Z"
                canceling: 0
                changed: 12
                kept: 0
                matched: 12
                queues:
                  - jobs: 12
                    queue: emails
                    state: pending
              schema:
                $ref: "#/components/schemas/JobStep"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Cancel matching jobs
      tags:
        - jobs
      x-access-level: read-write
  /api/v1/jobs/locate:
    get:
      description: Examines up to 10000 partitions of each queue, for at most five seconds. A program that knows the queue and the partition should use GET /api/v1/jobs instead.
      operationId: locate-jobs
      parameters:
        - description: The id of the job, or that of the result of a Django task.
          explode: false
          in: query
          name: transactionId
          required: true
          schema:
            description: The id of the job, or that of the result of a Django task.
            examples:
              - welcome-7
            type: string
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                references:
                  - ZW1haWxzH0RlZmF1bHQtMB93ZWxjb21lLTcfMTA5MA
              schema:
                $ref: "#/components/schemas/LocatedJobs"
          description: Their references.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Find jobs by their id alone
      tags:
        - jobs
      x-access-level: read-only
  /api/v1/jobs/redrive:
    post:
      description: Applies to dead letters. Only the group that failed receives the new message. Repeat the request with after set to next until next is absent. Jobs that are enqueued after the first step are left alone. It is safe to repeat a step.
      operationId: redrive-jobs
      requestBody:
        content:
          application/json:
            example:
              task: emails
              error: timeout
            schema:
              $ref: "#/components/schemas/JobStepRequest"
        description: The filter and position.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                before: "2026-07-30T09:12:44.011204Z"
                canceling: 0
                changed: 12
                kept: 0
                matched: 12
                queues:
                  - jobs: 12
                    queue: emails
                    state: dead_letter
              schema:
                $ref: "#/components/schemas/JobStep"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Redrive matching jobs
      tags:
        - jobs
      x-access-level: read-write
  /api/v1/jobs/retry:
    post:
      description: Applies to retrying jobs, which include the postponed ones unless excludePostponed is set. Repeat the request with after set to next until next is absent. Jobs that are enqueued after the first step are left alone. It is safe to repeat a step.
      operationId: retry-jobs
      requestBody:
        content:
          application/json:
            example:
              task: emails
              error: timeout
            schema:
              $ref: "#/components/schemas/JobStepRequest"
        description: The filter and position.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                before: "2026-07-30T09:12:44.011204Z"
                canceling: 0
                changed: 12
                kept: 0
                matched: 12
                queues:
                  - jobs: 12
                    queue: emails
                    state: retrying
              schema:
                $ref: "#/components/schemas/JobStep"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: End the back-offs of matching jobs
      tags:
        - jobs
      x-access-level: read-write
  /api/v1/jobs/search:
    get:
      description: With sort=newest, the jobs are in descending order of createdAt. Otherwise scheduled jobs come first, then unfinished and then finished ones, each in order of queue and partition. Within a partition the oldest come first, or if they are finished the newest. A request examines at most 5000 partitions or 50000 jobs, so a page can be short or empty. Continue until next is absent.
      operationId: search-jobs
      parameters:
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            examples:
              - emails
            type: string
        - description: "Only this task: the name of its queue, or the dotted path of a Django task."
          explode: false
          in: query
          name: task
          schema:
            description: "Only this task: the name of its queue, or the dotted path of a Django task."
            type: string
        - description: "Only these states, separated by commas: scheduled, pending, running, retrying, postponed, dead_letter, canceled or completed. running includes canceling, and retrying includes postponed."
          explode: false
          in: query
          name: state
          schema:
            description: "Only these states, separated by commas: scheduled, pending, running, retrying, postponed, dead_letter, canceled or completed. running includes canceling, and retrying includes postponed."
            examples:
              - retrying
            type: string
        - description: Only jobs whose last error contains this text, case-sensitively.
          explode: false
          in: query
          name: error
          schema:
            description: Only jobs whose last error contains this text, case-sensitively.
            type: string
        - description: Only payloads that contain this JSON, as the @> operator of PostgreSQL defines it. Encrypted payloads never match.
          explode: false
          in: query
          name: match
          schema:
            description: Only payloads that contain this JSON, as the @> operator of PostgreSQL defines it. Encrypted payloads never match.
            examples:
              - "{\"user\":7}"
            type: string
        - description: Only payloads whose JSON text contains this, case-sensitively. Encrypted payloads never match.
          explode: false
          in: query
          name: text
          schema:
            description: Only payloads whose JSON text contains this, case-sensitively. Encrypted payloads never match.
            type: string
        - description: Only jobs that finished at or after this time, or if they have not finished, that were enqueued then.
          explode: false
          in: query
          name: from
          schema:
            description: Only jobs that finished at or after this time, or if they have not finished, that were enqueued then.
            type: string
        - description: Only jobs that finished before this time, or if they have not finished, that were enqueued then.
          explode: false
          in: query
          name: to
          schema:
            description: Only jobs that finished before this time, or if they have not finished, that were enqueued then.
            type: string
        - description: Only this group. The default is the workers of a task, and on other queues each group that reads them.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Only this group. The default is the workers of a task, and on other queues each group that reads them.
            type: string
        - description: Only partitions with this name.
          explode: false
          in: query
          name: partition
          schema:
            description: Only partitions with this name.
            type: string
        - description: With the value task, only the jobs of tasks, and not the messages of other queues and groups.
          explode: false
          in: query
          name: kind
          schema:
            description: With the value task, only the jobs of tasks, and not the messages of other queues and groups.
            type: string
        - description: Leave out the postponed jobs, so that retrying selects only those that have failed.
          explode: false
          in: query
          name: excludePostponed
          schema:
            description: Leave out the postponed jobs, so that retrying selects only those that have failed.
            type: boolean
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
        - description: queue, which is the default, or newest.
          explode: false
          in: query
          name: sort
          schema:
            description: queue, which is the default, or newest.
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                jobs:
                  - reference: ZW1haWxzH0RlZmF1bHQtMB93ZWxjb21lLTcfMTA5MA
                    state: pending
                    queue: emails
                    partition: Default-0
                    transactionId: welcome-7
                    partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    offset: 1090
                    consumerGroup: null
                    attempts: null
                    lastError: null
                    worker: null
                    runAt: null
                    limited: false
                    deadLetterId: null
                    createdAt: null
                    task: emails
                    payloadPreview: "{\"user\":7}"
                    payloadTruncated: false
                    isEncrypted: false
                    durationMs: null
              schema:
                $ref: "#/components/schemas/JobSearchPage"
          description: A page of jobs.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the jobs of all queues
      tags:
        - jobs
      x-access-level: read-only
  /api/v1/jobs/{reference}:
    get:
      description: Without consumerGroup, it reports the workers of the queue's task, or else the group that is furthest from having completed the job. A job that is not found has the state unknown.
      operationId: get-job
      parameters:
        - description: The reference from the result of a push or timer.
          in: path
          name: reference
          required: true
          schema:
            description: The reference from the result of a push or timer.
            examples:
              - b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA
            type: string
        - description: Selects one group. __QUEUE_MODE__ means consumers without a group.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Selects one group. __QUEUE_MODE__ means consumers without a group.
            examples:
              - billing
            type: string
        - description: Also return its details, and why it does not run.
          explode: false
          in: query
          name: explain
          schema:
            description: Also return its details, and why it does not run.
            type: boolean
      responses:
        "200":
          content:
            application/json:
              example:
                reference: b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA
                state: running
                queue: orders
                partition: customer-17
                transactionId: order-4711
                partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                offset: 1090
                consumerGroup: billing
                attempts: 1
                lastError: card declined
                worker: worker-1
                runAt: null
                limited: false
                deadLetterId: null
              schema:
                $ref: "#/components/schemas/Job"
          description: The status.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the status of a job
      tags:
        - jobs
      x-access-level: read-only
  /api/v1/jobs/{reference}/cancel:
    post:
      description: Applies to all groups unless consumerGroup is given; a scheduled job is always canceled for all. After the state canceled, the job is not delivered again. A finished job keeps its state. The request is safe to retry.
      operationId: cancel-job
      parameters:
        - description: The reference from the result of a push or timer.
          in: path
          name: reference
          required: true
          schema:
            description: The reference from the result of a push or timer.
            examples:
              - b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA
            type: string
        - description: Selects one group. __QUEUE_MODE__ means consumers without a group.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Selects one group. __QUEUE_MODE__ means consumers without a group.
            examples:
              - billing
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                reference: b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA
                state: canceling
                queue: orders
                partition: customer-17
                transactionId: order-4711
                partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                offset: 1090
                consumerGroup: billing
                attempts: 1
                lastError: card declined
                worker: worker-1
                runAt: null
                limited: false
                deadLetterId: null
              schema:
                $ref: "#/components/schemas/Job"
          description: The status afterward.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Cancel a job
      tags:
        - jobs
      x-access-level: read-write
  /api/v1/jobs/{reference}/retry:
    post:
      description: Applies to all groups unless consumerGroup is given. A job in another state than retrying is left as it is; redrive a dead letter instead.
      operationId: retry-job
      parameters:
        - description: The reference from the result of a push or timer.
          in: path
          name: reference
          required: true
          schema:
            description: The reference from the result of a push or timer.
            examples:
              - b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA
            type: string
        - description: Selects one group. __QUEUE_MODE__ means consumers without a group.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Selects one group. __QUEUE_MODE__ means consumers without a group.
            examples:
              - billing
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                reference: b3JkZXJzH2N1c3RvbWVyLTE3H29yZGVyLTQ3MTEfMTA5MA
                state: retrying
                queue: orders
                partition: customer-17
                transactionId: order-4711
                partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                offset: 1090
                consumerGroup: billing
                attempts: 1
                lastError: card declined
                worker: worker-1
                runAt: null
                limited: false
                deadLetterId: null
              schema:
                $ref: "#/components/schemas/Job"
          description: The status afterward.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: End the back-off of a job
      tags:
        - jobs
      x-access-level: read-write
  /api/v1/kv:
    post:
      description: Executes the operations in one transaction. A write whose condition fails returns applied false. If it is required, nothing is written and the response has ok false instead of results.
      operationId: apply-kv
      requestBody:
        content:
          application/json:
            example:
              operations:
                - op: put
                  ns: carts
                  key: customer-17
                  value:
                    items: 3
                  ttlSeconds: 3600
            schema:
              $ref: "#/components/schemas/KVRequest"
        description: The operations.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                results:
                  - index: 0
                    op: put
                    applied: true
                    key: customer-17
                    value:
                      items: 3
                    version: 42
              schema:
                $ref: "#/components/schemas/KVResponse"
          description: The results.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Read and write keys
      tags:
        - kv
      x-access-level: read-write
  /api/v1/kv/{ns}/{key}:
    delete:
      description: Returns the deleted value, or applied false if the key is absent or expect does not match.
      operationId: delete-kv
      parameters:
        - description: Namespace of the key.
          in: path
          name: ns
          required: true
          schema:
            description: Namespace of the key.
            examples:
              - carts
            type: string
        - description: The key. Slashes in it need not be escaped.
          in: path
          name: key
          required: true
          schema:
            description: The key. Slashes in it need not be escaped.
            examples:
              - customer-17
            type: string
      requestBody:
        content:
          application/json:
            example:
              expect: 42
            schema:
              $ref: "#/components/schemas/KVDeleteRequest"
        description: The condition.
      responses:
        "200":
          content:
            application/json:
              example:
                index: 0
                op: delete
                applied: true
                key: customer-17
                value:
                  items: 3
                version: 42
              schema:
                $ref: "#/components/schemas/KVResult"
          description: The result.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Delete a key
      tags:
        - kv
      x-access-level: read-write
    get:
      description: An absent or expired key returns 200 with found false.
      operationId: get-kv
      parameters:
        - description: Namespace of the key.
          in: path
          name: ns
          required: true
          schema:
            description: Namespace of the key.
            examples:
              - carts
            type: string
        - description: The key. Slashes in it need not be escaped.
          in: path
          name: key
          required: true
          schema:
            description: The key. Slashes in it need not be escaped.
            examples:
              - customer-17
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                index: 0
                op: get
                found: true
                key: customer-17
                value:
                  items: 3
                version: 42
                expiresAt: "2026-07-30T10:00:00Z"
                updatedAt: "2026-07-30T09:00:00Z"
              schema:
                $ref: "#/components/schemas/KVResult"
          description: The value.
          headers:
            ETag:
              schema:
                description: The version in quotes, if the key exists.
                type: string
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the value of a key
      tags:
        - kv
      x-access-level: read-only
    put:
      description: Replaces the value and its expiry. If expect does not match, returns applied false and the current value.
      operationId: put-kv
      parameters:
        - description: Namespace of the key.
          in: path
          name: ns
          required: true
          schema:
            description: Namespace of the key.
            examples:
              - carts
            type: string
        - description: The key. Slashes in it need not be escaped.
          in: path
          name: key
          required: true
          schema:
            description: The key. Slashes in it need not be escaped.
            examples:
              - customer-17
            type: string
      requestBody:
        content:
          application/json:
            example:
              value:
                items: 3
              ttlSeconds: 3600
            schema:
              $ref: "#/components/schemas/KVPutRequest"
        description: The value.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                index: 0
                op: put
                applied: true
                key: customer-17
                value:
                  items: 3
                version: 42
              schema:
                $ref: "#/components/schemas/KVResult"
          description: The result.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Store the value of a key
      tags:
        - kv
      x-access-level: read-write
  /api/v1/lease/{leaseId}/extend:
    post:
      description: Extends every live lease under the id. It is safe to retry.
      operationId: extend-lease
      parameters:
        - description: The value from the popped message.
          in: path
          name: leaseId
          required: true
          schema:
            description: The value from the popped message.
            examples:
              - 01890a5d-ac96-7000-8000-7d9f3b1e4a52
            type: string
      requestBody:
        content:
          application/json:
            example:
              seconds: 120
            schema:
              $ref: "#/components/schemas/ExtendRequest"
        description: How far. Anything that is not understood is 60 seconds.
      responses:
        "200":
          content:
            application/json:
              example:
                expiresAt: "2025-01-31T12:02:00.000000Z"
                leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
                lease_expires_at: "2025-01-31T12:02:00.000000Z"
                newExpiresAt: "2025-01-31T12:02:00.000000Z"
                renewed: 1
                success: true
              schema:
                $ref: "#/components/schemas/ExtendResponse"
          description: What was extended.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Extend a lease
      tags:
        - messages
      x-access-level: read-write
  /api/v1/leases/extend:
    post:
      description: Returns a result for each lease, in request order. It is safe to retry.
      operationId: extend-leases
      requestBody:
        content:
          application/json:
            example:
              leaseIds:
                - 01890a5d-ac96-7000-8000-7d9f3b1e4a52
              seconds: 120
            schema:
              $ref: "#/components/schemas/ExtendLeasesRequest"
        description: The leases.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                results:
                  - leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
                    success: true
                    locked: false
                    expiresAt: "2026-07-30T09:00:00Z"
              schema:
                $ref: "#/components/schemas/ExtendLeasesResponse"
          description: What was extended.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Extend several leases
      tags:
        - messages
      x-access-level: read-write
  /api/v1/messages:
    get:
      description: Lists the last hour by default. The status refers to consumers without a group, but is dead_letter if any group has a dead letter for the message. Searches the 10000 most recently written partitions.
      operationId: list-messages
      parameters:
        - description: Only of this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only of this queue.
            examples:
              - orders
            type: string
        - description: Only of partitions with this name.
          explode: false
          in: query
          name: partition
          schema:
            description: Only of partitions with this name.
            type: string
        - description: Only of queues with this label.
          explode: false
          in: query
          name: namespace
          schema:
            description: Only of queues with this label.
            type: string
        - description: The same as namespace.
          explode: false
          in: query
          name: ns
          schema:
            description: The same as namespace.
            type: string
        - description: Only of queues with this label.
          explode: false
          in: query
          name: task
          schema:
            description: Only of queues with this label.
            type: string
        - description: "Only with this status for consumers without a group: pending, processing, completed or dead_letter."
          explode: false
          in: query
          name: status
          schema:
            description: "Only with this status for consumers without a group: pending, processing, completed or dead_letter."
            type: string
        - description: Stored at or after this time; an hour ago by default.
          explode: false
          in: query
          name: from
          schema:
            description: Stored at or after this time; an hour ago by default.
            examples:
              - "2026-07-30T09:00:00Z"
            type: string
        - description: Stored before the end of the minute of this time; now by default.
          explode: false
          in: query
          name: to
          schema:
            description: Stored before the end of the minute of this time; now by default.
            type: string
        - description: Page size, at most 1000.
          explode: false
          in: query
          name: limit
          schema:
            default: 200
            description: Page size, at most 1000.
            format: int32
            maximum: 2147483647
            minimum: 0
            type: integer
        - description: Number of rows to skip.
          explode: false
          in: query
          name: offset
          schema:
            default: 0
            description: Number of rows to skip.
            format: int32
            maximum: 2147483647
            minimum: 0
            type: integer
        - description: Only of partitions that this group reads; state then refers to it.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Only of partitions that this group reads; state then refers to it.
            type: string
        - description: "Only with this state: pending, processing, completed, canceled or dead_letter."
          explode: false
          in: query
          name: state
          schema:
            description: "Only with this state: pending, processing, completed, canceled or dead_letter."
            type: string
        - description: With true, a payload of more than 16 KiB is null, and payloadPreview has its beginning.
          explode: false
          in: query
          name: preview
          schema:
            description: With true, a payload of more than 16 KiB is null, and payloadPreview has its beginning.
            examples:
              - "true"
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                messages:
                  - id: 01a22cf3-53c1-708d-aaa0-688f58700000
                    transactionId: order-4739
                    txnHash: 03508f46e95556ec
                    partitionId: 7f837c43-2cdb-4139-b6cf-68de9022132c
                    queuePath: shop.orders/customer-3
                    queue: shop.orders
                    partition: customer-3
                    namespace: ""
                    task: ""
                    status: pending
                    createdAt: "2026-07-30T09:54:33.921Z"
                    traceId: null
                    producerSub: null
                    leaseExpiresAt: null
                    queueStatus: pending
                    busStatus:
                      consumedBy: 2
                      totalGroups: 2
                    payloadAvailable: true
                    segment:
                      seq: 9
                      frameIdx: 0
                    data:
                      total: 51.5
                    payload:
                      total: 51.5
                mode:
                  hasQueueMode: false
                  busGroupsCount: 2
                  type: bus
                total: 1
              schema:
                $ref: "#/components/schemas/MessageList"
          description: A page of messages.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Browse messages, newest first
      tags:
        - browse
      x-access-level: read-only
  /api/v1/messages/latest:
    get:
      description: Reads one partition of a compacted queue; other queues return 409. The result does not depend on whether compaction has run. Returns 404 if the key has no message or its newest payload is null.
      operationId: get-latest
      parameters:
        - description: Name of the queue.
          explode: false
          in: query
          name: queue
          required: true
          schema:
            description: Name of the queue.
            examples:
              - prices
            maxLength: 255
            type: string
        - description: Name of the partition.
          explode: false
          in: query
          name: partition
          schema:
            default: Default
            description: Name of the partition.
            examples:
              - eu
            maxLength: 255
            type: string
        - description: Key of the message, as pushed.
          explode: false
          in: query
          name: key
          required: true
          schema:
            description: Key of the message, as pushed.
            examples:
              - ACME
            maxLength: 1024
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                queue: shop.prices
                partition: eu
                partitionId: d591eddc-1e28-4d13-8339-ac641403c852
                key: ACME
                offset: 5
                id: 01a22cf3-548c-7262-ad70-0876c7f00000
                transactionId: 01a22cf3-548c-7262-ad70-0876c7f00000
                data:
                  price: 106.5
                createdAt: "2026-07-30T09:54:34.124610Z"
              schema:
                $ref: "#/components/schemas/LatestMessage"
          description: The message.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the newest message of a key
      tags:
        - browse
      x-access-level: read-only
  /api/v1/messages/search:
    get:
      description: Searches all retained messages in order of queue, partition and offset. A request examines at most 5000 segments and returns about 4 MiB at most, so a page can be short or empty. Continue until next is absent.
      operationId: search-messages
      parameters:
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            examples:
              - orders
            type: string
        - description: Only partitions with this name.
          explode: false
          in: query
          name: partition
          schema:
            description: Only partitions with this name.
            type: string
        - description: Only messages with this transaction id.
          explode: false
          in: query
          name: transactionId
          schema:
            description: Only messages with this transaction id.
            examples:
              - order-4711
            type: string
        - description: Only messages with this key.
          explode: false
          in: query
          name: key
          schema:
            description: Only messages with this key.
            type: string
        - description: Only payloads whose JSON text contains this, case-sensitively. Encrypted payloads never match.
          explode: false
          in: query
          name: text
          schema:
            description: Only payloads whose JSON text contains this, case-sensitively. Encrypted payloads never match.
            type: string
        - description: Only payloads that contain this JSON, as the @> operator of PostgreSQL defines it. Values must be equal, so 102 does not match 1028.
          explode: false
          in: query
          name: match
          schema:
            description: Only payloads that contain this JSON, as the @> operator of PostgreSQL defines it. Values must be equal, so 102 does not match 1028.
            examples:
              - "{\"order\":102}"
            type: string
        - description: Only messages stored at or after this time.
          explode: false
          in: query
          name: from
          schema:
            description: Only messages stored at or after this time.
            type: string
        - description: Only messages stored before this time.
          explode: false
          in: query
          name: to
          schema:
            description: Only messages stored before this time.
            type: string
        - description: The first offset to examine, or -1 for all. Requires queue and partition.
          explode: false
          in: query
          name: offset
          schema:
            default: -1
            description: The first offset to examine, or -1 for all. Requires queue and partition.
            format: int64
            minimum: -1
            type: integer
        - description: "Which messages of each partition come first: newest or oldest."
          explode: false
          in: query
          name: order
          schema:
            default: newest
            description: "Which messages of each partition come first: newest or oldest."
            type: string
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
        - description: With true, a payload of more than 16 KiB is null, and payloadPreview has its beginning.
          explode: false
          in: query
          name: preview
          schema:
            description: With true, a payload of more than 16 KiB is null, and payloadPreview has its beginning.
            examples:
              - "true"
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                messages:
                  - createdAt: "2026-07-30T09:00:00.000Z"
                    data:
                      total: 12.5
                    id: 01890a5d-ac96-7000-8000-0000002dd000
                    isEncrypted: false
                    key: null
                    offset: 1090
                    partition: customer-17
                    partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    producerSub: null
                    queue: orders
                    traceId: null
                    transactionId: order-4711
                scannedPartitions: 8
              schema:
                $ref: "#/components/schemas/MessageSearchPage"
          description: The matches of this step.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Search messages by transaction id, key, content or time
      tags:
        - browse
      x-access-level: read-only
  /api/v1/messages/{partitionId}/{transactionId}:
    delete:
      description: Applies to all groups and does not change the log. Returns 404 if the message has no dead letter.
      operationId: delete-message
      parameters:
        - description: The value from the popped message.
          in: path
          name: partitionId
          required: true
          schema:
            description: The value from the popped message.
            examples:
              - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
            type: string
        - description: As delivered, percent-encoded.
          in: path
          name: transactionId
          required: true
          schema:
            description: As delivered, percent-encoded.
            examples:
              - order-4711
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                partitionId: 09df3dad-1a3d-4b36-83cd-58afe5e69488
                transactionId: order-4711
                message: "dead letters deleted: 1"
              schema:
                $ref: "#/components/schemas/DeleteMessageResponse"
          description: They are deleted.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              example:
                success: false
                partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                transactionId: order-4711
                message: The message has no dead letter, or there is no such message.
                error: Message not found
                code: QN404
                retryable: false
              schema:
                $ref: "#/components/schemas/MissingMessage"
          description: It has no dead letter.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Delete the dead letters of a message
      tags:
        - dead letters
      x-access-level: read-write
    get:
      description: Returns the newest message with the transactionId, or its dead letter if the message was deleted.
      operationId: get-message
      parameters:
        - description: The value from the popped message.
          in: path
          name: partitionId
          required: true
          schema:
            description: The value from the popped message.
            examples:
              - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
            type: string
        - description: As delivered, percent-encoded.
          in: path
          name: transactionId
          required: true
          schema:
            description: As delivered, percent-encoded.
            examples:
              - order-4711
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                id: 01a22cf3-4e7a-708c-8f51-bedba5800000
                transactionId: order-4702
                partitionId: 28f821b9-f30d-4084-ba1c-ce80ac16ab2d
                queuePath: shop.orders/customer-2
                queue: shop.orders
                partition: customer-2
                namespace: ""
                task: ""
                status: pending
                createdAt: "2026-07-30T09:54:32.570Z"
                traceId: null
                producerSub: null
                leaseExpiresAt: "2026-07-30T15:54:35.146Z"
                data:
                  total: 14.5
                payload:
                  total: 14.5
                isEncrypted: false
                errorMessage: null
                retryCount: 0
                consumerGroups:
                  - name: billing
                    group: billing
                    consumed: false
                    leaseExpiresAt: "2026-07-30T15:54:35.146Z"
                mode:
                  hasQueueMode: false
                  busGroupsCount: 2
                  type: bus
                queueConfig:
                  namespace: ""
                  task: ""
                  priority: 0
                  leaseTime: 60
                  retryLimit: 3
                  retryDelay: 1000
                  maxSize: 0
                  ttl: 3600
                  deadLetterQueue: true
                  dlqAfterMaxRetries: true
                  delayedProcessing: 0
                  windowBuffer: 0
                  retentionSeconds: 604800
                  completedRetentionSeconds: 86400
                  retentionEnabled: true
                  encryptionEnabled: false
                  maxWaitTimeSeconds: 0
                  minPopWaitTime: 0
                  dedupWindowSeconds: 3600
                  retentionSinkHold: ""
                  retentionSinkHoldMaxSeconds: 604800
              schema:
                $ref: "#/components/schemas/MessageDetail"
          description: The message.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get a message
      tags:
        - browse
      x-access-level: read-only
  /api/v1/messages/{partitionId}/{transactionId}/retry:
    post:
      description: Equivalent to redriving that dead letter.
      operationId: retry-message
      parameters:
        - description: The value from the popped message.
          in: path
          name: partitionId
          required: true
          schema:
            description: The value from the popped message.
            examples:
              - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
            type: string
        - description: As delivered, percent-encoded.
          in: path
          name: transactionId
          required: true
          schema:
            description: As delivered, percent-encoded.
            examples:
              - order-4711
            type: string
        - description: "Whether to deliver the message only to the group that failed: true or false (the default)."
          explode: false
          in: query
          name: onlyGroup
          schema:
            description: "Whether to deliver the message only to the group that failed: true or false (the default)."
            examples:
              - "false"
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                result: moved
                queue: orders
                partition: customer-17
                consumerGroup: billing
                dlqId: 0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
                originalTransactionId: order-4711
                replayedAs:
                  index: 0
                  message_id: 01890a5d-ac96-7000-8000-0000002dd000
                  transaction_id: dlq:0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11
                  queueName: orders
                  status: queued
                  offset: 17
                dlqRowRemoved: true
              schema:
                $ref: "#/components/schemas/ReplayResponse"
          description: What became of the dead letter.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              example:
                success: false
                partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                transactionId: order-4711
                message: The message has no dead letter, or there is no such message.
                error: Message not found
                code: QN404
                retryable: false
              schema:
                $ref: "#/components/schemas/MissingMessage"
          description: There is no such dead letter.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                anyOf:
                  - $ref: "#/components/schemas/ReplayFailure"
                  - $ref: "#/components/schemas/Error"
          description: "It was refused and is kept, or the outcome is not known: see dlqRowRemoved."
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                anyOf:
                  - $ref: "#/components/schemas/ReplayFailure"
                  - $ref: "#/components/schemas/Error"
          description: Not now; the dead letter is kept.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Move the newest dead letter of a message back to its queue
      tags:
        - dead letters
      x-access-level: read-write
  /api/v1/outputs:
    post:
      description: Replaces any earlier output. Returns 409 unless the lease is live or has reserved the output. The output of an encrypted queue is encrypted.
      operationId: set-output
      requestBody:
        content:
          application/json:
            example:
              partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
              offset: 1090
              leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
              consumerGroup: billing
              output:
                invoice: 4711
            schema:
              $ref: "#/components/schemas/OutputRequest"
        description: The message and its output.
        required: true
      responses:
        "204":
          description: No Content
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Store the output of a job
      tags:
        - jobs
      x-access-level: read-write
  /api/v1/outputs/reserve:
    post:
      description: For the handler of a task that completes its job in a transaction. The lease can then store the output after that, and until it does the job has outputPending. It has no effect unless the lease is live.
      operationId: reserve-output
      requestBody:
        content:
          application/json:
            example:
              partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
              offset: 1090
              leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
              consumerGroup: billing
            schema:
              $ref: "#/components/schemas/ReservationRequest"
        description: The message.
        required: true
      responses:
        "204":
          description: No Content
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Announce an output that will follow the completion of a job
      tags:
        - jobs
      x-access-level: read-write
  /api/v1/partitions/changed:
    post:
      description: To mirror a queue, list the changes since the last safeTime, fetch them, and continue from the new safeTime. A partition that is written between two pages is listed again.
      operationId: partitions-changed
      requestBody:
        content:
          application/json:
            example:
              entries:
                - limit: 1000
                  queue: orders
                  since: "2025-01-31T12:00:00.000000Z"
            schema:
              $ref: "#/components/schemas/ChangedRequest"
        description: What to list.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                entries:
                  - next: null
                    partitions:
                      - lastOffset: 1811
                        lastWriteAt: "2025-01-31T12:04:12.000000Z"
                        logStart: 1400
                        name: customer-17
                    queue: orders
                safeTime: "2025-01-31T12:04:57.412331Z"
                safeTimeDegraded: false
              schema:
                $ref: "#/components/schemas/ChangedResponse"
          description: One element an entry.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List partitions, all or those written since a time
      tags:
        - messages
      x-access-level: read-only
  /api/v1/partitions/{partitionId}/messages/{offset}:
    get:
      description: Returns 404 if retention or compaction has deleted the message.
      operationId: get-message-state
      parameters:
        - description: Id of the partition.
          in: path
          name: partitionId
          required: true
          schema:
            description: Id of the partition.
            examples:
              - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
            type: string
        - description: Offset of the message.
          in: path
          name: offset
          required: true
          schema:
            description: Offset of the message.
            examples:
              - 1090
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                groups:
                  - consumerGroup: billing
                    deadLetterId: null
                    deliveries: 2
                    errorMessage: null
                    leaseExpiresAt: null
                    nextOffset: 1090
                    status: pending
                message:
                  createdAt: "2026-07-30T09:00:00.000Z"
                  data:
                    total: 12.5
                  id: 01890a5d-ac96-7000-8000-0000002dd000
                  isEncrypted: false
                  key: null
                  offset: 1090
                  partition: customer-17
                  partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                  producerSub: null
                  queue: orders
                  traceId: null
                  transactionId: order-4711
              schema:
                $ref: "#/components/schemas/MessageState"
          description: The message.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get a message and its status in every group
      tags:
        - browse
      x-access-level: read-only
  /api/v1/pop:
    get:
      description: Leases messages to a consumer group. Messages that are not acknowledged before the lease expires are delivered again. Returns 204 if there are none; with wait=true, after the timeout.
      operationId: pop-discovery
      parameters:
        - description: Maximum number of messages, over all partitions. Less than 1 acts as 1, more than 10000 as 10000.
          in: query
          name: batch
          schema:
            default: 200
            type: integer
        - description: Maximum number of partitions; 0 or less is unlimited. Ignored for a named partition. With conflation, the default is the batch size, at most 64.
          in: query
          name: partitions
          schema:
            default: 1
            type: integer
        - description: "Commit at delivery, without a lease: at most once. If the response is lost, so are its messages."
          in: query
          name: autoAck
          schema:
            default: false
            type: boolean
        - description: Wait for messages.
          in: query
          name: wait
          schema:
            default: false
            type: boolean
        - description: Longest wait in milliseconds, 0 or more. The server sets the default.
          in: query
          name: timeout
          schema:
            type: integer
        - description: Lease duration in seconds; 0 or less uses the queue's leaseTime.
          in: query
          name: leaseSeconds
          schema:
            type: integer
        - description: Group that consumes. Each group gets every message.
          in: query
          name: consumerGroup
          schema:
            default: __QUEUE_MODE__
            type: string
        - description: "Where a new group begins: new, or all (any other word). The server sets the default."
          in: query
          name: subscriptionMode
          schema:
            type: string
        - description: "Where a new group begins: now, earliest, a timestamp, or a relative time such as 1h ago."
          in: query
          name: subscriptionFrom
          schema:
            type: string
        - description: Take only the last message of each partition; acknowledging it completes all before it. The first pop of a group decides. Needs a consumerGroup, and no autoAck.
          in: query
          name: conflation
          schema:
            default: false
            type: boolean
        - description: Without partitions, let the server choose their number, up to 64. Applies to a pop from a whole queue with a consumerGroup.
          in: query
          name: autopilot
          schema:
            default: false
            type: boolean
        - description: Take from queues with this namespace; empty is any.
          in: query
          name: namespace
          schema:
            type: string
        - description: Take from queues with this task; empty is any.
          in: query
          name: task
          schema:
            type: string
        - description: Name of the consumer, which operators see as the holder of its leases. At most 255 characters.
          in: query
          name: worker
          schema:
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                consumerGroup: billing
                leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
                messages:
                  - consumerGroup: billing
                    createdAt: "2025-01-31T12:00:00.000001Z"
                    data:
                      total: 12.5
                    deliveryAttempt: 1
                    id: 01890a5d-ac96-7000-8000-0000002dd000
                    leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
                    partition: customer-17
                    partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    producerSub: null
                    traceId: null
                    transactionId: order-4711
                partition: customer-17
                partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                partitionsClaimed: 1
                queue: orders
                success: true
              schema:
                $ref: "#/components/schemas/PopResponse"
          description: The messages. The list is empty if the response only reports conflation.
        "204":
          description: Nothing to deliver.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Pop messages from every queue with a namespace, a task or both
      tags:
        - messages
      x-access-level: read-write
  /api/v1/pop/queue/{queue}:
    get:
      description: Leases messages to a consumer group. Messages that are not acknowledged before the lease expires are delivered again. Returns 204 if there are none; with wait=true, after the timeout.
      operationId: pop-queue
      parameters:
        - description: Maximum number of messages, over all partitions. Less than 1 acts as 1, more than 10000 as 10000.
          in: query
          name: batch
          schema:
            default: 200
            type: integer
        - description: Maximum number of partitions; 0 or less is unlimited. Ignored for a named partition. With conflation, the default is the batch size, at most 64.
          in: query
          name: partitions
          schema:
            default: 1
            type: integer
        - description: "Commit at delivery, without a lease: at most once. If the response is lost, so are its messages."
          in: query
          name: autoAck
          schema:
            default: false
            type: boolean
        - description: Wait for messages.
          in: query
          name: wait
          schema:
            default: false
            type: boolean
        - description: Longest wait in milliseconds, 0 or more. The server sets the default.
          in: query
          name: timeout
          schema:
            type: integer
        - description: Lease duration in seconds; 0 or less uses the queue's leaseTime.
          in: query
          name: leaseSeconds
          schema:
            type: integer
        - description: Group that consumes. Each group gets every message.
          in: query
          name: consumerGroup
          schema:
            default: __QUEUE_MODE__
            type: string
        - description: "Where a new group begins: new, or all (any other word). The server sets the default."
          in: query
          name: subscriptionMode
          schema:
            type: string
        - description: "Where a new group begins: now, earliest, a timestamp, or a relative time such as 1h ago."
          in: query
          name: subscriptionFrom
          schema:
            type: string
        - description: Take only the last message of each partition; acknowledging it completes all before it. The first pop of a group decides. Needs a consumerGroup, and no autoAck.
          in: query
          name: conflation
          schema:
            default: false
            type: boolean
        - description: Without partitions, let the server choose their number, up to 64. Applies to a pop from a whole queue with a consumerGroup.
          in: query
          name: autopilot
          schema:
            default: false
            type: boolean
        - description: Take up to this many partitions (at most 1000), each with its own lease and up to batch messages. Overrides partitions. Not for a named partition.
          in: query
          name: leases
          schema:
            type: integer
        - description: "With leases: some may wait before they are started. A lease then counts toward maxDeliveries only after it has been extended, so extend it before starting a message whose deliveryAttempt is above 1."
          in: query
          name: leaseAhead
          schema:
            default: false
            type: boolean
        - description: Name of the consumer, which operators see as the holder of its leases. At most 255 characters.
          in: query
          name: worker
          schema:
            type: string
        - description: "With leases: the process runs several handlers, so an expired lease dead-letters nothing by itself. Run a message whose handling is alone while no other handler runs, after extending its lease with alone. Overrides leaseAhead."
          in: query
          name: isolateCrashes
          schema:
            default: false
            type: boolean
        - description: "With leases, on an unordered queue: a partition may have several of the leases, each with up to this many messages, but no more than batch. Without it, each partition gives one message."
          in: query
          name: unorderedBatch
          schema:
            type: integer
        - description: Name of the queue.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue.
            examples:
              - orders
            maxLength: 255
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                consumerGroup: billing
                leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
                messages:
                  - consumerGroup: billing
                    createdAt: "2025-01-31T12:00:00.000001Z"
                    data:
                      total: 12.5
                    deliveryAttempt: 1
                    id: 01890a5d-ac96-7000-8000-0000002dd000
                    leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
                    partition: customer-17
                    partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    producerSub: null
                    traceId: null
                    transactionId: order-4711
                partition: customer-17
                partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                partitionsClaimed: 1
                queue: orders
                success: true
              schema:
                $ref: "#/components/schemas/PopResponse"
          description: The messages. The list is empty if the response only reports conflation.
        "204":
          description: Nothing to deliver.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Pop messages from a queue
      tags:
        - messages
      x-access-level: read-write
  /api/v1/pop/queue/{queue}/partition/{partition}:
    get:
      description: Leases messages to a consumer group. Messages that are not acknowledged before the lease expires are delivered again. Returns 204 if there are none; with wait=true, after the timeout.
      operationId: pop-partition
      parameters:
        - description: Maximum number of messages, over all partitions. Less than 1 acts as 1, more than 10000 as 10000.
          in: query
          name: batch
          schema:
            default: 200
            type: integer
        - description: Maximum number of partitions; 0 or less is unlimited. Ignored for a named partition. With conflation, the default is the batch size, at most 64.
          in: query
          name: partitions
          schema:
            default: 1
            type: integer
        - description: "Commit at delivery, without a lease: at most once. If the response is lost, so are its messages."
          in: query
          name: autoAck
          schema:
            default: false
            type: boolean
        - description: Wait for messages.
          in: query
          name: wait
          schema:
            default: false
            type: boolean
        - description: Longest wait in milliseconds, 0 or more. The server sets the default.
          in: query
          name: timeout
          schema:
            type: integer
        - description: Lease duration in seconds; 0 or less uses the queue's leaseTime.
          in: query
          name: leaseSeconds
          schema:
            type: integer
        - description: Group that consumes. Each group gets every message.
          in: query
          name: consumerGroup
          schema:
            default: __QUEUE_MODE__
            type: string
        - description: "Where a new group begins: new, or all (any other word). The server sets the default."
          in: query
          name: subscriptionMode
          schema:
            type: string
        - description: "Where a new group begins: now, earliest, a timestamp, or a relative time such as 1h ago."
          in: query
          name: subscriptionFrom
          schema:
            type: string
        - description: Take only the last message of each partition; acknowledging it completes all before it. The first pop of a group decides. Needs a consumerGroup, and no autoAck.
          in: query
          name: conflation
          schema:
            default: false
            type: boolean
        - description: Without partitions, let the server choose their number, up to 64. Applies to a pop from a whole queue with a consumerGroup.
          in: query
          name: autopilot
          schema:
            default: false
            type: boolean
        - description: Take up to this many partitions (at most 1000), each with its own lease and up to batch messages. Overrides partitions. Not for a named partition.
          in: query
          name: leases
          schema:
            type: integer
        - description: "With leases: some may wait before they are started. A lease then counts toward maxDeliveries only after it has been extended, so extend it before starting a message whose deliveryAttempt is above 1."
          in: query
          name: leaseAhead
          schema:
            default: false
            type: boolean
        - description: Name of the consumer, which operators see as the holder of its leases. At most 255 characters.
          in: query
          name: worker
          schema:
            type: string
        - description: "With leases: the process runs several handlers, so an expired lease dead-letters nothing by itself. Run a message whose handling is alone while no other handler runs, after extending its lease with alone. Overrides leaseAhead."
          in: query
          name: isolateCrashes
          schema:
            default: false
            type: boolean
        - description: "With leases, on an unordered queue: a partition may have several of the leases, each with up to this many messages, but no more than batch. Without it, each partition gives one message."
          in: query
          name: unorderedBatch
          schema:
            type: integer
        - description: Name of the queue.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue.
            examples:
              - orders
            maxLength: 255
            type: string
        - description: Name of the partition.
          in: path
          name: partition
          required: true
          schema:
            description: Name of the partition.
            examples:
              - customer-17
            maxLength: 255
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                consumerGroup: billing
                leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
                messages:
                  - consumerGroup: billing
                    createdAt: "2025-01-31T12:00:00.000001Z"
                    data:
                      total: 12.5
                    deliveryAttempt: 1
                    id: 01890a5d-ac96-7000-8000-0000002dd000
                    leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
                    partition: customer-17
                    partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    producerSub: null
                    traceId: null
                    transactionId: order-4711
                partition: customer-17
                partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                partitionsClaimed: 1
                queue: orders
                success: true
              schema:
                $ref: "#/components/schemas/PopResponse"
          description: The messages. The list is empty if the response only reports conflation.
        "204":
          description: Nothing to deliver.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Pop messages from one partition
      tags:
        - messages
      x-access-level: read-write
  /api/v1/progress:
    post:
      description: Replaces any earlier progress, and leaves the output as it is. Returns 409 unless the lease is live, so send it before the ack. It is encrypted and deleted as an output is.
      operationId: set-progress
      requestBody:
        content:
          application/json:
            example:
              partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
              offset: 1090
              leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
              consumerGroup: billing
              progress:
                done: 3
                total: 10
            schema:
              $ref: "#/components/schemas/ProgressRequest"
        description: The message and its progress.
        required: true
      responses:
        "204":
          description: No Content
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Store the progress of a job
      tags:
        - jobs
      x-access-level: read-write
  /api/v1/push:
    post:
      description: Returns one result per item, in request order. An error status means that nothing was stored, unless the outcome of the commit could not be confirmed. A retry is safe for items with a transactionId. A server with a spool returns the status buffered while the database is unavailable or pushes are paused.
      operationId: push
      requestBody:
        content:
          application/json:
            example:
              items:
                - partition: customer-17
                  payload:
                    total: 12.5
                  queue: orders
                  transactionId: order-4711
            schema:
              $ref: "#/components/schemas/PushRequest"
        description: The messages.
        required: true
      responses:
        "201":
          content:
            application/json:
              example:
                - index: 0
                  message_id: 01890a5d-ac96-7000-8000-0000002dd000
                  queueName: orders
                  status: queued
                  transaction_id: order-4711
              schema:
                items:
                  $ref: "#/components/schemas/PushResult"
                type: array
          description: One element an item.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                oneOf:
                  - $ref: "#/components/schemas/Error"
                  - items:
                      $ref: "#/components/schemas/PushResult"
                    type: array
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Store messages
      tags:
        - messages
      x-access-level: write-only
  /api/v1/refusals:
    post:
      description: Tells whether the job should still wait for a newer worker. The time counts from the first refusal of the job, or in an ordered queue of its partition. Returns 409 unless the lease is live, so send it before the ack.
      operationId: refuse-job
      requestBody:
        content:
          application/json:
            example:
              partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
              offset: 1090
              leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
              consumerGroup: billing
              error: the payload cannot be decoded
              rolloutSeconds: 600
            schema:
              $ref: "#/components/schemas/RefusalRequest"
        description: The message and the reason.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                postponeMs: 500
              schema:
                $ref: "#/components/schemas/RefusalResponse"
          description: The decision.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Report a job that this worker does not understand
      tags:
        - jobs
      x-access-level: read-write
  /api/v1/resources/kv/list:
    post:
      description: Returns one page, in byte order. A page of large values may have fewer keys than limit.
      operationId: list-kv
      requestBody:
        content:
          application/json:
            example:
              namespace: carts
              prefix: customer-
            schema:
              $ref: "#/components/schemas/KVListRequest"
        description: The keys to list.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                rows:
                  - key: customer-17
                    value:
                      items: 3
                    version: 42
                    expiresAt: "2026-07-30T10:00:00Z"
                    updatedAt: "2026-07-30T09:00:00Z"
                    expired: false
                truncated: false
                nextAfter: null
                bytes: 12
              schema:
                $ref: "#/components/schemas/KVPage"
          description: The page.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the keys of a namespace
      tags:
        - kv
      x-access-level: read-only
  /api/v1/resources/kv/namespaces:
    get:
      description: Counts the keys of each namespace.
      operationId: list-kv-namespaces
      responses:
        "200":
          content:
            application/json:
              example:
                namespaces:
                  - namespace: carts
                    keys: 1
              schema:
                $ref: "#/components/schemas/KVNamespaceList"
          description: The namespaces.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the key-value namespaces
      tags:
        - kv
      x-access-level: read-only
  /api/v1/resources/namespaces:
    get:
      description: Partition counts are current. Message counts come from the last refresh.
      operationId: list-namespaces
      responses:
        "200":
          content:
            application/json:
              example:
                namespaces: []
              schema:
                $ref: "#/components/schemas/NamespaceList"
          description: By name; queues without one are left out.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List namespaces
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/resources/overview:
    get:
      description: Refreshed every STATS_INTERVAL_MS; statsAge is the age. For the default tenant it covers all tenants, and total, completed, failed and deadLetter are lifetime counts. Other tenants get counts of their retained messages. lag.time is the age of messages at delivery in the last five minutes, or the age of the backlog if none were delivered.
      operationId: get-overview
      responses:
        "200":
          content:
            application/json:
              example:
                queues: 2
                partitions: 5
                namespaces: 0
                tasks: 0
                messages:
                  total: 46
                  pending: 31
                  processing: 2
                  completed: 24
                  failed: 2
                  deadLetter: 2
                lag:
                  time:
                    avg: 1.544
                    median: 1.544
                    min: 0
                    max: 2.593
                  offset:
                    avg: 16
                    median: 0
                    min: 0
                    max: 30
                throughput:
                  ingestedPerSecond: 0.15
                  processedPerSecond: 0.08
                timestamp: "2026-07-30T09:55:51.288Z"
                statsAge: 2
              schema:
                $ref: "#/components/schemas/Overview"
          description: The whole at a glance.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get an overview of queues, messages, lag and throughput
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/resources/queues:
    get:
      description: partitions and messages.total are current, unless approximate is set. pending and processing are refreshed every STATS_INTERVAL_MS. retainedBytes and segments are refreshed every RETAINED_BYTES_INTERVAL_MS, and are 0 until then.
      operationId: list-queues
      parameters:
        - description: With cached, all counts come from the last refresh. Otherwise partitions and messages.total are current.
          explode: false
          in: query
          name: stats
          schema:
            description: With cached, all counts come from the last refresh. Otherwise partitions and messages.total are current.
            examples:
              - cached
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                queues:
                  - id: 0198c0de-0000-7000-8000-000000000001
                    name: orders
                    namespace: shop
                    task: ""
                    createdAt: "2026-07-30T09:00:00Z"
                    partitions: 8
                    retainedBytes: 194883
                    segments:
                      segments: 41
                      messages: 12904
                    messages:
                      total: 12904
                      pending: 310
                      processing: 24
                    statsAge: 0
                    sizeBytes: null
                    heldBy: null
                    heldMessages: 0
                    pausedAt: null
                    approximate: false
              schema:
                $ref: "#/components/schemas/QueueList"
          description: All queues.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List all queues with their counts, newest first
      tags:
        - queues
      x-access-level: read-only
  /api/v1/resources/queues/{queue}:
    delete:
      description: Returns 200 even if the queue does not exist; check the field deleted. Returns 409 for the feedQueue of another queue.
      operationId: delete-queue
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                deleted: true
                queue: orders
                existed: true
              schema:
                $ref: "#/components/schemas/DeleteQueueResponse"
          description: What was done.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Delete a queue with its messages, cursors and dead letters
      tags:
        - queues
      x-access-level: admin
    get:
      description: Computes current counts for every partition. With many partitions, set maxPartitions.
      operationId: get-queue
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
        - description: If the queue has more partitions, list none, and take the totals from the last refresh if there has been one. The default is 500000.
          explode: false
          in: query
          name: maxPartitions
          schema:
            description: If the queue has more partitions, list none, and take the totals from the last refresh if there has been one. The default is 500000.
            examples:
              - 1000
            format: int32
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                id: 6f7e617b-2a2b-4ccb-95e7-a4e2e6cd0cd0
                name: shop.orders
                namespace: ""
                task: ""
                createdAt: "2026-07-30T09:54:32.028Z"
                options:
                  namespace: ""
                  task: ""
                  priority: 0
                  leaseTime: 60
                  retryLimit: 3
                  retryDelay: 1000
                  maxSize: 0
                  ttl: 3600
                  deadLetterQueue: true
                  dlqAfterMaxRetries: true
                  delayedProcessing: 0
                  windowBuffer: 0
                  retentionSeconds: 604800
                  completedRetentionSeconds: 86400
                  retentionEnabled: true
                  encryptionEnabled: false
                  maxWaitTimeSeconds: 0
                  minPopWaitTime: 0
                  dedupWindowSeconds: 3600
                  retentionSinkHold: ""
                  retentionSinkHoldMaxSeconds: 604800
                partitions:
                  - id: 26a73975-ed69-4eee-867b-533abe5b4192
                    name: customer-0
                    createdAt: "2026-07-30T09:54:32.321Z"
                    stats:
                      total: 10
                      pending: 10
                      processing: 0
                      completed: 0
                      failed: null
                      deadLetter: 0
                    oldestMessage: "2026-07-30T09:54:32.436Z"
                    newestMessage: "2026-07-30T09:54:33.858Z"
                totals:
                  total: 40
                  pending: 30
                  processing: 2
                  completed: 8
                  failed: null
                  deadLetter: 2
                retainedBytes: 1760
                segments:
                  segments: 40
                  messages: 40
              schema:
                $ref: "#/components/schemas/QueueDetail"
          description: The queue.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get a queue with its options, partitions and totals
      tags:
        - queues
      x-access-level: read-only
  /api/v1/resources/queues/{queue}/definition:
    post:
      description: A new queue gets retries for three hours, crash protection and a day of retention, and then the definition. An existing queue gets the options that nobody has set, unless a task has defined it or another program uses it. Limits need the role admin, and are otherwise left to a worker.
      operationId: ensure-job-queue
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - emails
            type: string
      requestBody:
        content:
          application/json:
            example:
              maxConcurrency: 4
              retryLimit: 5
            schema:
              $ref: "#/components/schemas/QueueDefinition"
        description: The definition.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                created: true
              schema:
                $ref: "#/components/schemas/EnsureJobQueueResponse"
          description: The queue exists.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Create a queue for jobs unless it exists
      tags:
        - queues
      x-access-level: write-only
    put:
      description: Members that are the same as in the previous definition keep their current value, which an operator may have changed. A worker that reports itself to /api/v1/workers/{id} adds ?reports=true. While there are such workers, the newest definition is applied instead of the last. Changing a limit needs the role admin, and ordered changes only in a queue that no other program used. Returns 409 if the definition needs order and the queue stays unordered, or if conflation changes.
      operationId: define-job-queue
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - emails
            type: string
      requestBody:
        content:
          application/json:
            example:
              maxConcurrency: 4
              retryLimit: 5
            schema:
              $ref: "#/components/schemas/QueueDefinition"
        description: The definition.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                created: false
                changed:
                  - retryLimit
                warnings: []
              schema:
                $ref: "#/components/schemas/DefineJobQueueResponse"
          description: What was done.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Create a queue for jobs, or apply what has changed in its definition
      tags:
        - queues
      x-access-level: read-write
  /api/v1/resources/queues/{queue}/definitions:
    get:
      description: Shows those that its workers have had, and which one is in force.
      operationId: list-definitions
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                definitions:
                  - number: 1
                    state: in_force
                    definition:
                      ordered: true
                    firstSeenAt: "2026-07-30T09:00:00Z"
                    lastSeenAt: "2026-07-30T09:00:00Z"
              schema:
                $ref: "#/components/schemas/TaskDefinitions"
          description: The definitions.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the definitions of a task
      tags:
        - queues
      x-access-level: read-only
  /api/v1/resources/queues/{queue}/definitions/retire:
    post:
      description: The next definition is applied at once. This one stays retired until it has had no worker for five minutes, or a worker that has started since has it while no other definition has a worker. Returns 409 if there is no other.
      operationId: retire-definition
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - emails
            type: string
      requestBody:
        content:
          application/json:
            example:
              number: 2
            schema:
              $ref: "#/components/schemas/RetireDefinitionRequest"
        description: The definition.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                definitions:
                  - number: 1
                    state: in_force
                    definition:
                      ordered: true
                    firstSeenAt: "2026-07-30T09:00:00Z"
                    lastSeenAt: "2026-07-30T09:00:00Z"
              schema:
                $ref: "#/components/schemas/TaskDefinitions"
          description: The definitions after the change.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Stop using a definition of a task
      tags:
        - queues
      x-access-level: admin
  /api/v1/resources/queues/{queue}/depth:
    get:
      description: Returns current counts, unless approximate is set. A pending message is processing (under a live lease), in a back-off, or ready.
      operationId: get-queue-depth
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
        - description: "Consumer group whose backlog is asked for. Absent or empty: the slowest group of each partition."
          explode: false
          in: query
          name: group
          schema:
            description: "Consumer group whose backlog is asked for. Absent or empty: the slowest group of each partition."
            examples:
              - billing
            type: string
        - description: In a queue with more partitions, list only those with pending messages.
          explode: false
          in: query
          name: maxPartitions
          schema:
            description: In a queue with more partitions, list only those with pending messages.
            examples:
              - 1000
            format: int32
            minimum: 1
            type: integer
        - description: With false, the response has only the totals, and its list of partitions is empty.
          explode: false
          in: query
          name: partitions
          schema:
            description: With false, the response has only the totals, and its list of partitions is empty.
            examples:
              - "false"
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                queue: orders
                group: null
                pending: 310
                processing: 24
                ready: 286
                partitionsPending: 1
                partitionsReady: 1
                conflation: false
                effectivePending: 310
                effectiveReady: 286
                partitions: []
                retrying: 0
                approximate: false
              schema:
                $ref: "#/components/schemas/QueueDepth"
          description: The backlog.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the backlog of a queue
      tags:
        - queues
      x-access-level: read-only
  /api/v1/resources/queues/{queue}/options:
    get:
      description: The default is the value that configuring an option as null restores.
      operationId: list-queue-options
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                options:
                  - accepts: true or false
                    default: false
                    description: Enables the age and size limits.
                    enforced: true
                    name: retentionEnabled
                    type: boolean
                    value: true
                queue: orders
              schema:
                $ref: "#/components/schemas/QueueOptionList"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List a queue's options with their defaults
      tags:
        - queues
      x-access-level: read-only
  /api/v1/resources/queues/{queue}/partitions:
    get:
      description: The counts are current. Any order but name reads all matching partitions and returns only those with pending messages.
      operationId: list-partitions
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
        - description: The group to describe. The default is the slowest group of each partition.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: The group to describe. The default is the slowest group of each partition.
            type: string
        - description: Only this partition.
          explode: false
          in: query
          name: partition
          schema:
            description: Only this partition.
            type: string
        - description: Only names that start with this text.
          explode: false
          in: query
          name: prefix
          schema:
            description: Only names that start with this text.
            type: string
        - description: name, or largest first by pending or age (the lag). lag is the same as pending. With a group, leased lists the partitions that its consumers hold, oldest lease first.
          explode: false
          in: query
          name: sort
          schema:
            default: name
            description: name, or largest first by pending or age (the lag). lag is the same as pending. With a group, leased lists the partitions that its consumers hold, oldest lease first.
            type: string
        - description: For the orders pending and age, stop after more partitions than this, and set partial.
          explode: false
          in: query
          name: maxPartitions
          schema:
            description: For the orders pending and age, stop after more partitions than this, and set partial.
            examples:
              - 10000
            format: int32
            minimum: 1
            type: integer
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                partitions:
                  - consumerGroup: billing
                    deadLetters: 0
                    deliveries: 2
                    failures: 2
                    headOffset: 1399
                    id: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    lag: 310
                    lastPushAt: "2026-07-30T09:00:12.000Z"
                    leaseExpiresAt: null
                    logStart: 0
                    messages: 1400
                    name: customer-17
                    nextOffset: 1090
                    oldestPendingAt: "2026-07-30T09:00:00.000Z"
                    retryAt: null
                    sizeBytes: 194883
              schema:
                $ref: "#/components/schemas/PartitionPage"
          description: A page of partitions.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List partitions with a group's position
      tags:
        - queues
      x-access-level: read-only
  /api/v1/resources/queues/{queue}/pause:
    post:
      description: Pops find nothing, and waiting pops keep waiting. Pushes and acks continue.
      operationId: pause-queue
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                queue: orders
                paused: true
                pausedAt: "2026-07-30T09:00:00Z"
                pausedGroups: []
              schema:
                $ref: "#/components/schemas/QueuePause"
          description: The queue is paused.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Pause all groups of a queue
      tags:
        - queues
      x-access-level: admin
  /api/v1/resources/queues/{queue}/pins:
    get:
      description: completedRetentionSeconds deletes only messages that every group has consumed. The counts are refreshed every STATS_INTERVAL_MS.
      operationId: list-pins
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                pins:
                  - consumerGroup: billing
                    countedAt: "2026-07-30T09:00:12.000Z"
                    holdsBack: true
                    lastActiveAt: "2026-07-30T09:00:12.000Z"
                    messages: 310
                    partitions: 1
                    pinnedSince: "2026-07-30T09:00:00.000Z"
              schema:
                $ref: "#/components/schemas/PinPage"
          description: A page of groups.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the groups that retention waits for
      tags:
        - queues
      x-access-level: read-only
  /api/v1/resources/queues/{queue}/resume:
    post:
      description: Groups that were paused separately stay paused.
      operationId: resume-queue
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                queue: orders
                paused: false
                pausedAt: null
                pausedGroups: []
              schema:
                $ref: "#/components/schemas/QueuePause"
          description: The queue is not paused.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Resume a paused queue
      tags:
        - queues
      x-access-level: admin
  /api/v1/resources/queues/{queue}/retention:
    get:
      description: The counts are current, and read all partitions of the queue.
      operationId: get-retention-status
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                active: false
                deletedBytesLastDay: 0
                deletedLastDay: 0
                inactiveBecause: retentionEnabled is false
                lastDeletedAt: null
                messages: 12904
                oldestMessageAt: "2026-07-30T09:00:00.000Z"
                overdueSeconds: 0
                queue: orders
                sizeBytes: 194883
              schema:
                $ref: "#/components/schemas/RetentionStatus"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get a queue's size and recent deletions
      tags:
        - queues
      x-access-level: read-only
  /api/v1/resources/queues/{queue}/retention-preview:
    get:
      description: Deletes nothing. To preview a change of options, configure the queue with dryRun.
      operationId: get-retention-preview
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                queue: shop.orders
                at: "2026-07-30T09:55:51.444Z"
                rules:
                  ageBefore: "2026-07-23T14:55:51.444Z"
                  completedBefore: "2026-07-29T14:55:51.444Z"
                  evictBefore: null
                  hashesBefore: "2026-07-29T14:55:51.444Z"
                  maxBytes: null
                  maxMessages: null
                  holdBefore: null
                  hold: null
                wouldDelete: []
                totals:
                  partitions: 0
                  segments: 0
                  messages: 0
                  unread: 0
                  bytes: 0
                hashes:
                  partitions: 0
                  rows: 0
                compaction:
                  partitions: 0
                  messages: 0
                  tombstones: 0
                  unread: 0
                  bytes: 0
                  later: 0
                  complete: true
                deadLetters:
                  messages: 0
                  bytes: 0
                  complete: true
                partitions: []
                complete: true
              schema:
                $ref: "#/components/schemas/RetentionPreview"
          description: The preview.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Preview what retention and compaction would delete
      tags:
        - queues
      x-access-level: read-only
  /api/v1/resources/tasks:
    get:
      description: Partition counts are current. Message counts come from the last refresh.
      operationId: list-tasks
      responses:
        "200":
          content:
            application/json:
              example:
                tasks: []
              schema:
                $ref: "#/components/schemas/TaskList"
          description: By name; queues without one are left out.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List tasks
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/resources/timers:
    get:
      description: Counts up to 10000 timers of each queue. The queues need not exist.
      operationId: list-timer-queues
      parameters:
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                queues:
                  - queue: reminders
                    timers: 17
                    capped: false
                    failing: 0
                    nextDeliverAt: "2026-07-30T09:00:00Z"
              schema:
                $ref: "#/components/schemas/TimerQueuePage"
          description: A page of queues by name.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the queues that have pending timers
      tags:
        - timers
      x-access-level: read-only
  /api/v1/schedules:
    get:
      description: Lists schedules in byte order of queue and name, without payloads.
      operationId: list-schedules
      parameters:
        - description: Only the schedules of this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only the schedules of this queue.
            examples:
              - reports
            type: string
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                schedules:
                  - queue: reports
                    name: daily
                    cron: 0 6 * * *
                    timezone: Europe/Berlin
                    partition: Default
                    catchUp: latest
                    paused: false
                    next:
                      - "2026-07-31T04:00:00Z"
                      - "2026-08-01T04:00:00Z"
                      - "2026-08-02T04:00:00Z"
                      - "2026-08-03T04:00:00Z"
                      - "2026-08-04T04:00:00Z"
                    lastFiredAt: null
                    lastMissedAt: null
                    lastError: null
                    encrypted: false
                    producerSub: null
                    createdAt: "2026-07-30T09:00:00Z"
                    updatedAt: "2026-07-30T09:00:00Z"
              schema:
                $ref: "#/components/schemas/SchedulePage"
          description: A page of schedules.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List schedules
      tags:
        - schedules
      x-access-level: read-only
  /api/v1/schedules/{queue}/{name}:
    delete:
      description: Messages for times that have already fired are still delivered. A schedule from the definition of a task returns while the task has workers; pause it instead.
      operationId: delete-schedule
      parameters:
        - description: Name of the queue, which need not exist.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, which need not exist.
            examples:
              - reports
            type: string
        - description: Name of the schedule within its queue, percent-encoded.
          in: path
          name: name
          required: true
          schema:
            description: Name of the schedule within its queue, percent-encoded.
            examples:
              - daily
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                deleted: true
              schema:
                $ref: "#/components/schemas/ScheduleDeletion"
          description: Whether the schedule existed.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Delete a schedule
      tags:
        - schedules
      x-access-level: read-write
    get:
      description: Returns the schedule with its next times and its payload, which is decrypted.
      operationId: get-schedule
      parameters:
        - description: Name of the queue, which need not exist.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, which need not exist.
            examples:
              - reports
            type: string
        - description: Name of the schedule within its queue, percent-encoded.
          in: path
          name: name
          required: true
          schema:
            description: Name of the schedule within its queue, percent-encoded.
            examples:
              - daily
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                queue: reports
                name: daily
                cron: 0 6 * * *
                timezone: Europe/Berlin
                partition: Default
                catchUp: latest
                paused: false
                next:
                  - "2026-07-31T04:00:00Z"
                  - "2026-08-01T04:00:00Z"
                  - "2026-08-02T04:00:00Z"
                  - "2026-08-03T04:00:00Z"
                  - "2026-08-04T04:00:00Z"
                lastFiredAt: null
                lastMissedAt: null
                lastError: null
                encrypted: false
                producerSub: null
                createdAt: "2026-07-30T09:00:00Z"
                updatedAt: "2026-07-30T09:00:00Z"
                payload:
                  report: sales
              schema:
                $ref: "#/components/schemas/PeriodicSchedule"
          description: The schedule.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get a schedule
      tags:
        - schedules
      x-access-level: read-only
    put:
      description: A schedule pushes its payload once at each time of a cron expression. Setting the same definition again changes nothing, so every worker can declare its schedules when it starts. The quotas and switches of timers apply. A schedule that a task declares keeps whatever the request omits, and its payload if that of the request is null.
      operationId: set-schedule
      parameters:
        - description: Name of the queue, which need not exist.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, which need not exist.
            examples:
              - reports
            type: string
        - description: Name of the schedule within its queue, percent-encoded.
          in: path
          name: name
          required: true
          schema:
            description: Name of the schedule within its queue, percent-encoded.
            examples:
              - daily
            type: string
      requestBody:
        content:
          application/json:
            example:
              cron: 0 6 * * *
              timezone: Europe/Berlin
              payload:
                report: sales
            schema:
              $ref: "#/components/schemas/ScheduleRequest"
        description: The definition. An unknown member is an error.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                status: created
                queue: reports
                name: daily
                cron: 0 6 * * *
                timezone: Europe/Berlin
                partition: Default
                catchUp: latest
                paused: false
                next:
                  - "2026-07-31T04:00:00Z"
                  - "2026-08-01T04:00:00Z"
                  - "2026-08-02T04:00:00Z"
                  - "2026-08-03T04:00:00Z"
                  - "2026-08-04T04:00:00Z"
                lastFiredAt: null
                lastMissedAt: null
                lastError: null
                encrypted: false
                producerSub: null
                createdAt: "2026-07-30T09:00:00Z"
                updatedAt: "2026-07-30T09:00:00Z"
                payload:
                  report: sales
              schema:
                $ref: "#/components/schemas/PeriodicSchedule"
          description: The schedule.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Create or replace a schedule
      tags:
        - schedules
      x-access-level: write-only
  /api/v1/schedules/{queue}/{name}/fire:
    post:
      description: Sends the message once more, even if the schedule is paused, as a timer that is due now. Its regular times stay the same. Returns 409 while an unfinished job has its unique key.
      operationId: fire-schedule
      parameters:
        - description: Name of the queue, which need not exist.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, which need not exist.
            examples:
              - reports
            type: string
        - description: Name of the schedule within its queue, percent-encoded.
          in: path
          name: name
          required: true
          schema:
            description: Name of the schedule within its queue, percent-encoded.
            examples:
              - daily
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                messageId: 019fb23f-6c60-7000-8a51-3c07d2100000
                transactionId: daily@2026-07-30T09:00:00Z
                scheduledAt: "2026-07-30T09:00:00Z"
              schema:
                $ref: "#/components/schemas/ScheduleFiring"
          description: The ids that the message will have.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Fire a schedule now
      tags:
        - schedules
      x-access-level: read-write
  /api/v1/schedules/{queue}/{name}/pause:
    post:
      description: The times that pass during the pause never fire. Setting the schedule again does not resume it, unless paused is false.
      operationId: pause-schedule
      parameters:
        - description: Name of the queue, which need not exist.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, which need not exist.
            examples:
              - reports
            type: string
        - description: Name of the schedule within its queue, percent-encoded.
          in: path
          name: name
          required: true
          schema:
            description: Name of the schedule within its queue, percent-encoded.
            examples:
              - daily
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                status: updated
                queue: reports
                name: daily
                cron: 0 6 * * *
                timezone: Europe/Berlin
                partition: Default
                catchUp: latest
                paused: true
                next: []
                lastFiredAt: null
                lastMissedAt: null
                lastError: null
                encrypted: false
                producerSub: null
                createdAt: "2026-07-30T09:00:00Z"
                updatedAt: "2026-07-30T09:00:00Z"
                payload:
                  report: sales
              schema:
                $ref: "#/components/schemas/PeriodicSchedule"
          description: The schedule.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Pause a schedule
      tags:
        - schedules
      x-access-level: read-write
  /api/v1/schedules/{queue}/{name}/resume:
    post:
      description: The schedule continues with its next time in the future.
      operationId: resume-schedule
      parameters:
        - description: Name of the queue, which need not exist.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, which need not exist.
            examples:
              - reports
            type: string
        - description: Name of the schedule within its queue, percent-encoded.
          in: path
          name: name
          required: true
          schema:
            description: Name of the schedule within its queue, percent-encoded.
            examples:
              - daily
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                status: updated
                queue: reports
                name: daily
                cron: 0 6 * * *
                timezone: Europe/Berlin
                partition: Default
                catchUp: latest
                paused: false
                next:
                  - "2026-07-31T04:00:00Z"
                  - "2026-08-01T04:00:00Z"
                  - "2026-08-02T04:00:00Z"
                  - "2026-08-03T04:00:00Z"
                  - "2026-08-04T04:00:00Z"
                lastFiredAt: null
                lastMissedAt: null
                lastError: null
                encrypted: false
                producerSub: null
                createdAt: "2026-07-30T09:00:00Z"
                updatedAt: "2026-07-30T09:00:00Z"
                payload:
                  report: sales
              schema:
                $ref: "#/components/schemas/PeriodicSchedule"
          description: The schedule.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Resume a schedule
      tags:
        - schedules
      x-access-level: read-write
  /api/v1/sinks:
    get:
      description: Covers the sinks of all servers. Only queues of the default tenant are archived.
      operationId: list-sinks
      responses:
        "200":
          content:
            application/json:
              example:
                sinks:
                  - sink: default
                    queue: orders
                    state: ok
                    destination: s3://archive/queen
                    owner: regent-1/7/K3QZ5A
                    archivedUntil: "2026-07-30T09:00:00Z"
                    lagSeconds: 42
                    windows: 12
                    records: 12904
                    bytes: 194883
                    recordsLost: 0
                    hold: true
                    lastCommitAt: "2026-07-30T09:00:00Z"
                    lastError: null
                    lastErrorAt: null
                    safeTimeHeldBy: null
              schema:
                $ref: "#/components/schemas/SinkList"
          description: The sinks.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List archived queues and their progress
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/stats/groups:
    get:
      description: Returns one entry per group and queue. The counts are refreshed every STATS_INTERVAL_MS.
      operationId: list-group-stats
      parameters:
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            type: string
        - description: Only this group.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: Only this group.
            type: string
        - description: Only group or queue names that contain this text, in any case.
          explode: false
          in: query
          name: search
          schema:
            description: Only group or queue names that contain this text, in any case.
            type: string
        - description: name; state (worst first); or largest first by pending or age (the lag). lag is the same as pending.
          explode: false
          in: query
          name: sort
          schema:
            default: name
            description: name; state (worst first); or largest first by pending or age (the lag). lag is the same as pending.
            type: string
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                groups:
                  - consumedPerSecond: 40
                    consumerGroup: billing
                    countedAt: "2026-07-30T09:00:12.000Z"
                    lag: 310
                    laggingPartitions: 1
                    lastActiveAt: "2026-07-30T09:00:12.000Z"
                    leases: 1
                    oldestPendingAt: "2026-07-30T09:00:00.000Z"
                    partitions: 8
                    queue: orders
                    stuckPartitions: 0
                    subscriptionMode: all
                total: 1
              schema:
                $ref: "#/components/schemas/GroupStatsPage"
          description: A page of groups.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Search and sort consumer groups by their stored counts
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/stats/history:
    get:
      description: Includes traffic through SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two hours, and otherwise 15 minutes. Rates are too low for a step in which idle partitions were deleted.
      operationId: get-stats-history
      parameters:
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            type: string
        - description: The group whose consumption, pending messages and lag to return. Requires queue. An unknown group has no points.
          explode: false
          in: query
          name: consumerGroup
          schema:
            description: The group whose consumption, pending messages and lag to return. Requires queue. An unknown group has no points.
            type: string
        - description: How far to go back.
          explode: false
          in: query
          name: seconds
          schema:
            default: 900
            description: How far to go back.
            format: int32
            maximum: 86400
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                points:
                  - at: "2026-07-30T09:00:12.000Z"
                    consumedPerSecond: 40
                    deadLetters: 0
                    lagSeconds: 12
                    pending: 310
                    pushedPerSecond: 41.5
                stepSeconds: 10
              schema:
                $ref: "#/components/schemas/StatsHistory"
          description: The series.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get recent traffic and backlog
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/stats/job-counts:
    get:
      description: Small tasks are counted now. The others have the counts of the last statistics refresh.
      operationId: count-task-jobs
      parameters:
        - description: Only the task with this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only the task with this queue.
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                pending: 11
                running: 3
                retrying: 0
                postponed: 0
                scheduled: 0
                deadLetters: 0
                canceled: 0
                completed: 120
                countedAt: "2026-07-30T09:00:00Z"
              schema:
                $ref: "#/components/schemas/TaskJobCounts"
          description: The counts.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Count the jobs of all tasks by state
      tags:
        - jobs
      x-access-level: read-only
  /api/v1/stats/queues:
    get:
      description: The counts are refreshed every STATS_INTERVAL_MS. A new queue is listed at once.
      operationId: list-queue-stats
      parameters:
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            type: string
        - description: Only names that contain this text, in any case.
          explode: false
          in: query
          name: search
          schema:
            description: Only names that contain this text, in any case.
            type: string
        - description: name, or largest first by pending, age (the lag), deadLetters, size or bytes (the stored size).
          explode: false
          in: query
          name: sort
          schema:
            default: name
            description: name, or largest first by pending, age (the lag), deadLetters, size or bytes (the stored size).
            type: string
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                queues:
                  - cleanupPolicy: delete
                    consumedPerSecond: 40
                    countedAt: "2026-07-30T09:00:12.000Z"
                    createdAt: "2026-07-30T09:00:00.000Z"
                    deadLetters: 0
                    groups: 1
                    messages: 12904
                    name: orders
                    namespace: shop
                    oldestPendingAt: "2026-07-30T09:00:00.000Z"
                    partitions: 8
                    pending: 310
                    processing: 24
                    pushedPerSecond: 41.5
                    retainedBytes: 194883
                    slowestGroup: billing
                    task: ""
                total: 1
              schema:
                $ref: "#/components/schemas/QueueStatsPage"
          description: A page of queues.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Search and sort queues by their stored counts
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/stats/refresh:
    post:
      description: Runs the periodic refresh now, without changing its schedule. Does not measure bytes or segments. A rate over less than three seconds is 0.
      operationId: refresh-stats
      responses:
        "200":
          content:
            application/json:
              example:
                engine: segments
                queuesUpdated: 2
                queuesChanged: 0
                segPartitions: 5
                namespaces:
                  namespacesUpdated: 0
                tasks:
                  tasksUpdated: 0
                system:
                  systemUpdated: 1
                refreshedAt: "2026-07-30T09:55:52.905Z"
              schema:
                $ref: "#/components/schemas/StatsSummary"
          description: What was counted.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Refresh queue statistics
      tags:
        - numbers
      x-access-level: admin
  /api/v1/stats/task-errors:
    get:
      description: Examines up to 1000 jobs. /api/v1/dlq/summary does the same for those that have failed for good.
      operationId: list-task-errors
      parameters:
        - description: The queue of the task.
          explode: false
          in: query
          name: queue
          required: true
          schema:
            description: The queue of the task.
            examples:
              - emails
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                sampled: 3
                causes:
                  - signature: no answer after <n> s
                    task: emails
                    count: 3
                    lastError: no answer after 30 s
                    lastFailedAt: "2026-07-30T09:00:00Z"
                    reference: ZW1haWxzH0RlZmF1bHQtMB93ZWxjb21lLTcfMTA5MA
              schema:
                $ref: "#/components/schemas/TaskErrors"
          description: The causes.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Group the retrying jobs of a task by cause
      tags:
        - jobs
      x-access-level: read-only
  /api/v1/stats/task-history:
    get:
      description: Includes workers that use SQL. Steps are 10 seconds for up to 20 minutes, one minute for up to two hours, and otherwise 15 minutes. An attempt counts in the step in which it ended.
      operationId: get-task-history
      parameters:
        - description: Only the task with this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only the task with this queue.
            type: string
        - description: How far to go back.
          explode: false
          in: query
          name: seconds
          schema:
            default: 900
            description: How far to go back.
            format: int32
            maximum: 86400
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                stepSeconds: 10
                total:
                  completed: 120
                  retried: 3
                  failed: 0
                  completedPerSecond: 12
                  retriedPerSecond: 0.3
                  failedPerSecond: 0
                  waitSeconds:
                    p50: 0.004
                    p95: 0.02
                    p99: 0.31
                  runSeconds:
                    p50: 0.18
                    p95: 0.6
                    p99: 1.4
                points:
                  - at: "2026-07-30T09:00:00Z"
                    completed: 120
                    retried: 3
                    failed: 0
                    completedPerSecond: 12
                    retriedPerSecond: 0.3
                    failedPerSecond: 0
                    waitSeconds:
                      p50: 0.004
                      p95: 0.02
                      p99: 0.31
                    runSeconds:
                      p50: 0.18
                      p95: 0.6
                      p99: 1.4
              schema:
                $ref: "#/components/schemas/TaskHistory"
          description: The series.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the rates, failures and durations of tasks over time
      tags:
        - jobs
      x-access-level: read-only
  /api/v1/stats/tasks:
    get:
      description: Lists the queues that a task has defined. All numbers but those of workers are refreshed every STATS_INTERVAL_MS.
      operationId: list-task-stats
      parameters:
        - description: Only the task with this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only the task with this queue.
            type: string
        - description: Only names that contain this text, in any case.
          explode: false
          in: query
          name: search
          schema:
            description: Only names that contain this text, in any case.
            type: string
        - description: name; pending, with the tasks without a worker first; failures; or health, with the most affected jobs first.
          explode: false
          in: query
          name: sort
          schema:
            default: name
            description: name; pending, with the tasks without a worker first; failures; or health, with the most affected jobs first.
            type: string
        - description: The period of recent.
          explode: false
          in: query
          name: seconds
          schema:
            default: 900
            description: The period of recent.
            format: int32
            maximum: 86400
            minimum: 1
            type: integer
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
        - description: The value of next from the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The value of next from the previous page.
            maxLength: 4096
            pattern: ^[A-Za-z0-9_-]*$
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                tasks:
                  - queue: emails
                    consumerGroup: __QUEUE_MODE__
                    paused: false
                    workers: 2
                    running: 3
                    withoutWorker: false
                    pending: 14
                    lagSeconds: 1
                    deadLetters: 0
                    countedAt: "2026-07-30T09:00:00Z"
                    recent:
                      completed: 120
                      retried: 3
                      failed: 0
                      completedPerSecond: 12
                      retriedPerSecond: 0.3
                      failedPerSecond: 0
                      waitSeconds:
                        p50: 0.004
                        p95: 0.02
                        p99: 0.31
                      runSeconds:
                        p50: 0.18
                        p95: 0.6
                        p99: 1.4
                    health:
                      state: active
                      affectedJobs: 0
                      delaySeconds: 1
                    unfinished:
                      pending: 11
                      running: 3
                      retrying: 0
                      postponed: 0
                total: 1
              schema:
                $ref: "#/components/schemas/TaskStatsPage"
          description: A page of tasks.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List tasks with their health, workers, backlog, rates and durations
      tags:
        - jobs
      x-access-level: read-only
  /api/v1/status:
    get:
      description: Covers all tenants. Points are 1 minute apart for a range of up to an hour, 5 up to 6 hours, 15 up to a day, 60 up to a week, and otherwise 360. Server counters are written every METRICS_FLUSH_MS. With a filter, throughput covers the matching queues.
      operationId: get-status
      parameters:
        - description: Start of the range; an hour ago by default.
          explode: false
          in: query
          name: from
          schema:
            description: Start of the range; an hour ago by default.
            examples:
              - "2026-07-30T09:00:00Z"
            type: string
        - description: End of the range; now by default.
          explode: false
          in: query
          name: to
          schema:
            description: End of the range; now by default.
            type: string
        - description: Only this queue, in throughput and queues.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue, in throughput and queues.
            examples:
              - orders
            type: string
        - description: Only queues with this label, in throughput and queues.
          explode: false
          in: query
          name: namespace
          schema:
            description: Only queues with this label, in throughput and queues.
            type: string
        - description: Only queues with this label, in throughput and queues.
          explode: false
          in: query
          name: task
          schema:
            description: Only queues with this label, in throughput and queues.
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                timeRange:
                  from: "2026-07-30T08:55:51.559Z"
                  to: "2026-07-30T09:55:51.559Z"
                bucketMinutes: 1
                pointCount: 3
                throughput:
                  - timestamp: "2026-07-30T09:55:00.000Z"
                    ingested: 46
                    processed: 24
                    popMessages: 28
                    ingestedPerSecond: 0.77
                    processedPerSecond: 0.4
                    popPerSecond: 0.47
                    avgLagMs: 1543.76
                    maxLagMs: 2593
                    avgEventLoopLagMs: 2.05
                    maxEventLoopLagMs: 39
                    minFreeSlots: 5
                    dbErrors: 0
                    ackFailed: 2
                    dlqCount: 2
                    queenCpuUserPct: 0.45
                    queenCpuSysPct: 0.34
                    queenRssMb: 29.1
                    dbPoolActive: 0.25
                    dbPoolIdle: 8.75
                    dbPoolSize: 9.0
                queues:
                  - id: a5434355-8988-42a7-8d09-c7463fef89e6
                    name: shop.prices
                    namespace: ""
                    task: ""
                    partitions: 1
                    totalConsumed: 0
                messages:
                  total: 46
                  pending: 31
                  processing: 2
                  completed: 24
                  failed: 2
                  deadLetter: 2
                  requests:
                    push: 46
                    pop: 7
                    ack: 6
                  batchEfficiency:
                    push: 1.0
                    pop: 4.0
                    ack: 4.33
                leases:
                  active: 1
                  partitionsWithLeases: 1
                  totalBatchSize: 2
                  totalAcked: 0
                deadLetterQueue:
                  totalMessages: 2
                  currentMessages: 2
                  affectedPartitions: 1
                  topErrors:
                    - error: card declined
                      count: 2
                workers:
                  - hostname: app-1
                    workerId: 0
                    avgEventLoopLagMs: 6.17
                    maxEventLoopLagMs: 201
                    freeSlots: 1
                    dbConnections: 9
                    jobQueueSize: null
                    messagesProcessed: 100
                errors:
                  dbErrors: 0
                  ackFailed: 2
                  dlqMessages: 2
                statsAge: 3
              schema:
                $ref: "#/components/schemas/Status"
          description: The status.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the status of all servers, queues, leases and dead letters
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/status/analytics:
    get:
      description: Messages removed by retention or compaction are not counted.
      operationId: get-message-series
      parameters:
        - description: Start of the range; 24 hours ago by default.
          explode: false
          in: query
          name: from
          schema:
            description: Start of the range; 24 hours ago by default.
            examples:
              - "2026-07-30T09:00:00Z"
            type: string
        - description: End of the range; now by default.
          explode: false
          in: query
          name: to
          schema:
            description: End of the range; now by default.
            type: string
        - description: minute, hour or day; anything else is hour. At most 100000 points.
          explode: false
          in: query
          name: interval
          schema:
            description: minute, hour or day; anything else is hour. At most 100000 points.
            examples:
              - hour
            type: string
        - description: Only of this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only of this queue.
            examples:
              - orders
            type: string
        - description: Only of queues with this label.
          explode: false
          in: query
          name: namespace
          schema:
            description: Only of queues with this label.
            type: string
        - description: Only of queues with this label.
          explode: false
          in: query
          name: task
          schema:
            description: Only of queues with this label.
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                dataPoints:
                  - timestamp: "2026-07-29T14:00:00.000Z"
                    messages: 0
                interval: hour
                from: "2026-07-29T14:55:51.739Z"
                to: "2026-07-30T09:55:51.739Z"
              schema:
                $ref: "#/components/schemas/MessageSeries"
          description: A point each interval, in UTC, zeros included.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Count retained messages by time
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/status/buffers:
    get:
      description: Counts spooled messages and those that could not be stored. All counts are 0 without FILE_BUFFER_DIR.
      operationId: get-buffers
      responses:
        "200":
          content:
            application/json:
              example:
                pending: 0
                failed: 0
                dbHealthy: true
                worker: 0
              schema:
                $ref: "#/components/schemas/Buffers"
          description: OK
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the status of this server's spool
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/status/disk:
    get:
      description: Lets the database write a small temporary file, at most every ten seconds.
      operationId: get-disk-status
      responses:
        "200":
          content:
            application/json:
              example:
                full: false
              schema:
                $ref: "#/components/schemas/DiskStatus"
          description: The state of the disk.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Check whether the database's disk is full
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/status/queues:
    get:
      description: All numbers from the last refresh (STATS_INTERVAL_MS).
      operationId: list-queue-status
      parameters:
        - description: Only this queue.
          explode: false
          in: query
          name: queue
          schema:
            description: Only this queue.
            examples:
              - orders
            type: string
        - description: Only queues with this label.
          explode: false
          in: query
          name: namespace
          schema:
            description: Only queues with this label.
            type: string
        - description: Only queues with this label.
          explode: false
          in: query
          name: task
          schema:
            description: Only queues with this label.
            type: string
        - description: "Ignored: counts come from the last refresh."
          explode: false
          in: query
          name: from
          schema:
            description: "Ignored: counts come from the last refresh."
            type: string
        - description: Ignored.
          explode: false
          in: query
          name: to
          schema:
            description: Ignored.
            type: string
        - description: Page size, at most 1000.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size, at most 1000.
            format: int32
            maximum: 2147483647
            minimum: 0
            type: integer
        - description: Number of rows to skip.
          explode: false
          in: query
          name: offset
          schema:
            default: 0
            description: Number of rows to skip.
            format: int32
            maximum: 2147483647
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                queues:
                  - id: a5434355-8988-42a7-8d09-c7463fef89e6
                    name: shop.prices
                    namespace: ""
                    task: ""
                    createdAt: "2026-07-30T09:54:32.135Z"
                    partitions: 1
                    messages:
                      total: 1
                      pending: 1
                      processing: 0
                      completed: 0
                      deadLetter: 0
                pagination:
                  limit: 100
                  offset: 0
              schema:
                $ref: "#/components/schemas/QueueStatusList"
          description: A page of queues.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List queues with their cached counts, newest first
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/status/queues/{queue}:
    get:
      description: Returns current counts. With many partitions, set maxPartitions.
      operationId: get-queue-status
      parameters:
        - description: Name of the queue, percent-encoded.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue, percent-encoded.
            examples:
              - orders
            type: string
        - description: If the queue has more partitions, list none, and take the totals from the last refresh if there has been one. The default is 500000.
          explode: false
          in: query
          name: maxPartitions
          schema:
            description: If the queue has more partitions, list none, and take the totals from the last refresh if there has been one. The default is 500000.
            examples:
              - 1000
            format: int32
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                queue:
                  id: 6f7e617b-2a2b-4ccb-95e7-a4e2e6cd0cd0
                  name: shop.orders
                  namespace: ""
                  task: ""
                  priority: 0
                  createdAt: "2026-07-30T09:54:32.028Z"
                  config:
                    leaseTime: 60
                    retryLimit: 3
                    retryDelay: 1000
                    ttl: 3600
                    maxQueueSize: 0
                    deadLetterQueue: true
                partitions:
                  - id: 26a73975-ed69-4eee-867b-533abe5b4192
                    name: customer-0
                    createdAt: "2026-07-30T09:54:32.321Z"
                    messages:
                      total: 10
                      pending: 10
                      processing: 0
                      completed: 0
                      failed: null
                      deadLetter: 0
                    stats:
                      total: 10
                      pending: 10
                      processing: 0
                      completed: 0
                      failed: null
                      deadLetter: 0
                    cursor:
                      totalConsumed: 0
                      batchesConsumed: 0
                    lastActivity: null
                    oldestMessage: "2026-07-30T09:54:32.436Z"
                    newestMessage: "2026-07-30T09:54:33.858Z"
                totals:
                  messages:
                    total: 40
                    pending: 30
                    processing: 2
                    completed: 8
                    failed: null
                    deadLetter: 2
              schema:
                $ref: "#/components/schemas/QueueStatus"
          description: The queue.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the consumption progress of a queue
      tags:
        - numbers
      x-access-level: read-only
  /api/v1/system/kv-timers:
    get:
      description: Also shows the age of this server's copy of the quotas.
      operationId: get-kv-switches
      responses:
        "200":
          content:
            application/json:
              example:
                kvEnabled: true
                timersScheduleEnabled: true
                timersFireEnabled: true
                quotaTenants: 1
                quotaAgeMs: 1200
                quotaHot: false
              schema:
                $ref: "#/components/schemas/KVSwitches"
          description: The switches.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the key-value and timer switches
      tags:
        - operations
      x-access-level: admin
    post:
      description: A disabled operation returns 503, or 403 in a transaction. Timers can always be read and canceled. The other servers follow within half a second.
      operationId: set-kv-switches
      requestBody:
        content:
          application/json:
            example:
              timersFire: true
            schema:
              $ref: "#/components/schemas/KVSwitchRequest"
        description: The switches to change.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                kvEnabled: true
                timersScheduleEnabled: true
                timersFireEnabled: true
                quotaTenants: 1
                quotaAgeMs: 1200
                quotaHot: false
              schema:
                $ref: "#/components/schemas/KVSwitches"
          description: The switches.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Enable or disable the key-value store and timers
      tags:
        - operations
      x-access-level: admin
  /api/v1/system/maintenance:
    get:
      description: Reads the switches from the database; while it is away, as this server saw them last.
      operationId: get-maintenance
      responses:
        "200":
          content:
            application/json:
              example:
                maintenanceMode: false
                popMaintenanceMode: false
                bufferedMessages: 0
                bufferHealthy: false
                bufferStats:
                  pendingCount: 0
                  failedCount: 0
                  dbHealthy: true
                  failedFiles:
                    count: 0
                    totalBytes: 0
                    totalMB: 0
                    failoverCount: 0
                    qos0Count: 0
              schema:
                $ref: "#/components/schemas/MaintenanceStatus"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Maintenance switches and this server's spool
      tags:
        - operations
      x-access-level: admin
    post:
      description: While pushes are paused every server keeps them in its spool (FILE_BUFFER_DIR) and answers buffered; afterwards they are replayed, each exactly once. A server without a spool answers 503. The other servers follow within half a second.
      operationId: set-maintenance
      requestBody:
        content:
          application/json:
            example:
              enabled: true
            schema:
              $ref: "#/components/schemas/Switch"
        description: The switch.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                maintenanceMode: false
                bufferedMessages: 0
                bufferHealthy: false
                message: pushes are stored again
              schema:
                $ref: "#/components/schemas/PushSwitchResult"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Pause or resume pushes
      tags:
        - operations
      x-access-level: admin
  /api/v1/system/maintenance/pop:
    get:
      description: As this server saw the switch last.
      operationId: get-pop-maintenance
      responses:
        "200":
          content:
            application/json:
              example:
                popMaintenanceMode: false
                message: pops deliver
              schema:
                $ref: "#/components/schemas/PopSwitch"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Are pops paused
      tags:
        - operations
      x-access-level: admin
    post:
      description: While pops are paused each answers 204 at once. Acks, extends and transactions go on. The other servers follow within half a second.
      operationId: set-pop-maintenance
      requestBody:
        content:
          application/json:
            example:
              enabled: true
            schema:
              $ref: "#/components/schemas/Switch"
        description: The switch.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                popMaintenanceMode: false
                message: pops deliver
              schema:
                $ref: "#/components/schemas/PopSwitch"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Pause or resume pops
      tags:
        - operations
      x-access-level: admin
  /api/v1/system/shared-state:
    get:
      description: Kept for clients that ask.
      operationId: get-shared-state
      responses:
        "200":
          content:
            application/json:
              example:
                enabled: false
                reason: single_node_segments_broker
                maintenance_mode: false
                pop_maintenance_mode: false
              schema:
                $ref: "#/components/schemas/SharedState"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: State that servers share
      tags:
        - operations
      x-access-level: admin
  /api/v1/system/tasks:
    get:
      description: Returns the last run and the next due time of each task.
      operationId: list-maintenance-tasks
      responses:
        "200":
          content:
            application/json:
              example:
                tasks:
                  - enabled: true
                    holder: null
                    lastDurationMs: 9
                    lastEndAt: "2026-07-30T09:00:00.009Z"
                    lastStartAt: "2026-07-30T09:00:00.000Z"
                    nextDueAt: "2026-07-30T09:00:12.000Z"
                    overdueSeconds: 0
                    periodSeconds: 12
                    running: false
                    runs: 360
                    task: stats_refresh
              schema:
                $ref: "#/components/schemas/MaintenanceTaskList"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the background tasks
      tags:
        - operations
      x-access-level: admin
  /api/v1/timers:
    post:
      description: Applies all operations or none. A timer pushes its message once, no earlier than deliverAt, with the returned ids. The message is not deduplicated, so repeating a request after its timer has fired delivers it again.
      operationId: apply-timers
      requestBody:
        content:
          application/json:
            example:
              operations:
                - delayMs: 60000
                  op: schedule
                  payload: eyJjYXJ0IjoxN30=
                  queue: reminders
                  timerKey: cart-17
            schema:
              $ref: "#/components/schemas/TimersRequest"
        description: The operations. A bare array is also accepted.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                results:
                  - ok: true
                    status: scheduled
                    queue: reminders
                    timerKey: cart-17
                    txn: 019fb23f-6c60-7000-8a51-3c07d2100000
                    messageId: 019fb23f-6c60-7000-8a51-3c07d2100000
                    deliverAt: "2026-07-30T09:01:00.000000Z"
              schema:
                $ref: "#/components/schemas/TimersResponse"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Schedule and cancel timers
      tags:
        - timers
      x-access-level: write-only
  /api/v1/timers/{queue}:
    get:
      description: Lists pending timers in byte order of their keys, without payloads. The queue need not exist.
      operationId: list-timers
      parameters:
        - description: Name of the queue.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue.
            examples:
              - reminders
            type: string
        - description: list (the default) or count.
          explode: false
          in: query
          name: mode
          schema:
            description: list (the default) or count.
            examples:
              - list
            type: string
        - description: Selects keys that start with this text. A count requires 1 to 128 bytes.
          explode: false
          in: query
          name: prefix
          schema:
            description: Selects keys that start with this text. A count requires 1 to 128 bytes.
            examples:
              - cart-
            type: string
        - description: The nextAfter of the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The nextAfter of the previous page.
            examples:
              - cart-16
            type: string
        - description: "Timers per page: 100 by default, at most 1000."
          explode: false
          in: query
          name: limit
          schema:
            description: "Timers per page: 100 by default, at most 1000."
            examples:
              - 100
            format: int64
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                rows:
                  - queue: reminders
                    timerKey: cart-17
                    partition: Default
                    deliverAt: "2026-07-30T09:01:00.000000Z"
                    txn: 019fb23f-6c60-7000-8a51-3c07d2100000
                    messageId: 019fb23f-6c60-7000-8a51-3c07d2100000
                    payloadZstd: false
                    encrypted: false
                    producerSub: null
                    attempts: 0
                    lastError: null
                    claimed: false
                    createdAt: "2026-07-30T09:00:00.000000Z"
                    updatedAt: "2026-07-30T09:00:00.000000Z"
                truncated: false
                nextAfter: null
              schema:
                $ref: "#/components/schemas/TimerList"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List or count the timers of a queue
      tags:
        - timers
      x-access-level: read-only
  /api/v1/timers/{queue}/{timerKey}:
    delete:
      description: The status cancelled guarantees that the message is not pushed. A timer that has fired is absent. Quotas and switches do not apply.
      operationId: cancel-timer
      parameters:
        - description: Name of the queue.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue.
            examples:
              - reminders
            type: string
        - description: Key of the timer. Slashes need no escaping.
          in: path
          name: timerKey
          required: true
          schema:
            description: Key of the timer. Slashes need no escaping.
            examples:
              - cart-17
            type: string
        - description: Returned if the timer is absent. It is not a condition.
          explode: false
          in: query
          name: txn
          schema:
            description: Returned if the timer is absent. It is not a condition.
            examples:
              - reminder-17
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                ok: true
                status: cancelled
                queue: reminders
                timerKey: cart-17
                txn: 019fb23f-6c60-7000-8a51-3c07d2100000
              schema:
                $ref: "#/components/schemas/TimerResult"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Cancel a timer
      tags:
        - timers
      x-access-level: read-write
    get:
      description: Returns a pending timer with its payload, or 200 with found false.
      operationId: get-timer
      parameters:
        - description: Name of the queue.
          in: path
          name: queue
          required: true
          schema:
            description: Name of the queue.
            examples:
              - reminders
            type: string
        - description: Key of the timer. Slashes need no escaping.
          in: path
          name: timerKey
          required: true
          schema:
            description: Key of the timer. Slashes need no escaping.
            examples:
              - cart-17
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                found: true
                queue: reminders
                timerKey: cart-17
                partition: Default
                deliverAt: "2026-07-30T09:01:00.000000Z"
                txn: 019fb23f-6c60-7000-8a51-3c07d2100000
                messageId: 019fb23f-6c60-7000-8a51-3c07d2100000
                payloadZstd: false
                encrypted: false
                producerSub: null
                attempts: 0
                lastError: null
                claimed: false
                createdAt: "2026-07-30T09:00:00.000000Z"
                updatedAt: "2026-07-30T09:00:00.000000Z"
                payload: eyJjYXJ0IjoxN30=
              schema:
                $ref: "#/components/schemas/TimerLookup"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get a timer
      tags:
        - timers
      x-access-level: read-only
  /api/v1/traces:
    post:
      description: Traces outlive their message, its partition and its queue; nothing purges them.
      operationId: record-trace
      requestBody:
        content:
          application/json:
            example:
              data:
                text: charged
              partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
              traceNames:
                - order 4711
              transactionId: order-4711
            schema:
              $ref: "#/components/schemas/TraceRequest"
        description: The note.
        required: true
      responses:
        "201":
          content:
            application/json:
              example:
                success: true
                traceId: 01890a5d-ac97-7000-8000-1b2c3d4e5f60
              schema:
                $ref: "#/components/schemas/TraceResponse"
          description: It is stored.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              example:
                success: false
                error: Message not found
                code: QN404
                retryable: false
              schema:
                $ref: "#/components/schemas/TraceRefusal"
          description: The partition is somebody else's.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Record a trace for a message
      tags:
        - browse
      x-access-level: read-write
  /api/v1/traces/by-name/{traceName}:
    get:
      description: Returns the traces of all queues that have the name in traceNames.
      operationId: list-traces-by-name
      parameters:
        - description: Percent-encoded.
          in: path
          name: traceName
          required: true
          schema:
            description: Percent-encoded.
            examples:
              - order 4711
            type: string
        - description: Page size, at most 1000.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size, at most 1000.
            format: int32
            maximum: 2147483647
            minimum: 0
            type: integer
        - description: Number of rows to skip.
          explode: false
          in: query
          name: offset
          schema:
            default: 0
            description: Number of rows to skip.
            format: int32
            maximum: 2147483647
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                traces:
                  - id: 84bff1a5-15a9-4c81-bc00-f576f9fac07a
                    worker_id: seg-rust
                    created_at: "2026-07-30T09:54:35.188Z"
                    event_type: info
                    queue_name: shop.orders
                    trace_names:
                      - order-flow
                    partition_id: 28f821b9-f30d-4084-ba1c-ce80ac16ab2d
                    consumer_group: billing
                    partition_name: customer-2
                    transaction_id: order-4702
                    message_payload: null
                    data:
                      step: charged
                total: 1
                pagination:
                  limit: 100
                  offset: 0
              schema:
                $ref: "#/components/schemas/NamedTraceList"
          description: A page of traces.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the traces with a given name, oldest first
      tags:
        - browse
      x-access-level: read-only
  /api/v1/traces/names:
    get:
      description: Returns each name with its number of traces and messages, most recently used first.
      operationId: list-trace-names
      parameters:
        - description: Page size, at most 1000.
          explode: false
          in: query
          name: limit
          schema:
            default: 50
            description: Page size, at most 1000.
            format: int32
            maximum: 2147483647
            minimum: 0
            type: integer
        - description: Number of rows to skip.
          explode: false
          in: query
          name: offset
          schema:
            default: 0
            description: Number of rows to skip.
            format: int32
            maximum: 2147483647
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                trace_names:
                  - trace_name: order-flow
                    trace_count: 1
                    message_count: 1
                    last_seen: "2026-07-30T09:54:35.188Z"
                total: 1
                pagination:
                  limit: 50
                  offset: 0
              schema:
                $ref: "#/components/schemas/TraceNameList"
          description: A page of names.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List trace names
      tags:
        - browse
      x-access-level: read-only
  /api/v1/traces/{partitionId}/{transactionId}:
    get:
      description: Returns an empty list if there are no traces, whether or not the message exists.
      operationId: list-traces
      parameters:
        - description: The value from the popped message.
          in: path
          name: partitionId
          required: true
          schema:
            description: The value from the popped message.
            examples:
              - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
            type: string
        - description: As delivered, percent-encoded.
          in: path
          name: transactionId
          required: true
          schema:
            description: As delivered, percent-encoded.
            examples:
              - order-4711
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                traces:
                  - id: 84bff1a5-15a9-4c81-bc00-f576f9fac07a
                    worker_id: seg-rust
                    created_at: "2026-07-30T09:54:35.188Z"
                    event_type: info
                    trace_names:
                      - order-flow
                    consumer_group: billing
                    data:
                      step: charged
              schema:
                $ref: "#/components/schemas/TraceList"
          description: The first 1000 traces; none is an empty list.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the traces of a message, oldest first
      tags:
        - browse
      x-access-level: read-only
  /api/v1/transaction:
    post:
      description: "Runs one database transaction over any queues, groups, keys and timers. A rollback returns 200 with success false. An error status means that nothing changed, unless the outcome of the commit could not be confirmed. A retry is safe if every message has a transactionId: it returns duplicate if the first attempt committed."
      operationId: transaction
      requestBody:
        content:
          application/json:
            example:
              operations:
                - items:
                    - payload:
                        total: 12.5
                      queue: invoices
                      transactionId: invoice-of-4711
                  type: push
                - consumerGroup: billing
                  leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
                  partitionId: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                  transactionId: order-4711
                  type: ack
            schema:
              $ref: "#/components/schemas/TransactionRequest"
        description: The operations.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                results:
                  - index: 0
                    messageId: 01890a5d-ac96-7000-8000-0000002dd000
                    queueName: invoices
                    success: true
                    transactionId: invoice-of-4711
                    type: push
                  - dlq: false
                    error: null
                    index: 1
                    success: true
                    transactionId: order-4711
                    type: ack
                success: true
                transactionId: 01890a5d-ac97-7000-8000-1b2c3d4e5f60
              schema:
                $ref: "#/components/schemas/TransactionResponse"
          description: What happened, or why nothing did.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Store and acknowledge messages, all or nothing
      tags:
        - messages
      x-access-level: read-write
  /api/v1/wait:
    post:
      description: "Replaces a waiting pop for each idle queue, and keeps the groups active as that would. It delivers nothing and creates no queue or group, so pop each queue once beforehand. A queue in the response may have nothing to deliver, for example after a change of its options: pop it with wait=true, and include it again when that pop comes back empty."
      operationId: wait-for-messages
      requestBody:
        content:
          application/json:
            example:
              groups:
                - queue: emails
                - queue: orders
                  consumerGroup: billing
              timeoutMs: 20000
            schema:
              $ref: "#/components/schemas/WaitRequest"
        description: The groups.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                ready:
                  - queue: emails
              schema:
                $ref: "#/components/schemas/WaitResponse"
          description: The groups that should pop.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Wait until any of several queues may have messages
      tags:
        - messages
      x-access-level: read-write
  /api/v1/whoami:
    get:
      description: Every role may call this route.
      operationId: get-identity
      responses:
        "200":
          content:
            application/json:
              example:
                accessLevels:
                  - read-only
                authRequired: true
                roles:
                  - read-only
                serverWide: true
                subject: key:grafana
                tenant: 00000000-0000-0000-0000-000000000001
              schema:
                $ref: "#/components/schemas/Identity"
          description: OK
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the caller's subject, roles and tenant
      tags:
        - operations
      x-access-level: any-role
  /api/v1/workers:
    get:
      description: A worker is listed until it stops, or for a minute after its last report.
      operationId: list-workers
      responses:
        "200":
          content:
            application/json:
              example:
                workers:
                  - id: 0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70
                    name: web-1:42
                    startedAt: "2026-07-30T09:00:00Z"
                    lastSeenAt: "2026-07-30T09:00:00Z"
                    tasks:
                      - queue: emails
                        running: 3
              schema:
                $ref: "#/components/schemas/WorkerList"
          description: The workers.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the workers of tasks
      tags:
        - jobs
      x-access-level: read-only
  /api/v1/workers/{id}:
    delete:
      description: Its leases and definitions are not affected.
      operationId: remove-worker
      parameters:
        - description: A UUID that the worker has chosen at its start.
          in: path
          name: id
          required: true
          schema:
            description: A UUID that the worker has chosen at its start.
            examples:
              - 0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                removed: true
              schema:
                $ref: "#/components/schemas/WorkerRemoval"
          description: It is not listed.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Remove a worker that has stopped from the list
      tags:
        - jobs
      x-access-level: read-write
    put:
      description: The client libraries send this every 15 seconds, and sooner if a waitsFor changes. It keeps the worker's definitions active, and lets others lapse.
      operationId: report-worker
      parameters:
        - description: A UUID that the worker has chosen at its start.
          in: path
          name: id
          required: true
          schema:
            description: A UUID that the worker has chosen at its start.
            examples:
              - 0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70
            type: string
      requestBody:
        content:
          application/json:
            example:
              name: web-1:42
              tasks:
                - queue: emails
                  definition: {}
                  running: 3
              schedules: []
            schema:
              $ref: "#/components/schemas/WorkerReport"
        description: The worker.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                warnings: []
              schema:
                $ref: "#/components/schemas/WorkerReportResponse"
          description: It is listed.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Report that a worker is running
      tags:
        - jobs
      x-access-level: read-write
  /auth/login:
    get:
      description: Redirects to / if authentication is disabled. Otherwise returns a page that explains how to send a token.
      operationId: login
      responses:
        "200":
          content:
            text/html:
              example: |
                <!doctype html><html lang="en"><meta charset="utf-8"><title>Regent</title>
                <p>This server asks for a token: send <code>Authorization: Bearer ...</code> with every call.</p></html>
              schema:
                type: string
          description: A page.
          headers:
            Location:
              schema:
                type: string
        "302":
          description: Authentication is disabled.
      security: []
      summary: Log in with a browser
      tags:
        - operations
      x-access-level: public
  /auth/logout:
    post:
      description: Always succeeds, because the server has no sessions.
      operationId: logout
      responses:
        "200":
          content:
            application/json:
              example:
                ok: true
              schema:
                $ref: "#/components/schemas/LoggedOut"
          description: OK
      security: []
      summary: Log out
      tags:
        - operations
      x-access-level: public
  /auth/me:
    get:
      description: Returns a fixed user if authentication is disabled. Otherwise returns 401, because the server has no sessions.
      operationId: get-me
      responses:
        "200":
          content:
            application/json:
              example:
                user_id: standalone
                email: null
                tenant_slug: local
                is_operator: true
                operator_enabled: true
                operator_live: true
                acting_cluster:
                  id: 00000000-0000-0000-0000-000000000001
                  slug: local
                clusters:
                  - id: 00000000-0000-0000-0000-000000000001
                    slug: local
                    role: admin
                    tenant_slug: local
                    tenant_id: 00000000-0000-0000-0000-000000000001
                    status: active
                    cell_slug: local
                act_cluster_header: x-queen-act-cluster
                role: admin
                cluster: null
                standalone: true
              schema:
                $ref: "#/components/schemas/Me"
          description: OK
        "401":
          content:
            application/json:
              example:
                error: auth_required
                code: auth_required
                retryable: false
              schema:
                $ref: "#/components/schemas/Error"
          description: Unauthorized
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
      security: []
      summary: Get the current user
      tags:
        - operations
      x-access-level: public
  /health:
    get:
      description: Queries the database. Returns 503 if it is unavailable, or read-only although this server is not. If its disk is full, the status is unhealthy, but the response is still 200.
      operationId: get-health
      responses:
        "200":
          content:
            application/json:
              example:
                status: healthy
                database: connected
                engine: segments-rust
                version: v1.0.0
              schema:
                $ref: "#/components/schemas/Health"
          description: OK
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              example:
                status: unhealthy
                database: disconnected
                engine: segments-rust
                version: v1.0.0
              schema:
                $ref: "#/components/schemas/Health"
          description: The database is away or takes no writes.
      security: []
      summary: Check the server and its database
      tags:
        - operations
      x-access-level: public
  /livez:
    get:
      description: Does not query the database.
      operationId: get-livez
      responses:
        "200":
          content:
            application/json:
              example:
                status: ok
              schema:
                $ref: "#/components/schemas/Probe"
          description: OK
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
      security: []
      summary: Check liveness
      tags:
        - operations
      x-access-level: public
  /metrics:
    get:
      description: Does not query the database. get-worker-metrics covers all servers.
      operationId: get-metrics
      responses:
        "200":
          content:
            application/json:
              example:
                uptime: 147.086020808
                requests:
                  total: 59
                  rate: 0
                messages:
                  total: 74
                  rate: 0
                database:
                  poolSize: 9
                  idleConnections: 9
                  waitingRequests: 0
                memory:
                  rss: 31313920
                  heapTotal: 0
                  heapUsed: 0
                  external: 0
                  arrayBuffers: 0
                cpu:
                  user: 0
                  system: 0
              schema:
                $ref: "#/components/schemas/ProcessMetrics"
          description: OK
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
      security: []
      summary: Get the counters of this server
      tags:
        - operations
      x-access-level: public
  /metrics/prometheus:
    get:
      description: queen_process_ series describe this server. queen_cluster_ series are lifetime totals, equal on all servers. The others are gauges. While the database is unavailable, its series are omitted and the status is still 200.
      operationId: get-prometheus-metrics
      responses:
        "200":
          content:
            text/plain:
              example: |
                # HELP queen_process_push_requests_total Pushes that this process got. Since its start.
                # TYPE queen_process_push_requests_total counter
                queen_process_push_requests_total 48
              schema:
                type: string
          description: The text format 0.0.4.
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
      security: []
      summary: Get Prometheus metrics
      tags:
        - operations
      x-access-level: public
  /readyz:
    get:
      description: Returns 503 when /health does, while a synchronous standby is missing, and during shutdown. A read-only server needs no synchronous standby, and returns 503 while its own lags too far.
      operationId: get-readyz
      responses:
        "200":
          content:
            application/json:
              example:
                status: ready
              schema:
                $ref: "#/components/schemas/Probe"
          description: OK
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              example:
                status: unavailable
              schema:
                $ref: "#/components/schemas/Probe"
          description: Not ready.
      security: []
      summary: Check readiness
      tags:
        - operations
      x-access-level: public
  /readyz/push:
    get:
      description: Like /readyz, but stays ready during a database outage as long as pushes can be spooled.
      operationId: get-readyz-push
      responses:
        "200":
          content:
            application/json:
              example:
                status: ready
              schema:
                $ref: "#/components/schemas/Probe"
          description: Ready.
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              example:
                status: unavailable
              schema:
                $ref: "#/components/schemas/Probe"
          description: Not ready.
      security: []
      summary: Check whether this server accepts pushes
      tags:
        - operations
      x-access-level: public
  /status:
    get:
      description: Does not query the database.
      operationId: get-server-status
      responses:
        "200":
          content:
            application/json:
              example:
                status: ok
                engine: segments-rust
              schema:
                $ref: "#/components/schemas/ServerStatus"
          description: OK
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Get the server status
      tags:
        - numbers
      x-access-level: read-only
  /streams/v1/cycle:
    post:
      description: A lost lease or an unknown query returns 200 with success false, and nothing changes. The same happens if a key fails its if_updated_at or if_absent, or if a cycle without an ack pushes and only deletes keys, and one of them is already gone.
      operationId: commit-stream-cycle
      requestBody:
        content:
          application/json:
            example:
              query_id: 5b0c7a52-9d41-4c1b-9a60-2f1d8f0c5e11
              partition_id: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
              consumer_group: streams.revenue
              state_ops:
                - type: upsert
                  key: total
                  value:
                    sum: 42
              push_items:
                - queue: totals
                  payload:
                    sum: 42
              ack:
                leaseId: 01890a5d-ac96-7000-8000-7d9f3b1e4a52
            schema:
              $ref: "#/components/schemas/StreamCycleRequest"
        description: The changes.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                query_id: 5b0c7a52-9d41-4c1b-9a60-2f1d8f0c5e11
                partition_id: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                queueName: orders
                state_ops_applied: 1
                push_results:
                  - queue: totals
                    partition: Default
                    status: queued
                    baseOffset: 17
                    count: 1
                ack_result:
                  success: true
                  count: 2
                  lease_released: true
                  dlq: false
              schema:
                $ref: "#/components/schemas/StreamCycleResult"
          description: What was committed, or why nothing was.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Change state, push and acknowledge, all or nothing
      tags:
        - streams
      x-access-level: read-write
  /streams/v1/queries:
    get:
      description: Measures the state of each query, which takes time in proportion to its keys.
      operationId: list-stream-queries
      responses:
        "200":
          content:
            application/json:
              example:
                queries:
                  - query_id: 5b0c7a52-9d41-4c1b-9a60-2f1d8f0c5e11
                    name: revenue
                    source_queue: orders
                    sink_queue: null
                    config_hash: v1
                    state_idle_seconds: 0
                    state_keys: 8
                    state_bytes: 412
              schema:
                $ref: "#/components/schemas/StreamQueryList"
          description: The queries by name.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List stream queries
      tags:
        - streams
      x-access-level: read-only
    post:
      description: Returns the same id for the same name. Another config_hash without reset returns 409, with query_id and name. A new name beyond the tenant's quota returns 403, with denied set to true.
      operationId: register-stream-query
      requestBody:
        content:
          application/json:
            example:
              name: revenue
              source_queue: orders
              config_hash: v1
            schema:
              $ref: "#/components/schemas/StreamQueryRequest"
        description: The query.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                query_id: 5b0c7a52-9d41-4c1b-9a60-2f1d8f0c5e11
                name: revenue
                config_hash: v1
                fresh: true
                reset: false
              schema:
                $ref: "#/components/schemas/StreamRegistration"
          description: The query is registered.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "409":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-409"
              schema:
                $ref: "#/components/schemas/Error"
          description: Conflict
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Register a stream query
      tags:
        - streams
      x-access-level: read-write
  /streams/v1/queries/{name}:
    delete:
      description: The query's consumer group remains.
      operationId: delete-stream-query
      parameters:
        - description: Percent-encoded.
          in: path
          name: name
          required: true
          schema:
            description: Percent-encoded.
            examples:
              - revenue
            type: string
      responses:
        "200":
          content:
            application/json:
              example:
                deleted: true
              schema:
                $ref: "#/components/schemas/StreamQueryDeletion"
          description: Whether the query existed.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Delete a stream query and its state
      tags:
        - streams
      x-access-level: admin
  /streams/v1/queries/{name}/partitions:
    get:
      description: Finds the windows of partitions that receive no more messages. An unknown query returns 404.
      operationId: list-stream-partitions
      parameters:
        - description: Percent-encoded.
          in: path
          name: name
          required: true
          schema:
            description: Percent-encoded.
            examples:
              - revenue
            type: string
        - description: Considers only values whose member windowEnd is a number no greater than this.
          explode: false
          in: query
          name: ripe_at_or_before
          schema:
            description: Considers only values whose member windowEnd is a number no greater than this.
            format: int64
            type: integer
        - description: The nextAfter of the previous page.
          explode: false
          in: query
          name: after
          schema:
            description: The nextAfter of the previous page.
            type: string
        - description: Partitions per page.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Partitions per page.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                rows:
                  - partition_id: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
                    queue: orders
                    partition: shop-1
                    state_keys: 2
                nextAfter: null
              schema:
                $ref: "#/components/schemas/StreamPartitionPage"
          description: A page of partitions by id.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: List the partitions in which a stream query has state
      tags:
        - streams
      x-access-level: read-only
  /streams/v1/queries/{name}/partitions/{partitionId}/state:
    get:
      description: A page ends after about 4 MiB of values. An unknown query or partition returns 404.
      operationId: list-stream-state
      parameters:
        - description: Percent-encoded.
          in: path
          name: name
          required: true
          schema:
            description: Percent-encoded.
            examples:
              - revenue
            type: string
        - description: Id of the source partition.
          in: path
          name: partitionId
          required: true
          schema:
            description: Id of the source partition.
            examples:
              - 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
            type: string
        - description: The lowest key to return, such as the nextStart of the previous page.
          explode: false
          in: query
          name: start
          schema:
            description: The lowest key to return, such as the nextStart of the previous page.
            type: string
        - description: Keys per page.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Keys per page.
            format: int32
            maximum: 1000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              example:
                queue: orders
                partition: shop-1
                rows:
                  - key: total
                    value:
                      sum: 42
                    updated_at: "2026-07-30T09:00:00Z"
                nextStart: null
              schema:
                $ref: "#/components/schemas/StreamStatePage"
          description: A page of keys in byte order.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Page through the state of a stream query in one partition
      tags:
        - streams
      x-access-level: read-only
  /streams/v1/state/get:
    post:
      description: Returns all matching keys, without paging. An unknown query has none; an unknown partition returns 404.
      operationId: get-stream-state
      requestBody:
        content:
          application/json:
            example:
              query_id: 5b0c7a52-9d41-4c1b-9a60-2f1d8f0c5e11
              partition_id: 7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11
            schema:
              $ref: "#/components/schemas/StreamStateRequest"
        description: The keys to read.
        required: true
      responses:
        "200":
          content:
            application/json:
              example:
                success: true
                rows:
                  - key: total
                    value:
                      sum: 42
                    updated_at: "2026-07-30T09:00:00Z"
              schema:
                $ref: "#/components/schemas/StreamState"
          description: The keys in byte order.
        "400":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-400"
              schema:
                $ref: "#/components/schemas/Error"
          description: Bad Request
        "401":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-401"
              schema:
                $ref: "#/components/schemas/Error"
          description: No token, or none that is accepted.
        "403":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-403"
              schema:
                $ref: "#/components/schemas/Error"
          description: The token's role may not do this, or a page of another origin calls.
        "404":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-404"
              schema:
                $ref: "#/components/schemas/Error"
          description: Not Found
        "408":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-408"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Timeout
        "413":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-413"
              schema:
                $ref: "#/components/schemas/Error"
          description: Request Entity Too Large
        "429":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-429"
              schema:
                $ref: "#/components/schemas/Error"
          description: Too many calls of this key, subject or address.
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
        "500":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-500"
              schema:
                $ref: "#/components/schemas/Error"
          description: Internal Server Error
        "503":
          content:
            application/json:
              examples:
                error:
                  $ref: "#/components/examples/error-503"
              schema:
                $ref: "#/components/schemas/Error"
          description: Service Unavailable
          headers:
            Retry-After:
              description: Seconds to wait.
              schema:
                type: integer
      security:
        - token: []
      summary: Read the state of a stream query in one partition
      tags:
        - streams
      x-access-level: read-only
servers:
  - description: The server that offers this document.
    url: /
tags:
  - description: Push, pop, acknowledge.
    name: messages
  - description: Enqueue jobs, get their status, and cancel or retry them.
    name: jobs
  - description: Schedule messages for later.
    name: timers
  - description: Push messages at the times of a cron expression.
    name: schedules
  - description: Configure, list and delete queues.
    name: queues
  - description: Keep state that commits together with acks and pushes.
    name: streams
  - description: Read and write the key-value store.
    name: kv
  - description: Read messages and their traces without consuming them.
    name: browse
  - description: List, redrive and delete dead letters.
    name: dead letters
  - description: Inspect, move and delete consumer groups.
    name: groups
  - description: Message counts, backlog and throughput.
    name: numbers
  - description: Health of this process and of its database.
    name: operations
