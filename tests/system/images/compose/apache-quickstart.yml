# Apache Kafka's quickstart by container: no variable at all.
services:
  broker:
    image: apache/kafka:latest
    container_name: broker
    ports:
      - "9092:9092"
