#pragma once
// A separate module, because the inlinable code of locks imports it into every other module. So it must stay small.

/// The number of locks that the calling thread holds.
extern _Thread_local int coffer_held_locks __attribute__((tls_model("initial-exec")));

// Inline, because every lock and unlock uses it. It is a single instruction.
static inline int coffer_locks_held(void) { return coffer_held_locks; }
static inline void coffer_locks_note(int change) { coffer_held_locks += change; }
