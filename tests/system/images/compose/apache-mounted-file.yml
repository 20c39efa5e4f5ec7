# A file of one's own where Apache's image looks for it, and a variable over it.
services:
  broker:
    image: apache/kafka:4.1.0
    hostname: broker
    ports:
      - "9092:9092"
    volumes:
      - ./mounted:/mnt/shared/config:ro
    environment:
      KAFKA_NUM_PARTITIONS: 3
