"""The configurations in the security chapters of Apache Kafka's manual, each with clients that must get in and clients that must not.

  check_manual.py [WORD...]     all cases, or those with one of these words in their names

Outcomes are those of Apache Kafka's manual and source, or a start that stops with the reason.  manual_stage.py explains the table.
"""
import concurrent.futures
import os
import sys
import time

import harness
from manual_stage import ANONYMOUS, Case, Command, Copied, Login, Play, Refused, Stage
from manual_world import World

HOME = os.path.join(harness.ROOT, 'build', 'compat', 'manual')
AT_ONCE = 6
MODULES = 'org.apache.kafka.common.security.'
PLAIN, SCRAM = MODULES + 'plain.PlainLoginModule required', MODULES + 'scram.ScramLoginModule required'
OAUTH, KERBEROS = MODULES + 'oauthbearer.OAuthBearerLoginModule required', 'com.sun.security.auth.module.Krb5LoginModule required'
NO_LOGIN, NO_TLS, NO_MECHANISM = Refused('authenticat'), Refused('no TLS with|alert|certificate'), Refused('mechanism')
NO_TOKEN = Refused('invalid_client')


def lines(*each: str) -> str:
    return ''.join(line + '\n' for line in each)


def section(name: str, *modules: str) -> str:
    return '%s {\n%s};\n' % (name, lines(*modules))


# ---- TLS

STORES = lines('ssl.keystore.location=<broker.jks>', 'ssl.keystore.password=secret1', 'ssl.key.password=secret2',
               'ssl.truststore.location=<trust.jks>', 'ssl.truststore.password=secret1')
TRUST = lines('ssl.truststore.location=<trust.jks>', 'ssl.truststore.password=secret1')
TLS, STOCK_TLS = 'security.protocol=SSL\n' + TRUST, 'security.protocol=SSL ssl.ca.location=<ca.pem> '
CLIENT_KEY = lines('ssl.keystore.location=<client.keystore.jks>', 'ssl.keystore.password=test1234', 'ssl.key.password=test1234')
ANNA = 'CN=anna,OU=ops,O=Example,C=DE'
SERVICE = 'CN=serviceuser,OU=ServiceUsers,O=Unknown,L=Unknown,ST=Unknown,C=DE'
ROOT = lines('ssl.truststore.type=PEM', 'ssl.truststore.location=<root.crt>')
PEM_TLS, STOCK_PEM = 'security.protocol=SSL\n' + ROOT, 'security.protocol=SSL ssl.ca.location=<root.crt> '
OLD_VERSIONS = 'ssl.enabled.protocols=TLSv1.2,TLSv1.1,TLSv1\n'
NO_NAME_CHECK = 'ssl.endpoint.identification.algorithm=\n'


def pem(name: str, prefix: str = '') -> str:
    return lines(prefix + 'ssl.keystore.type=PEM', prefix + 'ssl.keystore.location=<%s.pem>' % name)


def certified(name: str, outcome: str | Refused, port: str = 'a') -> Login:
    return Login('certificate %s on %s' % (name, port), outcome, PEM_TLS + pem(name),
                 STOCK_PEM + 'ssl.certificate.location=<{0}.pem> ssl.key.location=<{0}.key>'.format(name), port)


def listeners(protocol: str, *names: str) -> str:
    """On the ports from <a> on; brokers use the first."""
    return lines('listeners=' + ','.join('%s://localhost:<%s>' % each for each in zip(names, 'abcdef', strict=False)), 'inter.broker.listener.name=' + names[0],
                 'listener.security.protocol.map=CONTROLLER:PLAINTEXT,' + ','.join('%s:%s' % (name, protocol) for name in names))


