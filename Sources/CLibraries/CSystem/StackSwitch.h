#pragma once
#include <stdbool.h>
#include <stddef.h>

#if defined(__x86_64__) || defined(__aarch64__)
/// The stack pointer of a suspended context. The saved registers are on top of the stack.
typedef struct {
  void *top;
} coffer_stack_place;
#else
#include <ucontext.h>
typedef ucontext_t coffer_stack_place;
#endif

/// Creates a context that calls `body` on an empty stack. The body must never return. Returns false on failure.
bool coffer_stack_begin(coffer_stack_place *place, void *stack, size_t bytes, void (*body)(void *), void *argument);

/// Suspends the current context in `from` and continues in `to`.
void coffer_stack_switch(coffer_stack_place *from, const coffer_stack_place *to);
