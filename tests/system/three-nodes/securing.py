"""An open cluster gets logins and ACLs in rolling restarts, as docs/operate/secure.md says."""
from cluster import Cluster, harness
from controller_listeners import LOGIN

AS_NODE = ('-X', 'security.protocol=SASL_PLAINTEXT', '-X', 'sasl.mechanism=PLAIN', '-X', 'sasl.username=node', '-X', 'sasl.password=secret')
AS_ANNA = (*AS_NODE[:4], '-X', 'sasl.username=anna', '-X', 'sasl.password=hers')


def secured() -> None:
    """An open cluster gets logins and ACLs, node by node. After each restart it takes a record, and all replicas get in sync."""
    cluster = Cluster('secured', properties={
        'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,LOGIN:SASL_PLAINTEXT,SECURE:SASL_PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN', 'sasl.mechanism.controller.protocol': 'PLAIN', 'sasl.mechanism.inter.broker.protocol': 'PLAIN',
        'listener.name.secure.plain.sasl.jaas.config': LOGIN, 'listener.name.login.plain.sasl.jaas.config': LOGIN.replace(';', ' user_anna="hers";')})
    cluster.bring_up()
    cluster.create_topic('orders', 3)
    tool = cluster.nodes[1].run
    ports = iter(harness.free_ports(6))
    listeners = {number: {**dict(each.split('://') for each in str(node.properties['listeners']).split(',')),
                          'LOGIN': f'127.0.0.1:{next(ports)}', 'SECURE': f'127.0.0.1:{next(ports)}'} for number, node in cluster.nodes.items()}
    record = cluster.nodes[1].config + '.record'
    with open(record, 'w') as file:
        file.write('order\n')
    written = 0

    def roll(client: tuple[str, ...], names: str, changes: dict[str, str]) -> None:
        nonlocal written
        for number, node in cluster.nodes.items():
            own = [f'{name}://{listeners[number][name]}' for name in names.split()]
            cluster.stop_cleanly(number)
            node.configure({**changes, 'listeners': ','.join(own),
                            'advertised.listeners': ','.join(each for each in own if each.startswith(('PLAINTEXT', 'LOGIN')))})
            cluster.launch(number)
            cluster.until(f'node {number} is in sync with {names}', lambda: tool('cluster', 'health', *client) is not None)
            if tool('produce', 'orders', record, *client) is None:
                raise harness.BrokerError(f'no record is taken after the restart of node {number} with {names}')
            written += 1

    with_login = ('-b', ','.join(own['LOGIN'] for own in listeners.values()))
    roll(('-b', cluster.bootstrap), 'PLAINTEXT LOGIN CONTROLLER SECURE', {'controller.listener.names': 'CONTROLLER,SECURE'})
    roll((*with_login, *AS_NODE), 'PLAINTEXT LOGIN CONTROLLER SECURE', {
        'inter.broker.listener.name': 'LOGIN', 'controller.listener.names': 'SECURE,CONTROLLER',
        'controller.quorum.voters': ','.join(f'{number}@{own["SECURE"]}' for number, own in listeners.items())})
    roll((*with_login, *AS_NODE), 'LOGIN SECURE', {
        'controller.listener.names': 'SECURE', 'super.users': 'User:node',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'})

    read = ('consume', 'orders', '-o', 'start', '-e', *with_login, *AS_ANNA)
    if tool(*read) is not None:
        raise harness.BrokerError('anna reads without an ACL')
    tool('acl', 'add', 'User:anna', 'read', '--topic', 'orders', *with_login, *AS_NODE)
    cluster.until(f'anna reads all {written} records', lambda: (tool(*read) or '').split().count('order') == written)
    cluster.stop_cleanly()
