import sqlite3


class Ledger:
    def __init__(self) -> None:
        self.db = sqlite3.connect(':memory:')
        self.db.execute('CREATE TABLE charges (order_id, cents)')

    def charge(self, order: int, cents: int) -> None:
        self.db.execute('INSERT INTO charges VALUES (?, ?)', (order, cents))
