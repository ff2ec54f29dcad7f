"""What the administrator of one namespace knows about another one, and the requests that it makes of that."""

import re

from .installation import Object, Values, encoded
from .objects import FIELDS, KINDS, OTHER_VARIABLES
from .walk import absent, targets

# The routes of sys/ that a tenant may have. A new one needs a decision here.
FOR_TENANTS = (
    r"(?!sys/).*|sys/(mounts|auth|remount|policy|policies|leases|renew|revoke(-prefix|-force)?|wrapping|namespaces"
    r"|capabilities(-self|-accessor)?|tools|events|locked-users|unused|mfa/validate|internal/(ui|specs|find-values)"
    r"|control-group|config/(control-group|owners|missing-values)|access|kubernetes/check|data-state|held-secrets|problems/(check|mounts))(/.*)?"
)
# The fields that can name an object by something other than its name.
NAMING_FIELDS = r"(.*_)?(ids?|accessors?)|token|from|issuer_ref|key_ref"


def plain_path(pattern):
    return re.sub(r"{(\w+)}", lambda variable: OTHER_VARIABLES.get(variable[1], "kv"), pattern)


class Neighbour:
    """A namespace with an object of each kind that tenants can have."""

    def __init__(self, installation):
        self.installation, self.objects = installation, {}
        for kind in KINDS:
            if re.fullmatch(FOR_TENANTS, kind.home or kind.create or ""):
                self.objects[id(kind)] = Object(installation, kind)
        login = installation.must("auth/token/create/person", {"policies": "everything", "entity_alias": "a"})["auth"]
        self.token = login["client_token"]
        installation.must("cubbyhole/kv", {"a": "kiosk-note"}, token=self.token)
        self.wrapped = installation.must("sys/wrapping/wrap", {"a": "b"}, headers=[("X-Vault-Wrap-TTL", "1h")])
        self.wrapped = self.wrapped["wrap_info"]
        folder = "auth/token/create/person/"
        token_lease = folder + installation.send("LIST", "sys/leases/lookup/" + folder).json["data"]["keys"][0]
        accessors = [login["accessor"], self.wrapped["accessor"], installation.values["USERPASS"]]
        # By a word in the name of a field.
        self.ids = {
            "^token": [self.token, self.wrapped["token"], installation.token("everything", type="batch")],
            "accessor": accessors,
            "lease": [token_lease, *self.names("aws/creds/fixed")],
            "entity|canonical|^id": [login["entity_id"]],
            "group|canonical|^id": self.names("identity/group/name/LABEL"),
            "alias|^id": self.names("identity/entity-alias", "identity/group-alias"),
            "method": [installation.values["FACTOR"]],
            "client": [installation.values["CLIENT"]],
            "_ref": self.names("pki/issuers/generate/root/internal", "pki/keys/generate/internal"),
            "^id": [installation.admin.write("sys/wrapping/shares", token=self.wrapped["token"])["id"]],
        }

    def names(self, *creating):
        return [made.values["NAME"] for made in self.objects.values() if made.kind.create in creating]

    def words(self):
        """All that identifies its objects."""
        found = [made.values.get(word) for made in self.objects.values() for word in ("NAME", "ID")]
        return {"kiosk-note", *filter(None, found), *(one for ids in self.ids.values() for one in ids)}

    def state(self):
        admin = self.installation.admin
        return {made.values["NAME"]: made.state() for made in self.objects.values()} | {
            "token": admin.write("auth/token/lookup", token=self.token) | {"ttl": None},
            "cubbyhole": self.installation.send("GET", "cubbyhole/kv", token=self.token).json["data"],
            "wrapped": admin.write("sys/wrapping/lookup", token=self.wrapped["token"]),
            "mounts": (admin.read("sys/mounts"), admin.read("sys/auth")),
            "accessors": admin.request("LIST", "auth/token/accessors")["data"],
            "leases": admin.request("LIST", "sys/leases/detailed")["data"],
        }

    def in_paths(self, route):
        """(object, path, the path of an absent twin) for each name in the route."""
        for variable, kinds in targets(route):
            for made in (self.objects[id(kind)] for kind in kinds if id(kind) in self.objects):
                path = plain_path(route.path.replace(f"{{{variable}}}", made.kind.prefix + "NAME"))
                path, name = path.replace("USERPASS", made.values["USERPASS"]), made.values["NAME"]
                yield made, encoded(path.replace("NAME", name)), encoded(path.replace("NAME", absent(name)))

    def in_fields(self, route):
        """(field, ID) for each field of the route that can name an object."""
        for field in route.fields:
            if re.fullmatch(NAMING_FIELDS, field):
                yield from ((field, one) for word, ids in self.ids.items() if re.search(word, field) for one in ids)


def usual_fields(route, values):
    """Those without which a request would be refused before it looks for its object."""
    fields = FIELDS | {"backup": "", "paths": "kv/a", "path": "kv/a", "operation": "read", "key_type": "ec"}
    return Values(values, LABEL="own").fill({name: fields[name] for name in route.fields if name in fields})
