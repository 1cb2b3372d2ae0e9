steps:
  - push: {queue: q, items: [{id: a, partition: A}, {id: b, partition: B}]}
  - pop: {queue: q, group: g, partition: A}
    expect: [{_: a, lease: $la, partitionId: $pa}]
  - pop: {queue: q, group: g, partition: B}
    expect: [{_: b, lease: $lb, partitionId: $pb}]
  - note: groups are processed independently and results keep the request order
    ack: {group: g, acks: [{id: b, lease: $lb, partition: $pb}, {id: a, lease: wrong, partition: $pa}]}
    expect: [ok released, invalid or expired lease]
  - ack: {group: g, acks: [{id: a, lease: $la, partition: $pa, status: failed}, {id: b, partition: $pb}]}
    expect: [ok released, noop]
