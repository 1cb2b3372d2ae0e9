steps:
  - groups: {}
    expect: []
  - group: {group: nobody}
    expect: {}
  - push: {queue: q, items: [{id: a, partition: p}, {id: b, partition: r}]}
  - note: one of the two, whichever it is
    loose: true
    pop: {queue: q, group: g, batch: 1}
    expect: [{attempt: 1}]
  - groups: {}
    expect: [{name: g, topics: [q], queueName: q, members: 2, partitionCursors: 2, partitionsWithLag: 2, totalLag: 2, state: Dead, storage: segments, subscriptionMode: all, conflation: false}]
  - note: the lease is on one of the two
    loose: true
    depth: {queue: q, group: g}
    expect: {pending: 2}
  - push: {queue: q, items: [{id: c, partition: s}]}
  - note: a partition that the group has not touched counts, too
    groups: {}
    expect: [{members: 2, partitionsWithLag: 3, totalLag: 3}]
  - sql: UPDATE queen.log_segments SET created_at = created_at - interval '2 hours'
  - sql: UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '2 hours'
  - groups: {}
    expect: [{state: Lagging}]
  - note: the values may differ by a second
    loose: true
    lagging: {seconds: 3600}
    expect: [{consumer_group: g, queue_name: q, offset_lag: 1, last_consumed_at: null}, {consumer_group: g}, {consumer_group: g}]
  - lagging: {seconds: 86400}
    expect: []
  - lagging: {seconds: -1}
    expect: {code: QN400}
  - group: {group: g}
    expect: {q: {conflation: false, partitions: [{partition: p, totalConsumed: 0, offsetLag: 1, lastConsumedAt: null}, {partition: r}]}}
    loose: true
  - note: the subscription applies to partitions that the group has not read
    subscribe: {group: g, from: "2100-01-01"}
    expect: {success: true, consumerGroup: g, newTimestamp: "2100-01-01T00:00:00.000Z", rowsUpdated: 1}
  - subscribe: {group: nobody, from: "2100-01-01"}
    expect: {rowsUpdated: 0}
  - subscribe: {group: g, from: ""}
    expect: {code: QN400}
  - note: the retained subscription starts all cursors at its timestamp
    leave: {group: g, queue: q, keep: true}
    expect: {success: true, consumerGroup: g, queueName: q, deletedPartitions: 2, metadataDeleted: false}
  - pop: {queue: q, group: g, batch: 10, partitions: 0}
    expect: []
  - leave: {group: g}
    expect: {success: true, consumerGroup: g, deletedPartitions: 3, metadataDeleted: true}
  - leave: {group: g}
    expect: {deletedPartitions: 0}
  - note: it begins again, with one of the three
    loose: true
    pop: {queue: q, group: g, batch: 10, partitions: 1}
    expect: [{attempt: 1}]
