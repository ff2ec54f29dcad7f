"""Draws pairs of rates as bars on one linear scale."""

WIDTH, LABELS, LONGEST, BAR, ROW, TOP = 720, 180, 420, 15, 44, 44
SERIES: tuple[tuple[str, str], ...] = (("Coffer", "#2557c7"), ("Vault", "#8a919e"))


def chart(rates: dict[str, tuple[float, float]]) -> str:
    scale = LONGEST / max(map(max, rates.values()))
    height = TOP + ROW * len(rates)
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}"'
        ' font-family="sans-serif" font-size="13">',
        # It stays readable on a dark page.
        '<rect width="100%" height="100%" rx="6" fill="#fff"/>',
        f'<text x="{LABELS}" y="26" font-weight="bold">Requests per second</text>',
    ]
    for row, (name, pair) in enumerate(rates.items()):
        top = TOP + row * ROW
        lines.append(f'<text x="{LABELS - 10}" y="{top + BAR + 5}" text-anchor="end">{name}</text>')
        for index, (value, (series, colour)) in enumerate(zip(pair, SERIES, strict=True)):
            y, length = top + index * (BAR + 1), value * scale
            lines.append(f'<rect x="{LABELS}" y="{y}" width="{length:.1f}" height="{BAR}" fill="{colour}"/>')
            lines.append(f'<text x="{LABELS + length + 6:.1f}" y="{y + 12}">{series} {value:,.0f}</text>')
    return "\n".join([*lines, "</svg>\n"])
