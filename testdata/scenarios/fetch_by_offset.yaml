steps:
  - note: an unknown queue is an error and an unknown partition is an empty log
    fetch: {reads: [{queue: q, offset: 0}]}
    expect: [{_: UNKNOWN_TOPIC_OR_PARTITION, high: 0, low: 0, records: []}]
  - configure: {queue: q, options: '{"delayedProcessing":60,"windowBuffer":60}'}
  - fetch: {reads: [{queue: q, offset: 0}, {queue: q, offset: 1}]}
    expect: [{high: 0, low: 0, records: []}, OFFSET_OUT_OF_RANGE]
  - push: {queue: q, items: [{id: a, payload: '1'}, {id: b, payload: '2'}]}
  - push: {queue: q, items: [{id: c, payload: '3'}, {id: o, partition: other, payload: '"o"'}]}
  - note: nothing is held back, whatever the options for pops say
    pop: {queue: q, group: g, batch: 9, partitions: 0}
    expect: []
  - fetch: {reads: [{queue: q, offset: 1}, {queue: q, partition: other, offset: 0}, {queue: q, offset: 3}, {queue: q, offset: 4}]}
    expect:
      - {high: 3, low: 0, records: [{_: 2, offset: 1, transactionId: b}, {_: 3, offset: 2, transactionId: c}]}
      - {high: 1, low: 0, records: [o]}
      - {high: 3, low: 0, records: []}
      - {_: OFFSET_OUT_OF_RANGE, high: 3, low: 0, records: []}
  - note: the first segment comes whole, whatever maxBytes is
    fetch: {reads: [{queue: q, offset: 0, maxBytes: 1}]}
    expect: [{high: 3, records: [1, 2]}]
  - sql: "SELECT queen._move_log_start(id, 2) FROM queen.log_partitions WHERE name = 'Default'"
  - note: a deleted offset is out of range, and the response includes the log start
    fetch: {reads: [{queue: q, offset: 1}, {queue: q, offset: 2}]}
    expect: [{_: OFFSET_OUT_OF_RANGE, high: 3, low: 2, records: []}, {high: 3, low: 2, records: [3]}]
  - fetch: {reads: [{queue: q, offset: 0, partition: "a\tb"}]}
    expect: {code: QN400, error: partition holds a control character}
