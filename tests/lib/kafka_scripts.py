"""A folder that looks like an installation of Apache Kafka, for tests of other projects that call its scripts."""
import os
import shutil

import harness

# By the class that each runs.
SCRIPTS = {
    'kafka-topics': 'org.apache.kafka.tools.TopicCommand',
    'kafka-configs': 'org.apache.kafka.tools.ConfigCommand',
    'kafka-acls': 'org.apache.kafka.tools.AclCommand',
    'kafka-console-producer': 'org.apache.kafka.tools.ConsoleProducer',
    'kafka-consumer-groups': 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
    'kafka-broker-api-versions': 'org.apache.kafka.tools.BrokerApiVersionsCommand',
    'kafka-storage': 'kafka.tools.StorageTool',
    'kafka-run-class': '',
}


def make(path: str, log_level: str = 'error') -> str:
    """With bin and libs.  Tests that believe in an old broker name it by --zookeeper."""
    shutil.rmtree(path, ignore_errors=True)
    os.makedirs(os.path.join(path, 'bin'))
    jars = harness.apache_jars(harness.RELEASE)
    os.symlink(jars, os.path.join(path, 'libs'))
    java = 'exec %s $KAFKA_OPTS -Dorg.slf4j.simpleLogger.defaultLogLevel=%s -cp "%s/*:$CLASSPATH"' % (' '.join(harness.QUICK_JVM), log_level, jars)
    for name, main in SCRIPTS.items():
        script = os.path.join(path, 'bin', name + '.sh')
        with open(script, 'w') as file:
            file.write('#!/bin/bash\n%s %s "${@/#--zookeeper/--bootstrap-server}"\n' % (java, main))
        os.chmod(script, 0o755)
    return path
