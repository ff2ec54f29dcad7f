#include "CHeldLocks.h"

_Thread_local int coffer_held_locks;
