# One node of the test cluster, as a Go template. The short timeouts and small sizes only make the test quick.
scope: regent
name: {{.Name}}
restapi: {listen: "{{.API}}", connect_address: "{{.API}}"}
# Not etcd3: with it, a Patroni 3.0.2 that resumes after a freeze can overwrite the key of the new leader.
etcd: {host: "{{.Etcd}}"}
watchdog: {mode: "off"}
bootstrap:
  dcs:
    ttl: 10
    loop_wait: 1
    retry_timeout: 4
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      remove_data_directory_on_rewind_failure: true
      # After a rewind, a node needs the WAL since the start of the last common checkpoint, and no slot has kept that.
      parameters: {wal_keep_size: 256MB}
  initdb: [{encoding: UTF8}, {locale: C}, {wal-segsize: "1"}]
postgresql:
  listen: "{{.Address}}"
  connect_address: "{{.Address}}"
  bin_dir: "{{.BinDir}}"
  data_dir: "{{.Dir}}/data"
  pgpass: "{{.Dir}}/pgpass"
  basebackup: {checkpoint: fast}
  authentication:
    superuser: {username: postgres, password: "{{.Password}}"}
    replication: {username: replicator, password: "{{.Password}}"}
  pg_hba:
    - host all all 127.0.0.1/32 scram-sha-256
    - host replication all 127.0.0.1/32 scram-sha-256
  parameters:
    hot_standby_feedback: "on"
    wal_retrieve_retry_interval: 500ms
    shared_buffers: 32MB
    unix_socket_directories: ""
    dynamic_shared_memory_type: mmap
