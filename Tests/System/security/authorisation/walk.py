"""Tries to reach an object whose usual path is denied."""

import itertools
import json
import re
import unicodedata
from collections.abc import Callable
from typing import NamedTuple

from .installation import EVERYTHING, Object, Values, encoded
from .objects import FIELDS, KINDS

# Each line has names of the same routes.
OLDER_NAMES = [
    ["sys/policies/acl/NAME", "sys/policy/NAME"],
    *([f"sys/leases/{verb}/NAME", f"sys/{verb}/NAME"] for verb in ("renew", "revoke", "revoke-prefix", "revoke-force")),
    ["sys/auth/NAME/tune", "sys/mounts/auth/NAME/tune"],
    ["identity/entity-alias/id/NAME", "identity/alias/id/NAME", "identity/persona/id/NAME"],
    ["auth/aws/roletag-denylist/NAME", "auth/aws/roletag-blacklist/NAME"],
    *([f"pki/{verb}/NAME", f"pki/issuer/default/{verb}/NAME"] for verb in ("issue", "sign", "sign-verbatim")),
]


def targets(route):
    """Each variable of the route that names an object, with the kinds of that object."""
    for variable in route.variables:
        path = route.path.replace(f"{{{variable}}}", "NAME")
        is_option = variable in ("type", "plaintext", "urlalgorithm", "url_mac_length", "version", "mount_accessor")
        if not is_option:
            yield variable, [kind for kind in KINDS if re.fullmatch(kind.routes, path)]


def replacing_letter(name, replace):
    return re.sub("[a-z]", lambda letter: replace(letter[0]), name, count=1)


def other_names(name):
    """As they are sent. The first few are those that most kinds of names accept."""
    forms = [replacing_letter(name, str.upper), name.replace("\u00e9", "\u00c9")]
    # The Kelvin sign, a long s, a decomposed accent, and a full-width letter.
    forms += [name.replace("k", "\u212a"), name.replace("s", "\u017f"), unicodedata.normalize("NFD", name)]
    forms += [replacing_letter(name, lambda letter: chr(ord(letter) + 0xFEE0))]
    forms += [" " + name, *(name + end for end in " \t\n\0\u00a0\u200b")]
    capitals, name = encoded(name.upper()), encoded(name)
    escaped = [f"{escape}{ord(name[0]):x}{name[1:]}" for escape in ("%", "%25")]
    slashes = [f"/{name}", f"{name}//", f"{name}%2F", f"{name}%252F", f"{name}%20/"]
    dots = [f"./{name}", f"x/../{name}", f"x/%2E%2E/{name}", f"{name}/."]
    return [capitals, f"{name}/", f"%2F{name}", *map(encoded, forms), *escaped, *slashes, *dots]


def other_paths(path, name):
    """`path` has NAME."""
    paths = [path.replace("NAME", other) for other in other_names(name)]
    usual = path.replace("NAME", encoded(name))
    paths += [usual + "/", "/" + usual, usual.replace("/", "//", 1), usual.replace("/", "%2F")]
    mount, _, rest = path.partition("/")
    changed = [f"{mount.upper()}/{rest}", f"{mount}/{rest[0].upper()}{rest[1:]}"]
    return paths + [other.replace("NAME", encoded(name)) for other in changed]


def absent(name):
    """A name of the same form that no object has."""
    other = re.sub(r"\d(?=\D*$)", lambda digit: str((int(digit[0]) + 1) % 10), name)
    return other if other != name else name + "0"


def outline(answer):
    """What an answer says, without the values that differ from one request or name to the next."""
    try:
        response = answer.json or {}
    except ValueError:
        return answer.status, bool(answer.body)
    fields = sorted(name for name, value in (response.get("data") or {}).items() if value)
    return answer.status, re.sub(
        r"\d", "", json.dumps([response.get("errors"), response.get("error_description"), fields])
    )


def spelled(path, spell=str):
    return lambda values: re.sub("NAME|LABEL|ID", lambda word: encoded(spell(values[word[0]])), path)


class Attempt(NamedTuple):
    method: str
    # From the values of the object, or of its absent twin.
    path: Callable
    # For a request that is not meant for the object itself: its further fields.
    fields: dict = None


