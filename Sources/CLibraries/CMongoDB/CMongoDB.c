#include "CMongoDB.h"

#include <dlfcn.h>
#include <mongoc/mongoc.h>
#include <stdio.h>
#include <string.h>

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
  F(bson_new_from_json)                                                                                               \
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

mongoc_client_t *coffer_mongodb_open(
  const struct coffer_mongodb_settings *settings, struct coffer_mongodb_error *error) {
  bson_error_t reason = {0};
  mongoc_uri_t *url = lib.mongoc_uri_new_with_error(settings->url, &reason);
  if (!url) {
    // The library's text can quote a part of the URL, which contains the password.
    set_error(error, coffer_mongodb_usage, 0, "connection_url is not a valid MongoDB URL");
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
  return client;
}

void coffer_mongodb_close(mongoc_client_t *client) { lib.mongoc_client_destroy(client); }

static int kind_of(const bson_error_t *reason) {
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
  mongoc_client_t *client, const char *database, const uint8_t *command, size_t count,
  struct coffer_mongodb_error *error) {
  bson_error_t reason = {0};
  bson_t *document = lib.bson_new_from_json(command, (ssize_t)count, &reason);
  if (!document) {
    set_error(error, coffer_mongodb_usage, 0, reason.message);
    return 1;
  }
  bson_t reply;
  int failed = !lib.mongoc_client_command_simple(client, database, document, NULL, &reply, &reason);
  if (failed) {
    int kind = kind_of(&reason);
    set_error(error, kind, kind == coffer_mongodb_refused ? reason.code : 0, reason.message);
  } else {
    failed = has_write_concern_error(&reply, error);
  }
  lib.bson_destroy(&reply);
  // The command can contain a password.
  explicit_bzero((void *)lib.bson_get_data(document), document->len);
  lib.bson_destroy(document);
  return failed;
}
