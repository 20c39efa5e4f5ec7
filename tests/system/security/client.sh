#!/usr/bin/env bash
# client.sh CLIENT VERSION setup | CASES: lets one client try the cases of a file; check_security.py writes it and reads what this prints.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

client=$1 version=$2; shift 2
case $client in
  java | java-tokens)
    source tests/lib/jvm.sh
    # What kafka-clients takes from elsewhere: OAUTHBEARER wants jackson, the oldest SCRAM a class that Java had until 10.
    libs=$(tests/lib/jars.sh "kafka-clients-security-$version" "org.apache.kafka:kafka-clients:$version" org.slf4j:slf4j-simple:1.7.36 \
      com.fasterxml.jackson.core:jackson-databind:2.23.1 javax.xml.bind:jaxb-api:2.3.1)
    classes=build/compat/security/classes-$client-$version
    poll=poll_duration
    [[ $version != 0.* ]] || poll=poll_long
    main=Logins
    sources=(tests/system/security/Logins.java "compat/clients/java/$poll/Poll.java")
    [[ $client == java ]] || { main=Tokens; sources=(tests/system/security/Tokens.java); }
    if [[ ! -e $classes/complete || -n $(find "${sources[@]}" -newer "$classes/complete") ]]; then
      mkdir -p "$classes"
      javac -nowarn --release 17 -cp "$libs/*" -d "$classes" "${sources[@]}"
      touch "$classes/complete"
    fi
    # For SASL these releases call Subject.getSubject(), which fails since Java 23. So they run on Debian's Java.
    [[ $version != [012].* ]] || jvm[0]=/usr/lib/jvm/default-java/bin/java
    program=("${jvm[@]}" -cp "$libs/*:$classes" "$main")
    ;;
  franz-go | sarama)
    source tests/lib/golang.sh
    module=github.com/twmb/franz-go
    [[ $client == franz-go ]] || module=github.com/IBM/sarama
    golang tests/system/security/golang "$module" "$version"
    program=("${program[0]}" "$client")
    ;;
  kafkajs)
    compat/clients/kafkajs/run.sh "$version" setup
    export NODE_PATH=build/compat/npm/kafkajs-$version/node_modules
    program=(node tests/system/security/kafkajs_logins.js)
    ;;
  story)  # for check_story.py
    source tests/lib/venv.sh
    venv "confluent-kafka-$version" "confluent-kafka==$version"
    program=("$python" tests/system/security/story_roles.py)
    ;;
  kcat)
    compat/clients/kcat/run.sh "$version" setup
    program=(python3 tests/system/security/kcat_logins.py)
    ;;
  *)  # in Python
    source tests/lib/venv.sh
    more=()
    [[ $client != kafka-python ]] || more=(lz4==4.4.5 python-snappy==0.7.3 zstandard==0.26.0 crc32c==2.9.post0)
    [[ $client != aiokafka ]] || more=(cramjam==2.16.0)
    if [[ $client-$version == kafka-python-3.* ]]; then
      # PyPI has only the sources of gssapi. Debian has it built, for Debian's own Python.
      venv_python=/usr/bin/python3 venv "$client-$version" "$client==$version"
      ln -sfn /usr/lib/python3/dist-packages/{gssapi,decorator.py} "${python%/bin/*}"/lib/python3*/site-packages/
    else
      venv "$client-$version" "$client==$version" "${more[@]}"
    fi
    program=("$python" "tests/system/security/${client//-/_}_logins.py")
    ;;
esac
[[ $1 == setup ]] || PYTHONPATH=tests/lib exec "${program[@]}" "$@"