ONLY_TLS = lines('listeners=SSL://localhost:<a>', 'security.inter.broker.protocol=SSL')
TLS_CASES = [
    Case('TLS with every optional setting', nodes=2, stages=[Stage(
        ONLY_TLS + STORES + OLD_VERSIONS + lines('ssl.client.auth=none', 'ssl.keystore.type=JKS', 'ssl.truststore.type=JKS', 'ssl.cipher.suites=',
                                                 'ssl.secure.random.implementation=SHA1PRNG'), [
            Login('the least', ANONYMOUS, TLS, STOCK_TLS),
            Login('trust store without its password', ANONYMOUS, 'security.protocol=SSL\nssl.truststore.location=<trust.jks>'),
            Login('trust store with a wrong password', Refused('password'), TLS + 'ssl.truststore.password=wrong'),
            Login('every option', ANONYMOUS, TLS + CLIENT_KEY + OLD_VERSIONS + lines(
                'ssl.provider=SunJSSE', 'ssl.truststore.type=JKS', 'ssl.keystore.type=JKS', 'ssl.cipher.suites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384')),
            Login('no version in common', NO_TLS, TLS + 'ssl.enabled.protocols=TLSv1.3'),
            Login('another authority', NO_TLS, PEM_TLS, STOCK_PEM), Copied(TLS)])]),
    Case('client certificates', [Stage(
        listeners('ssl', 'REQUIRED', 'REQUESTED', 'SUITE') + STORES + lines(
            'ssl.client.auth=required', 'listener.name.requested.ssl.client.auth=requested',
            'listener.name.suite.ssl.cipher.suites=TLS_AES_256_GCM_SHA384'), [
            Login('required and shown', ANNA, TLS + CLIENT_KEY), Login('required and missing', NO_TLS, TLS),
            Login('required, of another authority', NO_TLS, TLS + pem('stranger'), STOCK_TLS + 'ssl.certificate.location=<stranger.pem> ssl.key.location=<stranger.key>'),
            Login('requested and shown', ANNA, TLS + CLIENT_KEY, port='b'), Login('requested and missing', ANONYMOUS, TLS, STOCK_TLS, 'b'),
            Login('the one suite', ANNA, TLS + CLIENT_KEY, port='c'),
            Login('another suite', NO_TLS, TLS + CLIENT_KEY + 'ssl.cipher.suites=TLS_AES_128_GCM_SHA256', port='c')])]),
    Case('PEM in the properties', nodes=2, stages=[Stage(
        listeners('SSL', 'OPEN', 'LOCKED') + lines(
            'ssl.client.auth=required', 'ssl.keystore.type=PEM', 'ssl.truststore.type=PEM', 'ssl.truststore.certificates=<text-of-root.crt>',
            'ssl.keystore.key=<text-of-node.key>', 'ssl.keystore.certificate.chain=<text-of-node.chain>',
            'listener.name.locked.ssl.keystore.key=<text-of-locked.key>', 'listener.name.locked.ssl.key.password=test1234'), [
            Login('the same for the client', SERVICE, lines(
                'security.protocol=SSL', 'ssl.keystore.type=PEM', 'ssl.truststore.type=PEM', 'ssl.truststore.certificates=<text-of-root.crt>',
                'ssl.keystore.key=<text-of-service.key>', 'ssl.keystore.certificate.chain=<text-of-service.chain>')),
            certified('service', SERVICE, 'b'), certified('stranger', NO_TLS), certified('web', NO_TLS),
            Login('encrypted key', ANONYMOUS, PEM_TLS + pem('locked') + 'ssl.key.password=test1234'),  # a super user, too
            Login('encrypted key, wrong password', Refused('password'), PEM_TLS + pem('locked') + 'ssl.key.password=wrong'),
            Copied(PEM_TLS + pem('service'))])]),
    Case('host names', [Stage(listeners('SSL', 'ALTERNATIVE', 'COMMON', 'OTHER') + ROOT + pem('node') + pem('web', 'listener.name.common.') +
                              pem('elsewhere', 'listener.name.other.'), [
        Login('an alternative name', ANONYMOUS, PEM_TLS, STOCK_PEM), Login('the common name alone', ANONYMOUS, PEM_TLS, STOCK_PEM, 'b'),
        Login('another name', NO_TLS, PEM_TLS, STOCK_PEM, 'c'), Login('another name, unchecked', ANONYMOUS, PEM_TLS + NO_NAME_CHECK, port='c')])]),
    Case('tools give up after a failed handshake', [Stage(ONLY_TLS + ROOT + pem('node'), [
        Command('kafka-topics --list', TLS + 'default.api.timeout.ms=1000', r'\A(?!.*Timed out).*certificate')])]),
    Case('a certificate for servers alone', nodes=2, stages=[Stage(ONLY_TLS + ROOT + pem('web') + 'ssl.client.auth=required', stops='(?i)certificate')]),
    Case('a chain without its middle', nodes=2, stages=[Stage(ONLY_TLS + ROOT + lines(
        'ssl.keystore.type=PEM', 'ssl.keystore.key=<text-of-node.key>', 'ssl.keystore.certificate.chain=<text-of-node.crt>'), stops='(?i)certificate')]),
    Case('host names unchecked between brokers', nodes=2, stages=[Stage(ONLY_TLS + ROOT + pem('elsewhere') + NO_NAME_CHECK, [Copied(PEM_TLS + NO_NAME_CHECK)])]),
    Case('host names unchecked by a dynamic config', nodes=2, stages=[Stage(listeners('SSL', 'INTERNAL') + ROOT + pem('elsewhere'), [
        *[Command('kafka-configs --entity-type brokers --entity-name %d --alter --add-config listener.name.internal.ssl.endpoint.identification.algorithm=' % node,
                  PEM_TLS + NO_NAME_CHECK, 'Completed') for node in (1, 2)], Copied(PEM_TLS + NO_NAME_CHECK)]),
        Stage(listeners('SSL', 'INTERNAL') + ROOT + pem('elsewhere'), [Copied(PEM_TLS + NO_NAME_CHECK)])]),
    Case('rules for the names in certificates', [Stage(ONLY_TLS + ROOT + pem('node') + lines(
        'ssl.client.auth=required', 'ssl.principal.mapping.rules=RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/, \\',
        '  RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L, \\', '  RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/L, \\', '  DEFAULT'), [
        certified('service', 'serviceuser'), certified('operator', 'adminuser@admin'), certified('short', 'short.name'), certified('nameless', 'OU=ops,O=Example')])]),
]

# ---- SASL

SASL_TLS, SASL_CLEAR = 'security.protocol=SASL_SSL\n' + TRUST, 'security.protocol=SASL_PLAINTEXT\n'
ADMIN = 'username="admin" password="admin-secret"'
PLAIN_USERS = lines(PLAIN, 'username="admin"', 'password="admin-secret"', 'user_admin="admin-secret"', 'user_alice="alice-secret";')
SCRAM_ADMIN = 'SCRAM-SHA-256=[name="admin",password="admin-secret"]'


def sasl(protocol: str, between_brokers: str, enabled: str = '') -> str:
    return lines('listeners=%s://localhost:<a>' % protocol, 'security.inter.broker.protocol=' + protocol, 'sasl.mechanism.inter.broker.protocol=' + between_brokers,
                 'sasl.enabled.mechanisms=' + (enabled or between_brokers)) + (STORES if protocol == 'SASL_SSL' else '')


def client(mechanism: str, user: str, password: str = '', more: str = '') -> str:
    return SASL_TLS + lines('sasl.mechanism=' + mechanism, 'sasl.jaas.config=%s \\' % (PLAIN if mechanism == 'PLAIN' else SCRAM),
                            '    username="%s" \\' % user, '    password="%s"%s;' % (password or user + '-secret', more))


def by_password(mechanism: str, user: str, outcome: str | Refused, password: str = '', port: str = 'a') -> Login:
    stock = 'security.protocol=SASL_SSL ssl.ca.location=<ca.pem> sasl.mechanism=%s sasl.username=%s sasl.password=%s' % (mechanism, user, password or user + '-secret')
    return Login('%s of %s on %s' % (mechanism, user, port), outcome, client(mechanism, user, password), stock, port)


def keytab(principal: str) -> str:
    return '%s useKeyTab=true storeKey=true keyTab="<keytab-%s>" principal="%s@HOME.TEST";' % (KERBEROS, principal.replace('/', '-'), principal)


def by_keytab(principal: str, outcome: str | Refused) -> Login:
    return Login('keytab of ' + principal, outcome, GSSAPI + 'sasl.jaas.config=' + keytab(principal))


def scram_user(action: str, prints: str = '') -> Command:
    return Command('kafka-configs %s --entity-type users --entity-name alice' % action, client('SCRAM-SHA-256', 'admin'), prints)


SERVICE_NAME = 'sasl.kerberos.service.name=kafka\n'
GSSAPI = SASL_CLEAR + 'sasl.mechanism=GSSAPI\n' + SERVICE_NAME
ALICE_FILE = section('KafkaClient', PLAIN + ' username="alice" password="alice-secret";')
ADD_ALICE = '--alter --add-config SCRAM-SHA-256=[iterations=8192,password=alice-secret]'
SASL_CASES = [
    Case('PLAIN', nodes=2, stages=[Stage(sasl('SASL_SSL', 'PLAIN'), jaas=section('KafkaServer', PLAIN_USERS), steps=[
        by_password('PLAIN', 'alice', 'alice'), by_password('PLAIN', 'alice', NO_LOGIN, 'admin-secret'), by_password('PLAIN', 'mallory', NO_LOGIN),
        by_password('SCRAM-SHA-256', 'alice', NO_MECHANISM), Login('a JAAS file', 'alice', SASL_TLS + 'sasl.mechanism=PLAIN', jaas=ALICE_FILE),
        Login('the property goes before the file', NO_LOGIN, client('PLAIN', 'mallory'), jaas=ALICE_FILE), Copied(client('PLAIN', 'alice'))])]),
    Case('order of JAAS configurations', [Stage(
        listeners('SASL_SSL', 'SASL_SSL', 'SECTION', 'REST') + STORES + lines(
            'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256', 'sasl.mechanism.inter.broker.protocol=PLAIN',
            'listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=%s %s;' % (SCRAM, ADMIN),
            'listener.name.sasl_ssl.plain.sasl.jaas.config=%s %s user_admin="admin-secret" user_a="a-secret";' % (PLAIN, ADMIN)),
        [by_password('PLAIN', user, user if user == port else NO_LOGIN, port=port) for port in 'abc' for user in 'abc'],
        ''.join(section(name + 'KafkaServer', '%s user_%s="%s-secret";' % (PLAIN, user, user), SCRAM + ';')
                for name, user in (('sasl_ssl.', 'b'), ('section.', 'b'), ('', 'c'))))]),
    Case('JAAS properties without the mechanism', [Stage(
        sasl('SASL_SSL', 'PLAIN') + lines(*('%ssasl.jaas.config=%s user_mallory="mallory-secret";' % (prefix, PLAIN) for prefix in ('', 'listener.name.sasl_ssl.'))),
        [by_password('PLAIN', 'alice', 'alice'), by_password('PLAIN', 'mallory', NO_LOGIN)], section('KafkaServer', PLAIN_USERS))]),
    Case('two modules in one property', [Stage(sasl('SASL_SSL', 'PLAIN') + 'listener.name.sasl_ssl.plain.sasl.jaas.config=%s user_a="b"; %s;' % (PLAIN, SCRAM),
                                               stops='sasl.jaas.config')]),
    Case('SCRAM', nodes=2, scram=SCRAM_ADMIN, stages=[Stage(sasl('SASL_SSL', 'SCRAM-SHA-256'), jaas=section('KafkaServer', '%s %s;' % (SCRAM, ADMIN)), steps=[
        by_password('SCRAM-SHA-256', 'alice', NO_LOGIN), scram_user(ADD_ALICE), scram_user('--describe', 'SCRAM-SHA-256=iterations=8192'),
        by_password('SCRAM-SHA-256', 'alice', 'alice'), by_password('SCRAM-SHA-512', 'alice', NO_MECHANISM), Copied(client('SCRAM-SHA-256', 'alice')),
        scram_user('--alter --add-config SCRAM-SHA-256=[iterations=4095,password=new]', 'minimum 4096'),
        scram_user('--alter --add-config SCRAM-SHA-256=[password=new]'), scram_user('--describe', 'iterations=4096'),
        by_password('SCRAM-SHA-256', 'alice', 'alice', 'new'), by_password('SCRAM-SHA-256', 'alice', NO_LOGIN),
        scram_user('--alter --delete-config SCRAM-SHA-256'), by_password('SCRAM-SHA-256', 'alice', NO_LOGIN, 'new')])]),
    Case('SCRAM-SHA-512', nodes=2, scram=SCRAM_ADMIN.replace('256', '512'), stages=[Stage(
        sasl('SASL_SSL', 'SCRAM-SHA-512'), [Copied(client('SCRAM-SHA-512', 'admin')), by_password('SCRAM-SHA-512', 'admin', NO_LOGIN, 'wrong')],
        section('KafkaServer', '%s %s;' % (SCRAM, ADMIN)))]),
    Case('GSSAPI', nodes=2, stages=[Stage(sasl('SASL_PLAINTEXT', 'GSSAPI') + SERVICE_NAME, jaas=section('KafkaServer', keytab('kafka/localhost')), steps=[
        by_keytab('kafka-client-1', 'kafka-client-1'), by_keytab('Carl/batch', 'Carl'),
        Login('the tickets of kinit', 'Carl', GSSAPI + 'sasl.jaas.config=%s useTicketCache=true;' % KERBEROS),
        Login('a JAAS file', 'kafka-client-1', GSSAPI, jaas=section('KafkaClient', keytab('kafka-client-1'))),
        Login('the keytab of somebody else', Refused('keytab|key table'), GSSAPI + 'sasl.jaas.config=' + keytab('Carl').replace('Carl@', 'kafka-client-1@')),
        Copied(GSSAPI + 'sasl.jaas.config=' + keytab('Carl'))])]),
    Case('rules for Kerberos names', [Stage(
        sasl('SASL_PLAINTEXT', 'GSSAPI') + SERVICE_NAME + 'sasl.kerberos.principal.to.local.rules=RULE:[1:$1](kafka-.*)s/-/_/g/U,'
        'RULE:[1:$1@$0](.*@HOME.TEST)s/@.*//,RULE:[2:$1.$2](Dora.*)s/-/_//L,DEFAULT', jaas=section('KafkaServer', keytab('kafka/localhost')), steps=[
            by_keytab('kafka-client-1', 'KAFKA_CLIENT_1'), by_keytab('Carl', 'Carl'), by_keytab('Dora/a-b-c', 'dora.a_b-c'), by_keytab('Carl/batch', 'Carl'),
            by_keytab('Emil/a-b-c/d', Refused('closed|authenticat'))])]),
]

# ---- OAUTHBEARER

BEARER = SASL_TLS + 'sasl.mechanism=OAUTHBEARER\n'
SIGNED = BEARER + lines('sasl.jaas.config=%s ;' % OAUTH, 'sasl.oauthbearer.scope=my-application-scope', 'sasl.oauthbearer.token.endpoint.url=<provider>/token')
VALIDATOR = lines('listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class=%soauthbearer.OAuthBearerValidatorCallbackHandler' % MODULES,
                  'listener.name.sasl_ssl.oauthbearer.sasl.oauthbearer.jwks.endpoint.url=<provider>/keys')
NO_OPTIONS = section('KafkaServer', OAUTH + ' ;')


def oauth(*settings: str) -> str:
    return lines(*('sasl.oauthbearer.' + setting for setting in settings))


def unsigned(outcome: str | Refused, options: str, stock: str = '') -> Login:
    return Login(options, outcome, BEARER + 'sasl.jaas.config=%s %s;' % (OAUTH, options), stock and
                 'security.protocol=SASL_SSL ssl.ca.location=<ca.pem> sasl.mechanism=OAUTHBEARER enable.sasl.oauthbearer.unsecure.jwt=true sasl.oauthbearer.config=' + stock)


def from_file(token: str, outcome: str | Refused) -> Login:
    return Login('the token ' + token, outcome, SIGNED + oauth('token.endpoint.url=file://<%s.jwt>' % token))


SECRET = oauth('client.credentials.client.id=jdoe', 'client.credentials.client.secret=$3cr3+')
ASSERTION = oauth('assertion.private.key.file=<assertion.key>', 'assertion.algorithm=RS256', 'assertion.claim.iss=my-kafka-client', 'assertion.claim.sub=account',
                  'assertion.claim.aud=https://provider.test', 'assertion.claim.exp.seconds=300', 'assertion.claim.jti.include=true')
JWT_BEARER = oauth('jwt.retriever.class=%soauthbearer.JwtBearerJwtRetriever' % MODULES, 'assertion.private.key.file=<assertion.key>', 'assertion.algorithm=RS256',
                   'assertion.claim.exp.seconds=600', 'assertion.template.file=<template.json>')
ELLIPTIC = oauth('assertion.algorithm=ES256', 'assertion.private.key.file=<node.key>')
AS_ALICE = 'unsecuredLoginStringClaim_sub="alice"'
BY_UID = 'unsecuredLoginPrincipalClaimName="uid" unsecuredLoginStringClaim_uid="alice" unsecuredLoginScopeClaimName="may" '
OAUTH_CASES = [
    Case('unsigned tokens', nodes=2, stages=[Stage(
        sasl('SASL_SSL', 'OAUTHBEARER'), jaas=section('KafkaServer', OAUTH, 'unsecuredLoginStringClaim_sub="admin";'), steps=[
            unsigned('alice', AS_ALICE, 'principal=alice'),
            unsigned('alice', AS_ALICE + ' unsecuredLoginExtension_traceId="123" unsecuredLoginListClaim_fubar="|value1|value2" unsecuredLoginLifetimeSeconds="60"'),
            unsigned(Refused('auth'), AS_ALICE + ' unsecuredLoginExtension_auth="123"'),
            unsigned(NO_LOGIN, BY_UID), Copied(unsigned('alice', AS_ALICE).properties)])]),
    Case('unsigned tokens with demands', [Stage(sasl('SASL_SSL', 'OAUTHBEARER'), jaas=section(
        'KafkaServer', OAUTH, 'unsecuredLoginStringClaim_sub="admin" unsecuredValidatorPrincipalClaimName="uid" unsecuredValidatorScopeClaimName="may"',
        'unsecuredValidatorRequiredScope="read write" unsecuredValidatorAllowableClockSkewMs="3000";'), steps=[
            unsigned('alice', BY_UID + 'unsecuredLoginListClaim_may="|read|write|more"'), unsigned(NO_LOGIN, BY_UID + 'unsecuredLoginListClaim_may="|read"'),
            unsigned(NO_LOGIN, BY_UID + 'unsecuredLoginListClaim_scope="|read|write"'), unsigned(NO_LOGIN, AS_ALICE + ' unsecuredLoginListClaim_may="|read|write"'),
            unsigned(NO_LOGIN, BY_UID + 'unsecuredLoginListClaim_may="|read|write" unsecuredLoginNumberClaim_nbf="99999999999"')])]),
    # The provider names each user after what it was sent.
    Case('signed tokens', [Stage(sasl('SASL_SSL', 'OAUTHBEARER') + VALIDATOR, jaas=NO_OPTIONS, steps=[
        Login('a secret', 'jdoe', SIGNED + SECRET), Login('an encoded secret', 'jdoe-encoded', SIGNED + SECRET + oauth('header.urlencode=true')),
        Login('a wrong secret', NO_TOKEN, SIGNED + SECRET + oauth('client.credentials.client.secret=wrong')),
        Login('a provider that nobody vouches for', NO_TLS, SIGNED + SECRET + oauth('token.endpoint.url=<impostor>/token') + 'sasl.login.retry.backoff.max.ms=100'),
        Login('RS256', 'account-300-jti', SIGNED + ASSERTION), Login('ES256', 'account-300-jti', SIGNED + ASSERTION + ELLIPTIC),
        Login('an encrypted key', 'account-300-jti', SIGNED + ASSERTION + ELLIPTIC + oauth('assertion.private.key.file=<locked.key>', 'assertion.private.key.passphrase=test1234')),
        Login('a template goes before the claims', 'templated-300-jti-kid', SIGNED + ASSERTION + oauth('assertion.template.file=<template.json>')),
        Login('an assertion from a file', 'filed-600', SIGNED + oauth('assertion.file=<assertion.jwt>')),
        Login('the file goes before the key', 'filed-600', SIGNED + SECRET + ASSERTION + oauth('assertion.file=<assertion.jwt>')),
        Login('the key goes before the secret', 'account-300-jti', SIGNED + SECRET + ASSERTION),
        Login('the secret does not make up for a wrong key', NO_TOKEN, SIGNED + SECRET + ASSERTION + ELLIPTIC + oauth('assertion.private.key.file=<stranger.key>')),
        Login('jwt-bearer', 'bearer-templated-600-kid', SIGNED + JWT_BEARER), Login('jwt-bearer by ES256', 'bearer-templated-600-kid', SIGNED + JWT_BEARER + ELLIPTIC),
        Login('the classes by name', 'jdoe', SIGNED + SECRET + 'sasl.login.callback.handler.class=%soauthbearer.OAuthBearerLoginCallbackHandler\n' % MODULES + oauth(
            'jwt.retriever.class=%soauthbearer.ClientCredentialsJwtRetriever' % MODULES, 'jwt.validator.class=%soauthbearer.ClientJwtValidator' % MODULES)),
        from_file('plain', 'jdoe'), from_file('forged', NO_LOGIN), unsigned(NO_LOGIN, AS_ALICE, 'principal=alice')])]),
    Case('signed tokens with demands', [Stage(sasl('SASL_SSL', 'OAUTHBEARER') + VALIDATOR + oauth(
        'clock.skew.seconds=3000', 'expected.audience=other,kafka', 'expected.issuer=https://provider.test', 'sub.claim.name=uid', 'scope.claim.name=may',
        'jwks.endpoint.refresh.ms=60000', 'jwks.endpoint.retry.backoff.ms=50', 'jwks.endpoint.retry.backoff.max.ms=500'), jaas=NO_OPTIONS, steps=[
            from_file('good', 'john'), from_file('expired', Refused('expired|authenticat')),
            *[from_file(token, NO_LOGIN) for token in ('plain', 'audience', 'issuer', 'nameless')]])]),
    Case('signed tokens between brokers', nodes=2, stages=[Stage(sasl('SASL_SSL', 'OAUTHBEARER') + VALIDATOR + lines(
        'listener.name.sasl_ssl.oauthbearer.sasl.login.callback.handler.class=%soauthbearer.OAuthBearerLoginCallbackHandler' % MODULES,
        'sasl.login.refresh.window.factor=0.7', 'sasl.login.refresh.window.jitter=0.1', 'sasl.login.refresh.min.period.seconds=30') + oauth(
        'token.endpoint.url=<provider>/token', 'scope=my-application-scope', 'client.credentials.client.id=admin', 'client.credentials.client.secret=admin-secret'),
        [Copied(SIGNED + SECRET)], NO_OPTIONS)]),
    # Apache Kafka starts, and copies nothing.
    Case('brokers without a source of tokens', nodes=2, stages=[Stage(sasl('SASL_SSL', 'OAUTHBEARER') + VALIDATOR, jaas=NO_OPTIONS, stops='token')]),
]

# ---- several mechanisms, and changes while the cluster runs

TWO_MODULES = section('KafkaServer', keytab('kafka/localhost'), PLAIN_USERS)
PLAIN_AND_SCRAM = section('KafkaServer', PLAIN_USERS, '%s %s;' % (SCRAM, ADMIN))
THREE_PORTS = 'listeners=PLAINTEXT://localhost:<a>,SSL://localhost:<b>,SASL_SSL://localhost:<c>\n'
SECURED = STORES + lines('sasl.enabled.mechanisms=PLAIN', 'listener.name.sasl_ssl.plain.sasl.jaas.config=%s user_alice="alice-secret";' % PLAIN)
BROKERS_BY_TLS = 'security.inter.broker.protocol=SSL\n'
CHANGE_CASES = [
    Case('several mechanisms', nodes=2, scram=SCRAM_ADMIN, stages=[Stage(
        sasl('SASL_SSL', 'GSSAPI', 'GSSAPI,PLAIN,SCRAM-SHA-256,SCRAM-SHA-512') + SERVICE_NAME, jaas=TWO_MODULES,
        steps=[by_password('PLAIN', 'alice', 'alice'), by_password('SCRAM-SHA-256', 'alice', NO_LOGIN), scram_user(ADD_ALICE), by_password('SCRAM-SHA-256', 'alice', 'alice'),
               by_password('SCRAM-SHA-512', 'alice', NO_LOGIN), Login('Kerberos', 'Carl', by_keytab('Carl', '').properties + '\n' + SASL_TLS),
               Copied(client('PLAIN', 'alice'))])]),
    Case('several mechanisms, OAUTHBEARER without its module', [Stage(
        sasl('SASL_SSL', 'GSSAPI', 'GSSAPI,PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER') + SERVICE_NAME, jaas=TWO_MODULES, stops='OAUTHBEARER')]),
    # Apache Kafka takes unsigned tokens only from a section that has no other module.
    Case('several mechanisms, OAUTHBEARER without keys', [Stage(
        sasl('SASL_SSL', 'PLAIN', 'PLAIN,OAUTHBEARER'), jaas=section('KafkaServer', PLAIN_USERS, OAUTH + ' ;'), stops='OAUTHBEARER')]),
    Case('a mechanism between brokers that is not enabled', nodes=2, stages=[Stage(
        sasl('SASL_SSL', 'SCRAM-SHA-256', 'PLAIN'), jaas=PLAIN_AND_SCRAM, stops='sasl.enabled.mechanisms')]),
    Case('from PLAIN to SCRAM', nodes=2, scram=SCRAM_ADMIN, stages=[
        Stage(sasl('SASL_SSL', 'PLAIN'), [Copied(client('PLAIN', 'alice'))], section('KafkaServer', PLAIN_USERS)),
        Stage(sasl('SASL_SSL', 'PLAIN', 'PLAIN,SCRAM-SHA-256'), [scram_user(ADD_ALICE), Copied(client('PLAIN', 'alice'))], PLAIN_AND_SCRAM),
        Stage(sasl('SASL_SSL', 'SCRAM-SHA-256', 'PLAIN,SCRAM-SHA-256'), [Copied(client('SCRAM-SHA-256', 'alice'))], PLAIN_AND_SCRAM),
        Stage(sasl('SASL_SSL', 'SCRAM-SHA-256'), [Copied(client('SCRAM-SHA-256', 'alice')), by_password('PLAIN', 'alice', NO_MECHANISM)],
              section('KafkaServer', '%s %s;' % (SCRAM, ADMIN)))]),
    Case('a second controller listener', nodes=2, stages=[Stage(
        STORES + lines('listeners=PLAINTEXT://localhost:<a>', 'controller.listener.names=CONTROLLER,NEXT', 'listener.name.next.ssl.client.auth=required',
                       'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,NEXT:SSL'),
        [Copied('')], controllers='CONTROLLER://localhost:<controller>,NEXT://localhost:<b>')]),
    Case('from PLAINTEXT to TLS and SASL', nodes=2, stages=[
        Stage('listeners=PLAINTEXT://localhost:<a>', [Copied('')]),
        Stage(THREE_PORTS + SECURED, [Copied(client('PLAIN', 'alice'), 'c')]),
        Stage(THREE_PORTS + SECURED + BROKERS_BY_TLS, [Copied(TLS, 'b')]),
        Stage('listeners=SSL://localhost:<b>,SASL_SSL://localhost:<c>\n' + SECURED + BROKERS_BY_TLS, [
            Copied(client('PLAIN', 'alice'), 'c'), by_password('PLAIN', 'mallory', NO_LOGIN, port='c')])]),
]

# ---- delegation tokens and ACLs

USERS = ('admin', 'Bob', 'Alice', 'BadBob', 'Peter', 'Jane', 'user1', 'owner1')
EVERYBODY = section('KafkaServer', '%s %s %s;' % (PLAIN, ADMIN, ' '.join('user_{0}="{0}-secret"'.format(user) for user in USERS)), SCRAM + ';')
TOKEN_NODE = sasl('SASL_SSL', 'PLAIN', 'PLAIN,SCRAM-SHA-256')
TOKEN = client('SCRAM-SHA-256', '<id>', '<hmac>', ' tokenauth="true"')
CREATE, NEW_TOKEN = '--create --max-life-time-period -1 --renewer-principal User:user1', r'\n(?P<id>[\w-]{22}) +(?P<hmac>\S{88}) +User:'
DENIED = '(?i)authoriz'


