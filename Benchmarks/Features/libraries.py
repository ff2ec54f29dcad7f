"""The seconds that the libraries alone need for work that is slow on purpose."""

import ctypes
import functools
import os
import re
import subprocess
import time

from harness.paths import ROOT


def bcrypt() -> float:
    crypt, count = ctypes.CDLL("libcrypt.so.1").crypt, 10
    begin = time.process_time()
    for _ in range(count):
        crypt(b"correct horse", b"$2a$10$" + b"a" * 21 + b"e")
    return (time.process_time() - begin) / count


@functools.cache
def openssl() -> str:
    """That of the toolchain has the program's library. Other versions differ much in their speed."""
    return subprocess.check_output([ROOT / "Scripts/toolchain", "which", "openssl"], text=True, timeout=600).strip()


def seconds_of(*words: str, count: int = 50) -> float:
    begin = os.times()
    for _ in range(count):
        subprocess.run([openssl(), *words], check=True, capture_output=True, timeout=60)
    end = os.times()
    return (end.children_user + end.children_system - begin.children_user - begin.children_system) / count


def rsa_key(bits: int) -> float:
    return seconds_of("genrsa", str(bits)) - seconds_of("rand", "1")


def rsa_signature(bits: int) -> float:
    command = [openssl(), "speed", "-mr", "-seconds", "1", f"rsa{bits}"]
    output = subprocess.run(command, check=True, capture_output=True, text=True, timeout=60).stdout
    return 1 / float(re.findall(r"^\+F2:\d+:\d+:([\d.]+)", output, re.MULTILINE)[0])
