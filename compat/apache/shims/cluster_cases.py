"""What is asked of the tools that matter on a cluster, in order: of three nodes, the first of which is the only controller.

A case is a line as in cases.py; {b} are the brokers, {c} the controller, {l} a single broker with two log directories, {one} and {two},
{q} one whose quorum may change, {add} the configs of a controller that is no member yet, and {id} the id of its directory.  `do LINE` is done
by our program on either cluster, and `until LINE => PATTERN` again and again until the pattern is in its output.
"""

FILES = {
    'moves.json': '{"version":1,"partitions":[{"topic":"tweets","partition":0,"replicas":[3,1]},{"topic":"tweets","partition":1,"replicas":[2,3]}]}',
    'large.json': '{"partitions":[{"topic":"large","partition":0,"replicas":[2,3]}]}',
    'more.json': '{"partitions":[{"topic":"large","partition":0,"replicas":[1,2,3]}]}',
    'swap.json': '{"partitions":[{"topic":"tweets","partition":2,"replicas":[1,3]}]}',
    'topics.json': '{"topics":[{"topic":"tweets"}],"version":1}',
    'all-topics.json': '{"topics":[{"topic":"wide"},{"topic":"narrow"}]}',
    'same-topic.json': '{"topics":[{"topic":"tweets"},{"topic":"tweets"}]}',
    'no-topic.json': '{"topics":[{"topic":"nope"},{"topic":"neither"}]}',
    'stranger.json': '{"partitions":[{"topic":"tweets","partition":0,"replicas":[1,9]}]}',
    'unknown.json': '{"partitions":[{"topic":"nope","partition":0,"replicas":[1,2]}]}',
    'far.json': '{"partitions":[{"topic":"tweets","partition":7,"replicas":[1,2]},{"topic":"tweets","partition":4,"replicas":[1,2]}]}',
    'next.json': '{"partitions":[{"topic":"tweets","partition":3,"replicas":[1,2]}]}',
    'twice.json': '{"partitions":[{"topic":"tweets","partition":0,"replicas":[1]},{"topic":"tweets","partition":0,"replicas":[2]}]}',
    'same-broker.json': '{"partitions":[{"topic":"tweets","partition":0,"replicas":[1,1]}]}',
    'none.json': '{"partitions":[]}',
    'no-replicas.json': '{"partitions":[{"topic":"tweets","partition":0,"replicas":[]}]}',
    'directories.json': '{"partitions":[{"topic":"tweets","partition":0,"replicas":[1,2],"log_dirs":["any"]}]}',
    'version.json': '{"version":2,"partitions":[]}',
    'text.json': '{"partitions":[{"topic":"tweets","partition":"0","replicas":[1]}]}',
    'field.json': '{"partitions":[{"topic":"tweets","replicas":[1]}]}',
    'list.json': '[1,2]',
    'client.properties': 'bootstrap.servers={b}\n',
    'broken.json': '{"partitions":[{"topic":"tweets","partition":0,"replicas":[1,2]}',
    'comma.json': '{\n "partitions": [\n  {"topic": "tweets",}\n]}',
    'word.json': 'tweets',
    'empty.json': '',
    'to-two.json': '{"partitions":[{"topic":"here","partition":0,"replicas":[1],"log_dirs":["{two}"]}]}',
    'to-nowhere.json': '{"partitions":[{"topic":"here","partition":0,"replicas":[1],"log_dirs":["/nowhere"]}]}',
    'elect.json': '{"partitions":[{"topic":"tweets","partition":0},{"topic":"tweets","partition":2},{"topic":"nope","partition":1}]}',
    'frail.json': '{"partitions":[{"topic":"frail","partition":0}]}',
}

