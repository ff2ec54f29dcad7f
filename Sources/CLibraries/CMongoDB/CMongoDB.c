#include "CMongoDB.h"

#include <dlfcn.h>
#include <mongoc/mongoc.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define FUNCTIONS(F)                                                                                                  \
  F(mongoc_init)                                                                                                      \
  F(mongoc_log_set_handler)                                                                                           \
  F(mongoc_uri_new_with_error)                                                                                        \
  F(mongoc_uri_destroy)                                                                                               \
  F(mongoc_uri_has_option)                                                                                            \
  F(mongoc_uri_set_option_as_int32)                                                                                   \
  F(mongoc_client_new_from_uri_with_error)                                                                            \
  F(mongoc_client_set_error_api)                                                                                      \
  F(mongoc_client_set_appname)                                                                                        \
  F(mongoc_client_set_ssl_opts)                                                                                       \
  F(mongoc_client_command_simple)                                                                                     \
  F(mongoc_client_destroy)                                                                                            \
  F(mongoc_uri_get_auth_mechanism)                                                                                    \
  F(mongoc_uri_get_option_as_bool)                                                                                    \
  F(mongoc_uri_get_option_as_int32)                                                                                   \
  F(mongoc_uri_get_option_as_utf8)                                                                                    \
  F(mongoc_uri_get_tls)                                                                                               \
  F(mongoc_socket_new)                                                                                                \
  F(mongoc_socket_connect)                                                                                            \
  F(mongoc_socket_destroy)                                                                                            \
  F(mongoc_stream_socket_new)                                                                                         \
  F(mongoc_stream_tls_new_with_hostname)                                                                              \
  F(mongoc_stream_tls_handshake_block)                                                                                \
  F(mongoc_stream_destroy)                                                                                            \
  F(mongoc_client_set_stream_initiator)                                                                               \
  F(bson_get_monotonic_time)                                                                                          \
  F(bson_set_error)                                                                                                   \
  F(bson_malloc0)                                                                                                     \
  F(bson_strdup)                                                                                                      \
  F(bson_free)                                                                                                        \
  F(bson_new_from_json)                                                                                               \
  F(bson_as_relaxed_extended_json)                                                                                    \
  F(bson_get_data)                                                                                                    \
  F(bson_destroy)                                                                                                     \
  F(bson_iter_init_find)                                                                                              \
  F(bson_iter_recurse)                                                                                                \
  F(bson_iter_find)                                                                                                   \
  F(bson_iter_utf8)

#define DECLARE(name) __typeof__(name) *name;
static struct {
  FUNCTIONS(DECLARE)
} lib;

