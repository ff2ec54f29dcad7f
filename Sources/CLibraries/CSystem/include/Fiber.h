#pragma once
#include <stddef.h>
#include <sys/epoll.h>

/// A stack with a suspended or running context.
/// The size of the inaccessible area below the stack of each fiber and thread. It is larger than any function's frame,
/// so that an overflow cannot skip it. It takes addresses, but no memory.
static const long coffer_stack_guard_bytes = 256 << 10;

typedef struct coffer_fiber coffer_fiber;

/// The context of the calling thread itself, so that fibers can switch back to it. NULL if there is no memory.
coffer_fiber *coffer_fiber_of_thread(void);

/// Creates a fiber with its own stack and a guard page. When the body returns, `home` continues. NULL if there is no
/// memory.
coffer_fiber *coffer_fiber_make(size_t stack_bytes, coffer_fiber *home, void (*body)(void *), void *argument);

/// Returns 1 if the system can give the process so much more memory now.
int coffer_has_memory(size_t bytes);

/// Suspends `from`, which must be the running fiber, and continues `to`.
void coffer_fiber_switch(coffer_fiber *from, coffer_fiber *to);

/// The fiber must not be running.
void coffer_fiber_free(coffer_fiber *fiber);

/// The value that the calling thread has set last. NULL at the start.
void *coffer_fiber_current(void);
void coffer_fiber_set_current(void *fiber);

/// Prepares the calling thread, so that coffer_carrier_wake can interrupt its waits.
void coffer_carrier_prepare(void);

/// Ends the current wait of a thread, or its next one. `thread` is its coffer_thread_id.
void coffer_carrier_wake(int thread);

/// Waits for one event like epoll_wait(2), until coffer_carrier_wake. If `milliseconds` is not negative, it is the
/// timeout. If `epoll` is negative, waits without events.
int coffer_carrier_wait(int epoll, struct epoll_event *event, int milliseconds);

/// The number of the calling thread's copy in striped values. 0 at the start.
int coffer_stripe(void);
void coffer_set_stripe(int number);
