steps:
  - push: {queue: q, items: [{id: a}, {id: b}, {id: c}, {id: d}]}
  - pop: {queue: q, group: g, batch: 4}
    expect: [{_: a, lease: $l}, b, c, d]
  - note: synonyms of completed
    only: http
    ack: {group: g, lease: $l, acks: [{id: a, status: success}, {id: b, status: acked}, {id: c, status: ok}]}
    expect: [ok, ok, ok]
  - note: any other status means failed
    only: http
    ack: {group: g, lease: $l, acks: [{id: d, status: finished}]}
    expect: [ok released]
  - only: http
    depth: {queue: q, group: g}
    expect: {pending: 1}
  - note: SQL rejects an unknown status
    only: sql
    ack: {group: g, lease: $l, acks: [{id: a, status: finished}]}
    expect: {code: QN400, error: "a status must be *"}