REASSIGN = r'''
kafka-topics --bootstrap-server {b} --create --topic tweets --replica-assignment 1:2,2:3,3:1
kafka-topics --bootstrap-server {b} --create --topic wide --replica-assignment 1:2:3
kafka-topics --bootstrap-server {b} --create --topic narrow --replica-assignment 3:2:1,1:2:3
kafka-topics --bootstrap-server {b} --create --topic large --replica-assignment 1
kafka-reassign-partitions --bootstrap-server {b} --list
kafka-reassign-partitions --bootstrap-controller {c} --list
kafka-reassign-partitions --bootstrap-server {b} --generate --broker-list 1,2,3 --topics-to-move-json-file {d}/all-topics.json
kafka-reassign-partitions --bootstrap-server {b} --generate --broker-list 3,1 --topics-to-move-json-file {d}/topics.json --disable-rack-aware
kafka-reassign-partitions --bootstrap-server {b} --generate --broker-list 1 --topics-to-move-json-file {d}/topics.json
kafka-reassign-partitions --bootstrap-server {b} --generate --broker-list 1,x --topics-to-move-json-file {d}/topics.json
kafka-reassign-partitions --bootstrap-server {b} --generate --broker-list 1,2,1 --topics-to-move-json-file {d}/topics.json
kafka-reassign-partitions --bootstrap-server {b} --generate --broker-list 1,2 --topics-to-move-json-file {d}/same-topic.json
kafka-reassign-partitions --bootstrap-server {b} --generate --broker-list 1,2 --topics-to-move-json-file {d}/no-topic.json
kafka-reassign-partitions --bootstrap-server {b} --generate --broker-list 1,2 --topics-to-move-json-file {d}/broken.json
kafka-reassign-partitions --bootstrap-server {b} --execute --reassignment-json-file {d}/moves.json
until kafka-reassign-partitions --bootstrap-server {b} --list => No partition
kafka-reassign-partitions --bootstrap-server {b} --verify --reassignment-json-file {d}/moves.json
kafka-topics --bootstrap-server {b} --describe --topic tweets
kafka-reassign-partitions --bootstrap-server {b} --execute --reassignment-json-file {d}/swap.json --throttle 5000000 --replica-alter-log-dirs-throttle 6000000
until kafka-reassign-partitions --bootstrap-server {b} --list => No partition
kafka-configs --bootstrap-server {b} --describe --topic tweets
kafka-configs --bootstrap-server {b} --describe --broker 3
kafka-reassign-partitions --bootstrap-server {b} --verify --reassignment-json-file {d}/swap.json --preserve-throttles
kafka-configs --bootstrap-server {b} --describe --broker 3
kafka-reassign-partitions --bootstrap-server {b} --verify --reassignment-json-file {d}/swap.json
kafka-configs --bootstrap-server {b} --describe --topic tweets
kafka-configs --bootstrap-server {b} --describe --broker 3
kafka-producer-perf-test --bootstrap-server {b} --topic large --num-records 80 --record-size 100000 --throughput -1
kafka-reassign-partitions --bootstrap-server {b} --execute --reassignment-json-file {d}/large.json --throttle 1000
kafka-reassign-partitions --bootstrap-server {b} --list
kafka-reassign-partitions --bootstrap-server {b} --verify --reassignment-json-file {d}/large.json
kafka-reassign-partitions --bootstrap-server {b} --execute --reassignment-json-file {d}/moves.json
kafka-reassign-partitions --bootstrap-server {b} --execute --reassignment-json-file {d}/large.json --additional --throttle 2000
kafka-configs --bootstrap-server {b} --describe --topic large
kafka-reassign-partitions --bootstrap-server {b} --cancel --reassignment-json-file {d}/large.json --preserve-throttles
kafka-reassign-partitions --bootstrap-server {b} --verify --reassignment-json-file {d}/large.json --preserve-throttles
kafka-reassign-partitions --bootstrap-server {b} --execute --reassignment-json-file {d}/more.json --disallow-replication-factor-change
kafka-reassign-partitions --bootstrap-server {b} --execute --reassignment-json-file {d}/more.json
kafka-reassign-partitions --bootstrap-controller {c} --list
kafka-reassign-partitions --bootstrap-controller {c} --cancel --reassignment-json-file {d}/more.json
until kafka-reassign-partitions --bootstrap-server {b} --list => No partition
kafka-reassign-partitions --bootstrap-server {b} --cancel --reassignment-json-file {d}/moves.json
kafka-reassign-partitions --bootstrap-server {b} --verify --reassignment-json-file {d}/unknown.json
kafka-reassign-partitions --bootstrap-server {b} --verify --reassignment-json-file {d}/far.json
kafka-reassign-partitions --bootstrap-server {b} --verify --reassignment-json-file {d}/next.json
kafka-reassign-partitions --bootstrap-server {b} --verify --reassignment-json-file {d}/none.json
'''
EXECUTE = 'kafka-reassign-partitions --bootstrap-server {b} --execute --reassignment-json-file {d}/%s.json\n'
REASSIGN += ''.join(EXECUTE % name for name in (
    'stranger', 'unknown', 'far', 'twice', 'same-broker', 'none', 'no-replicas', 'directories', 'version', 'text', 'field', 'list', 'broken', 'comma', 'word',
    'empty', 'no-such-file'))
