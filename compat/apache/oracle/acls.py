"""ACLs for `oracle.py --acls`: what the episodes' client may do, drawn for each episode and the same on both sides.

Brokers do not log anybody in here.  The test's own questions come from 127.0.0.1, which may do everything, as do the brokers among
themselves; the compared requests come from 127.0.0.2, which may do what the episode grants.
"""
import random

from side import wait_until
from steps import Scoped

ADMIN_HOST, CLIENT_HOST = '127.0.0.1', '127.0.0.2'
HOSTS = (CLIENT_HOST, CLIENT_HOST, CLIENT_HOST, '127.0.0.2/31', '127.0.0.3', '127.0.0.4/30')  # the first four are the client
PROPERTIES = {'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
              # Until the first ACLs are there.
              'allow.everyone.if.no.acl.found': 'true'}
# The share of the operations that an episode may do on all its names. A member of a group needs several at once.
GRANTED, GRANTED_TO_MEMBERS = 0.6, 0.8
TOPIC, GROUP, CLUSTER, TRANSACTION = 2, 3, 4, 5
ALL, DENY, ALLOW, LITERAL, PREFIXED = 2, 2, 3, 3, 4
OPERATIONS = {TOPIC: (3, 4, 5, 6, 7, 8, 10, 11), GROUP: (3, 6, 8, 10, 11), CLUSTER: (5, 7, 8, 9, 10, 11, 12), TRANSACTION: (4, 8)}
NAMES = {TOPIC: ('alpha', 'beta', 'gamma', 'compact', 'appended', 'nobody'), GROUP: ('readers', 'writers', 'idle'), TRANSACTION: ('first', 'second', 'third')}


def entry(kind, name, operation, permission=ALLOW, host=CLIENT_HOST, pattern=LITERAL):
    return {'resource_type': kind, 'resource_name': name, 'resource_pattern_type': pattern, 'principal': 'User:ANONYMOUS',
            'host': host, 'operation': operation, 'permission_type': permission}


def for_admin():
    return [entry(kind, 'kafka-cluster' if kind == CLUSTER else '*', ALL, host=ADMIN_HOST) for kind in (TOPIC, GROUP, CLUSTER, TRANSACTION)]


def drawn(scope, granted):
    """Some operations on all that the episode names, fewer or more on single ones, and now and then a denial."""
    dice = random.Random(scope)
    entries = [entry(CLUSTER, 'kafka-cluster', operation) for operation in OPERATIONS[CLUSTER] if dice.random() < 0.5]
    for kind, names in NAMES.items():
        entries += [entry(kind, scope, operation, pattern=PREFIXED) for operation in OPERATIONS[kind] if dice.random() < granted]
        for name in names:
            permission = DENY if dice.random() < 0.3 else ALLOW
            if dice.random() < 0.5:
                entries.append(entry(kind, scope + name, dice.choice((ALL, *OPERATIONS[kind])), permission, dice.choice(HOSTS)))
    return entries


def grant(sides, entries):
    """Until both brokers show them."""
    for side in sides:
        for result in side.ask('CreateAcls', 3, {'creations': entries})['results']:
            if result['error_code']:
                raise ValueError('%s refuses an ACL: %s' % (side.name, result))
    wait_until(lambda: all(shown(side, entries) for side in sides))


def shown(side, entries):
    everything = {'resource_type_filter': 1, 'resource_name_filter': None, 'pattern_type_filter': 1, 'principal_filter': None,
                  'host_filter': None, 'operation': 1, 'permission_type': 1}
    there = {(resource['resource_type'], resource['resource_name'], resource['pattern_type'], acl['host'], acl['operation'], acl['permission_type'])
             for resource in side.ask('DescribeAcls', 3, everything)['resources'] for acl in resource['acls']}
    return all((each['resource_type'], each['resource_name'], each['resource_pattern_type'], each['host'], each['operation'], each['permission_type']) in there
               for each in entries)


def revoke(sides, scope):
    """Those of the episode, and of the cluster that came with it."""
    names = [(kind, scope + name, LITERAL) for kind, names in NAMES.items() for name in names] + [(kind, scope, PREFIXED) for kind in NAMES]
    filters = [{'resource_type_filter': kind, 'resource_name_filter': name, 'pattern_type_filter': pattern, 'principal_filter': None, 'host_filter': None,
                'operation': 1, 'permission_type': 1} for kind, name, pattern in [*names, (CLUSTER, 'kafka-cluster', LITERAL)]]
    filters[-1]['host_filter'] = CLIENT_HOST
    for side in sides:
        side.ask('DeleteAcls', 3, {'filters': filters})


def named_users(world, version):
    """Apache Kafka never answers a client that asks for all users and may not."""
    return {'users': world.some(3, lambda: {'name': world.pick(Scoped('ann'), Scoped('ben'), '')})}
