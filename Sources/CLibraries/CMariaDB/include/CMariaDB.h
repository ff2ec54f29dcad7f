#pragma once
#include <stddef.h>
#include <stdint.h>

// What Coffer uses of libmariadb. The library is loaded with the first connection, so a server without MySQL does not
// need it. All functions below but the first need it to be loaded.

struct st_mysql;
struct st_mysql_res;

/// Loads the library. Returns the reason if that fails. Call it once.
const char *coffer_mariadb_load(void);

/// Texts are NULL if they are not set.
struct coffer_mariadb_server {
  /// A name or an address. NULL for a Unix socket.
  const char *host;
  unsigned int port;
  const char *socket;
  const char *user;
  const char *password;
  const char *database;
  const char *charset;
  int allows_cleartext_password;
  /// Whether the login may use the process's MYSQL_PWD and Kerberos tickets.
  int may_use_own_identity;
  int uses_tls;
  /// The path of a file with the certificates that the server may have: on each line the hexadecimal digits of a SHA-256
  /// or SHA-1 hash. NULL for any.
  const char *fingerprint_file;
  /// Paths of the client's certificate and key.
  const char *certificate;
  const char *key;
};

/// Whether the library compares SHA-256 hashes of certificates. Older versions compare SHA-1.
int coffer_mariadb_has_sha256_fingerprints(void);

/// Connects and logs in. `end` is a time of the monotonic clock in nanoseconds. Returns NULL without memory. Otherwise
/// the caller closes the connection, also if `coffer_mariadb_error_code` is not 0.
struct st_mysql *coffer_mariadb_connect(const struct coffer_mariadb_server *server, uint64_t end);
void coffer_mariadb_close(struct st_mysql *connection);

/// Runs one statement until `end`. Returns 0 if it succeeded. `result` is its first result set, or NULL.
int coffer_mariadb_query(
  struct st_mysql *connection, const char *statement, size_t count, uint64_t end, struct st_mysql_res **result);
void coffer_mariadb_free_result(struct st_mysql_res *result);
/// The next row: texts, or NULL for SQL's NULL. NULL after the last row.
char **coffer_mariadb_next_row(struct st_mysql_res *result);
unsigned int coffer_mariadb_column_count(struct st_mysql_res *result);

/// The last error. 0 for none. Numbers from 2000 to 2999 and from 5000 to 5999 are errors of the library.
unsigned int coffer_mariadb_error_code(struct st_mysql *connection);
const char *coffer_mariadb_error_message(struct st_mysql *connection);
const char *coffer_mariadb_sql_state(struct st_mysql *connection);
int coffer_mariadb_socket(struct st_mysql *connection);
