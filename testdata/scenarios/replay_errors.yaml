steps:
  - push: {queue: q, items: [{id: a}]}
  - pop: {queue: q, group: g}
    expect: [{_: a, lease: $l}]
  - ack: {group: g, lease: $l, acks: [{id: a, status: dlq}]}
  - dead: {queue: q}
    expect: [{_: a, id: $a}]
  - note: the replay id is already in use
    push: {queue: q, items: [{id: "dlq:$a"}]}
    expect: [queued]
  - replay: {letter: $a}
    expect: {_: duplicate, offset: 1}
  - dead: {queue: q}
    expect: [a]
  - sql: "UPDATE queen.queues SET encryption_enabled = true"
  - note: an encrypted queue rejects plaintext; over HTTP the error is a missing key
    loose: true
    replay: {letter: $a}
    expect: {_: failed, error: "the queue is encrypted*"}
  - sql: "UPDATE queen.queues SET encryption_enabled = false"
  - sql: "UPDATE queen.log_dlq SET payload = NULL"
  - replay: {letter: $a}
    expect: {_: failed, error: "the message was already deleted*"}
  - sql: "UPDATE queen.log_dlq SET payload = '{'"
  - replay: {letter: $a}
    expect: {_: failed, error: "the stored payload is damaged*"}
  - note: a rejected dead letter is kept; over HTTP a payload that is not JSON is shown as a string
    loose: true
    dead: {queue: q}
    expect: [a]
