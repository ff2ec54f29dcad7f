#pragma once
#include <curl/curl.h>

// libcurl, which is loaded when it is first needed. Its options take arguments of several types through `...`, which
// Swift cannot call, so there is a function for each type.

// Loads and initialises the library. To be called once, and before anything else here. Returns NULL, or why it failed.
const char *coffer_curl_load(void);

CURL *coffer_curl_easy_make(void);
void coffer_curl_easy_free(CURL *easy);
CURLcode coffer_curl_resume(CURL *easy);
CURLcode coffer_curl_set_number(CURL *easy, CURLoption option, long value);
CURLcode coffer_curl_set_size(CURL *easy, CURLoption option, curl_off_t value);
// Texts are copied, other things that pointers lead to are not.
CURLcode coffer_curl_set_text(CURL *easy, CURLoption option, const char *value);
CURLcode coffer_curl_set_pointer(CURL *easy, CURLoption option, void *value);
// Copies the bytes.
CURLcode coffer_curl_set_blob(CURL *easy, CURLoption option, const void *bytes, size_t count);
CURLcode coffer_curl_set_receiver(CURL *easy, CURLoption option, curl_write_callback receiver);
CURLcode coffer_curl_set_socket_opener(CURL *easy, curl_opensocket_callback opener, void *context);
// The callback runs each time that a connection is ready for the request, before any of its bytes are sent.
CURLcode coffer_curl_set_before_sending(CURL *easy, curl_prereq_callback callback, void *context);
// Can be longer than its type, so Swift must not copy it.
const void *coffer_curl_socket_address(const struct curl_sockaddr *target);
// Has the system close connections on which sent bytes were not confirmed for so long (tcp(7), TCP_USER_TIMEOUT).
CURLcode coffer_curl_set_unconfirmed_limit(CURL *easy, int milliseconds);
long coffer_curl_number(CURL *easy, CURLINFO info);
curl_off_t coffer_curl_size(CURL *easy, CURLINFO info);
// Belongs to the handle.
const char *coffer_curl_text(CURL *easy, CURLINFO info);
// The server's certificates in words, if CURLOPT_CERTINFO is set. Belongs to the handle; may be NULL.
const struct curl_certinfo *coffer_curl_certificates(CURL *easy);
const char *coffer_curl_reason(CURLcode code);

struct curl_slist *coffer_curl_append(struct curl_slist *list, const char *text);
void coffer_curl_free_list(struct curl_slist *list);

CURLM *coffer_curl_multi_make(void);
void coffer_curl_multi_free(CURLM *multi);
CURLMcode coffer_curl_multi_set_number(CURLM *multi, CURLMoption option, long value);
void coffer_curl_multi_set_callbacks(
  CURLM *multi, curl_socket_callback socket, curl_multi_timer_callback timer, void *context);
CURLMcode coffer_curl_multi_add(CURLM *multi, CURL *easy);
CURLMcode coffer_curl_multi_remove(CURLM *multi, CURL *easy);
CURLMcode coffer_curl_multi_act(CURLM *multi, curl_socket_t socket, int events);
// The next transfer that has ended, or NULL.
CURL *coffer_curl_multi_ended(CURLM *multi, CURLcode *result);

CURLU *coffer_curl_url_make(void);
void coffer_curl_url_free(CURLU *url);
CURLUcode coffer_curl_url_set(CURLU *url, CURLUPart part, const char *text);
// To be released with coffer_curl_free.
char *coffer_curl_url_get(CURLU *url, CURLUPart part, unsigned int flags);
void coffer_curl_free(void *memory);
