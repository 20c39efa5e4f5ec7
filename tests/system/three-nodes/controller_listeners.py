"""Running clusters move to a second controller listener in three rolling restarts, as docs/operate/change-a-cluster.md says."""
from cluster import BOTH, Cluster, harness

LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="secret" user_node="secret";'


def restart(cluster: Cluster, node: int, changes: dict[str, str]) -> None:
    """Returns when the node has joined again, and has had a topic created by the active controller."""
    cluster.stop_cleanly(node)
    cluster.nodes[node].configure(changes)
    cluster.launch(node)
    cluster.until_all_see(list(cluster.nodes))
    topic = '%d-%s' % (node, changes['controller.listener.names'].replace(',', '-'))
    if cluster.nodes[node].run('topic', 'create', topic, '-b', cluster.nodes[node].bootstrap) is None:
        raise harness.BrokerError('node %d does not create topic %s' % (node, topic))


def move_to_second_listener(quorum: str) -> None:
    """The new listener has another protocol, so a node that is sent to the wrong port gets nowhere."""
    cluster = Cluster('listeners-' + quorum, (BOTH, BOTH, BOTH, 'broker'), quorum, properties={
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SECURE:SASL_PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN', 'sasl.mechanism.controller.protocol': 'PLAIN', 'listener.name.secure.plain.sasl.jaas.config': LOGIN})
    cluster.bring_up()
    secure = {node: '127.0.0.1:%d' % port for node, port in zip(cluster.controllers, harness.free_ports(3), strict=True)}
    for node, address in secure.items():
        listeners = cluster.nodes[node].properties['listeners']
        restart(cluster, node, {'listeners': '%s,SECURE://%s' % (listeners, address), 'controller.listener.names': 'CONTROLLER,SECURE'})
    if quorum == 'static':
        servers = {'controller.quorum.voters': ','.join('%d@%s' % voter for voter in secure.items())}
    else:
        servers = {'controller.quorum.bootstrap.servers': ','.join(secure.values())}
        describe = ('kafka-metadata-quorum', '--bootstrap-server', cluster.bootstrap, 'describe', '--status')
        cluster.until('the voters have both endpoints', lambda: (cluster.nodes[1].run(*describe) or '').count('SECURE://') == len(secure))
    for node in cluster.nodes:
        restart(cluster, node, {**servers, 'controller.listener.names': 'SECURE,CONTROLLER'})
    for node in cluster.nodes:
        listeners = 'PLAINTEXT://' + cluster.nodes[node].bootstrap + (',SECURE://' + secure[node] if node in secure else '')
        restart(cluster, node, {'listeners': listeners, 'controller.listener.names': 'SECURE'})
    cluster.stop_cleanly()


def second_listener_static() -> None:
    """With controller.quorum.voters."""
    move_to_second_listener('static')


def second_listener_dynamic() -> None:
    """With controller.quorum.bootstrap.servers (KIP-853)."""
    move_to_second_listener('initial')
