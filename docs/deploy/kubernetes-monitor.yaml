# Lets the Prometheus Operator scrape the pods of kubernetes.yaml or kubernetes-spool.yaml. Create its key first:
#
#   kubectl exec service/regent -- regent key create prometheus --role read-only
#   kubectl create secret generic regent-metrics --from-literal=key=KEY
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: regent
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: regent
  podMetricsEndpoints:
    - port: http
      path: /metrics/prometheus
      authorization:
        credentials:
          name: regent-metrics
          key: key
