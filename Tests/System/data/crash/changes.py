"""Large changes, and how to tell from outside whether each has happened."""

import threading
import time

from harness.program import Program, Silence
from harness.waiting import eventually


class ShamirProgram(Program):
    """A durable server that people unseal."""

    keys = ()

    def __init__(self, binary):
        super().__init__(binary, seal="# No automatic seal.", extra="raw_storage_endpoint = true")
        self.open_connection = self.connection()

    def start_sealed(self):
        self.open_connection.close()
        began = time.monotonic()
        self.start(wait=False)
        self.await_health(began, 60, {200, 501, 503})

    def initialise(self):
        answer = self.ask("PUT", "sys/init", {"secret_shares": 3, "secret_threshold": 2})
        self.root, self.keys = answer["root_token"], answer["keys"]
        assert self.unseal(self.keys), "the keys do not unseal"

    def unseal(self, keys):
        """True where the keys unseal the node."""
        self.ask("PUT", "sys/unseal", {"reset": True})
        for key in keys[:2]:
            answer = self.answer("PUT", "sys/unseal", {"key": key})
        return answer.status == 200 and not answer.json["sealed"]

    def answer(self, method, path, body=None, **more):
        return self.open_connection.request(method, "/v1/" + path, body, **{"token": self.root, **more})

    def ask(self, method, path, body=None, status=(200, 204), **more):
        answer = self.answer(method, path, body, **more)
        assert answer.status in status, f"{method} {path}: {answer}"
        if answer.headers.get("content-type") == "application/json":
            return answer.json
        return answer.body

    def status(self, method, path, body=None, **more):
        return self.answer(method, path, body, **more).status


class Change:
    """A change to a server: `prepare`, then `perform`, then `after` or `before`, whichever `happened` says."""

    def __init__(self, program):
        self.program = program
        self.number = 0

    def restarted(self):
        """The server is back; it is to be unsealed."""
        assert self.program.unseal(self.program.keys), "the keys do not unseal"

    def afterwards(self):
        """What must hold in either case."""


class WithLeases(Change):
    """Passwords with leases, which tell from outside whether they are still good."""

    def __init__(self, program):
        super().__init__(program)
        program.ask("POST", "sys/mounts/ssh", {"type": "ssh"})
        self.mount("ssh")

    def mount(self, path):
        role = {"key_type": "otp", "default_user": "ubuntu", "cidr_list": "10.0.0.0/8"}
        self.program.ask("POST", f"{path}/roles/otp", role)

    def lease(self, path="ssh", **more):
        answer = self.program.ask("POST", f"{path}/creds/otp", {"ip": "10.1.2.3"}, **more)
        return answer["lease_id"], answer["data"]["key"], path

    def is_live(self, lease):
        return self.program.status("POST", "sys/leases/lookup", {"lease_id": lease[0]}) == 200

    def is_usable(self, lease, path=None):
        """Uses the password up."""
        status = self.program.status("POST", f"{path or lease[2]}/verify", {"otp": lease[1]})
        assert status in (200, 204, 400), status
        return status == 200

    def check_live_or_revoked(self, leases, path=None):
        """A password is good as long as its lease is there; a lease without its password is about to end."""
        for lease in leases:
            was_live = self.is_live(lease)
            if self.is_usable(lease, path):
                assert was_live, f"lease {lease[0]} is gone, and its secret is not"
            else:
                eventually(lambda lease=lease: not self.is_live(lease), f"lease {lease[0]} ends without its secret")
        irrevocable = self.program.ask("GET", "sys/leases/count?type=irrevocable")["data"]
        assert not irrevocable["lease_count"], irrevocable


class TokenTree(WithLeases):
    """A token is revoked with its children, their children, and the leases of all."""

    def prepare(self):
        everything = {"policies": ["root"], "ttl": "1h"}

        def create(parent):
            return self.program.ask("POST", "auth/token/create", everything, token=parent)["auth"]["client_token"]

        self.top = create(self.program.root)
        children = [create(self.top) for _ in range(5)]
        self.tokens = [self.top] + children + [create(child) for child in children for _ in range(5)]
        self.leases = [self.lease(token=token) for token in self.tokens]

    def perform(self):
        self.program.ask("POST", "auth/token/revoke", {"token": self.top})

    def alive(self):
        return [self.program.status("GET", "auth/token/lookup-self", token=token) == 200 for token in self.tokens]

    def happened(self):
        return self.program.status("GET", "auth/token/lookup-self", token=self.top) != 200

    def before(self):
        assert all(self.alive()), f"{self.alive().count(False)} tokens are revoked, and their parent is not"
        assert all(self.is_live(lease) for lease in self.leases), "a lease is revoked, and its token is not"

    def after(self):
        assert not any(self.alive()), f"{self.alive().count(True)} tokens outlived their parent"
        eventually(lambda: not any(self.is_live(lease) for lease in self.leases), "the leases end with their tokens")

    def afterwards(self):
        self.check_live_or_revoked(self.leases)


