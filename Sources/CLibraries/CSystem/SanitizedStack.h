// Tells ThreadSanitizer and AddressSanitizer about fibers. They assume one stack for each thread, and would report
// faults at each switch. Without a sanitizer, these functions are empty.
#pragma once
#include <stdbool.h>
#include <stddef.h>

#if __has_feature(thread_sanitizer)
#include <sanitizer/tsan_interface.h>

typedef struct {
  void *fiber;
} sanitized_stack;

static inline void sanitizer_adopt_thread(sanitized_stack *stack) { stack->fiber = __tsan_get_current_fiber(); }

static inline void sanitizer_create(sanitized_stack *stack, void *bottom, size_t bytes) {
  stack->fiber = __tsan_create_fiber(0);
}

// Inlined even without optimisation: the sanitizer would see a call that begins on one fiber and ends on another.
__attribute__((always_inline)) static inline void sanitizer_leave(
    sanitized_stack *from, const sanitized_stack *to, bool for_good) {
  // A switch orders memory: the fibers of a carrier never run at the same time.
  __tsan_switch_to_fiber(to->fiber, 0);
}

static inline void sanitizer_arrive(sanitized_stack *stack, sanitized_stack *from) {}

static inline void sanitizer_destroy(sanitized_stack *stack) {
  if (stack->fiber != NULL) { __tsan_destroy_fiber(stack->fiber); }
}

#elif __has_feature(address_sanitizer)
#include <sanitizer/asan_interface.h>

typedef struct {
  const void *bottom;
  size_t bytes;
  /// Where the sanitizer keeps local variables, to notice their use after a return.
  void *fake_stack;
} sanitized_stack;

// The bounds of a thread's stack arrive with its first switch.
static inline void sanitizer_adopt_thread(sanitized_stack *stack) {}

static inline void sanitizer_create(sanitized_stack *stack, void *bottom, size_t bytes) {
  stack->bottom = bottom;
  stack->bytes = bytes;
}

static inline void sanitizer_leave(sanitized_stack *from, const sanitized_stack *to, bool for_good) {
  __sanitizer_start_switch_fiber(for_good ? NULL : &from->fake_stack, to->bottom, to->bytes);
}

static inline void sanitizer_arrive(sanitized_stack *stack, sanitized_stack *from) {
  __sanitizer_finish_switch_fiber(stack->fake_stack, &from->bottom, &from->bytes);
}

// Frames that never returned are still poisoned, and the next mapping may get their addresses.
static inline void sanitizer_destroy(sanitized_stack *stack) {
  __asan_unpoison_memory_region(stack->bottom, stack->bytes);
}

#else

typedef struct {
} sanitized_stack;

static inline void sanitizer_adopt_thread(sanitized_stack *stack) {}
static inline void sanitizer_create(sanitized_stack *stack, void *bottom, size_t bytes) {}
static inline void sanitizer_leave(sanitized_stack *from, const sanitized_stack *to, bool for_good) {}
static inline void sanitizer_arrive(sanitized_stack *stack, sanitized_stack *from) {}
static inline void sanitizer_destroy(sanitized_stack *stack) {}

#endif
