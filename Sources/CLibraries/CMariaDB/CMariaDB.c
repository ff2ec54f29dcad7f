#define _GNU_SOURCE
#include "CMariaDB.h"

#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <mariadb/errmsg.h>
#include <mariadb/mysql.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define FUNCTIONS(F)                                                                                                  \
  F(mysql_server_init)                                                                                                \
  F(mysql_get_client_version)                                                                                         \
  F(mysql_init)                                                                                                       \
  F(mysql_options)                                                                                                    \
  F(mysql_close)                                                                                                      \
  F(mysql_real_connect_start)                                                                                         \
  F(mysql_real_connect_cont)                                                                                          \
  F(mysql_real_query_start)                                                                                           \
  F(mysql_real_query_cont)                                                                                            \
  F(mysql_store_result_start)                                                                                         \
  F(mysql_store_result_cont)                                                                                          \
  F(mysql_next_result_start)                                                                                          \
  F(mysql_next_result_cont)                                                                                           \
  F(mysql_free_result)                                                                                                \
  F(mysql_fetch_row)                                                                                                  \
  F(mysql_num_fields)                                                                                                 \
  F(mysql_errno)                                                                                                      \
  F(mysql_error)                                                                                                      \
  F(mysql_sqlstate)                                                                                                   \
  F(mysql_get_socket)

#define DECLARE(name) __typeof__(name) *name;
static struct {
  FUNCTIONS(DECLARE)
} lib;

// The folder with the library's ways to log in. Empty if the library is to look for them itself.
static char login_plugins[PATH_MAX];

// The library looks in the folder of the machine's own package, even if it was loaded from another release of Debian.
static void find_login_plugins(void) {
  Dl_info library;
  if (getenv("MARIADB_PLUGIN_DIR") || !dladdr((void *)lib.mysql_init, &library) || !library.dli_fname) return;
  const char *name = strrchr(library.dli_fname, '/');
  if (!name) return;
  int folder_length = (int)(name - library.dli_fname);
  snprintf(login_plugins, sizeof login_plugins, "%.*s/libmariadb3/plugin", folder_length, library.dli_fname);
  if (access(login_plugins, X_OK) != 0) login_plugins[0] = 0;
}

