"""Prints orders with Faust. Up to faust-streaming 0.2.1, it commits the offset of the last record: robinhood/faust 634."""
import os
from typing import Any

import faust

app = faust.App('billing', broker=f'kafka://{os.environ["KAFKA_BOOTSTRAP_SERVERS"]}', value_serializer='raw', worker_redirect_stdouts=False)


async def bill(orders: Any) -> None:
    async for order in orders:
        print(order.decode())


app.agent(app.topic('orders'))(bill)
app.main()
