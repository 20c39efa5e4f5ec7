"""The keys and certificates that the compose files mount, made anew: one authority, a broker by the names of their containers, a client."""
import os
import shutil
import subprocess

PASSWORD = 'store-secret'
NAMES = ('broker', 'kafka', 'redpanda', 'redpanda-0', 'localhost')
JAVAS = shutil.which('keytool')


def run(folder: str, *command: str) -> None:
    subprocess.run(command, cwd=folder, check=True, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, timeout=60)


def sign(folder: str, name: str, extension: str) -> None:
    run(folder, 'openssl', 'req', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', name + '.key', '-out', name + '.csr', '-subj', '/CN=' + name)
    with open(os.path.join(folder, name + '.ext'), 'w') as file:
        file.write(extension)
    run(folder, 'openssl', 'x509', '-req', '-in', name + '.csr', '-CA', 'ca.crt', '-CAkey', 'ca.key', '-CAcreateserial', '-days', '2',
        '-extfile', name + '.ext', '-out', name + '.crt')


def make(folder: str) -> None:
    os.makedirs(folder)
    run(folder, 'openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', 'ca.key', '-out', 'ca.crt', '-days', '2',
        '-subj', '/CN=authority')
    sign(folder, 'node', 'subjectAltName=' + ','.join('DNS:' + name for name in NAMES))
    sign(folder, 'client', 'extendedKeyUsage=clientAuth')
    store = 'kafka.keystore.jks'
    run(folder, 'openssl', 'pkcs12', '-export', '-in', 'node.crt', '-inkey', 'node.key', '-certfile', 'ca.crt', '-name', 'node',
        '-out', 'node.p12', '-passout', 'pass:' + PASSWORD)
    if JAVAS:
        run(folder, JAVAS, '-importkeystore', '-srckeystore', 'node.p12', '-srcstorepass', PASSWORD, '-deststoretype', 'JKS',
            '-destkeystore', store, '-deststorepass', PASSWORD)
        run(folder, JAVAS, '-importcert', '-noprompt', '-alias', 'authority', '-file', 'ca.crt', '-storetype', 'JKS',
            '-keystore', 'kafka.truststore.jks', '-storepass', PASSWORD)
    else:  # what is in a store counts, not its name
        shutil.copy(os.path.join(folder, 'node.p12'), os.path.join(folder, store))
        shutil.copy(os.path.join(folder, 'ca.crt'), os.path.join(folder, 'kafka.truststore.jks'))
    for name in ('keystore_creds', 'key_creds', 'truststore_creds'):
        with open(os.path.join(folder, name), 'w') as file:
            file.write(PASSWORD + '\n')
    for name in os.listdir(folder):
        os.chmod(os.path.join(folder, name), 0o644)  # the container has a user of its own
