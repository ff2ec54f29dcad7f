// Coffer loads some libraries when it first needs them. In the static file they are linked in, and this file answers
// instead of the loader. It refuses all others: they would bring a second C library into the process, and crash it.

#include <stddef.h>
#include <string.h>

#include "advice.h"

static const char *const libraries[] = {
  "libcurl.so.4", "libldap.so.2", "libldap-2.5.so.0", "libmariadb.so.3", "libmongoc-1.0.so.0",
};

// `link` writes functions.h from the lists in Sources/CLibraries.
#define F(name) extern void name(void);
#include "functions.h"
#undef F

static const struct {
  const char *name;
  void (*address)(void);
} functions[] = {
#define F(name) {#name, name},
#include "functions.h"
};

static _Thread_local const char *error;

void *__wrap_dlopen(const char *name, int flags) {
  for (size_t i = 0; name && i < sizeof libraries / sizeof *libraries; i++) {
    if (strcmp(name, libraries[i]) == 0) return (void *)libraries;
  }
  error = ADVICE;
  return NULL;
}

void *__wrap_dlsym(void *library, const char *name) {
  for (size_t i = 0; library == libraries && i < sizeof functions / sizeof *functions; i++) {
    if (strcmp(name, functions[i].name) == 0) return (void *)functions[i].address;
  }
  error = "the static build of Coffer has no such function";
  return NULL;
}

int __wrap_dlclose(void *library) { return 0; }

const char *__wrap_dlerror(void) {
  const char *last = error;
  error = NULL;
  return last;
}

// glibc loads modules for name services and character sets through this function.
void *__wrap___libc_dlopen_mode(const char *name, int flags) { return NULL; }

// So that `server -test`, which does not load the library of an HSM, refuses the seal too.
const char *__wrap_coffer_pkcs11_refusal(void) { return ADVICE; }

// Debian has no archive of librnp. Installing its package, which the dynamic build advises, would not help.
const char *__wrap_coffer_rnp_load(void) { return ADVICE; }
