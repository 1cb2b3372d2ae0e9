steps:
  - note: shown only when it is not at its default
    configure: {queue: q, options: '{"deadLetterRetentionSeconds":600}'}
    expect: {options: {deadLetterRetentionSeconds: 600}}
  - note: an edit keeps it
    configure: {queue: q, options: '{"priority":1}'}
    expect: {options: {deadLetterRetentionSeconds: 600, priority: 1}}
  - configure: {queue: q, options: '{"deadLetterRetentionSeconds":-1}'}
    expect: {code: QN400, error: "deadLetterRetentionSeconds must be*"}
  - configure: {queue: q, options: '{"deadLetterRetentionSeconds":"1"}'}
    expect: {code: QN400}
  - detail: {queue: q}
    expect: {options: {deadLetterRetentionSeconds: 600}}
  - note: replace resets it
    configure: {queue: q, options: '{}', mode: replace}
  - query: "SELECT string_agg(k, ' ') FROM json_object_keys(queen.get_queue_v1('q') -> 'options') k WHERE k LIKE 'dead%'"
    expect: deadLetterQueue