REASSIGN += r'''
kafka-reassign-partitions --bootstrap-server {b} --execute --reassignment-json-file {d}/moves.json --throttle much
kafka-reassign-partitions --bootstrap-server {b} --execute
kafka-reassign-partitions --bootstrap-server {b} --list --throttle 1
kafka-reassign-partitions --bootstrap-controller {c} --verify --reassignment-json-file {d}/moves.json
kafka-reassign-partitions --bootstrap-server {b} --bootstrap-controller {c} --list
kafka-reassign-partitions --bootstrap-server {b} --list --verify
kafka-reassign-partitions --bootstrap-server {b}
kafka-reassign-partitions --list
kafka-reassign-partitions
kafka-reassign-partitions --version
kafka-topics --bootstrap-server {l} --create --topic here --partitions 1
do kafka-producer-perf-test --bootstrap-server {l} --topic here --num-records 30 --record-size 100000 --throughput -1
kafka-reassign-partitions --bootstrap-server {l} --verify --reassignment-json-file {d}/to-two.json
kafka-reassign-partitions --bootstrap-server {l} --execute --reassignment-json-file {d}/to-two.json --replica-alter-log-dirs-throttle 1000
kafka-reassign-partitions --bootstrap-server {l} --verify --reassignment-json-file {d}/to-two.json
kafka-reassign-partitions --bootstrap-server {l} --verify --reassignment-json-file {d}/to-nowhere.json
kafka-reassign-partitions --bootstrap-server {l} --cancel --reassignment-json-file {d}/to-two.json
kafka-reassign-partitions --bootstrap-server {l} --verify --reassignment-json-file {d}/to-two.json
kafka-reassign-partitions --bootstrap-server {l} --execute --reassignment-json-file {d}/to-nowhere.json
'''

