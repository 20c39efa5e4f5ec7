"""What the services read from their environment. With BUGGY set, each has its one bug."""
import os

SERVERS = os.environ['KAFKA_BOOTSTRAP_SERVERS']
BUGGY = 'BUGGY' in os.environ
