#pragma once
#include <execinfo.h>
#include <malloc.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <sys/vfs.h>
#include "CRC32C.h"
#include "CrashReport.h"
#include "Fiber.h"

/// Overwrites memory. The compiler does not remove this call.
void coffer_zero(void *memory, size_t count);

/// From now on, heap blocks of up to 128 KiB are zeroed when they are freed. Call this before threads start.
void coffer_zero_freed_memory(void);

/// Zeroes a heap block if `coffer_zero_freed_memory` asks for that. Only replacements of free(3) call this.
void coffer_before_free(void *memory);

/// Compares in constant time for the same count. Returns 1 if the bytes are equal.
int coffer_equal(const void *a, const void *b, size_t count);

struct sockaddr_storage;

/// accept4(2) with a non-blocking socket that closes on exec. Returns the length of the address, or -1.
int coffer_accept(int listener, struct sockaddr_storage *address, int *descriptor);

/// Waits until the latch is open. Everything written before `coffer_latch_open` is visible then. The latch must be
/// initialised with 0.
void coffer_latch_wait(uint32_t *latch);

/// Opens the latch and wakes all waiting threads. These may free the latch at once.
void coffer_latch_open(uint32_t *latch);

/// The kernel's ID of the calling thread.
int coffer_thread_id(void);

/// Sets the name that tools show for the calling thread. At most 15 bytes.
void coffer_name_thread(const char *name);

/// Disables core dumps, and debuggers of other users than root (PR_SET_DUMPABLE of prctl(2)).
void coffer_forbid_dumps(void);

/// Keeps all used pages of this process in memory (mlockall(2) with MCL_ONFAULT). Returns 0, or -1 with errno.
int coffer_lock_memory(void);

/// Returns 1 if the process may lock unlimited memory, because of RLIMIT_MEMLOCK or CAP_IPC_LOCK.
int coffer_may_lock_all_memory(void);
