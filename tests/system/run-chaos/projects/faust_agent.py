"""Prints orders with Faust. Up to faust-streaming 0.2.1, it commits the offset of the last record: robinhood/faust 634."""
import os
import sys
from typing import Any

import faust

app = faust.App('billing', broker=f'kafka://{os.environ["KAFKA_BOOTSTRAP_SERVERS"]}', value_serializer='raw')


async def bill(orders: Any) -> None:
    async for order in orders:
        print(order.decode(), file=sys.__stdout__)  # Faust logs what goes to sys.stdout.


app.agent(app.topic('orders'))(bill)
app.main()
