steps:
  - push: {queue: q, items: [{id: a}, {id: b}]}
  - pop: {queue: q, group: g, batch: 2, leaseSeconds: 600}
    expect: [{_: a, lease: $l}, b]
  - sql: "UPDATE queen.log_consumers SET lease_expires_at = clock_timestamp() - interval '1 second'"
  - note: an ack under an expired lease moves nothing
    ack: {group: g, lease: $l, acks: [{id: a}, {id: b}]}
    expect: [invalid or expired lease, invalid or expired lease]
  - extend: {lease: $l, seconds: 60}
    expect: {renewed: 0}
  - depth: {queue: q, group: g}
    expect: {pending: 2, processing: 0, ready: 2}
  - note: an ack without a lease is accepted
    ack: {group: g, acks: [{id: a}]}
    expect: [ok]
  - pop: {queue: q, group: g, batch: 2, leaseSeconds: 600}
    expect: [{_: b, lease: $l2}]
  - note: also while another holds the batch, whose lease is released
    ack: {group: g, acks: [{id: b}]}
    expect: [ok released]
  - ack: {group: g, lease: $l2, acks: [{id: b}]}
    expect: [invalid or expired lease]
