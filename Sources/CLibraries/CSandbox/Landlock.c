// Which files a plugin can use (landlock(7)). The constants are here because a build's kernel headers may be older
// than the kernel that runs the program.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "Confinement.h"

enum { CALL_CREATE_RULESET = 444, CALL_ADD_RULE = 445, CALL_RESTRICT_SELF = 446 };
enum { ASK_FOR_VERSION = 1, RULE_PATH_BENEATH = 1 };
enum { SCOPE_ABSTRACT_SOCKETS = 1 << 0, SCOPE_SIGNALS = 1 << 1 };

enum {
  EXECUTE = 1 << 0,
  WRITE_FILE = 1 << 1,
  READ_FILE = 1 << 2,
  READ_FOLDER = 1 << 3,
  REMOVE_FOLDER = 1 << 4,
  REMOVE_FILE = 1 << 5,
  MAKE_FOLDER = 1 << 7,
  MAKE_FILE = 1 << 8,
  MAKE_SOCKET = 1 << 9,
  RIGHTS_OF_VERSION_1 = (1 << 13) - 1,
  MOVE = 1 << 13,
  TRUNCATE = 1 << 14,
  CONTROL_DEVICE = 1 << 15,
  CONNECT_TO_SOCKET = 1 << 16,

  RIGHTS_OF_FILES = EXECUTE | WRITE_FILE | READ_FILE | TRUNCATE | CONTROL_DEVICE | CONNECT_TO_SOCKET,
  // The kernel executes the loader of a dynamically linked program, which lies among the libraries.
  READ = EXECUTE | READ_FILE | READ_FOLDER,
  OWN = READ_FILE | READ_FOLDER | WRITE_FILE | TRUNCATE | REMOVE_FOLDER | REMOVE_FILE | MAKE_FOLDER | MAKE_FILE |
        MAKE_SOCKET | MOVE | CONNECT_TO_SOCKET,
};

/// An older kernel accepts the fields that it does not know if they are 0.
struct ruleset_attributes {
  uint64_t file_rights, network_rights, scopes;
};

struct __attribute__((packed)) path_rule {
  uint64_t rights;
  int32_t file;
};

struct ruleset {
  int descriptor;
  uint64_t known_rights;
};

static struct ruleset make_ruleset(int version) {
  struct ruleset_attributes attributes = {.file_rights = RIGHTS_OF_VERSION_1};
  if (version >= 2) { attributes.file_rights |= MOVE; }
  if (version >= 3) { attributes.file_rights |= TRUNCATE; }
  if (version >= 5) { attributes.file_rights |= CONTROL_DEVICE; }
  if (version >= 6) { attributes.scopes = SCOPE_ABSTRACT_SOCKETS | SCOPE_SIGNALS; }
  if (version >= 9) { attributes.file_rights |= CONNECT_TO_SOCKET; }
  int descriptor = (int)syscall(CALL_CREATE_RULESET, &attributes, sizeof attributes, 0L);
  return (struct ruleset){descriptor, attributes.file_rights};
}

static bool allow_file(struct ruleset rules, int file, uint64_t rights) {
  struct stat status;
  if (fstat(file, &status) != 0) { return false; }
  if (!S_ISDIR(status.st_mode)) { rights &= RIGHTS_OF_FILES; }
  struct path_rule rule = {rights & rules.known_rights, file};
  return syscall(CALL_ADD_RULE, (long)rules.descriptor, (long)RULE_PATH_BENEATH, &rule, 0L) == 0;
}

/// A path that cannot be opened stays forbidden. So does the target of a link that has taken the path's place.
static bool allow_path(struct ruleset rules, const char *path, uint64_t rights) {
  int file = open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
  if (file < 0) { return errno == ENOENT || errno == ENOTDIR || errno == EACCES; }
  return allow_file(rules, file, rights) && close(file) == 0;
}

static bool allow_paths(struct ruleset rules, char *const *paths, uint64_t rights) {
  for (; *paths != NULL; paths++) {
    if (!allow_path(rules, *paths, rights)) { return false; }
  }
  return true;
}

static bool enforce(struct ruleset rules) {
  return syscall(CALL_RESTRICT_SELF, (long)rules.descriptor, 0L) == 0 && close(rules.descriptor) == 0;
}

int coffer_landlock_trial(void) {
  long version = syscall(CALL_CREATE_RULESET, NULL, 0L, (long)ASK_FOR_VERSION);
  if (version < 1 || prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) != 0) { return 0; }
  if (version > 100) { version = 100; }
  struct ruleset rules = make_ruleset((int)version);
  return rules.descriptor >= 0 && allow_path(rules, "/", READ) && enforce(rules) ? (int)version : 0;
}

bool coffer_landlock_apply(const coffer_sandbox_request *request, int program) {
  struct ruleset rules = make_ruleset(request->landlock_version);
  return rules.descriptor >= 0 && allow_file(rules, program, READ) && allow_path(rules, ".", OWN) &&
         allow_path(rules, "/dev/null", READ_FILE | WRITE_FILE) && allow_paths(rules, request->system_paths, READ) &&
         allow_paths(rules, request->listed_paths, READ | CONNECT_TO_SOCKET) && enforce(rules);
}