ELECT = r'''
kafka-topics --bootstrap-server {b} --create --topic frail --replica-assignment 2:3
kafka-leader-election --bootstrap-server {b} --election-type preferred --topic frail --partition 0
do up stop 2 --port {p}
until kafka-topics --bootstrap-server {b} --describe --topic frail => Leader: 3.*Isr: 3\s
kafka-leader-election --bootstrap-server {b} --election-type preferred --topic frail --partition 0
kafka-leader-election --bootstrap-server {b} --election-type unclean --topic frail --partition 0
do up start 2 --port {p}
until kafka-topics --bootstrap-server {b} --describe --under-replicated-partitions => ^$
kafka-leader-election --bootstrap-server {b} --election-type preferred --path-to-json-file {d}/elect.json
kafka-leader-election --bootstrap-server {b} --election-type PREFERRED --all-topic-partitions
kafka-leader-election --bootstrap-server {b} --election-type preferred --all-topic-partitions
kafka-leader-election --bootstrap-server {b} --election-type preferred --path-to-json-file {d}/broken.json
kafka-leader-election --bootstrap-server {b} --election-type preferred --path-to-json-file {d}/none.json
kafka-leader-election --bootstrap-server {b} --election-type preferred --path-to-json-file {d}/twice.json
do up kill 2 --port {p}
until kafka-topics --bootstrap-server {b} --describe --topic frail => Isr: 3\s
do up kill 3 --port {p}
until kafka-topics --bootstrap-server {b} --describe --topic frail => Leader: none
kafka-leader-election --bootstrap-server {b} --election-type preferred --topic frail --partition 0
kafka-leader-election --bootstrap-server {b} --election-type unclean --topic frail --partition 0
do up start 2 --port {p}
until kafka-cluster list-endpoints --bootstrap-server {b} => (?m)^2\s
kafka-leader-election --bootstrap-server {b} --election-type unclean --path-to-json-file {d}/frail.json
kafka-leader-election --bootstrap-server {b} --election-type UNCLEAN --all-topic-partitions
kafka-topics --bootstrap-server {b} --describe --topic frail
do up start 3 --port {p}
until kafka-topics --bootstrap-server {b} --describe --under-replicated-partitions => ^$
'''

PERFORMANCE = r'''
kafka-topics --bootstrap-server {b} --create --topic fast --partitions 1
kafka-topics --bootstrap-server {b} --create --topic slow --partitions 1
kafka-producer-perf-test --bootstrap-server {b} --topic fast --num-records 50 --payload-monotonic --throughput 1000 --command-property acks=all linger.ms=1
kafka-producer-perf-test --producer-props bootstrap.servers={b} --topic fast --num-records 50 --payload-file {d}/moves.json --throughput -1 --warmup-records 10
kafka-producer-perf-test --bootstrap-server {b} --topic fast --num-records 100 --record-size 1000 --throughput 1000 --reporting-interval 60000
kafka-topics --bootstrap-server {b} --create --topic atomic --partitions 2
kafka-producer-perf-test --bootstrap-server {b} --topic atomic --num-records 60 --record-size 100 --throughput 200 --transactional-id fast --transaction-duration-ms 50
kafka-producer-perf-test --bootstrap-server {b} --topic atomic --num-records 5 --payload-monotonic --throughput -1 --transaction-duration-ms 5000
kafka-producer-perf-test --bootstrap-server {b} --topic atomic --num-records 5 --payload-monotonic --throughput -1 --transaction-duration-ms 0
kafka-producer-perf-test --bootstrap-server {b} --topic atomic --num-records 5 --record-size 5 --payload-monotonic --throughput -1
kafka-consumer-perf-test --bootstrap-server {b} --topic atomic --num-records 65 --command-property isolation.level=read_committed --hide-header
kafka-producer-perf-test --bootstrap-server {b} --topic fast --num-records 0 --record-size 1000 --throughput -1
kafka-consumer-perf-test --bootstrap-server {b} --topic fast --num-records 200
kafka-consumer-perf-test --bootstrap-server {b} --topic fast --messages 200 --hide-header --group timed
kafka-producer-perf-test --producer.config {d}/client.properties --topic slow --num-records 5 --record-size 10 --throughput -1
kafka-consumer-perf-test --bootstrap-server {b} --topic slow --num-records 5 --consumer.config {d}/client.properties
kafka-consumer-perf-test --bootstrap-server {b} --topic slow --num-records 5 --messages 5
kafka-consumer-perf-test --bootstrap-server {b} --include fa.* --num-records 200 --show-detailed-stats
kafka-consumer-perf-test --bootstrap-server {b} --topic fast --num-records 200 --from-latest --timeout 100
kafka-consumer-perf-test --bootstrap-server {b} --topic fast --num-records 200 --reporting-interval 0
'''

