"""The steps of `make check`, `make test` and `make test-long`."""

from pathlib import Path

ROOT: Path = Path(__file__).resolve().parents[2]
