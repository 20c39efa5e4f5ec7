# wurstmeister's simplest, with the name of the host and topics to begin with.
services:
  zookeeper:
    image: wurstmeister/zookeeper
    ports:
      - "2181:2181"
  kafka:
    image: wurstmeister/kafka
    hostname: kafka
    depends_on:
      - zookeeper
    ports:
      - "9092:9092"
    environment:
      KAFKA_ADVERTISED_HOST_NAME: kafka
      KAFKA_CREATE_TOPICS: "tweets:2:1,counts:1:1:compact"
      KAFKA_ZOOKEEPER_CONNECT: zookeeper:2181
