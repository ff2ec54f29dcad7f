// Valgrind cannot map the 64 GiB of addresses that the state database reserves, so this asks LMDB for 1 GiB.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stddef.h>

int mdb_env_set_mapsize(void *environment, size_t bytes) {
  const size_t limit = 1 << 30;
  int (*next)(void *, size_t) = dlsym(RTLD_NEXT, "mdb_env_set_mapsize");
  return next(environment, bytes < limit ? bytes : limit);
}
