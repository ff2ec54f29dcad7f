// Preloaded into a server: its clocks follow the file SLOW_CLOCK_FILE, which slow_clock.py writes and explains.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static const volatile struct { int64_t slowdown, lag, allowance, epoch; } *state;
static int (*true_clock)(clockid_t, struct timespec *);
static int (*true_wait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);

// Other libraries can ask for the time before this one's constructor has run.
__attribute__((constructor)) static void load(void) {
  if (true_clock) return;
  int file = open(getenv("SLOW_CLOCK_FILE"), O_RDONLY | O_CLOEXEC);
  state = mmap(NULL, sizeof *state, PROT_READ, MAP_SHARED, file, 0);
  if (state == MAP_FAILED) abort();
  close(file);
  true_wait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  true_clock = dlsym(RTLD_NEXT, "clock_gettime");
}

static struct timespec split(int64_t time) { return (struct timespec){time / 1000000000, time % 1000000000}; }

static int64_t joined(struct timespec time) { return time.tv_sec * 1000000000 + time.tv_nsec; }

static int64_t true_time(clockid_t clock) {
  struct timespec now;
  true_clock(clock, &now);
  return joined(now);
}

static int64_t uptime(void) {
  // A reading that overlaps a change of the file must not turn the clock back.
  static _Atomic int64_t latest;
  int64_t now = true_time(CLOCK_MONOTONIC);
  int64_t slow = state->allowance + now / state->slowdown;
  int64_t fast = now - state->lag;
  int64_t time = slow < fast ? slow : fast, before = latest;
  while (time > before && !atomic_compare_exchange_weak(&latest, &before, time)) {}
  return time > before ? time : before;
}

int clock_gettime(clockid_t clock, struct timespec *value) {
  load();
  if (clock != CLOCK_MONOTONIC && clock != CLOCK_REALTIME) return true_clock(clock, value);
  *value = split(uptime() + (clock == CLOCK_REALTIME ? state->epoch : 0));
  return 0;
}

time_t time(time_t *copy) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (copy) *copy = now.tv_sec;
  return now.tv_sec;
}

// The kernel compares the end with a true clock, by which it may have passed already.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *end) {
  load();
  struct timespec lag = split(true_time(CLOCK_MONOTONIC) - uptime() + end->tv_nsec);
  return true_wait(condition, mutex, &(struct timespec){end->tv_sec + lag.tv_sec, lag.tv_nsec});
}
