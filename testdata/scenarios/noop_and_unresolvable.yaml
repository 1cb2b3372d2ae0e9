steps:
  - push: {queue: q, items: [{id: a}, {id: b}, {id: c}, {id: d}]}
  - pop: {queue: q, group: g, batch: 2}
    expect: [{_: a, lease: $l1}, b]
  - note: these were never delivered, one of them because it is after the batch
    ack: {group: g, lease: $l1, acks: [{id: nobody}, {id: c}]}
    expect: ["unresolvable: *", "unresolvable: *"]
  - ack: {group: g, lease: $l1, acks: [{id: a}]}
    expect: [ok]
  - ack: {group: g, lease: $l1, acks: [{id: c}]}
    expect: ["unresolvable: *"]
  - ack: {group: g, lease: $l1, acks: [{id: b}]}
    expect: [ok released]
  - note: below the cursor, completed has no effect and a failure is too late
    ack: {group: g, acks: [{id: a}, {id: b, status: failed}, {id: a, status: retry}]}
    expect: [noop, "already committed: *", "already committed: *"]
  - note: an unknown group
    ack: {group: stranger, acks: [{id: a}]}
    expect: [consumer not found]
  - note: a partition that does not exist
    ack: {group: g, acks: [{id: a, partition: 11111111-2222-4333-8444-555555555555}]}
    expect: [consumer not found]
