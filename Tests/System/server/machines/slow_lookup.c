// Preloaded into a server: `slow.test` is 127.0.0.1 after five seconds, as with a first name server that is silent.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <netdb.h>
#include <string.h>
#include <unistd.h>

int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
  __typeof__(getaddrinfo) *look_up = dlsym(RTLD_NEXT, "getaddrinfo");
  if (host && strcmp(host, "slow.test") == 0) {
    sleep(5);
    host = "127.0.0.1";
  }
  return look_up(host, service, hints, found);
}
