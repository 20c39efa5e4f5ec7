kafka_enable_authorization: true
superusers:
  - admin
  - CN=client
auto_create_topics_enabled: true
