#pragma once
#include <ldap.h>
#include <stddef.h>

// libldap, which is loaded when it is first needed. Functions return LDAP result codes, or the library's own negative
// ones. Their waits have no time limits: shutting the connection's socket down ends them.

// Loads and initialises the library. To be called once, and before anything else here. Returns NULL, or why it failed.
const char *coffer_ldap_load(void);

// Starts a session on a connected socket, which it then closes. If this fails, the socket may be open.
int coffer_ldap_open(int descriptor, const char *url, LDAP **session);
// Says goodbye, and closes the socket.
void coffer_ldap_close(LDAP *session);

struct coffer_ldap_tls {
  // Paths of PEM files; NULL for the system's authorities and for no client certificate.
  const char *authorities;
  const char *certificate;
  const char *key;
  // LDAP_OPT_X_TLS_PROTOCOL_…
  int min_version;
  int max_version;
  int skips_verification;
};

// Encrypts the connection. `asks_first` sends the operation StartTLS before. This verifies the server's certificate,
// but the caller must compare its names with the host.
int coffer_ldap_encrypt(LDAP *session, const struct coffer_ldap_tls *tls, int asks_first);
// The server's certificate in DER; empty if there is none. To be released with coffer_ldap_free_bytes.
struct berval coffer_ldap_certificate(LDAP *session);
void coffer_ldap_free_bytes(struct berval bytes);

int coffer_ldap_bind(LDAP *session, const char *name, const void *password, size_t count);

struct coffer_ldap_query {
  const char *base;
  int scope;
  const char *filter;
  const char *attribute;
  int dereference;
  // 0 for no limit.
  int max_entries;
  // 0 to get everything at once.
  int page_size;
  // Where the next page begins. Empty for the first one, and after the last one.
  struct berval cookie;
};

// Sends a search, whose answers have this identifier.
int coffer_ldap_search(LDAP *session, const struct coffer_ldap_query *search, int *identifier);
// What the next answer to a search is.
enum { coffer_ldap_is_entry, coffer_ldap_is_result, coffer_ldap_is_other, coffer_ldap_is_failure };
// One of these values. The message is to be released with coffer_ldap_free_message.
int coffer_ldap_next(LDAP *session, int identifier, LDAPMessage **message);
// The result in the last answer of a search. Replaces the cookie.
int coffer_ldap_finish(LDAP *session, LDAPMessage *message, struct coffer_ldap_query *search);
void coffer_ldap_free_cookie(struct coffer_ldap_query *search);
void coffer_ldap_free_message(LDAPMessage *message);

// To be released with coffer_ldap_free_text.
char *coffer_ldap_name(LDAP *session, LDAPMessage *entry);
void coffer_ldap_free_text(char *text);
// Ends with NULL. To be released with coffer_ldap_free_values.
struct berval **coffer_ldap_values(LDAP *session, LDAPMessage *entry, const char *attribute);
void coffer_ldap_free_values(struct berval **values);

// The attributes of a new entry, or changes of an existing one. The functions copy all bytes.
struct coffer_ldap_changes;
struct coffer_ldap_changes *coffer_ldap_begin_changes(void);
// Begins the next change. The operation is LDAP_MOD_ADD, LDAP_MOD_DELETE or LDAP_MOD_REPLACE.
void coffer_ldap_add_change(struct coffer_ldap_changes *changes, int operation, const char *attribute);
// Adds a value to the last change.
void coffer_ldap_add_value(struct coffer_ldap_changes *changes, const void *value, size_t count);
// Also overwrites the values.
void coffer_ldap_free_changes(struct coffer_ldap_changes *changes);

int coffer_ldap_add(LDAP *session, const char *name, struct coffer_ldap_changes *attributes);
int coffer_ldap_modify(LDAP *session, const char *name, struct coffer_ldap_changes *changes);
int coffer_ldap_delete(LDAP *session, const char *name);

const char *coffer_ldap_reason(int code);
// What the server or the TLS library said about the last failure; NULL for nothing. To be released with
// coffer_ldap_free_text.
char *coffer_ldap_diagnosis(LDAP *session);
