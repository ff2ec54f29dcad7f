"""The puppet as a database plugin, whose database is the service."""

from .puppets import Puppet

CHANGES = ("create user", "set password", "set expiry", "delete user")


class PuppetDatabase(Puppet):
    """A database mount with the connection `main` and the role `app`.

    `accounts` has the database's passwords by their users. An order applies after the change, as if its response were
    lost, unless it has `early`. With `once`, it applies to one call.
    """

    def __init__(self, site, server, tests_logins=True):
        """Some plugins do not connect before their first change, so they take any password until then."""
        super().__init__(site, server, "database")
        self.accounts, self.tests_logins = {"admin": "first password", "service": "known"}, tests_logins

    def receive(self, report):
        orders, call = super().receive(report), report["call"]
        if call in CHANGES or (call == "connect" and report["verify"] and self.tests_logins):
            user, password = report["login"]
            if self.accounts.get(user) != password:
                return {"fail": f"{user} does not have the password {password}"}
        if orders.get("once"):
            del self.orders[call]
        if orders.get("early"):
            return orders
        if call in ("create user", "set password"):
            self.accounts[report["name"]] = report["password"]
        elif call == "delete user":
            self.accounts.pop(report["name"], None)
        return orders

    def try_to_connect(self, name="main", **fields):
        login = {"username": "admin", "password": self.accounts["admin"]}
        return self.answer("POST", f"config/{name}", {"plugin_name": self.name, "allowed_roles": "*"} | login | fields)

    def connect(self, **fields):
        answer = self.mount(type="database").try_to_connect(**fields)
        assert answer.status in (200, 204), answer
        statements = {f"{kind}_statements": [f"{kind}; {{{{name}}}}"] for kind in ("creation", "renew", "revocation")}
        self.write("roles/app", db_name="main", default_ttl=600, max_ttl=3000, **statements)
        return self

    def try_to_issue(self):
        return self.answer("GET", "creds/app")

    def new_user(self):
        return self.root.request("GET", f"{self.path}/creds/app")
