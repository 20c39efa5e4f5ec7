#!/usr/bin/env bash
# The stores that Java and OpenSSL read differently, made of those of make.sh, which runs this.
set -euo pipefail
cd "$(dirname "$0")"
export LC_ALL=C.UTF-8
rm -f umlauts.* combined.p12 several.jks unmarked.p12 open.p12 quick.p12 weak.*
keytool -importkeystore -srckeystore broker.jks -srcstorepass secret1 -srcalias broker -srckeypass secret2 \
  -destkeystore umlauts.jks -deststoretype JKS -deststorepass 'geheim-ä€' -destkeypass 'Schlüssel'
openssl pkcs12 -export -in client.pem -certfile ca.pem -out umlauts.p12 -passout 'pass:geheim-ä€'
# A key with its chain, and one trusted certificate.
openssl pkcs12 -export -in client.pem -certfile ca.pem -out combined.p12 -passout pass:secret3
keytool -exportcert -alias broker -keystore broker.jks -storepass secret1 |
  keytool -importcert -noprompt -alias other -keystore combined.p12 -storepass secret3
for alias in kafka localhost broker; do
  keytool -genkeypair -alias $alias -keyalg EC -dname "CN=$alias" -storetype JKS -keystore several.jks -storepass secret1 -keypass secret1 -validity 36500
done
openssl pkcs12 -export -nokeys -in ca.pem -out unmarked.p12 -passout pass:secret3
keytool -J-Dkeystore.pkcs12.certProtectionAlgorithm=NONE -importcert -noprompt -alias authority -file ca.pem -keystore open.p12 -storepass secret3
openssl pkcs12 -export -legacy -in client.pem -certpbe PBE-SHA1-RC4-128 -out weak.p12 -passout pass:secret3
openssl pkcs8 -topk8 -v1 PBE-MD5-DES -provider legacy -provider default -in client.pem -out weak.pem -passout pass:secret3
# broker.p12 with one round of key derivation instead of 10,000, for tests that open it hundreds of times.
broker=$(openssl pkcs12 -in broker.p12 -passin pass:secret3 -nodes)
openssl pkcs12 -export -inkey <(echo "$broker") -in <(echo "$broker") -name broker -iter 1 -out quick.p12 -passout pass:secret3
