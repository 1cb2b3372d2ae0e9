steps:
  - push: {queue: q, items: [{id: a, partition: A}, {id: b, partition: B}]}
  - pop: {queue: q, group: g, partition: A, leaseSeconds: 60}
    expect: [{_: a, lease: $l}]
  - extend: {lease: $l, seconds: 600}
    expect: {renewed: 1}
  - query: SELECT (lease_expires_at - lease_acquired_at > interval '599 s')::text FROM queen.log_consumers
    expect: "true"
  - note: it never shortens
    extend: {lease: $l, seconds: 1}
    expect: {renewed: 1}
  - query: SELECT (lease_expires_at - lease_acquired_at > interval '599 s')::text FROM queen.log_consumers
    expect: "true"
  - extend: {lease: nobody, seconds: 60}
    expect: {renewed: 0}
  - ack: {group: g, lease: $l, acks: [{id: a}]}
    expect: [ok released]
  - extend: {lease: $l, seconds: 60}
    expect: {renewed: 0}
