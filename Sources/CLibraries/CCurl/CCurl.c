#include "CCurl.h"

#include <dlfcn.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdint.h>
#include <sys/socket.h>

#undef curl_easy_setopt
#undef curl_easy_getinfo
#undef curl_multi_setopt

#define FUNCTIONS(F)                                                                                                  \
  F(curl_global_init)                                                                                                 \
  F(curl_free)                                                                                                        \
  F(curl_slist_append)                                                                                                \
  F(curl_slist_free_all)                                                                                              \
  F(curl_easy_init)                                                                                                   \
  F(curl_easy_cleanup)                                                                                                \
  F(curl_easy_pause)                                                                                                  \
  F(curl_easy_setopt)                                                                                                 \
  F(curl_easy_getinfo)                                                                                                \
  F(curl_easy_strerror)                                                                                               \
  F(curl_multi_init)                                                                                                  \
  F(curl_multi_cleanup)                                                                                               \
  F(curl_multi_setopt)                                                                                                \
  F(curl_multi_add_handle)                                                                                            \
  F(curl_multi_remove_handle)                                                                                         \
  F(curl_multi_socket_action)                                                                                         \
  F(curl_multi_info_read)                                                                                             \
  F(curl_url)                                                                                                         \
  F(curl_url_cleanup)                                                                                                 \
  F(curl_url_set)                                                                                                     \
  F(curl_url_get)

#define DECLARE(name) __typeof__(name) *name;
static struct {
  FUNCTIONS(DECLARE)
} lib;

const char *coffer_curl_load(void) {
  void *library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
  if (!library) return dlerror();
#define FIND(name) \
  if (!(lib.name = (__typeof__(name) *)dlsym(library, #name))) return "libcurl.so.4 lacks " #name;
  FUNCTIONS(FIND)
  return lib.curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK ? NULL : "libcurl cannot be initialised";
}

CURL *coffer_curl_easy_make(void) { return lib.curl_easy_init(); }
void coffer_curl_easy_free(CURL *easy) { lib.curl_easy_cleanup(easy); }
CURLcode coffer_curl_resume(CURL *easy) { return lib.curl_easy_pause(easy, CURLPAUSE_CONT); }

CURLcode coffer_curl_set_number(CURL *easy, CURLoption option, long value) {
  return lib.curl_easy_setopt(easy, option, value);
}

CURLcode coffer_curl_set_size(CURL *easy, CURLoption option, curl_off_t value) {
  return lib.curl_easy_setopt(easy, option, value);
}

CURLcode coffer_curl_set_text(CURL *easy, CURLoption option, const char *value) {
  return lib.curl_easy_setopt(easy, option, value);
}

CURLcode coffer_curl_set_pointer(CURL *easy, CURLoption option, void *value) {
  return lib.curl_easy_setopt(easy, option, value);
}

CURLcode coffer_curl_set_blob(CURL *easy, CURLoption option, const void *bytes, size_t count) {
  struct curl_blob blob = {.data = (void *)bytes, .len = count, .flags = CURL_BLOB_COPY};
  return lib.curl_easy_setopt(easy, option, &blob);
}

CURLcode coffer_curl_set_receiver(CURL *easy, CURLoption option, curl_write_callback receiver) {
  return lib.curl_easy_setopt(easy, option, receiver);
}

CURLcode coffer_curl_set_before_sending(CURL *easy, curl_prereq_callback callback, void *context) {
  CURLcode code = lib.curl_easy_setopt(easy, CURLOPT_PREREQDATA, context);
  return code != CURLE_OK ? code : lib.curl_easy_setopt(easy, CURLOPT_PREREQFUNCTION, callback);
}

CURLcode coffer_curl_set_socket_opener(CURL *easy, curl_opensocket_callback opener, void *context) {
  CURLcode code = lib.curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, context);
  return code != CURLE_OK ? code : lib.curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, opener);
}

const void *coffer_curl_socket_address(const struct curl_sockaddr *target) { return &target->addr; }

static int limit_unconfirmed(void *milliseconds, curl_socket_t socket, curlsocktype purpose) {
  unsigned int limit = (unsigned int)(uintptr_t)milliseconds;
  // Fails on Unix sockets, which need none.
  if (purpose == CURLSOCKTYPE_IPCXN) setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &limit, sizeof limit);
  return CURL_SOCKOPT_OK;
}

