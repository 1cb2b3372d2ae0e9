# Use this file instead of kubernetes.yaml to accept pushes while PostgreSQL is unavailable.
# The secret "regent" must contain DATABASE_URL and QUEEN_ENCRYPTION_KEY.
#
# A StatefulSet, because a spool holds accepted messages that are not in the database yet. Each pod must get its
# own volume back after it is replaced.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: regent
spec:
  replicas: 2
  serviceName: regent-pods
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: regent
  template:
    metadata:
      labels:
        app.kubernetes.io/name: regent
    spec:
      automountServiceAccountToken: false
      # Covers the preStop delay and REGENT_STOP_TIMEOUT_MS.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: regent
      containers:
        - name: regent
          image: registry.example.com/regent:VERSION
          # One pod migrates before it listens, and the others wait for it.
          args: [serve, --migrate]
          envFrom:
            - secretRef:
                name: regent
          env:
            # Prometheus needs a key too; see kubernetes-monitor.yaml.
            - name: REGENT_API_KEYS
              value: "true"
            - name: FILE_BUFFER_DIR
              value: /var/lib/regent/spool
            - name: REGENT_KAFKA_PORT
              value: "9092"
            # Kafka clients in other namespaces need regent.NAMESPACE:9092.
            - name: REGENT_KAFKA_ADVERTISED
              value: regent:9092
            - name: REGENT_STOP_TIMEOUT_MS
              value: "20000"
            # Three quarters of the memory limit. Near it, the server collects garbage more often.
            - name: GOMEMLIMIT
              value: 768MiB
            - name: QUEEN_LOG_JSON
              value: "true"
          ports:
            - name: http
              containerPort: 6632
            - name: kafka
              containerPort: 9092
          # The port opens after the migration, which gets ten minutes.
          startupProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            timeoutSeconds: 5
          # /readyz would remove every pod from the service during a database outage, and no push would reach a spool.
          readinessProbe:
            httpGet:
              path: /readyz/push
              port: http
            periodSeconds: 5
            timeoutSeconds: 5
          # The server stops listening at SIGTERM. Give the proxies time to stop sending it requests.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: 250m
              memory: 256Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: spool
              mountPath: /var/lib/regent
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: spool
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            # More than REGENT_FILE_BUFFER_MAX_BYTES.
            storage: 2Gi
---
apiVersion: v1
kind: Service
metadata:
  name: regent
spec:
  selector:
    app.kubernetes.io/name: regent
  ports:
    - name: http
      port: 6632
      targetPort: http
    - name: kafka
      port: 9092
      targetPort: kafka
---
# Gives each pod a name, such as regent-0.regent-pods, for looking at its own spool and metrics.
apiVersion: v1
kind: Service
metadata:
  name: regent-pods
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: regent
  ports:
    - name: http
      port: 6632
      targetPort: http
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: regent
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: regent
