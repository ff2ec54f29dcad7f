// Preloaded into a server: statfs(2) reports the file system with the magic number FILE_SYSTEM_TYPE for all paths.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <sys/vfs.h>

int statfs(const char *path, struct statfs *system) {
  int result = ((__typeof__(&statfs))dlsym(RTLD_NEXT, "statfs"))(path, system);
  if (result == 0) system->f_type = strtol(getenv("FILE_SYSTEM_TYPE"), NULL, 16);
  return result;
}
