"""reader.py BOOTSTRAP KIND CLIENT-ID: prints the values of `orders` as a member of `billing`, until it is killed."""
import sys

bootstrap, kind, client_id = sys.argv[1:]
if kind == 'kafka-python':
    import kafka
    for record in kafka.KafkaConsumer('orders', bootstrap_servers=bootstrap, group_id='billing', client_id=client_id, auto_offset_reset='earliest',
                                      enable_auto_commit=False):
        print(record.value.decode(), flush=True)
else:
    import confluent_kafka
    consumer = confluent_kafka.Consumer({'bootstrap.servers': bootstrap, 'group.id': 'billing', 'client.id': client_id, 'group.protocol': kind,
                                         'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
    consumer.subscribe(['orders'])
    while True:
        if (message := consumer.poll(1)) is not None and not message.error():
            print((message.value() or b'').decode(), flush=True)
