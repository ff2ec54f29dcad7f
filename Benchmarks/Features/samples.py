"""Data of a chosen size, as users have it."""

import base64
import random


def fields(count: int) -> dict[str, str]:
    return {f"FIELD_{number}": f"value-{number:026}" for number in range(count)}


def names(count: int, form: str = "name-{}") -> list[str]:
    return [form.format(number) for number in range(count)]


def prose(kilobytes: int) -> str:
    """Has quotes, accents and line ends, which JSON escapes or encodes in several bytes."""
    line = 'title: "Crème brûlée <für> Zoë" # c:\\menu, 12 €, as served\n'
    return line * (kilobytes * 1000 // len(line.encode()))


def encoded(length: int) -> str:
    return base64.b64encode(random.Random(length).randbytes(length)).decode()


def rules(count: int) -> str:
    rule = '# Team {0}\npath "secret/data/team-{0}/{1}" {{\n  capabilities = ["read", "list"]\n}}\n'
    return "".join(rule.format(number, ("*", "+/config", "db")[number % 3]) for number in range(count))
