steps:
  - changed: {reads: [{queue: q}]}
    expect: [UNKNOWN_TOPIC_OR_PARTITION]
  - changed: {reads: []}
    expect: []
  - changed: {reads: [{queue: ""}]}
    expect: {code: QN400, error: queue must not be empty}
  - push: {queue: q, items: [{partition: b}, {partition: a}, {partition: a}, {partition: c}]}
  - note: without since all partitions, by name
    changed: {reads: [{queue: q}, {queue: nowhere}]}
    expect:
      - {partitions: [{_: a, lastOffset: 1, logStart: 0}, {_: b, lastOffset: 0}, {_: c, lastOffset: 0}], next: null}
      - UNKNOWN_TOPIC_OR_PARTITION
  - sql: "UPDATE queen.log_partitions SET last_write_at = '2026-01-01T00:00:00Z'::timestamptz + (CASE name WHEN 'a' THEN 9 WHEN 'b' THEN 5 ELSE 1 END) * interval '1 s'"
  - note: with since, partitions written at or after it, by time; the server adds two seconds of overlap
    changed: {reads: [{queue: q, since: '2026-01-01T00:00:07Z'}, {queue: q, since: '2026-01-01T00:00:07.000001Z'}, {queue: q, since: '2027-01-01T00:00:00Z'}]}
    expect: [{partitions: [b, a], next: null}, {partitions: [a], next: null}, {partitions: [], next: null}]
  - note: next only on a full page
    changed: {reads: [{queue: q, since: '2026-01-01T00:00:00Z', limit: 2}]}
    expect: [{partitions: [c, b], next: $time}]
  - changed: {reads: [{queue: q, limit: 2}]}
    expect: [{partitions: [a, b], next: $name}]
  - changed: {reads: [{queue: q, since: '2026-01-01T00:00:00Z', after: $time}, {queue: q, after: $name}]}
    expect: [{partitions: [a], next: null}, {partitions: [c], next: null}]
  - note: a cursor of another mode or queue fails only its own entry
    changed: {reads: [{queue: q, after: $time}, {queue: q, since: '2026-01-01T00:00:00Z', after: $name}, {queue: q, after: ""}, {queue: q, limit: 1}]}
    expect: [BAD_CURSOR, BAD_CURSOR, BAD_CURSOR, {partitions: [a]}]
  - delete: {queue: q}
  - push: {queue: q, items: [{partition: z}]}
  - note: nor does it outlive its queue
    changed: {reads: [{queue: q, after: $name}, {queue: q}]}
    expect: [BAD_CURSOR, {partitions: [z]}]