const char *coffer_mariadb_load(void) {
  void *library = dlopen("libmariadb.so.3", RTLD_NOW | RTLD_LOCAL);
  if (!library) return dlerror();
#define FIND(name) \
  if (!(lib.name = (__typeof__(name) *)dlsym(library, #name))) return "libmariadb.so.3 lacks " #name;
  FUNCTIONS(FIND)
  find_login_plugins();
  return lib.mysql_server_init(0, NULL, NULL) == 0 ? NULL : "libmariadb cannot be initialised";
}

int coffer_mariadb_has_sha256_fingerprints(void) { return lib.mysql_get_client_version() >= 30400; }

// The library's non-blocking functions run on a stack of their own. They also look up names and start TLS there.
static const size_t stack_bytes = 512 << 10;

// Waits for what the library waits for. After `end` it gets a timeout, which ends its operation. Versions before 3.4
// ignore timeouts in TLS connections, so the socket is shut down, too.
static int wait_until(MYSQL *connection, int events, uint64_t end) {
  struct pollfd entry = {.fd = lib.mysql_get_socket(connection)};
  if (events & MYSQL_WAIT_READ) entry.events |= POLLIN;
  if (events & MYSQL_WAIT_WRITE) entry.events |= POLLOUT;
  if (events & MYSQL_WAIT_EXCEPT) entry.events |= POLLPRI;
  while (1) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    uint64_t now = (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_nsec;
    uint64_t remaining = now < end ? (end - now) / 1000000 + 1 : 0;
    int count = remaining ? poll(&entry, 1, remaining > 1000000 ? 1000000 : (int)remaining) : 0;
    if (count > 0) break;
    if (!remaining || (count < 0 && errno != EINTR)) {
      shutdown(entry.fd, SHUT_RDWR);
      return MYSQL_WAIT_TIMEOUT;
    }
  }
  int ready = 0;
  // An error shows when the library reads or writes.
  if (entry.revents & (POLLERR | POLLHUP | POLLNVAL)) ready = events & (MYSQL_WAIT_READ | MYSQL_WAIT_WRITE);
  if (entry.revents & POLLIN) ready |= MYSQL_WAIT_READ;
  if (entry.revents & POLLOUT) ready |= MYSQL_WAIT_WRITE;
  if (entry.revents & POLLPRI) ready |= MYSQL_WAIT_EXCEPT;
  return ready;
}

#define PASSWORD_PROOFS "mysql_native_password,caching_sha2_password,sha256_password,client_ed25519,parsec"

static void set_options(MYSQL *connection, const struct coffer_mariadb_server *server) {
  const my_bool yes = 1, no = 0;
  const unsigned int protocol = server->host ? MYSQL_PROTOCOL_TCP : MYSQL_PROTOCOL_SOCKET;
  // `wait_until` has the actual limits. Without limits of its own, the library would not accept a timeout.
  const unsigned int seconds = 3600;
  lib.mysql_options(connection, MYSQL_OPT_NONBLOCK, &stack_bytes);
  lib.mysql_options(connection, MYSQL_OPT_CONNECT_TIMEOUT, &seconds);
  lib.mysql_options(connection, MYSQL_OPT_READ_TIMEOUT, &seconds);
  lib.mysql_options(connection, MYSQL_OPT_WRITE_TIMEOUT, &seconds);
  lib.mysql_options(connection, MYSQL_OPT_PROTOCOL, &protocol);
  lib.mysql_options(connection, MYSQL_OPT_RECONNECT, &no);
  if (login_plugins[0]) lib.mysql_options(connection, MYSQL_PLUGIN_DIR, login_plugins);
  // Otherwise a server could ask for files of this machine.
  const unsigned int none = 0;
  lib.mysql_options(connection, MYSQL_OPT_LOCAL_INFILE, &none);
  if (server->charset) lib.mysql_options(connection, MYSQL_SET_CHARSET_NAME, server->charset);
  // Otherwise a server could ask for the password itself.
  if (!server->allows_cleartext_password) {
    lib.mysql_options(connection, MARIADB_OPT_RESTRICTED_AUTH, PASSWORD_PROOFS);
  } else if (!server->may_use_own_identity) {
    lib.mysql_options(connection, MARIADB_OPT_RESTRICTED_AUTH, PASSWORD_PROOFS ",mysql_clear_password");
  }
  // Certificates are verified before: the fingerprints belong to verified ones. Versions from 3.4 would use TLS and
  // verify by default, with other rules than before.
  lib.mysql_options(connection, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &no);
  lib.mysql_options(connection, MYSQL_OPT_SSL_ENFORCE, server->uses_tls ? &yes : &no);
  if (!server->uses_tls) return;
  if (server->fingerprint_file) lib.mysql_options(connection, MARIADB_OPT_TLS_PEER_FP_LIST, server->fingerprint_file);
  if (server->certificate) lib.mysql_options(connection, MYSQL_OPT_SSL_CERT, server->certificate);
  if (server->key) lib.mysql_options(connection, MYSQL_OPT_SSL_KEY, server->key);
}

MYSQL *coffer_mariadb_connect(const struct coffer_mariadb_server *server, uint64_t end) {
  MYSQL *connection = lib.mysql_init(NULL);
  if (!connection) return NULL;
  set_options(connection, server);
  // For NULL, the library reads MYSQL_PWD.
  const char *password = server->password || server->may_use_own_identity ? server->password : "";
  MYSQL *connected = NULL;
  int events = lib.mysql_real_connect_start(
    &connected, connection, server->host, server->user, password, server->database, server->port,
    server->socket, 0);
  while (events) {
    events = lib.mysql_real_connect_cont(&connected, connection, wait_until(connection, events, end));
  }
  return connection;
}

void coffer_mariadb_close(MYSQL *connection) { lib.mysql_close(connection); }

int coffer_mariadb_query(
  MYSQL *connection, const char *statement, size_t count, uint64_t end, MYSQL_RES **result) {
  *result = NULL;
  int failure = 0;
  int events = lib.mysql_real_query_start(&failure, connection, statement, count);
  while (events) events = lib.mysql_real_query_cont(&failure, connection, wait_until(connection, events, end));
  // A procedure can return several results. All must be read before the next statement.
  while (!failure) {
    MYSQL_RES *rows = NULL;
    events = lib.mysql_store_result_start(&rows, connection);
    while (events) events = lib.mysql_store_result_cont(&rows, connection, wait_until(connection, events, end));
    if (*result && rows) lib.mysql_free_result(rows);
    if (!*result) *result = rows;
    if (lib.mysql_errno(connection)) return 1;
    events = lib.mysql_next_result_start(&failure, connection);
    while (events) events = lib.mysql_next_result_cont(&failure, connection, wait_until(connection, events, end));
  }
  // -1 after the last result.
  return failure > 0;
}

void coffer_mariadb_free_result(MYSQL_RES *result) { lib.mysql_free_result(result); }
char **coffer_mariadb_next_row(MYSQL_RES *result) { return lib.mysql_fetch_row(result); }
unsigned int coffer_mariadb_column_count(MYSQL_RES *result) { return lib.mysql_num_fields(result); }

unsigned int coffer_mariadb_error_code(MYSQL *connection) { return lib.mysql_errno(connection); }
const char *coffer_mariadb_error_message(MYSQL *connection) { return lib.mysql_error(connection); }
const char *coffer_mariadb_sql_state(MYSQL *connection) { return lib.mysql_sqlstate(connection); }
int coffer_mariadb_socket(MYSQL *connection) { return (int)lib.mysql_get_socket(connection); }
