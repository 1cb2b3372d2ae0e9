steps:
  - push: {queue: q, items: [{id: a}]}
  - note: an implicit queue leases for 60 s
    pop: {queue: q, group: g}
    expect: [a]
  - query: SELECT round(extract(epoch FROM lease_expires_at - lease_acquired_at))::text FROM queen.log_consumers
    expect: "60"
  - configure: {queue: q, options: '{"leaseTime":7}'}
    expect: {options: {leaseTime: 7}}
  - pop: {queue: q, group: h}
    expect: [a]
  - query: SELECT round(extract(epoch FROM lease_expires_at - lease_acquired_at))::text FROM queen.log_consumers WHERE consumer_group = 'h'
    expect: "7"
  - note: the argument takes precedence; 0 or less counts as omitted
    pop: {queue: q, group: i, leaseSeconds: 30}
    expect: [a]
  - pop: {queue: q, group: j, leaseSeconds: -5}
    expect: [a]
  - query: SELECT string_agg(round(extract(epoch FROM lease_expires_at - lease_acquired_at))::text, ' ' ORDER BY consumer_group) FROM queen.log_consumers WHERE consumer_group > 'h'
    expect: "30 7"
