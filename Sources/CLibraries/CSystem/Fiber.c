#define _GNU_SOURCE
#include "Fiber.h"

#include "SanitizedStack.h"
#include "StackSwitch.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

struct coffer_fiber {
  coffer_stack_place place;
  coffer_fiber *home;
  void (*body)(void *);
  void *argument;
  void *mapping;
  size_t mapped_bytes;
  sanitized_stack sanitized;
};

coffer_fiber *coffer_fiber_of_thread(void) {
  coffer_fiber *fiber = calloc(1, sizeof *fiber);
  if (fiber != NULL) { sanitizer_adopt_thread(&fiber->sanitized); }
  return fiber;
}

static void switch_stacks(coffer_fiber *from, coffer_fiber *to, bool for_good) {
  sanitizer_leave(&from->sanitized, &to->sanitized, for_good);
  coffer_stack_switch(&from->place, &to->place);
  // Fibers only switch to their carrier and back, so `to` is also the one that resumes `from`.
  sanitizer_arrive(&from->sanitized, &to->sanitized);
}

static void run_fiber(void *argument) {
  coffer_fiber *fiber = argument;
  sanitizer_arrive(&fiber->sanitized, &fiber->home->sanitized);
  fiber->body(fiber->argument);
  switch_stacks(fiber, fiber->home, true);
}

coffer_fiber *coffer_fiber_make(size_t stack_bytes, coffer_fiber *home, void (*body)(void *), void *argument) {
  coffer_fiber *fiber = calloc(1, sizeof *fiber);
  if (fiber == NULL) { return NULL; }
  fiber->home = home;
  fiber->body = body;
  fiber->argument = argument;
  size_t guard = coffer_stack_guard_bytes;
  int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK;
  void *mapping = mmap(NULL, guard + stack_bytes, PROT_NONE, flags, -1, 0);
  if (mapping == MAP_FAILED) {
    free(fiber);
    return NULL;
  }
  fiber->mapping = mapping;
  fiber->mapped_bytes = guard + stack_bytes;
  char *stack = (char *)mapping + guard;
  if (mprotect(stack, stack_bytes, PROT_READ | PROT_WRITE) != 0 ||
      !coffer_stack_begin(&fiber->place, stack, stack_bytes, run_fiber, fiber)) {
    coffer_fiber_free(fiber);
    return NULL;
  }
  sanitizer_create(&fiber->sanitized, stack, stack_bytes);
  return fiber;
}

int coffer_has_memory(size_t bytes) {
  // Writable, because only writable memory counts towards the limit of strict overcommitment (proc_sys_vm(5)). It is
  // never touched.
  void *mapping = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (mapping == MAP_FAILED) { return 0; }
  munmap(mapping, bytes);
  return 1;
}

void coffer_fiber_switch(coffer_fiber *from, coffer_fiber *to) { switch_stacks(from, to, false); }

void coffer_fiber_free(coffer_fiber *fiber) {
  if (fiber->mapping != NULL) {
    sanitizer_destroy(&fiber->sanitized);
    munmap(fiber->mapping, fiber->mapped_bytes);
  }
  free(fiber);
}

static _Thread_local void *current_fiber;

void *coffer_fiber_current(void) { return current_fiber; }

void coffer_fiber_set_current(void *fiber) { current_fiber = fiber; }

enum { wake_signal = SIGURG };

static _Thread_local sigset_t while_waiting;

static void ignore(int signal) { (void)signal; }

void coffer_carrier_prepare(void) {
  // An empty handler, because an ignored signal would not interrupt a wait.
  struct sigaction action = {.sa_handler = ignore};
  sigaction(wake_signal, &action, NULL);
  sigset_t wake;
  sigemptyset(&wake);
  sigaddset(&wake, wake_signal);
  pthread_sigmask(SIG_BLOCK, &wake, &while_waiting);
  sigdelset(&while_waiting, wake_signal);
}

void coffer_carrier_wake(int thread) { tgkill(getpid(), thread, wake_signal); }

// The kernel saves all registers below the stack pointer to deliver a signal, and vector registers may still hold a
// part of a key that was copied. The largest frames, those with AMX, have about 12 KiB.
__attribute__((noinline)) static void zero_signal_frame(void) {
  char frame[16 << 10];
  explicit_bzero(frame, sizeof frame);
}

int coffer_carrier_wait(int epoll, struct epoll_event *event, int milliseconds) {
  struct timespec span = {.tv_sec = milliseconds / 1000, .tv_nsec = milliseconds % 1000 * 1000000L};
  int result = epoll >= 0 ? epoll_pwait(epoll, event, 1, milliseconds, &while_waiting)
                          : ppoll(NULL, 0, milliseconds < 0 ? NULL : &span, &while_waiting);
  if (result < 0) { zero_signal_frame(); }
  return result;
}

static _Thread_local int stripe;

int coffer_stripe(void) { return stripe; }

void coffer_set_stripe(int number) { stripe = number; }
