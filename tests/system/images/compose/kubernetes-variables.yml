# What Kubernetes adds beside a service called kafka is no configuration.
services:
  kafka:
    image: apache/kafka:4.1.0
    hostname: kafka
    ports:
      - "9092:9092"
    environment:
      KAFKA_PORT: tcp://10.96.0.10:9092
      KAFKA_PORT_9092_TCP: tcp://10.96.0.10:9092
      KAFKA_PORT_9092_TCP_ADDR: 10.96.0.10
      KAFKA_SERVICE_HOST: 10.96.0.10
      KAFKA_SERVICE_PORT: 9092
      KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:19092,HOST://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT
