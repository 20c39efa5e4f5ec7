"""A KDC of MIT Kerberos on loopback, with a keytab for each of its principals."""
import os
import shutil
import subprocess

import harness

REALM = 'HOME.TEST'
CONFIG = """[libdefaults]
 default_realm = {realm}
 dns_lookup_kdc = false
 dns_lookup_realm = false
 dns_canonicalize_hostname = false
 rdns = false
 ticket_lifetime = {ticket_seconds}
[realms]
 {realm} = {{
  kdc = 127.0.0.1:{port}
 }}
"""
KDC_CONFIG = """[kdcdefaults]
 kdc_listen = 127.0.0.1:{port}
 kdc_tcp_listen = 127.0.0.1:{port}
[realms]
 {realm} = {{
  database_name = {home}/principals
  key_stash_file = {home}/stash
 }}
[logging]
 kdc = FILE:{home}/kdc.log
"""


def keytab(principal: str) -> str:
    return os.path.join(os.path.dirname(os.environ['KRB5_CONFIG']), principal.replace('/', '-') + '.keytab')


def login(principal: str) -> str:
    """As sasl.jaas.config has it."""
    return 'com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true keyTab="%s" principal="%s@%s";' % (
        keytab(principal), principal, REALM)


def start(home: str, principals: tuple[str, ...], ticket_seconds: int = 86400) -> 'subprocess.Popen[bytes]':
    """Its configuration holds for whatever this process starts from now on; harness.end_program() ends it."""
    shutil.rmtree(home, ignore_errors=True)
    os.makedirs(home)
    port = harness.free_ports(1)[0]
    for variable, name, text in ('KRB5_CONFIG', 'krb5.conf', CONFIG), ('KRB5_KDC_PROFILE', 'kdc.conf', KDC_CONFIG):
        os.environ[variable] = os.path.join(home, name)
        with open(os.environ[variable], 'w') as file:
            file.write(text.format(realm=REALM, port=port, home=home, ticket_seconds=ticket_seconds))
    os.environ['JAVA_TOOL_OPTIONS'] = '-Djava.security.krb5.conf=' + os.environ['KRB5_CONFIG']
    os.environ['PATH'] += ':/usr/sbin'
    log = os.path.join(home, 'setup.log')
    commands = ['addprinc -randkey %s\nktadd -k %s %s\n' % (principal, keytab(principal), principal) for principal in principals]
    with open(log, 'w') as file:
        subprocess.run(['kdb5_util', 'create', '-s', '-P', 'master', '-r', REALM], check=True, stdout=file, stderr=file, timeout=60)
        subprocess.run(['kadmin.local', '-r', REALM], check=True, stdout=file, stderr=file, timeout=60, text=True, input=''.join(commands))
    process: subprocess.Popen[bytes] = harness.start_program(['krb5kdc', '-n', '-r', REALM], log, home)
    return process
