// Preloaded into a server: while the file HANGING_DISK_FLAG exists, no sync returns.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <unistd.h>

int fdatasync(int file) {
  while (access(getenv("HANGING_DISK_FLAG"), F_OK) == 0) usleep(50000);
  return ((int (*)(int))dlsym(RTLD_NEXT, "fdatasync"))(file);
}
