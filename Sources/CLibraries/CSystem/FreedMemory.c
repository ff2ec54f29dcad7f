// Zeroes heap blocks when they are freed. A key that arrives in a request is copied into strings, JSON values and the
// buffers of TLS and HTTP/2 before it becomes a `SecretBytes`, and none of these wipe themselves.
#define _GNU_SOURCE
#include "CSystem.h"

#include <dlfcn.h>
#include <stdbool.h>
#include <string.h>

// Larger blocks are often only reserved, and zeroing would make their pages resident.
enum { max_zeroed_bytes = 128 << 10 };

static bool is_enabled;

void coffer_zero_freed_memory(void) { is_enabled = true; }

void coffer_before_free(void *memory) {
  if (!is_enabled || !memory) return;
  size_t bytes = malloc_usable_size(memory);
  if (bytes <= max_zeroed_bytes) explicit_bzero(memory, bytes);
}

// Sanitizers have their own `free`.
#if !__has_feature(address_sanitizer) && !__has_feature(thread_sanitizer)

// The loader gives this `free` to all shared libraries, too. It is weak because a static program has the C library's,
// which Scripts/Release/Static/free.c wraps instead.
__attribute__((weak)) void free(void *memory) {
  // The first call comes before a second thread exists: starting the program frees memory.
  static void (*next)(void *);
  static volatile bool is_searching;
  if (!next) {
    // dlsym(3) may free an earlier error message, which is then leaked.
    if (is_searching) return;
    is_searching = true;
    next = (void (*)(void *))dlsym(RTLD_NEXT, "free");
  }
  coffer_before_free(memory);
  next(memory);
}

#endif