class Prefix(WithLeases):
    """Leases are revoked by their prefix. That is many changes, each of which has happened or has not."""

    def prepare(self):
        self.leases = [self.lease() for _ in range(90)]

    def perform(self):
        self.program.ask("POST", "sys/leases/revoke-prefix/ssh/creds/otp", {"sync": True})

    def happened(self):
        return not any(self.is_live(lease) for lease in self.leases)

    def before(self):
        pass

    def after(self):
        pass

    def afterwards(self):
        self.check_live_or_revoked(self.leases)


class Rekey(Change):
    """New shares of the unseal key count from the moment that they are verified."""

    def prepare(self):
        ask = self.program.ask
        ask("DELETE", "sys/rekey/init")
        settings = {"secret_shares": 3, "secret_threshold": 2, "require_verification": True}
        nonce = ask("PUT", "sys/rekey/init", settings)["nonce"]
        for key in self.program.keys[:2]:
            answer = ask("PUT", "sys/rekey/update", {"key": key, "nonce": nonce})
        self.new = answer["keys"]
        self.nonce = answer["verification_nonce"]
        ask("PUT", "sys/rekey/verify", {"key": self.new[0], "nonce": self.nonce})

    def perform(self):
        self.program.ask("PUT", "sys/rekey/verify", {"key": self.new[1], "nonce": self.nonce})

    def restarted(self):
        self.unsealed_by_old = self.program.unseal(self.program.keys)
        if self.unsealed_by_old:
            # The other keys are tried on a node that is sealed again.
            self.program.ask("PUT", "sys/seal")
        unsealed_by_new = self.program.unseal(self.new)
        assert self.unsealed_by_old != unsealed_by_new, (
            "old and new keys unseal" if unsealed_by_new else "no keys unseal"
        )
        if self.unsealed_by_old:
            assert self.program.unseal(self.program.keys), "the old keys unsealed only once"

    def happened(self):
        return not self.unsealed_by_old

    def before(self):
        pass

    def after(self):
        self.program.keys = self.new

    def afterwards(self):
        assert not self.program.ask("GET", "sys/rekey/init")["started"]


class Rotate(Change):
    """The barrier's key is followed by a new one; what older ones encrypted stays readable."""

    def __init__(self, program):
        super().__init__(program)
        program.ask("POST", "sys/mounts/kv", {"type": "kv"})
        self.count = 0

    def term(self):
        return self.program.ask("GET", "sys/key-status")["data"]["term"]

    def write(self):
        self.count += 1
        self.program.ask("POST", f"kv/k{self.count}", {"v": self.count})

    def prepare(self):
        self.write()
        self.old = self.term()

    def perform(self):
        self.program.ask("POST", "sys/rotate")

    def happened(self):
        assert self.term() in (self.old, self.old + 1), f"term {self.term()} after {self.old}"
        return self.term() == self.old + 1

    def before(self):
        pass

    def after(self):
        pass

    def afterwards(self):
        self.write()
        for number in range(1, self.count + 1):
            assert self.program.ask("GET", f"kv/k{number}")["data"]["v"] == number


class Remount(WithLeases):
    """A mount moves with all that it holds, and its leases end before."""

    def __init__(self, program):
        super().__init__(program)
        program.ask("POST", "sys/mounts/here0", {"type": "ssh"})
        self.mount("here0")

    def prepare(self):
        self.source, self.target = f"here{self.number}", f"here{self.number + 1}"
        self.leases = [self.lease(self.source) for _ in range(10)]

    def perform(self):
        self.program.ask("POST", "sys/remount", {"from": self.source, "to": self.target})

    def happened(self):
        mounts = self.program.ask("GET", "sys/mounts")["data"]
        there = [f"{path}/" in mounts for path in (self.source, self.target)]
        assert there in ([True, False], [False, True]), f"source, target: {there}"
        return there[1]

    def served(self, path):
        return self.program.status("GET", f"{path}/roles/otp")

    def before(self):
        assert (self.served(self.source), self.served(self.target)) == (200, 404)
        self.check_live_or_revoked(self.leases)

    def after(self):
        assert (self.served(self.source), self.served(self.target)) == (404, 200)
        assert not any(self.is_live(lease) for lease in self.leases), "a lease stayed behind"
        self.check_live_or_revoked(self.leases, self.target)
        self.number += 1


