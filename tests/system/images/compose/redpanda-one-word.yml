# Words that are several, as rpk's own containers have them; Redpanda's entry point splits them.
services:
  redpanda:
    image: redpandadata/redpanda:latest
    hostname: redpanda
    command:
      - "redpanda start"
      - "--mode dev-container"
      - "--smp=1"
      - "--memory=1G"
      - "--reserve-memory 0M"
      - "--overprovisioned"
      - "--node-id=0"
      - "--kafka-addr=PLAINTEXT://0.0.0.0:29092,OUTSIDE://0.0.0.0:9092"
      - "--advertise-kafka-addr=PLAINTEXT://redpanda:29092,OUTSIDE://localhost:9092"
    ports:
      - "9092:9092"