QUORUM = r'''
kafka-cluster cluster-id --bootstrap-controller {c}
kafka-metadata-quorum --bootstrap-server {b} describe --status
kafka-metadata-quorum --bootstrap-controller {c} describe --status
kafka-metadata-quorum --bootstrap-server {b} describe --replication
kafka-metadata-quorum --bootstrap-controller {c} describe --replication --human-readable
kafka-metadata-quorum --bootstrap-server {b} add-controller
kafka-metadata-quorum --bootstrap-server {b} --command-config {add} add-controller
kafka-metadata-quorum --bootstrap-server {b} remove-controller --controller-id 1 --controller-directory-id {id}
kafka-metadata-quorum --bootstrap-server {b} remove-controller --controller-id -1 --controller-directory-id {id}
kafka-metadata-quorum --bootstrap-server {b} remove-controller -i 1 -d x
kafka-metadata-quorum --bootstrap-server {b} remove-controller -i 1 -d {id} --unregister
kafka-metadata-quorum --bootstrap-server {q} --command-config {add} add-controller --dry-run
kafka-metadata-quorum --bootstrap-server {q} --command-config {add} add-controller
until kafka-metadata-quorum --bootstrap-server {q} describe --status => (?m)^CurrentVoters.*"id": 2
kafka-metadata-quorum --bootstrap-server {q} describe --status
kafka-metadata-quorum --bootstrap-server {q} --command-config {add} add-controller
kafka-metadata-quorum --bootstrap-server {q} remove-controller -i 2 -d {id} --dry-run
kafka-metadata-quorum --bootstrap-server {q} remove-controller -i 2 -d {id} --dry-run --unregister
kafka-metadata-quorum --bootstrap-server {q} remove-controller -i 2 -d {id}
kafka-metadata-quorum --bootstrap-server {q} remove-controller -i 2 -d {id}
'''

CONTROLLERS = r'''
kafka-configs --bootstrap-controller {c} --alter --topic tweets --add-config retention.ms=1000000
kafka-configs --bootstrap-controller {c} --describe --topic tweets
kafka-configs --bootstrap-controller {c} --alter --topic tweets --delete-config retention.ms
kafka-configs --bootstrap-controller {c} --describe --entity-type topics
kafka-configs --bootstrap-controller {c} --alter --entity-type brokers --entity-name 2 --add-config log.cleaner.threads=2
kafka-configs --bootstrap-controller {c} --alter --broker-defaults --add-config log.cleaner.threads=2
kafka-configs --bootstrap-controller {c} --describe --broker-defaults
kafka-configs --bootstrap-controller {c} --describe --entity-type brokers
kafka-configs --bootstrap-controller {c} --alter --entity-type brokers --entity-name 2 --delete-config log.cleaner.threads
kafka-configs --bootstrap-controller {c} --alter --broker-defaults --delete-config log.cleaner.threads
kafka-configs --bootstrap-controller {c} --describe --entity-type users
kafka-configs --bootstrap-controller {c} --describe --entity-type groups
kafka-configs --bootstrap-controller {c} --describe --entity-type client-metrics
kafka-configs --bootstrap-controller {c} --alter --client app --add-config producer_byte_rate=1000
kafka-configs --bootstrap-controller {c} --bootstrap-server {b} --describe --topic tweets
kafka-configs --bootstrap-controller {b} --describe --topic tweets
kafka-features --bootstrap-controller {c} describe
kafka-features --bootstrap-controller {c} upgrade --feature metadata.version=1 --dry-run
kafka-features --bootstrap-controller {c} --bootstrap-server {b} describe
kafka-features describe
kafka-acls --bootstrap-controller {c} --list
'''

# Elections restart nodes, which the quorum remembers for a while.  Groups and transactions have topics of their own, whose leaders are chosen at random.
ALL = REASSIGN + CONTROLLERS + QUORUM + ELECT + PERFORMANCE
