// Delays the thread that has received a signal, as a busy machine may.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <signal.h>
#include <unistd.h>

int sigwaitinfo(const sigset_t *set, siginfo_t *info) {
  int (*original)(const sigset_t *, siginfo_t *) = dlsym(RTLD_NEXT, "sigwaitinfo");
  int number = original(set, info);
  if (number == SIGINT) usleep(500000);
  return number;
}
