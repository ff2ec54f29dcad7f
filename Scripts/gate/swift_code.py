"""Enough of Swift's lexical grammar to search code without being misled by comments and string literals."""

import re
from collections.abc import Iterator

# Three quotes begin a multi-line string only at the end of a line: #""""# is a string with two quotes in it.
DELIMITER: re.Pattern[str] = re.compile(r'[()]|//|/\*|#*"""(?=\n)|#*"')
TYPE_DECLARATION: re.Pattern[str] = re.compile(
    r"\b(?:struct|enum|extension|protocol|actor|class) (?!func\b|var\b|let\b)[A-Z\[][^{}]*\Z"
)
OPENING: str = "([{"
CLOSING: str = ")]}"


def code_only(source: str) -> str:
    """Blanks out comments and the text of strings, but not interpolations. All offsets and lines stay."""
    result = list(source)

    def blank(start: int, end: int) -> None:
        result[start:end] = re.sub(r"[^\n]", " ", source[start:end])

    def skip_code(at: int) -> int:
        """Returns the offset after the parenthesis that ends an interpolation, or the end of the source."""
        depth = 0
        while depth >= 0 and (found := DELIMITER.search(source, at)):
            delimiter, at = found.group(), found.end()
            if delimiter in "()":
                depth += 1 if delimiter == "(" else -1
            elif delimiter in ("//", "/*"):
                end = source.find("\n" if delimiter == "//" else "*/", at)
                at = len(source) if end < 0 else end + (0 if delimiter == "//" else 2)
                blank(found.start(), at)
            else:
                at = skip_string(at, delimiter)
        return at if depth < 0 else len(source)

    def skip_string(at: int, opening: str) -> int:
        hashes = "#" * opening.count("#")
        special = re.compile(rf"\\{hashes}.|{opening[::-1]}", re.DOTALL)
        while found := special.search(source, at):
            if not found.group().startswith("\\"):
                blank(at, found.start())
                return found.end()
            is_interpolation = found.group().endswith("(")
            blank(at, found.end() - is_interpolation)
            at = skip_code(found.end()) if is_interpolation else found.end()
        return len(source)

    skip_code(0)
    return "".join(result)


def bodies(code: str) -> Iterator[tuple[int, int]]:
    """The ranges of `code_only` text that hold statements, as opposed to the members of a type or a file."""
    is_body = [False]
    start = 0
    for brace in re.finditer(r"[{}]", code):
        if is_body[-1]:
            yield start, brace.start()
        if brace.group() == "{":
            is_body.append(TYPE_DECLARATION.search(code, start, brace.start()) is None)
        elif len(is_body) > 1:
            is_body.pop()
        start = brace.end()


def elements(code: str, opening: int) -> list[tuple[int, int]]:
    """The ranges between the commas of the brackets that open at this offset. The last ends at the closing one."""
    found, start, depth = [], opening + 1, 0
    for at in range(opening, len(code)):
        depth += (code[at] in OPENING) - (code[at] in CLOSING)
        if depth == 0 or (depth == 1 and code[at] == ","):
            found.append((start, at))
            start = at + 1
        if depth == 0:
            break
    return found
