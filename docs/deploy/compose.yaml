# Regent and PostgreSQL on one machine. The two secrets come from a file named .env in this directory.
name: regent

services:
  regent:
    build:
      context: ../..
      dockerfile: docs/deploy/Dockerfile
    command: [serve, --migrate]
    environment:
      PG_HOST: postgres
      PG_USER: regent
      PG_PASSWORD: ${POSTGRES_PASSWORD:?set POSTGRES_PASSWORD in .env}
      PG_DATABASE: regent
      # Prometheus needs a key too, from "regent key create prometheus --role read-only". It sends that as
      # "Authorization: Bearer KEY" to /metrics/prometheus; see docs/operate/monitoring.md#prometheus.
      REGENT_API_KEYS: "true"
      REGENT_KAFKA_PORT: "9092"
      # For Kafka clients on the host. Those in this project need regent:9092.
      REGENT_KAFKA_ADVERTISED: 127.0.0.1:${KAFKA_PORT:-9092}
      FILE_BUFFER_DIR: /var/lib/regent/spool
      # Encrypts the spool, and lets the server start while PostgreSQL is unavailable.
      QUEEN_ENCRYPTION_KEY: ${QUEEN_ENCRYPTION_KEY:?set QUEEN_ENCRYPTION_KEY in .env}
    ports:
      - 127.0.0.1:6632:6632
      - 127.0.0.1:${KAFKA_PORT:-9092}:9092
    volumes:
      - spool:/var/lib/regent
      - /tmp
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 30s
    restart: unless-stopped
    depends_on:
      postgres:
        condition: service_healthy

  postgres:
    image: postgres:18
    environment:
      POSTGRES_USER: regent
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?set POSTGRES_PASSWORD in .env}
      POSTGRES_DB: regent
    ports:
      # For an application on the host that pushes in its own transactions.
      - 127.0.0.1:${POSTGRES_PORT:-5432}:5432
    volumes:
      - postgres:/var/lib/postgresql
    shm_size: 256mb
    healthcheck:
      # Over TCP, because the temporary server of the first start already answers on the socket.
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, regent]
      interval: 2s
      start_period: 5m
    stop_grace_period: 1m
    restart: unless-stopped

volumes:
  postgres:
  spool:
