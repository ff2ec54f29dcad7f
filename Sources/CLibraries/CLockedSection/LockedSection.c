#include "CLockedSection.h"

_Thread_local int coffer_held_locks;
