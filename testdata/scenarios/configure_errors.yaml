steps:
  - configure: {queue: q, options: '{"retentionSinkHold":"s3","leaseTime":5}'}
    expect: {options: {retentionSinkHold: s3, retentionSinkHoldMaxSeconds: 604800}}
  - configure: {queue: q, options: '{"leaseTime":6}', mode: Replace}
    expect: {code: QN400, error: 'mode must be "merge" or "replace", got "Replace"'}
  - configure: {queue: q, options: '{"leaseTime":6}', mode: ""}
    expect: {code: QN400, error: 'mode must be "merge" or "replace", got ""'}
  - note: the two options that govern deletion are rejected, and nothing is written
    configure: {queue: q, options: '{"leaseTime":6,"retentionSinkHold":"a b"}'}
    expect: {code: QN400, error: "retentionSinkHold *"}
  - configure: {queue: q, options: '{"leaseTime":6,"retentionSinkHoldMaxSeconds":59}'}
    expect: {code: QN400, error: "retentionSinkHoldMaxSeconds *"}
  - configure: {queue: q, options: '{"leaseTime":6,"retentionSinkHoldMaxSeconds":31536001}'}
    expect: {code: QN400, error: "retentionSinkHoldMaxSeconds *"}
  - note: a value of another type is rejected, too
    configure: {queue: q, options: '{"leaseTime":6,"retryLimit":"3"}'}
    expect: {code: QN400, error: "retryLimit *"}
  - configure: {queue: q, options: '{"leaseTime":6,"deadLetterQueue":1}'}
    expect: {code: QN400, error: "deadLetterQueue *"}
  - configure: {queue: q, options: '{"leaseTime":2147483648}'}
    expect: {code: QN400, error: "leaseTime *"}
  - detail: {queue: q}
    expect: {options: {leaseTime: 5, retentionSinkHold: s3, retentionSinkHoldMaxSeconds: 604800, retryLimit: 3}}
  - note: a queue that is rejected is not created
    configure: {queue: new, options: '{"retentionSinkHold":"/"}'}
    expect: {code: QN400}
  - detail: {queue: new}
    expect: {code: QN404, error: Queue not found}
