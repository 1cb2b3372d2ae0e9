steps:
  - push: {queue: in, items: [{id: a}, {id: b}, {id: c}, {id: d}]}
  - pop: {queue: in, group: g, batch: 3, leaseSeconds: 600}
    expect: [{_: a, lease: $l}, b, c]
  - note: pushes and an ack together; a duplicate within the call is reported and stored once
    transaction: {queue: out, group: g, lease: $l, items: [{id: x}, {id: y}, {id: x}, {partition: p}], acks: [{id: a}]}
    expect: {pushes: [{_: x, duplicate: false}, y, {_: x, duplicate: true}, {id: $m, _: $m}], acks: [true]}
  - note: the same again is a duplicate, whatever its acks
    transaction: {queue: out, group: g, lease: $l, items: [{id: z}, {id: x}], acks: [{id: b}]}
    expect: {reason: duplicate, error: "QDUP*"}
  - note: an ack that cannot be carried out undoes the pushes
    transaction: {queue: fresh, group: g, lease: $l, items: [{id: z}], acks: [{id: b}, {id: nothing}]}
    expect: {reason: ack_rejected, error: "QTXN: unresolvable*"}
  - transaction: {queue: fresh, group: g, lease: nobody, items: [{id: z}], acks: [{id: b}]}
    expect: {reason: ack_rejected, error: "QTXN: invalid or expired lease"}
  - transaction: {queue: fresh, group: other, items: [{id: z}], acks: [{id: b}]}
    expect: {reason: ack_rejected, error: "QTXN: consumer not found"}
  - query: SELECT string_agg(name, ',' ORDER BY name) FROM queen.queues
    expect: in,out
  - note: nothing of it happened
    depth: {queue: in, group: g}
    expect: {pending: 3, processing: 2}
  - note: an ack below the cursor is tolerated, and a failure status there is reported
    transaction: {queue: out, group: g, lease: $l, items: [{id: z}], acks: [{id: a}, {id: a, status: failed}, {id: b, status: dlq, error: bad}]}
    expect: {pushes: [z], acks: [{_: true, dlq: false}, {_: false, dlq: false}, {_: true, dlq: true}]}
  - dead: {}
    expect: [{_: b, error: bad}]
  - pop: {queue: in, group: g, batch: 9, leaseSeconds: 600}
    expect: [{_: c, lease: $l2}, d]
  - note: failed commits with the pushes
    transaction: {queue: out, group: g, lease: $l2, items: [{id: w}], acks: [{id: c, status: failed}]}
    expect: {pushes: [w], acks: [{_: true, dlq: false}]}
  - pop: {queue: in, group: g, batch: 9, leaseSeconds: 600}
    expect: [{_: c, attempt: 2}, d]
  - pop: {queue: out, group: r, partition: Default, batch: 9}
    expect: [x, y, z, w]