def tokens(user: str, options: str, prints: str = '') -> Command:
    return Command('kafka-delegation-tokens ' + options, client('PLAIN', user), prints)


def acls(options: str, prints: str = '') -> Command:
    return Command('kafka-acls ' + options, client('PLAIN', 'admin'), prints, given='y\n')


def writes(user: str, topic: str, may: bool = True) -> Command:
    return Command('kafka-console-producer --sync --topic ' + topic, client('PLAIN', user), r'\A>*\s*\Z' if may else DENIED, given='line\n')


def reads(user: str, group: str, may: bool = True) -> Command:
    return Command('kafka-console-consumer --topic Test-topic --from-beginning --max-messages 1 --group ' + group, client('PLAIN', user), r'\Aline' if may else DENIED)


def creates(user: str, topic: str, may: bool = True) -> Command:
    return Command('kafka-topics --create --topic ' + topic, client('PLAIN', user), 'Created' if may else DENIED)


BOTH = '--allow-principal User:Bob --allow-principal User:Alice --allow-host 198.51.100.0 --allow-host 127.0.0.1 --operation Read --operation Write --topic Test-topic'
SECURED_CONTROLLER = STORES + lines(
    'listeners=BROKER://localhost:<a>', 'inter.broker.listener.name=BROKER', 'controller.quorum.bootstrap.servers=localhost:<controller>',
    'listener.security.protocol.map=BROKER:SASL_SSL,CONTROLLER:SASL_SSL', 'sasl.enabled.mechanisms=PLAIN', 'sasl.mechanism.inter.broker.protocol=PLAIN',
    'sasl.mechanism.controller.protocol=PLAIN', 'super.users=User:admin')
RIGHTS_CASES = [
    Case('delegation tokens', [
        Stage(TOKEN_NODE + 'delegation.token.secret.key=first', jaas=EVERYBODY, steps=[
            tokens('Bob', CREATE, NEW_TOKEN + 'Bob'), Login('the token', 'Bob', TOKEN), Login('without tokenauth', NO_LOGIN, client('SCRAM-SHA-256', '<id>', '<hmac>')),
            Command('kafka-delegation-tokens ' + CREATE, TOKEN, '(?i)not ?allowed'),
            tokens('user1', '--renew --renew-time-period -1 --hmac <hmac>', 'Completed'), tokens('Jane', '--renew --renew-time-period -1 --hmac <hmac>', '(?i)owner'),
            tokens('Jane', '--describe --owner-principal User:Bob', 'tokens ?: 0'),
            acls('--add --allow-principal User:Jane --operation DescribeTokens --user-principal User:Bob'),
            tokens('Jane', '--describe --owner-principal User:Bob', 'tokens ?: 1'),
            tokens('Bob', '--expire --expiry-time-period -1 --hmac <hmac>', 'Completed'), Login('the expired token', NO_LOGIN, TOKEN),
            tokens('Bob', CREATE + ' --owner-principal User:owner1', DENIED), acls('--add --allow-principal User:Bob --operation CreateTokens --user-principal User:owner1'),
            tokens('Bob', CREATE + ' --owner-principal User:owner1', NEW_TOKEN + 'owner1'), Login('the token for another', 'owner1', TOKEN)]),
        Stage(TOKEN_NODE + 'delegation.token.secret.key=second', jaas=EVERYBODY, steps=[
            Login('a token of the old secret', NO_LOGIN, TOKEN), tokens('Bob', CREATE, NEW_TOKEN), Login('a token of the new secret', 'Bob', TOKEN)]),
        Stage(TOKEN_NODE + 'delegation.token.secret.key=', jaas=EVERYBODY, steps=[
            Login('a token without a secret', NO_LOGIN, TOKEN), tokens('Bob', CREATE, '(?i)not enabled|disabled')])]),
    Case('ACLs', [Stage(sasl('SASL_SSL', 'PLAIN'), jaas=EVERYBODY, steps=[
        creates('admin', 'Test-topic'), writes('Bob', 'Test-topic', False), acls('--add ' + BOTH), writes('Bob', 'Test-topic'), writes('Jane', 'Test-topic', False),
        acls('--remove ' + BOTH), writes('Bob', 'Test-topic', False),
        acls('--add --allow-principal User:Peter --allow-host 198.51.200.1 --producer --topic *'), writes('Peter', 'Test-topic', False),
        acls('--add --allow-principal User:Peter --allow-host 127.0.0.1 --producer --topic *'), writes('Peter', 'Test-topic'),
        acls('--add --allow-principal User:Jane --producer --topic Test- --resource-pattern-type prefixed'), writes('Jane', 'Test-new'), writes('Jane', 'Other', False),
        acls('--add --allow-principal User:Bob --consumer --topic Test-topic --group Group-1'), reads('Bob', 'Group-1'), reads('Bob', 'Group-2', False),
        acls('--list --topic Test-topic', r'\A(?!.*(Peter|Jane)).*Bob'), acls('--list --topic *', r'\A(?!.*(Bob|Jane)).*Peter'),
        acls('--list --topic Test-topic --resource-pattern-type match', r'\A(?=.*Peter)(?=.*Jane).*Bob'),
        acls('--remove --allow-principal User:Jane --producer --topic Test- --resource-pattern-type Prefixed'), writes('Jane', 'Test-new', False),
        acls('--add --allow-principal User:* --allow-host * --deny-principal User:BadBob --deny-host 127.0.0.1 --operation Read --topic Test-topic'),
        acls('--add --allow-principal User:* --operation Read --group Group-3'), reads('BadBob', 'Group-3', False), reads('Jane', 'Group-3')])]),
    Case('ACLs of other resources', [Stage(sasl('SASL_SSL', 'PLAIN'), jaas=EVERYBODY, steps=[
        acls('--add --allow-principal User:Bob --producer --idempotent --topic t --transactional-id *'),
        acls('--add --allow-principal User:Jane --operation Describe --delegation-token *'), acls('--add --allow-principal User:Jane --operation Create --cluster'),
        acls('--list --principal User:Bob', r'\A(?!.*Jane)(?=.*IDEMPOTENT_WRITE).*TRANSACTIONAL_ID'), acls('--list --principal User:Jane', 'DELEGATION_TOKEN'),
        creates('Jane', 'first'), acls('--remove --force --cluster'), creates('Jane', 'second', False)])]),
    Case('delegation tokens for a certificate', nodes=2, stages=[Stage(STORES + lines(
        'listeners=SSL://localhost:<b>,SASL_SSL://localhost:<a>,PLAINTEXT://localhost:<c>', 'ssl.client.auth=requested', 'sasl.enabled.mechanisms=SCRAM-SHA-256',
        'delegation.token.secret.key=first', 'delegation.token.expiry.time.ms=600000', 'delegation.token.max.lifetime.ms=900000'),
        jaas=section('KafkaServer', SCRAM + ';'), steps=[
            Command('kafka-delegation-tokens ' + CREATE, TLS + CLIENT_KEY, NEW_TOKEN + ANNA, 'b'), Login('the token', ANNA, TOKEN),
            Command('kafka-delegation-tokens ' + CREATE, TLS, '(?i)not ?allowed', 'b'), Command('kafka-delegation-tokens ' + CREATE, '', '(?i)not ?allowed', 'c')])]),
    Case('everybody where no ACL is', [Stage(
        sasl('SASL_SSL', 'PLAIN') + lines('allow.everyone.if.no.acl.found=true', 'super.users=User:ANONYMOUS;User:admin;User:Bob;user:Alice'), jaas=EVERYBODY, steps=[
            writes('Jane', 'Test-topic'), acls('--add --allow-principal User:Peter --producer --topic Test-topic'),
            writes('Jane', 'Test-topic', False), writes('Bob', 'Test-topic'), writes('Alice', 'Test-topic', False)])]),
    Case('principals reach a secured controller', nodes=2, admin=client('PLAIN', 'admin'), stages=[Stage(SECURED_CONTROLLER, jaas=EVERYBODY, steps=[
        by_password('PLAIN', 'Bob', 'Bob'), acls('--add --allow-principal User:Bob --operation Create --topic Test-topic'),
        creates('Jane', 'Test-topic', False), creates('Bob', 'Test-topic'), creates('Bob', 'Other', False),
        Command('kafka-acls --list', client('PLAIN', 'admin'), 'Bob', 'controller'), Command('kafka-acls --list', client('PLAIN', 'Bob'), DENIED, 'controller'),
        Command('kafka-acls --list', client('PLAIN', 'admin', 'wrong'), '(?i)authenticat', 'controller')])]),
]

