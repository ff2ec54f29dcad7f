// The PKCS #11 library LIBRARY with two rules of AWS CloudHSM: it has no read-only sessions, and it accepts only zeros
// as the nonce of AES-GCM, which it overwrites if WRITES_NONCE is 1. If the file `slow` exists, the next
// session takes a second to open, during which the file is named `busy`.

#include <dlfcn.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

typedef unsigned long word;
struct mechanism { word type; struct { unsigned char *nonce; word bytes; } *gcm; };

// The positions in CK_FUNCTION_LIST, which begins with a version.
enum { OPEN_SESSION = 13, ENCRYPT_INIT = 30, ENCRYPT = 31, COUNT = 69 };
enum { RW_SESSION = 2, FUNCTION_FAILED = 6, MECHANISM_PARAM_INVALID = 0x71 };

static void **real, *own[COUNT];
static _Thread_local unsigned char chosen[12], *destination;

static word open_session(word slot, word flags, void *application, void *notify, word *session) {
  if (!(flags & RW_SESSION)) return FUNCTION_FAILED;
  if (rename("slow", "busy") == 0) {
    sleep(1);
    unlink("busy");
  }
  return ((word(*)(word, word, void *, void *, word *))real[OPEN_SESSION])(slot, flags, application, notify, session);
}

static word encrypt_init(word session, struct mechanism *mechanism, word key) {
  static const unsigned char zeros[sizeof chosen];
  destination = mechanism->gcm->nonce;
  if (memcmp(destination, zeros, sizeof zeros)) return MECHANISM_PARAM_INVALID;
  if (WRITES_NONCE && getrandom(chosen, sizeof chosen, 0) != sizeof chosen) return FUNCTION_FAILED;
  mechanism->gcm->nonce = chosen;
  word result = ((word(*)(word, void *, word))real[ENCRYPT_INIT])(session, mechanism, key);
  mechanism->gcm->nonce = destination;
  return result;
}

// The caller learns the nonce only now.
static word encrypt_data(word session, void *input, word bytes, void *output, word *count) {
  memcpy(destination, chosen, sizeof chosen);
  return ((word(*)(word, void *, word, void *, word *))real[ENCRYPT])(session, input, bytes, output, count);
}

word C_GetFunctionList(void ***list) {
  word result = ((word(*)(void ***))dlsym(dlopen(LIBRARY, RTLD_NOW), "C_GetFunctionList"))(&real);
  memcpy(own, real, sizeof own);
  own[OPEN_SESSION] = open_session;
  own[ENCRYPT_INIT] = encrypt_init;
  own[ENCRYPT] = encrypt_data;
  *list = own;
  return result;
}
