"""open_transaction.py PORT ID TOPIC: writes one record to partition 0 in a transaction, and leaves it open."""
import struct
import sys
import time

from raw_client import RawClient, array, crc32c, data, int16, int32, int64, record_batch, string

# COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR
RETRIABLE = (14, 15, 16)
TRANSACTIONAL = 0x10


def main(port: str, transactional_id: str, topic: str) -> None:
    client = RawClient(int(port))
    deadline = time.monotonic() + 30
    while True:
        client.find_coordinator(transactional_id, 1)
        response = client.request(22, 0, string(transactional_id) + int32(900_000))
        if (error := response.int16()) not in RETRIABLE or time.monotonic() > deadline:
            break
        time.sleep(0.02)
    assert error == 0, f'InitProducerId: error {error}'
    producer = int64(response.int64()) + int16(response.int16())
    client.request(24, 0, string(transactional_id) + producer + array([string(topic) + array([int32(0)])]))

    batch = record_batch(b'open')
    checked = int16(TRANSACTIONAL) + batch[23:43] + producer + int32(0) + batch[57:]
    batch = batch[:17] + struct.pack('>I', crc32c(checked)) + checked
    response = client.request(0, 3, string(transactional_id) + int16(-1) + int32(30_000) + array([string(topic) + array([int32(0) + data(batch)])]), False)
    *_, error = response.int32(), response.string(), response.int32(), response.int32(), response.int16()
    assert error == 0, f'Produce: error {error}'


if __name__ == '__main__':
    main(*sys.argv[1:])
