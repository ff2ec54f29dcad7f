// Preloaded into a server: the kernel seems to have the version of Landlock that OLD_LANDLOCK_VERSION names. With 0 it
// has none, and with "fatal" the question kills whoever asks, as under an old systemd unit.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { CREATE_RULESET = 444, ASK_FOR_VERSION = 1 };

static long (*next)(long, ...);
static const char *version;

// A child of the server must not call the loader, whose lock another thread may have held at the fork.
__attribute__((constructor)) static void prepare(void) {
  next = dlsym(RTLD_NEXT, "syscall");
  version = getenv("OLD_LANDLOCK_VERSION");
}

static void die(void) {
  sigset_t none;
  sigemptyset(&none);
  signal(SIGSYS, SIG_DFL);
  sigprocmask(SIG_SETMASK, &none, NULL);
  raise(SIGSYS);
}

long syscall(long number, ...) {
  long words[6];
  va_list list;
  va_start(list, number);
  for (int index = 0; index < 6; index++) words[index] = va_arg(list, long);
  va_end(list);
  if (next == NULL) prepare();
  if (number == CREATE_RULESET && version != NULL) {
    if (strcmp(version, "fatal") == 0) die();
    if (atoi(version) == 0) return errno = ENOSYS, -1;
    if (words[2] == ASK_FOR_VERSION) return atoi(version);
  }
  return next(number, words[0], words[1], words[2], words[3], words[4], words[5]);
}
