"""open_transaction.py PORT ID TOPIC: writes one record to partition 0 in a transaction, and leaves it open."""
import sys

from raw_client import Answer, RawClient, array, int16, int32, int64, produce_request, record_batch, string


def main(port: str, transactional_id: str, topic: str) -> None:
    client = RawClient(int(port))
    producer_id, epoch = client.init_producer(transactional_id)
    client.request(24, 0, string(transactional_id) + int64(producer_id) + int16(epoch) + array([string(topic) + array([int32(0)])]))  # AddPartitionsToTxn
    response = Answer(client.call(produce_request(topic, record_batch(b'open', producer_id, epoch), transactional_id=transactional_id)))
    *_, error = response.int32(), response.string(), response.int32(), response.int32(), response.int16()
    assert error == 0, f'Produce: error {error}'


if __name__ == '__main__':
    main(*sys.argv[1:])
