# The program alone; its data in a volume.
services:
  kafka:
    image: localhost/odradek-scratch
    ports: ["9092:9092"]
    volumes: ["data:/data"]
volumes:
  data:
