#define _GNU_SOURCE
#include "CLDAP.h"

#include <dlfcn.h>
#include <openldap.h>
#include <stdlib.h>
#include <string.h>

#define FUNCTIONS(F)                                                                                                  \
  F(ldap_init_fd)                                                                                                     \
  F(ldap_unbind_ext_s)                                                                                                \
  F(ldap_set_option)                                                                                                  \
  F(ldap_get_option)                                                                                                  \
  F(ldap_start_tls_s)                                                                                                 \
  F(ldap_install_tls)                                                                                                 \
  F(ldap_sasl_bind_s)                                                                                                 \
  F(ldap_search_ext)                                                                                                  \
  F(ldap_result)                                                                                                      \
  F(ldap_parse_result)                                                                                                \
  F(ldap_create_page_control)                                                                                         \
  F(ldap_parse_pageresponse_control)                                                                                  \
  F(ldap_control_find)                                                                                                \
  F(ldap_control_free)                                                                                                \
  F(ldap_controls_free)                                                                                               \
  F(ldap_msgfree)                                                                                                     \
  F(ldap_get_dn)                                                                                                      \
  F(ldap_memfree)                                                                                                     \
  F(ldap_get_values_len)                                                                                              \
  F(ldap_value_free_len)                                                                                              \
  F(ldap_modify_ext_s)                                                                                                \
  F(ldap_add_ext_s)                                                                                                   \
  F(ldap_delete_ext_s)                                                                                                \
  F(ldap_err2string)                                                                                                  \
  F(ber_sockbuf_ctrl)                                                                                                 \
  F(ber_memfree)

#define DECLARE(name) __typeof__(name) *name;
static struct {
  FUNCTIONS(DECLARE)
} lib;

// With GnuTLS, the versions of TLS are part of the list of ciphers.
static int uses_gnutls;

// More bytes than any answer has that a login needs.
static const ber_len_t max_message_bytes = 16 << 20;

static void *open_library(void) {
  // Debian 13, Debian 12.
  static const char *const names[] = {"libldap.so.2", "libldap-2.5.so.0"};
  // libpq can have loaded one of them. A process should not have two versions.
  for (int i = 0; i < 2; i++) {
    void *library = dlopen(names[i], RTLD_NOW | RTLD_LOCAL | RTLD_NOLOAD);
    if (library) return library;
  }
  void *library = dlopen(names[0], RTLD_NOW | RTLD_LOCAL);
  return library ? library : dlopen(names[1], RTLD_NOW | RTLD_LOCAL);
}