# ---- Java classes of the operator's own, which cannot run here

CLASSES = ('authorizer.class.name', 'principal.builder.class', 'ssl.engine.factory.class', 'sasl.client.callback.handler.class',
           'listener.name.sasl_ssl.plain.sasl.server.callback.handler.class', 'listener.name.sasl_ssl.plain.sasl.login.callback.handler.class')
CLASS_CASES = [Case('a class for ' + name, nodes=2, stages=[Stage(
    sasl('SASL_SSL', 'PLAIN') + name + '=com.example.Own', jaas=EVERYBODY, stops=name.rpartition('plain.')[2])]) for name in CLASSES]

CASES = [*CHANGE_CASES, *RIGHTS_CASES, *TLS_CASES, *SASL_CASES, *OAUTH_CASES, *CLASS_CASES]  # the long ones first


def main() -> int:
    begun = time.monotonic()
    harness.end_all_on_signals()
    harness.Odradek.prepare()
    harness.claim_empty(HOME)
    world = World(HOME)
    cases = [case for case in CASES if any(word in case.name for word in sys.argv[1:] or [''])]
    # All at once: cases that run side by side must not draw the same port.
    free = iter(harness.free_ports(sum(1 + 6 * case.nodes for case in cases)))
    plays = [Play(case, os.path.join(HOME, case.name.replace(',', '').replace(' ', '-')), world.names, [next(free) for _ in range(1 + 6 * case.nodes)]) for case in cases]
    failed = 0
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        for play, wrong in zip(plays, pool.map(Play.mistakes, plays), strict=True):
            failed += bool(wrong)
            if wrong:
                print('    %s; see %s' % (play.case.name, os.path.relpath(play.home, harness.ROOT)), *wrong, sep='\n        ', flush=True)
    print('%-24s %s  %4.1f s' % ('%d cases of the manual' % len(cases), '%d FAILED' % failed if failed else 'passed', time.monotonic() - begun))
    return 1 if failed else 0


if __name__ == '__main__':
    harness.run(main)