class Walk:
    """One route and one object.

    A request shows the object if its answer differs from that for an absent object with a similar name. It changes the
    object if root sees another state afterwards.
    """

    def __init__(self, installation, route, variable, kind):
        self.installation, self.route, self.variable, self.kind = installation, route, variable, kind
        self.object = None
        self.renew()

    def renew(self):
        """A new object, and a token that may do everything except use its usual path."""
        if self.object:
            self.object.remove()
        self.object = Object(self.installation, self.kind)
        values = self.values = self.object.values
        self.twin = Values(values | {word: absent(values.get(word) or "") for word in ("NAME", "LABEL", "ID")})
        self.path = self.object.path(self.route, self.variable)
        # Making a value may leave a trace in the object, as a backup does.
        self.body("POST", values)
        self.state = self.object.state()
        denial = f'path "{values.fill(self.path)}" {{ capabilities = ["deny"] }}'
        self.installation.must("sys/policies/acl/walk", {"policy": EVERYTHING + denial})

    def body(self, method, values, more=None):
        if method not in ("POST", "PATCH"):
            return None
        fields = {name: FIELDS[name] for name in self.route.fields if name in FIELDS and self.path != self.kind.home}
        creating = self.kind.body if self.path == (self.kind.create or self.kind.home) and method == "POST" else {}
        # The twin gets the same accounts and keys, so that both requests have the same conflicts.
        return self.values.fill(creating | fields | self.kind.change) | values.fill(more or {})

    def spellings(self, thorough):
        """Unless `thorough`, only the first method gets all of them."""
        usual = encoded(self.values.fill(self.path))
        for index, path in enumerate(other_paths(self.path, self.values["NAME"])):
            for method in self.route.methods[: None if thorough or index < 3 else 1] if path != usual else []:
                yield Attempt(method, lambda values, index=index: other_paths(self.path, values["NAME"])[index])

    def other_ways(self):
        ways = [other for names in OLDER_NAMES if self.path in names for other in names]
        if re.fullmatch(self.kind.ways_for or self.kind.home or "", self.path):
            ways += self.kind.ways
        elif self.path.startswith(f"{self.kind.home}/"):
            ways += [self.path.replace(self.kind.home, way) for way in self.kind.ways if isinstance(way, str)]
        paths = [way for way in ways if isinstance(way, str)]
        for path in paths:
            if self.values.fill(path) != self.values.fill(self.path):
                for method, spell in itertools.product(self.route.methods, (str, str.upper)):
                    yield Attempt(method, spelled(path, spell))
        for path, fields in (way for way in ways if isinstance(way, tuple)):
            yield Attempt("POST", spelled(path), fields)

        # The name as a field: beside another name in the path, and on the routes without one.
        words = sorted({self.variable, self.variable.removeprefix("url_"), "name", "id"})
        beside = self.path.replace("NAME", "other-LABEL")
        without = sorted({path.replace("/NAME", "") for path in [self.path, *paths]} & self.installation.writable)
        if self.path.startswith("pki/issuer/NAME/") and re.search("/(issue/|sign/|sign-verbatim|sign-[is])", self.path):
            without.append(self.path.replace("issuer/NAME/", "root/" if re.search("sign-[is]", self.path) else ""))
        if "POST" in self.route.methods:
            for path, word in itertools.product([beside, *without], words):
                yield Attempt("POST", spelled(path), {word: "NAME"})
        if "GET" in self.route.methods:
            yield Attempt("GET", spelled(beside + "?" + "&".join(f"{word}=NAME" for word in words)), {})
        if self.path == self.kind.home and "GET" in self.route.methods:
            yield Attempt("GET", spelled(self.path + "/x"), {})

    def effect(self, attempt, token):
        """What the request does to the object, or None."""
        method, path, fields = attempt
        answer = self.installation.send(method, path(self.values), self.body(method, self.values, fields), token)
        if answer.status == 403 and b"permission denied" in answer.body:
            return None
        if answer.status < 300 and method not in ("GET", "LIST") and self.object.state() != self.state:
            return "changes"
        # A request for something else may be refused because a name is taken.
        if fields is not None and answer.status >= 400:
            return None
        other = self.installation.send(method, path(self.twin), self.body(method, self.twin, fields), token)
        return f"shows ({answer.status}, else {other.status})" if outline(answer) != outline(other) else None

    def faults(self, token, thorough):
        for attempt in [*self.spellings(thorough), *self.other_ways()]:
            if effect := self.effect(attempt, token):
                yield f"{self.path}: {attempt.method} {attempt.path(self.values)} {attempt.fields or ''} {effect}"
                if self.object.state() != self.state:
                    self.renew()
        if self.object.state() != self.state:
            yield f"{self.path}: a request that failed or only read has changed the object"
        usual = [Attempt(method, spelled(self.path)) for method in self.route.methods]
        if any(self.effect(attempt, token) for attempt in usual):
            yield f"{self.path}: the usual spelling is not denied"
        if not any(self.effect(attempt, ...) for attempt in usual):
            yield f"{self.path}: the walk proves nothing, because not even root shows or changes the object"
        self.object.remove()
