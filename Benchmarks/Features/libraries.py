"""The seconds that the system's libraries need for work that is slow on purpose."""

import ctypes
import time
from collections.abc import Callable


def seconds(work: Callable[[], object], count: int) -> float:
    work()
    begin = time.process_time()
    for _ in range(count):
        work()
    return (time.process_time() - begin) / count


def bcrypt() -> float:
    crypt = ctypes.CDLL("libcrypt.so.1").crypt
    return seconds(lambda: crypt(b"correct horse", b"$2a$10$" + b"a" * 21 + b"e"), 10)


def new_rsa_key(bits: int) -> ctypes.c_void_p:
    generate = ctypes.CDLL("libcrypto.so.3").EVP_PKEY_Q_keygen
    generate.restype = ctypes.c_void_p
    return ctypes.c_void_p(generate(None, None, b"RSA", ctypes.c_size_t(bits)))


def rsa_key(bits: int) -> float:
    return seconds(lambda: new_rsa_key(bits), 50)


def rsa_signature(bits: int) -> float:
    library = ctypes.CDLL("libcrypto.so.3")
    library.EVP_PKEY_CTX_new.restype = ctypes.c_void_p
    context = ctypes.c_void_p(library.EVP_PKEY_CTX_new(new_rsa_key(bits), None))
    signature, length = ctypes.create_string_buffer(bits // 8), ctypes.c_size_t(bits // 8)
    library.EVP_PKEY_sign_init(context)
    return seconds(lambda: library.EVP_PKEY_sign(context, signature, ctypes.byref(length), bytes(32), 32), 100)
