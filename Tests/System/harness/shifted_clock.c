// Preloaded into a server: moves its wall clock by the seconds in the file CLOCK_SHIFT_FILE. Other clocks stay true.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static const volatile int64_t *seconds;
static int (*true_clock)(clockid_t, struct timespec *);

// Other libraries can ask for the time before this one's constructor has run.
__attribute__((constructor)) static void load(void) {
  if (true_clock) return;
  int file = open(getenv("CLOCK_SHIFT_FILE"), O_RDONLY | O_CLOEXEC);
  seconds = mmap(NULL, sizeof *seconds, PROT_READ, MAP_SHARED, file, 0);
  if (seconds == MAP_FAILED) abort();
  close(file);
  true_clock = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *value) {
  load();
  int result = true_clock(clock, value);
  if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) value->tv_sec += *seconds;
  return result;
}

time_t time(time_t *copy) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (copy) *copy = now.tv_sec;
  return now.tv_sec;
}
