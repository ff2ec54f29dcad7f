"""hsm_administrator.py LIBRARY ACTION: changes the only key of the first token, or its PIN, as another process."""

import ctypes
import sys
from ctypes import byref, c_ulong

CKF_SERIAL_RW_SESSION, CKU_USER, CKA_DECRYPT = 6, 1, 0x105


class Attribute(ctypes.Structure):
    _fields_ = (("type", c_ulong), ("value", ctypes.c_char_p), ("length", c_ulong))


def main(path, action):
    library = ctypes.CDLL(path)

    def call(name, *arguments):
        result = getattr(library, name)(*(c_ulong(each) if isinstance(each, int) else each for each in arguments))
        assert result == 0, f"{name}: {result:#x}"

    slots, count, session, key = (c_ulong * 8)(), c_ulong(8), c_ulong(), c_ulong()
    call("C_Initialize", None)
    call("C_GetSlotList", 1, slots, byref(count))
    call("C_OpenSession", slots[0], CKF_SERIAL_RW_SESSION, None, None, byref(session))
    call("C_Login", session, CKU_USER, b"1234", 4)
    call("C_FindObjectsInit", session, None, 0)
    call("C_FindObjects", session, byref(key), 1, byref(count))
    call("C_FindObjectsFinal", session)
    if action == "change-pin":
        call("C_SetPIN", session, b"1234", 4, b"5678", 4)
    elif action == "destroy":
        call("C_DestroyObject", session, key)
    else:
        call("C_SetAttributeValue", session, key, byref(Attribute(CKA_DECRYPT, b"\0", 1)), 1)
    call("C_Finalize", None)


if __name__ == "__main__":
    main(*sys.argv[1:])
