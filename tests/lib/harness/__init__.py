"""Starts real nodes and clusters, of Odradek or of Apache Kafka, for tests/, compat/ and bench/.

    node = harness.Odradek(home, {'num.partitions': 1})      # or harness.Apache, or harness.Cluster(harness.Odradek, home)
    node.start()
    ...                                                      # clients connect to node.bootstrap
    node.stop()

Shell scripts use `python3 -m harness`.
"""
from .checks import Tally, claim_empty, expect, expect_equal, odradek, prepare_kind, run_cases, run_program, wait_until
from .clusters import BOTH, REPLICATED, Address, Cluster, Replicated, start_development_cluster
from .nodes import CLUSTER_ID, KINDS, QUICK_JVM, RELEASE, ROOT, Apache, Node, Odradek, Properties, apache_jars, apache_java
from .processes import STARTED, BrokerError, claim, end_all, end_all_on_signals, end_program, free_ports, run, start_program, wait_for_log

__all__ = [
    'BOTH', 'CLUSTER_ID', 'KINDS', 'QUICK_JVM', 'RELEASE', 'REPLICATED', 'ROOT', 'STARTED', 'Address', 'Apache', 'BrokerError', 'Cluster', 'Node',
    'Odradek', 'Properties', 'Replicated', 'Tally', 'apache_jars', 'apache_java', 'claim', 'claim_empty', 'end_all', 'end_all_on_signals', 'end_program',
    'expect', 'expect_equal', 'free_ports', 'odradek', 'prepare_kind', 'run', 'run_cases', 'run_program', 'start_development_cluster', 'start_program',
    'wait_for_log', 'wait_until']