const char *coffer_ldap_load(void) {
  void *library = open_library();
  if (!library) return dlerror();
#define FIND(name) \
  if (!(lib.name = (__typeof__(name) *)dlsym(library, #name))) return "libldap lacks " #name;
  FUNCTIONS(FIND)

  // Both initialise global state, which several threads must not do at the same time. The result does not matter: the
  // context is for connections that bring no settings.
  char *package = NULL;
  if (lib.ldap_get_option(NULL, LDAP_OPT_X_TLS_PACKAGE, &package) == LDAP_OPT_SUCCESS && package) {
    uses_gnutls = strcmp(package, "GnuTLS") == 0;
    lib.ldap_memfree(package);
  }
  int is_server = 0;
  lib.ldap_set_option(NULL, LDAP_OPT_X_TLS_NEWCTX, &is_server);
  return NULL;
}

int coffer_ldap_open(int descriptor, const char *url, LDAP **session) {
  int code = lib.ldap_init_fd(descriptor, LDAP_PROTO_TCP, url, session);
  if (code != LDAP_SUCCESS) return code;
  // Set explicitly, because ldap.conf can change the defaults.
  int version = LDAP_VERSION3;
  int none = 0;
  // LDAP_OPT_ON is a variable of the library. Any address has its effect.
  const void *on = &version;
  Sockbuf *buffer = NULL;
  lib.ldap_set_option(*session, LDAP_OPT_PROTOCOL_VERSION, &version);
  lib.ldap_set_option(*session, LDAP_OPT_REFERRALS, LDAP_OPT_OFF);
  lib.ldap_set_option(*session, LDAP_OPT_RESTART, on);
  lib.ldap_set_option(*session, LDAP_OPT_TIMEOUT, NULL);
  lib.ldap_set_option(*session, LDAP_OPT_NETWORK_TIMEOUT, NULL);
  lib.ldap_set_option(*session, LDAP_OPT_TIMELIMIT, &none);
  lib.ldap_set_option(*session, LDAP_OPT_SIZELIMIT, &none);
  if (lib.ldap_get_option(*session, LDAP_OPT_SOCKBUF, &buffer) == LDAP_OPT_SUCCESS && buffer) {
    ber_len_t limit = max_message_bytes;
    lib.ber_sockbuf_ctrl(buffer, LBER_SB_OPT_SET_MAX_INCOMING, &limit);
  }
  return LDAP_SUCCESS;
}

void coffer_ldap_close(LDAP *session) { lib.ldap_unbind_ext_s(session, NULL, NULL); }

static const char *ciphers(const struct coffer_ldap_tls *tls) {
  int min = tls->min_version;
  int max = tls->max_version;
  if (!uses_gnutls) {
    // OpenSSL's default level of security excludes versions before 1.2.
    return min < LDAP_OPT_X_TLS_PROTOCOL_TLS1_2 ? "DEFAULT:@SECLEVEL=0" : NULL;
  }
  static const char *const priorities[4][4] = {
    {"NORMAL:-VERS-ALL:+VERS-TLS1.0", "NORMAL:-VERS-ALL:+VERS-TLS1.1:+VERS-TLS1.0",
     "NORMAL:-VERS-ALL:+VERS-TLS1.2:+VERS-TLS1.1:+VERS-TLS1.0",
     "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2:+VERS-TLS1.1:+VERS-TLS1.0"},
    {NULL, "NORMAL:-VERS-ALL:+VERS-TLS1.1", "NORMAL:-VERS-ALL:+VERS-TLS1.2:+VERS-TLS1.1",
     "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2:+VERS-TLS1.1"},
    {NULL, NULL, "NORMAL:-VERS-ALL:+VERS-TLS1.2", "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2"},
    {NULL, NULL, NULL, "NORMAL:-VERS-ALL:+VERS-TLS1.3"},
  };
  int first = min - LDAP_OPT_X_TLS_PROTOCOL_TLS1_0;
  int last = max - LDAP_OPT_X_TLS_PROTOCOL_TLS1_0;
  return first < 0 || first > 3 || last < 0 || last > 3 ? NULL : priorities[first][last];
}

int coffer_ldap_encrypt(LDAP *session, const struct coffer_ldap_tls *tls, int asks_first) {
  int verification = tls->skips_verification ? LDAP_OPT_X_TLS_NEVER : LDAP_OPT_X_TLS_DEMAND;
  int revocation = LDAP_OPT_X_TLS_CRL_NONE;
  int is_server = 0;
  // libldap applies them when it creates the context. NULL removes what ldap.conf sets.
  lib.ldap_set_option(session, LDAP_OPT_X_TLS_REQUIRE_CERT, &verification);
  lib.ldap_set_option(session, LDAP_OPT_X_TLS_CRLCHECK, &revocation);
  lib.ldap_set_option(session, LDAP_OPT_X_TLS_CACERTDIR, NULL);
  lib.ldap_set_option(session, LDAP_OPT_X_TLS_CACERTFILE, tls->authorities);
  lib.ldap_set_option(session, LDAP_OPT_X_TLS_CERTFILE, tls->certificate);
  lib.ldap_set_option(session, LDAP_OPT_X_TLS_KEYFILE, tls->key);
  lib.ldap_set_option(session, LDAP_OPT_X_TLS_CIPHER_SUITE, ciphers(tls));
  if (!uses_gnutls) {
    int min = tls->min_version;
    int max = tls->max_version;
    if (lib.ldap_set_option(session, LDAP_OPT_X_TLS_PROTOCOL_MIN, &min) != LDAP_OPT_SUCCESS) return LDAP_PARAM_ERROR;
    if (lib.ldap_set_option(session, LDAP_OPT_X_TLS_PROTOCOL_MAX, &max) != LDAP_OPT_SUCCESS) return LDAP_PARAM_ERROR;
  }
  if (lib.ldap_set_option(session, LDAP_OPT_X_TLS_NEWCTX, &is_server) != LDAP_OPT_SUCCESS) return LDAP_PARAM_ERROR;
  // The context verifies the certificate. This only turns off the comparison of names, for which libldap replaces
  // "localhost" by the name of the machine.
  verification = LDAP_OPT_X_TLS_ALLOW;
  lib.ldap_set_option(session, LDAP_OPT_X_TLS_REQUIRE_CERT, &verification);
  return asks_first ? lib.ldap_start_tls_s(session, NULL, NULL) : lib.ldap_install_tls(session);
}

struct berval coffer_ldap_certificate(LDAP *session) {
  struct berval certificate = {0};
  lib.ldap_get_option(session, LDAP_OPT_X_TLS_PEERCERT, &certificate);
  return certificate;
}
void coffer_ldap_free_bytes(struct berval bytes) {
  if (bytes.bv_val) lib.ber_memfree(bytes.bv_val);
}

// After a server's notice of disconnection, libldap would look its name up and connect by itself, without any check.
static int is_connected(LDAP *session) {
  int descriptor = -1;
  lib.ldap_get_option(session, LDAP_OPT_DESC, &descriptor);
  return descriptor >= 0;
}

int coffer_ldap_bind(LDAP *session, const char *name, const void *password, size_t count) {
  if (!is_connected(session)) return LDAP_SERVER_DOWN;
  struct berval credentials = {.bv_len = count, .bv_val = (char *)password};
  return lib.ldap_sasl_bind_s(session, name, LDAP_SASL_SIMPLE, &credentials, NULL, NULL, NULL);
}

int coffer_ldap_search(LDAP *session, const struct coffer_ldap_query *search, int *identifier) {
  if (!is_connected(session)) return LDAP_SERVER_DOWN;
  char *attributes[] = {(char *)search->attribute, NULL};
  LDAPControl *page = NULL;
  int dereference = search->dereference;
  lib.ldap_set_option(session, LDAP_OPT_DEREF, &dereference);
  if (search->page_size > 0) {
    struct berval cookie = search->cookie;
    int code = lib.ldap_create_page_control(session, search->page_size, cookie.bv_val ? &cookie : NULL, 1, &page);
    if (code != LDAP_SUCCESS) return code;
  }
  LDAPControl *controls[] = {page, NULL};
  int code = lib.ldap_search_ext(
    session, search->base, search->scope, search->filter, attributes, 0, page ? controls : NULL, NULL, NULL,
    search->max_entries, identifier);
  if (page) lib.ldap_control_free(page);
  return code;
}

int coffer_ldap_next(LDAP *session, int identifier, LDAPMessage **message) {
  switch (lib.ldap_result(session, identifier, LDAP_MSG_ONE, NULL, message)) {
    case LDAP_RES_SEARCH_ENTRY: return coffer_ldap_is_entry;
    case LDAP_RES_SEARCH_RESULT: return coffer_ldap_is_result;
    case 0:
    case -1: return coffer_ldap_is_failure;
    default: return coffer_ldap_is_other;
  }
}

int coffer_ldap_finish(LDAP *session, LDAPMessage *message, struct coffer_ldap_query *search) {
  int result = LDAP_OTHER;
  LDAPControl **controls = NULL;
  coffer_ldap_free_cookie(search);
  int code = lib.ldap_parse_result(session, message, &result, NULL, NULL, NULL, &controls, 0);
  if (code == LDAP_SUCCESS && controls && search->page_size > 0) {
    LDAPControl *page = lib.ldap_control_find(LDAP_CONTROL_PAGEDRESULTS, controls, NULL);
    ber_int_t estimate = 0;
    if (page) code = lib.ldap_parse_pageresponse_control(session, page, &estimate, &search->cookie);
  }
  if (controls) lib.ldap_controls_free(controls);
  return code != LDAP_SUCCESS ? code : result;
}

void coffer_ldap_free_cookie(struct coffer_ldap_query *search) {
  coffer_ldap_free_bytes(search->cookie);
  search->cookie = (struct berval){0};
}

void coffer_ldap_free_message(LDAPMessage *message) { lib.ldap_msgfree(message); }

char *coffer_ldap_name(LDAP *session, LDAPMessage *entry) { return lib.ldap_get_dn(session, entry); }
void coffer_ldap_free_text(char *text) { lib.ldap_memfree(text); }

struct berval **coffer_ldap_values(LDAP *session, LDAPMessage *entry, const char *attribute) {
  return lib.ldap_get_values_len(session, entry, attribute);
}
void coffer_ldap_free_values(struct berval **values) { lib.ldap_value_free_len(values); }

// Both lists end with NULL.
struct coffer_ldap_changes {
  LDAPMod **changes;
  size_t count;
  // The number of values of the last change.
  size_t values;
};

// A list with room for one more element and the NULL after it.
static void *with_room(void *list, size_t count) {
  list = realloc(list, (count + 2) * sizeof(void *));
  if (!list) abort();
  memset((char *)list + count * sizeof(void *), 0, 2 * sizeof(void *));
  return list;
}

static void *allocate(size_t size) {
  void *memory = calloc(1, size ? size : 1);
  if (!memory) abort();
  return memory;
}

struct coffer_ldap_changes *coffer_ldap_begin_changes(void) {
  struct coffer_ldap_changes *changes = allocate(sizeof *changes);
  changes->changes = with_room(NULL, 0);
  return changes;
}

void coffer_ldap_add_change(struct coffer_ldap_changes *changes, int operation, const char *attribute) {
  LDAPMod *change = allocate(sizeof *change);
  change->mod_op = operation | LDAP_MOD_BVALUES;
  change->mod_type = strdup(attribute);
  if (!change->mod_type) abort();
  changes->changes = with_room(changes->changes, changes->count);
  changes->changes[changes->count++] = change;
  changes->values = 0;
}

void coffer_ldap_add_value(struct coffer_ldap_changes *changes, const void *value, size_t count) {
  if (!changes->count) return;
  struct berval *bytes = allocate(sizeof *bytes);
  bytes->bv_len = count;
  bytes->bv_val = allocate(count);
  if (count) memcpy(bytes->bv_val, value, count);
  LDAPMod *change = changes->changes[changes->count - 1];
  change->mod_bvalues = with_room(change->mod_bvalues, changes->values);
  change->mod_bvalues[changes->values++] = bytes;
}

void coffer_ldap_free_changes(struct coffer_ldap_changes *changes) {
  for (LDAPMod **change = changes->changes; *change; change++) {
    for (struct berval **value = (*change)->mod_bvalues; value && *value; value++) {
      explicit_bzero((*value)->bv_val, (*value)->bv_len);
      free((*value)->bv_val);
      free(*value);
    }
    free((*change)->mod_bvalues);
    free((*change)->mod_type);
    free(*change);
  }
  free(changes->changes);
  free(changes);
}

int coffer_ldap_add(LDAP *session, const char *name, struct coffer_ldap_changes *attributes) {
  if (!is_connected(session)) return LDAP_SERVER_DOWN;
  return lib.ldap_add_ext_s(session, name, attributes->changes, NULL, NULL);
}
int coffer_ldap_modify(LDAP *session, const char *name, struct coffer_ldap_changes *changes) {
  if (!is_connected(session)) return LDAP_SERVER_DOWN;
  return lib.ldap_modify_ext_s(session, name, changes->changes, NULL, NULL);
}
int coffer_ldap_delete(LDAP *session, const char *name) {
  if (!is_connected(session)) return LDAP_SERVER_DOWN;
  return lib.ldap_delete_ext_s(session, name, NULL, NULL);
}

const char *coffer_ldap_reason(int code) { return lib.ldap_err2string(code); }

char *coffer_ldap_diagnosis(LDAP *session) {
  char *text = NULL;
  lib.ldap_get_option(session, LDAP_OPT_DIAGNOSTIC_MESSAGE, &text);
  return text;
}