class Disable(Change):
    """A mount goes with all that it holds, while others write to it."""

    writers = 3

    def prepare(self):
        self.program.ask("POST", "sys/mounts/gone", {"type": "kv"}, status=(204, 400))
        for number in range(50):
            self.program.ask("POST", f"gone/k{number}", {"v": number})
        self.under_way = [threading.Thread(target=self.write, args=(n,), daemon=True) for n in range(self.writers)]
        for thread in self.under_way:
            thread.start()

    def write(self, writer):
        connection = self.program.connection()
        try:
            for number in range(100_000):
                if connection.request("POST", f"/v1/gone/w{writer}/{number}", {"v": 1}).status != 204:
                    return
        except OSError, Silence:
            pass
        finally:
            connection.close()

    def perform(self):
        self.program.ask("DELETE", "sys/mounts/gone")

    def happened(self):
        for thread in self.under_way:
            thread.join()
        return "gone/" not in self.program.ask("GET", "sys/mounts")["data"]

    def before(self):
        for number in range(50):
            assert self.program.ask("GET", f"gone/k{number}")["data"]["v"] == number
        mounts, stored = self.folders()
        assert mounts["gone/"] in stored

    def after(self):
        assert self.program.status("GET", "gone/k0") == 404

    def folders(self):
        """The mounts that there are, and those that have keys, by the names of their folders."""
        mounts = self.program.ask("GET", "sys/mounts")["data"]
        answer = self.program.ask("LIST", "sys/raw/logical", status=(200, 404))
        return {path: mount["uuid"] + "/" for path, mount in mounts.items()}, set(
            answer.get("data", {}).get("keys", [])
        )

    def afterwards(self):
        mounts, stored = self.folders()
        left = stored - set(mounts.values())
        assert not left, f"keys below {left}, which is no mount"


class Restore(Change):
    """A snapshot takes the place of everything."""

    def prepare(self):
        ask = self.program.ask
        if not self.number:
            ask("POST", "sys/mounts/kv", {"type": "kv"}, status=(204, 400))
        self.number += 1
        self.fill(f"old{self.number}")
        ask("POST", "sys/mounts/early", {"type": "kv"}, status=(204, 400))
        self.early = self.token()
        self.snapshot = ask("GET", "sys/storage/raft/snapshot")
        assert isinstance(self.snapshot, bytes) and len(self.snapshot) > 1000
        self.fill(f"new{self.number}")
        ask("DELETE", "sys/mounts/early")
        ask("POST", "sys/rotate")
        self.late = self.token()

    def fill(self, value):
        for number in range(60):
            self.program.ask("POST", f"kv/k{number}", {"v": value})

    def token(self):
        return self.program.ask("POST", "auth/token/create", {"ttl": "1h"})["auth"]["client_token"]

    def perform(self):
        self.program.ask("POST", "sys/storage/raft/snapshot", self.snapshot)

    def values(self):
        return {self.program.ask("GET", f"kv/k{number}")["data"]["v"] for number in range(60)}

    def happened(self):
        values = self.values()
        assert len(values) == 1, f"some values are restored, others are not: {values}"
        return values == {f"old{self.number}"}

    def state(self):
        mounts = self.program.ask("GET", "sys/mounts")["data"]
        return "early/" in mounts, self.program.status("GET", "auth/token/lookup-self", token=self.late) == 200

    def before(self):
        assert self.values() == {f"new{self.number}"}
        assert self.state() == (False, True)

    def after(self):
        assert self.state() == (True, False)

    def afterwards(self):
        assert self.program.status("GET", "auth/token/lookup-self", token=self.early) == 200
        self.program.ask("POST", "kv/after", {"v": 1})


CHANGES = [TokenTree, Prefix, Rekey, Rotate, Remount, Disable, Restore]
