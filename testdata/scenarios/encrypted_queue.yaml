steps:
  - configure: {queue: q, options: '{"encryptionEnabled":true}'}
    expect: {options: {encryptionEnabled: true}}
  - note: plaintext cannot be stored there from psql
    only: sql
    push: {queue: q, items: [{}]}
    expect: {code: QN409, error: "the queue is encrypted*"}
  - depth: {queue: q}
    expect: {pending: 0}