const char *coffer_mongodb_load(void) {
  void *library = dlopen("libmongoc-1.0.so.0", RTLD_NOW | RTLD_LOCAL);
  if (!library) return dlerror();
#define FIND(name) \
  if (!(lib.name = (__typeof__(name) *)dlsym(library, #name))) return "libmongoc-1.0.so.0 lacks " #name;
  FUNCTIONS(FIND)
  lib.mongoc_init();
  // By default, the library writes to standard error.
  lib.mongoc_log_set_handler(NULL, NULL);
  return NULL;
}

static void set_error(struct coffer_mongodb_error *error, int kind, uint32_t code, const char *message) {
  error->kind = kind;
  error->code = code;
  snprintf(error->message, sizeof error->message, "%s", message);
}

static void set_timeout(mongoc_uri_t *url, const char *option, int32_t requested, int32_t standard) {
  if (requested > 0) {
    lib.mongoc_uri_set_option_as_int32(url, option, requested);
  } else if (!lib.mongoc_uri_has_option(url, option)) {
    lib.mongoc_uri_set_option_as_int32(url, option, standard);
  }
}

struct coffer_mongodb_client {
  mongoc_client_t *handle;
  // Copies of the settings, for a tenant's connections.
  bool (*permits)(void *context, const void *address, size_t count);
  void *context;
  char *address_refusal, *authorities, *certificate_and_key;
};

// What the URL would take from this machine, or NULL.
static const char *own_resource(const mongoc_uri_t *url) {
  // This also finds the older names of the options.
  if (lib.mongoc_uri_get_option_as_utf8(url, MONGOC_URI_TLSCERTIFICATEKEYFILE, NULL)) return "tlsCertificateKeyFile";
  if (lib.mongoc_uri_get_option_as_utf8(url, MONGOC_URI_TLSCAFILE, NULL)) return "tlsCAFile";
  // The others use the process's Kerberos tickets or cloud identity.
  static const char *const mechanisms[] = {"SCRAM-SHA-1", "SCRAM-SHA-256", "PLAIN", "MONGODB-X509"};
  const char *mechanism = lib.mongoc_uri_get_auth_mechanism(url);
  for (size_t i = 0; i < sizeof mechanisms / sizeof *mechanisms; i++) {
    if (!mechanism || strcasecmp(mechanism, mechanisms[i]) == 0) return NULL;
  }
  return "this authMechanism";
}

static mongoc_stream_t *no_stream(const mongoc_host_list_t *host, const char *reason, bson_error_t *error) {
  lib.bson_set_error(error, MONGOC_ERROR_STREAM, MONGOC_ERROR_STREAM_CONNECT, "%s: %s", host->host_and_port, reason);
  return NULL;
}

static mongoc_stream_t *connect_permitted(
  const struct coffer_mongodb_client *client, const mongoc_host_list_t *host, int32_t milliseconds,
  bson_error_t *error) {
  const char *reason = client->address_refusal;
  if (host->family == AF_UNIX) return no_stream(host, reason, error);
  char port[8];
  snprintf(port, sizeof port, "%hu", host->port);
  struct addrinfo hints = {.ai_family = host->family, .ai_socktype = SOCK_STREAM}, *found;
  if (getaddrinfo(host->host, port, &hints, &found) != 0) return no_stream(host, "no such host", error);
  mongoc_stream_t *stream = NULL;
  for (const struct addrinfo *next = found; next && !stream; next = next->ai_next) {
    if (!client->permits(client->context, next->ai_addr, next->ai_addrlen)) continue;
    reason = "connection refused or timed out";
    mongoc_socket_t *socket = lib.mongoc_socket_new(next->ai_family, next->ai_socktype, next->ai_protocol);
    if (!socket) continue;
    int64_t end = lib.bson_get_monotonic_time() + (int64_t)milliseconds * 1000;
    if (lib.mongoc_socket_connect(socket, next->ai_addr, next->ai_addrlen, end) == 0) {
      stream = lib.mongoc_stream_socket_new(socket);
    } else {
      lib.mongoc_socket_destroy(socket);
    }
  }
  freeaddrinfo(found);
  return stream ? stream : no_stream(host, reason, error);
}

static mongoc_ssl_opt_t tenant_tls_options(const struct coffer_mongodb_client *client, const mongoc_uri_t *url) {
  // The library would call any OCSP responder that a certificate names. For a stream that it did not open itself,
  // version 1 has the switch only in this private structure. Stapled responses still count.
  static struct {
    bool skips_revocation_check, skips_responders;
  } revocation = {.skips_responders = true};
  mongoc_ssl_opt_t options = {
    .ca_file = client->authorities, .pem_file = client->certificate_and_key, .internal = &revocation};
  // As in the root namespace, these fields replace the options of the URL.
  if (options.ca_file || options.pem_file) return options;
  bool insecure = lib.mongoc_uri_get_option_as_bool(url, MONGOC_URI_TLSINSECURE, false);
  options.weak_cert_validation =
    lib.mongoc_uri_get_option_as_bool(url, MONGOC_URI_TLSALLOWINVALIDCERTIFICATES, insecure);
  options.allow_invalid_hostname =
    lib.mongoc_uri_get_option_as_bool(url, MONGOC_URI_TLSALLOWINVALIDHOSTNAMES, insecure);
  return options;
}

static mongoc_stream_t *open_tenant_stream(
  const mongoc_uri_t *url, const mongoc_host_list_t *host, void *context, bson_error_t *error) {
  const struct coffer_mongodb_client *client = context;
  int32_t milliseconds = lib.mongoc_uri_get_option_as_int32(url, MONGOC_URI_CONNECTTIMEOUTMS, 0);
  if (milliseconds <= 0) milliseconds = MONGOC_DEFAULT_CONNECTTIMEOUTMS;
  mongoc_stream_t *plain = connect_permitted(client, host, milliseconds, error);
  if (!plain || !(client->authorities || client->certificate_and_key || lib.mongoc_uri_get_tls(url))) return plain;
  mongoc_ssl_opt_t options = tenant_tls_options(client, url);
  mongoc_stream_t *secure = lib.mongoc_stream_tls_new_with_hostname(plain, host->host, &options, 1);
  if (!secure) {
    lib.mongoc_stream_destroy(plain);
    return no_stream(host, "cannot start TLS", error);
  }
  if (lib.mongoc_stream_tls_handshake_block(secure, host->host, milliseconds, error)) return secure;
  lib.mongoc_stream_destroy(secure);
  return NULL;
}

static struct coffer_mongodb_client *adopt(mongoc_client_t *handle, const struct coffer_mongodb_settings *settings) {
  struct coffer_mongodb_client *client = lib.bson_malloc0(sizeof *client);
  client->handle = handle;
  if (!settings->permits) return client;
  client->permits = settings->permits;
  client->context = settings->context;
  client->address_refusal = lib.bson_strdup(settings->address_refusal);
  client->authorities = lib.bson_strdup(settings->authorities);
  client->certificate_and_key = lib.bson_strdup(settings->certificate_and_key);
  lib.mongoc_client_set_stream_initiator(handle, open_tenant_stream, client);
  return client;
}

struct coffer_mongodb_client *coffer_mongodb_open(
  const struct coffer_mongodb_settings *settings, struct coffer_mongodb_error *error) {
  bson_error_t reason = {0};
  mongoc_uri_t *url = lib.mongoc_uri_new_with_error(settings->url, &reason);
  if (!url) {
    // The library's text can quote a part of the URL, which contains the password.
    set_error(error, coffer_mongodb_usage, 0, "connection_url is not a valid MongoDB URL");
    return NULL;
  }
  const char *forbidden = settings->permits ? own_resource(url) : NULL;
  if (forbidden) {
    lib.mongoc_uri_destroy(url);
    set_error(error, coffer_mongodb_forbidden, 0, forbidden);
    return NULL;
  }
  set_timeout(url, MONGOC_URI_CONNECTTIMEOUTMS, settings->connect_timeout, 10000);
  set_timeout(url, MONGOC_URI_SOCKETTIMEOUTMS, settings->socket_timeout, 60000);
  set_timeout(url, MONGOC_URI_SERVERSELECTIONTIMEOUTMS, settings->server_selection_timeout, 20000);
  mongoc_client_t *client = lib.mongoc_client_new_from_uri_with_error(url, &reason);
  lib.mongoc_uri_destroy(url);
  if (!client) {
    set_error(error, coffer_mongodb_usage, 0, reason.message);
    return NULL;
  }
  lib.mongoc_client_set_error_api(client, MONGOC_ERROR_API_VERSION_2);
  lib.mongoc_client_set_appname(client, "coffer");
  if (settings->authorities || settings->certificate_and_key) {
    mongoc_ssl_opt_t options = {.ca_file = settings->authorities, .pem_file = settings->certificate_and_key};
    lib.mongoc_client_set_ssl_opts(client, &options);
  }
  return adopt(client, settings);
}

void coffer_mongodb_close(struct coffer_mongodb_client *client) {
  lib.mongoc_client_destroy(client->handle);
  lib.bson_free(client->address_refusal);
  lib.bson_free(client->authorities);
  lib.bson_free(client->certificate_and_key);
  lib.bson_free(client);
}

static int kind_of(const bson_error_t *reason) {
  if (reason->domain == MONGOC_ERROR_CLIENT && reason->code == MONGOC_ERROR_CLIENT_AUTHENTICATE) {
    return coffer_mongodb_login_refused;
  }
  switch (reason->domain) {
    case MONGOC_ERROR_SERVER: return coffer_mongodb_refused;
    case MONGOC_ERROR_SERVER_SELECTION:
    // The login is part of the connection.
    case MONGOC_ERROR_CLIENT:
    case MONGOC_ERROR_SASL:
    case MONGOC_ERROR_SCRAM: return coffer_mongodb_unreachable;
    case MONGOC_ERROR_COMMAND:
    case MONGOC_ERROR_BSON: return coffer_mongodb_usage;
    default: return coffer_mongodb_broken;
  }
}

// The server reports this in the reply to a command that succeeded.
static int has_write_concern_error(const bson_t *reply, struct coffer_mongodb_error *error) {
  bson_iter_t field, inner;
  if (!lib.bson_iter_init_find(&field, reply, "writeConcernError")) return 0;
  const char *message = "the write concern was not fulfilled";
  if (lib.bson_iter_recurse(&field, &inner) && lib.bson_iter_find(&inner, "errmsg")) {
    message = lib.bson_iter_utf8(&inner, NULL);
  }
  set_error(error, coffer_mongodb_not_replicated, 0, message ? message : "");
  return 1;
}

int coffer_mongodb_run(
  struct coffer_mongodb_client *client, const char *database, const uint8_t *command, size_t count, char **response,
  struct coffer_mongodb_error *error) {
  bson_error_t reason = {0};
  bson_t *document = lib.bson_new_from_json(command, (ssize_t)count, &reason);
  if (!document) {
    set_error(error, coffer_mongodb_usage, 0, reason.message);
    return 1;
  }
  bson_t reply;
  int failed = !lib.mongoc_client_command_simple(client->handle, database, document, NULL, &reply, &reason);
  if (failed) {
    int kind = kind_of(&reason);
    set_error(error, kind, kind == coffer_mongodb_refused ? reason.code : 0, reason.message);
  } else {
    failed = has_write_concern_error(&reply, error);
  }
  if (!failed && response) *response = lib.bson_as_relaxed_extended_json(&reply, NULL);
  lib.bson_destroy(&reply);
  // The command can contain a password.
  explicit_bzero((void *)lib.bson_get_data(document), document->len);
  lib.bson_destroy(document);
  return failed;
}

void coffer_mongodb_free(char *response) { lib.bson_free(response); }
