"""Compares the accounts in another system with the leases of the server that created them."""

from harness.waiting import eventually

from .api import API


class Ledger:
    """A durable server with one engine, and the accounts that its clients have received."""

    def __init__(self, server, engine):
        self.server, self.engine, self.api = server, engine, API(server)
        # The lease of each account.
        self.acknowledged = {}
        engine.enable(server)

    def leases(self):
        return self.api.leases(self.engine.path)

    def create_accounts(self, until=float("inf")):
        """One client. It ends when all clients together have so many accounts, or when the server dies."""
        while len(self.acknowledged) < until:
            answer = self.api.attempt(self.engine.method, self.engine.path)
            if answer is None:
                return
            assert answer.status == 200, answer
            self.acknowledged[answer.json["data"][self.engine.account]] = answer.json["lease_id"]

    def await_agreement(self):
        """There are as many accounts as leases, among them all that clients know."""

        def agree():
            accounts, leases = self.engine.system.users(), self.leases()
            is_complete = set(self.acknowledged) <= accounts and set(self.acknowledged.values()) <= leases
            return len(accounts) == len(leases) and is_complete

        eventually(agree, lambda: f"accounts and leases agree: {self}", within=240, every=0.3)

    def await_revocation(self, left):
        """At most so many leases are left."""
        eventually(
            lambda: len(self.leases()) <= left, lambda: f"{left} leases are left: {self}", within=240, every=0.01
        )

    def await_emptiness(self):
        eventually(
            lambda: not self.engine.system.users() and not self.leases(),
            lambda: f"all accounts and leases are gone: {self}",
            within=240,
            every=0.3,
        )

    def __str__(self):
        accounts, leases = self.engine.system.users(), self.leases()
        return (
            f"{len(accounts)} accounts and {len(leases)} leases, without {len(set(self.acknowledged) - accounts)} "
            f"accounts and {len(set(self.acknowledged.values()) - leases)} leases that clients received\n"
            + self.server.log_tail()
        )
