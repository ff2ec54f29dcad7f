"""Examples of requests and responses. They are transcripts, so the tests notice when the server responds otherwise."""

import json
import re
import runpy
from pathlib import Path
from typing import Any

TRANSCRIPTS: Path = Path(__file__).resolve().parents[2] / "Tests/Conformance"
FOLDER: Path = TRANSCRIPTS / "examples"
WIDTH: int = 100
# What the addresses of a transcript's servers stand for.
ADDRESSES: dict[str, str] = {
    "{{addr}}": "https://vault.example.com:8200",
    "https://localhost:{{port1}}": "https://vault.example.com:8200",
    "{{mock}}": "https://api.example.com",
    "{{pg}}": "db.example.com:5432",
    "127.0.0.1:{{port1}}": "ldap.example.com",
    "{{dir}}": "/var/lib/coffer",
}

parse = runpy.run_path(str(TRANSCRIPTS / "conform.py"))["parse"]


def read(subject: str, paths: list[str]) -> dict[str, list[str]]:
    """The listings of the subject's transcript, by the paths of their routes."""
    file = FOLDER / f"{subject}.wire"
    exchanges = [item for kind, item in parse(file) if kind == "exchange"] if file.exists() else []
    saved = [save.partition("=")[0].strip() for exchange in exchanges for save in exchange.saves]
    listings: dict[str, list[str]] = {}
    for exchange in exchanges:
        if found := re.fullmatch(r"[A-Z]+ /v1/([^?]*).*", exchange.head):
            listing = f"```http\n{request(exchange)}\n\n{response(exchange)}\n```"
        # Only a command can present a client certificate.
        elif found := re.match(r"RUN curl https://\S+/v1/(\S+)", exchange.head):
            listing = f"```text\n{exchange.head.removeprefix('RUN ')}\n\n{layout(json.loads(exchange.expected))}\n```"
        else:
            continue
        listings.setdefault(route_of(found[1], paths), []).append(readable(listing, saved))
    return listings


def route_of(requested: str, paths: list[str]) -> str:
    """Of several routes that fit, the one with the most fixed text."""

    def fits(path: str) -> bool:
        pattern = ".+".join(map(re.escape, re.split(r"\{\w+\}", path.rstrip("/"))))
        return re.fullmatch(pattern, requested.rstrip("/")) is not None

    return max(filter(fits, paths), key=lambda path: len(re.sub(r"\{\w+\}", "", path.rstrip("/"))))


def request(exchange: Any) -> str:
    headers = [f"{name}: {value}" for name, value in exchange.headers.items() if name != "token"]
    if (token := exchange.headers.get("token", "none")) not in ("none", "{{root_token}}"):
        headers.append(f"X-Vault-Token: {token}")
    return "\n".join([exchange.head, *headers, *([layout(json.loads(exchange.body))] if exchange.body else [])])


def response(exchange: Any) -> str:
    status, _, part = exchange.status.partition(" ")
    if exchange.expected in (None, "<any>"):
        return status
    body = json.loads(exchange.expected)
    if part:
        body = {part: body}
    elif "request_id" in body:
        # Some routes of sys/ repeat the members of `data` beside it, for old clients.
        common = {"request_id", "mount_type", *(body["data"] or {})} - {"data"}
        body = {name: value for name, value in body.items() if value and name not in common}
    return f"{status}\n{layout(body)}" if body else status


def layout(value: Any, indent: int = 0, used: int = 0) -> str:
    """JSON with each part on one line if it fits. `used` is the length of the part's name."""
    line = shortened(json.dumps(value, ensure_ascii=False))
    if indent + used + len(line) <= WIDTH or not isinstance(value, dict | list):
        return line
    if isinstance(value, list):
        opening, members, closing = "[", [layout(each, indent + 2) for each in value], "]"
    else:
        members = [f'"{name}": {layout(each, indent + 2, len(name) + 4)}' for name, each in value.items()]
        opening, closing = "{", "}"
    return opening + ",".join(f"\n{' ' * (indent + 2)}{member}" for member in members) + f"\n{' ' * indent}{closing}"


def shortened(text: str) -> str:
    text = re.sub(r'"-----BEGIN [^"]*"', '"<pem>"', text)
    return re.sub(r"(?<=\")(?=[^\"/]*\d)([\w+=.-]{12})[\w+/=.-]{48,}(?=\")", r"\1…", text)


def readable(text: str, saved: list[str]) -> str:
    """Turns the matchers and variables of a transcript into placeholders."""
    for variable, address in ADDRESSES.items():
        text = text.replace(variable, address)
    for name in saved:
        text = re.sub(rf"\{{\{{{name}(\|\w+)?\}}\}}", f"<{name}>", text)
    text = re.sub(r'"<near (\d+)[^>]*>"', r"\1", text)
    text = re.sub(r'"(<(?:int|number|epoch|bool|list|object|any)>)"', r"\1", text)
    return re.sub(r"<(?:nonempty|alnum)>", "<string>", text).replace("<b64>", "<base64>")
