#!/usr/bin/env bash
# Writes the key and trust stores beside it anew, with the JDK's own keytool: a broker's key in JKS, PKCS12 and PKCS12 of before 2021, all
# signed by one authority, and a client's in PEM.  For tests alone: the passwords are secret1, secret2 (the JKS key's) and secret3.
set -euo pipefail
cd "$(dirname "$0")"
days=36500
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
rm -f ./*.jks ./*.p12 ./*.pem
# Python's default context refuses an authority without keyUsage.
openssl req -x509 -newkey rsa:2048 -nodes -keyout "$work/ca.key" -out ca.pem -days $days -subj "/CN=Test authority" -addext keyUsage=critical,keyCertSign,cRLSign
keytool -genkeypair -alias broker -keyalg RSA -keysize 2048 -dname "CN=localhost,OU=ops,O=Example,C=DE" -storetype JKS \
  -keystore broker.jks -storepass secret1 -keypass secret2 -validity $days
keytool -certreq -alias broker -keystore broker.jks -storepass secret1 -keypass secret2 -file "$work/broker.csr"
printf 'subjectAltName=DNS:localhost,IP:127.0.0.1\n' > "$work/names"
openssl x509 -req -in "$work/broker.csr" -CA ca.pem -CAkey "$work/ca.key" -CAcreateserial -CAserial "$work/serial" -days $days \
  -extfile "$work/names" -out "$work/broker.pem"
keytool -importcert -noprompt -alias authority -file ca.pem -keystore broker.jks -storepass secret1
keytool -importcert -noprompt -alias broker -file "$work/broker.pem" -keystore broker.jks -storepass secret1 -keypass secret2
keytool -importcert -noprompt -alias authority -file ca.pem -storetype JKS -keystore trust.jks -storepass secret1
for name in broker old; do
  legacy=()
  [ $name = old ] && legacy=(-J-Dkeystore.pkcs12.legacy)
  keytool "${legacy[@]}" -importkeystore -srckeystore broker.jks -srcstorepass secret1 -srcalias broker -srckeypass secret2 \
    -destkeystore $name.p12 -deststoretype pkcs12 -deststorepass secret3 -destkeypass secret3
done
openssl req -newkey rsa:2048 -nodes -keyout "$work/client.key" -out "$work/client.csr" -subj "/C=DE/O=Example/OU=ops/CN=anna"
openssl x509 -req -in "$work/client.csr" -CA ca.pem -CAkey "$work/ca.key" -CAcreateserial -CAserial "$work/serial" -days $days -out "$work/client.pem"
cat "$work/client.key" "$work/client.pem" > client.pem
./make_special.sh
