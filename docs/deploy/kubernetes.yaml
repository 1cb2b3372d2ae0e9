# Two Regent servers for an existing PostgreSQL, on Kubernetes 1.30 or newer.
# The secret "regent" must contain DATABASE_URL.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: regent
spec:
  replicas: 2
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
          readinessProbe:
            httpGet:
              path: /readyz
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
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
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
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: regent
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: regent
