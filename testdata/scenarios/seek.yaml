steps:
  - note: nothing to move
    seek: {queue: q, group: g, toEnd: true}
    expect: {code: QN404, error: Queue not found or has no partitions}
  - seek: {queue: q, group: g, partition: p, toEnd: true}
    expect: {code: QN404, error: Partition not found}
  - push: {queue: q, items: [{id: a, partition: p}, {id: b, partition: p}]}
  - seek: {queue: q, group: g}
    expect: {code: QN400, error: Must specify toEnd=true or a timestamp}
  - seek: {queue: q, group: g, from: whenever}
    expect: {code: QN400, error: "timestamp must be a time, *"}
  - pop: {queue: q, group: g, batch: 1}
    expect: [{_: a, lease: $l, attempt: 1}]
  - note: the lease ends, its ack is rejected, and the message does not come
    seek: {queue: q, group: g, toEnd: true}
    expect: {success: true, seekToEnd: true, targetTimestamp: null, partitionsUpdated: 1}
  - ack: {group: g, lease: $l, acks: [{id: a}]}
    expect: [invalid or expired lease]
  - pop: {queue: q, group: g, batch: 2}
    expect: []
  - note: seeking back resets the attempt counters
    seek: {queue: q, group: g, from: "2020-01-01T01:00:00+01:00"}
    expect: {success: true, seekToEnd: false, targetTimestamp: "2020-01-01T00:00:00.000Z", partitionsUpdated: 1}
  - pop: {queue: q, group: g, batch: 2}
    expect: [{_: a, attempt: 1}, b]
  - note: to a time between two segments
    push: {queue: q, items: [{id: c, partition: p}]}
  - sql: UPDATE queen.log_segments SET created_at = '2030-01-01' WHERE base_offset = 2
  - seek: {queue: q, group: g, partition: p, from: "2029-06-01"}
    expect: {success: true, partitionName: p, updated: true}
  - pop: {queue: q, group: g, batch: 5}
    expect: [c]
  - note: another group is where it was
    pop: {queue: q, group: h, batch: 5}
    expect: [a, b, c]