CURLcode coffer_curl_set_unconfirmed_limit(CURL *easy, int milliseconds) {
  CURLcode code = lib.curl_easy_setopt(easy, CURLOPT_SOCKOPTDATA, (void *)(uintptr_t)milliseconds);
  return code != CURLE_OK ? code : lib.curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, limit_unconfirmed);
}

long coffer_curl_number(CURL *easy, CURLINFO info) {
  long value = 0;
  lib.curl_easy_getinfo(easy, info, &value);
  return value;
}

curl_off_t coffer_curl_size(CURL *easy, CURLINFO info) {
  curl_off_t value = 0;
  lib.curl_easy_getinfo(easy, info, &value);
  return value;
}

const char *coffer_curl_text(CURL *easy, CURLINFO info) {
  const char *value = NULL;
  lib.curl_easy_getinfo(easy, info, &value);
  return value;
}

const struct curl_certinfo *coffer_curl_certificates(CURL *easy) {
  struct curl_certinfo *value = NULL;
  lib.curl_easy_getinfo(easy, CURLINFO_CERTINFO, &value);
  return value;
}

const char *coffer_curl_reason(CURLcode code) { return lib.curl_easy_strerror(code); }

struct curl_slist *coffer_curl_append(struct curl_slist *list, const char *text) {
  return lib.curl_slist_append(list, text);
}
void coffer_curl_free_list(struct curl_slist *list) { lib.curl_slist_free_all(list); }

CURLM *coffer_curl_multi_make(void) { return lib.curl_multi_init(); }
void coffer_curl_multi_free(CURLM *multi) { lib.curl_multi_cleanup(multi); }

CURLMcode coffer_curl_multi_set_number(CURLM *multi, CURLMoption option, long value) {
  return lib.curl_multi_setopt(multi, option, value);
}

void coffer_curl_multi_set_callbacks(
  CURLM *multi, curl_socket_callback socket, curl_multi_timer_callback timer, void *context) {
  lib.curl_multi_setopt(multi, CURLMOPT_SOCKETDATA, context);
  lib.curl_multi_setopt(multi, CURLMOPT_SOCKETFUNCTION, socket);
  lib.curl_multi_setopt(multi, CURLMOPT_TIMERDATA, context);
  lib.curl_multi_setopt(multi, CURLMOPT_TIMERFUNCTION, timer);
}

CURLMcode coffer_curl_multi_add(CURLM *multi, CURL *easy) { return lib.curl_multi_add_handle(multi, easy); }
CURLMcode coffer_curl_multi_remove(CURLM *multi, CURL *easy) { return lib.curl_multi_remove_handle(multi, easy); }

CURLMcode coffer_curl_multi_act(CURLM *multi, curl_socket_t socket, int events) {
  int running = 0;
  return lib.curl_multi_socket_action(multi, socket, events, &running);
}

CURL *coffer_curl_multi_ended(CURLM *multi, CURLcode *result) {
  int left = 0;
  CURLMsg *message;
  while ((message = lib.curl_multi_info_read(multi, &left))) {
    if (message->msg != CURLMSG_DONE) continue;
    *result = message->data.result;
    return message->easy_handle;
  }
  return NULL;
}

CURLU *coffer_curl_url_make(void) { return lib.curl_url(); }
void coffer_curl_url_free(CURLU *url) { lib.curl_url_cleanup(url); }

CURLUcode coffer_curl_url_set(CURLU *url, CURLUPart part, const char *text) {
  return lib.curl_url_set(url, part, text, 0);
}

char *coffer_curl_url_get(CURLU *url, CURLUPart part, unsigned int flags) {
  char *text = NULL;
  return lib.curl_url_get(url, part, &text, flags) == CURLUE_OK ? text : NULL;
}

void coffer_curl_free(void *memory) { lib.curl_free(memory); }
