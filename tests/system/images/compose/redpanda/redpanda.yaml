redpanda:
  data_directory: /var/lib/redpanda/data
  rpc_server:
    address: 0.0.0.0
    port: 33145
  kafka_api:
    - address: 0.0.0.0
      port: 9092
      name: internal
      authentication_method: mtls_identity
    - address: 0.0.0.0
      port: 19092
      name: external
      authentication_method: sasl
  kafka_api_tls:
    - name: internal
      enabled: true
      cert_file: /etc/redpanda/certs/node.crt
      key_file: /etc/redpanda/certs/node.key
      truststore_file: /etc/redpanda/certs/ca.crt
      require_client_auth: true
    - name: external
      enabled: true
      cert_file: /etc/redpanda/certs/node.crt
      key_file: /etc/redpanda/certs/node.key
      truststore_file: /etc/redpanda/certs/ca.crt
      require_client_auth: false
  advertised_kafka_api:
    - address: redpanda
      port: 9092
      name: internal
    - address: localhost
      port: 19092
      name: external
  admin:
    - address: 0.0.0.0
      port: 9644
  developer_mode: true
rpk:
  kafka_api:
    brokers:
      - redpanda:9092
