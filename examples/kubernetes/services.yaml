# Gives each pod its name: kafka-0.kafka.NAMESPACE.svc.cluster.local.
apiVersion: v1
kind: Service
metadata:
  name: kafka
  labels:
    app.kubernetes.io/name: kafka
spec:
  clusterIP: None
  # A node is ready only after it has reached the others by these names.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: kafka
  ports:
    - name: kafka
      port: 9092
    - name: controller
      port: 9093
---
# For bootstrap.servers: it leads only to pods that are ready.
apiVersion: v1
kind: Service
metadata:
  name: kafka-bootstrap
  labels:
    app.kubernetes.io/name: kafka
spec:
  selector:
    app.kubernetes.io/name: kafka
  ports:
    - name: kafka
      port: 9092
