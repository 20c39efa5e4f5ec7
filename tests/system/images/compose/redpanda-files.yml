# Redpanda with files: certificates for a listener, logins of another.
services:
  redpanda:
    image: redpandadata/redpanda:v24.2.1
    hostname: redpanda
    command: redpanda start --smp 1 --overprovisioned
    environment:
      - RP_BOOTSTRAP_USER=admin:admin-secret
    ports:
      - 19092:19092
    volumes:
      - ./redpanda/redpanda.yaml:/etc/redpanda/redpanda.yaml
      - ./redpanda/.bootstrap.yaml:/etc/redpanda/.bootstrap.yaml
      - ./secrets:/etc/redpanda/certs:ro
