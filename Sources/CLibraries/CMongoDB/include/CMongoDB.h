#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// What Coffer uses of libmongoc. The library is loaded with the first connection, so a server without MongoDB does not
// need it. All functions below but the first need it to be loaded.

struct coffer_mongodb_client;

/// Loads the library. Returns the reason if that fails. Call it once.
const char *coffer_mongodb_load(void);

enum {
  /// A setting is invalid. Nothing was sent.
  coffer_mongodb_usage = 1,
  /// No server could be reached. The command was not sent.
  coffer_mongodb_unreachable = 2,
  /// The connection broke. The command's outcome is unknown.
  coffer_mongodb_broken = 3,
  /// The server refused the command.
  coffer_mongodb_refused = 4,
  /// The server executed the command, but not as durably as requested.
  coffer_mongodb_not_replicated = 5,
  /// The URL asks for something of this machine, which a tenant may not use. The message names it.
  coffer_mongodb_forbidden = 6,
  /// The server did not accept the login. The command was not sent.
  coffer_mongodb_login_refused = 7,
};

struct coffer_mongodb_error {
  int kind;
  /// The server's error code, or 0.
  uint32_t code;
  char message[512];
};

struct coffer_mongodb_settings {
  const char *url;
  /// Paths of files in PEM, or NULL.
  const char *authorities;
  const char *certificate_and_key;
  /// In milliseconds. 0 for what the URL says, or else a default.
  int32_t connect_timeout;
  int32_t socket_timeout;
  int32_t server_selection_timeout;
  /// Set for a tenant. Asked before each connection, also to members that DNS or a server has named.
  bool (*permits)(void *context, const void *address, size_t count);
  void *context;
  /// The error's text if no address of a host is permitted.
  const char *address_refusal;
};

/// Creates a client without connecting. NULL after an error.
struct coffer_mongodb_client *coffer_mongodb_open(
  const struct coffer_mongodb_settings *settings, struct coffer_mongodb_error *error);
void coffer_mongodb_close(struct coffer_mongodb_client *client);

/// Runs a command, which is an object in JSON. Connects and logs in if necessary. Returns 0 if it succeeded.
/// Then `response`, unless it is NULL, gets the server's response in JSON, or NULL if that cannot be converted.
int coffer_mongodb_run(
  struct coffer_mongodb_client *client, const char *database, const uint8_t *command, size_t count, char **response,
  struct coffer_mongodb_error *error);
void coffer_mongodb_free(char *response);
