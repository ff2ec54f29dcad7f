#pragma once
#include <stdbool.h>

/// A program and what it may use. Each list ends with NULL.
typedef struct {
  /// The open file that is executed.
  int program;
  char *const *arguments;
  char *const *variables;
  /// The working directory, and the only place that the program can write.
  const char *folder;
  /// Paths without links that the program can read. Missing ones are skipped.
  char *const *system_paths;
  /// The same, and the program can also connect to Unix sockets there.
  char *const *listed_paths;
  /// The version of Landlock whose rights are used. With 0, only the filter of system calls applies.
  int landlock_version;
} coffer_sandbox_request;

/// A child process, and the reading ends of its pipes, which the caller must close.
typedef struct {
  int id;
  int output;
  int errors;
  /// Ends without data when the program is executed. Otherwise it has a `coffer_sandbox_failure`.
  int report;
} coffer_sandbox_child;

typedef struct {
  /// A value of errno.
  int code;
  /// What failed, as words that can follow "cannot".
  char step[60];
} coffer_sandbox_failure;

/// Starts a confined program. The kernel kills it when the calling THREAD ends, so that thread must also reap it.
/// Returns 0, or a value of errno.
int coffer_sandbox_start(const coffer_sandbox_request *request, coffer_sandbox_child *child);

/// Starts a child that tries Landlock, because a filter around the server may kill whoever does. Its exit status is
/// the version of Landlock, or 0 if that cannot be used. Returns its ID, or -1 with errno.
int coffer_sandbox_try_landlock(void);

/// Whether a child of this process has ended. Does not reap it, so its ID stays reserved.
bool coffer_child_has_ended(int id, bool waits);

/// Whether the process is a child of this one that has not been reaped.
bool coffer_is_child(int id);

/// Whether the file has capabilities (capabilities(7)).
bool coffer_has_file_capabilities(int file);
