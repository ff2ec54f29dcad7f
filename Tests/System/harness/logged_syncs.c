// Preloaded into a server: each sync of a file whose name contains "audit.log" appends its path to the file SYNC_LIST.
// While the file SYNC_FAILS exists, those syncs fail.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int fdatasync(int file) {
  char link[40], path[4096] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  if (readlink(link, path, sizeof path - 1) > 0 && strstr(path, "audit.log")) {
    int fails = access(getenv("SYNC_FAILS"), F_OK) == 0;
    FILE *list = fopen(getenv("SYNC_LIST"), "a");
    fprintf(list, "%s\n", path);
    fclose(list);
    if (fails) {
      errno = EIO;
      return -1;
    }
  }
  return ((int (*)(int))dlsym(RTLD_NEXT, "fdatasync"))(file);
}
