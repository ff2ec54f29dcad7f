#pragma once
#include <stdbool.h>
#include <stdint.h>

#include "CSandbox.h"

// These run between fork and exec in a copy of a process with threads, so they only make system calls. Those that
// return a bool leave the reason for false in errno.

/// The kernel's version of Landlock after a trial that confines the caller, or 0.
int coffer_landlock_trial(void);

/// Limits the files of the calling process to those of the request. `program` replaces the request's descriptor.
bool coffer_landlock_apply(const coffer_sandbox_request *request, int program);

/// Limits the system calls of the calling process. execveat(2) then needs `exec_key` as a sixth argument.
bool coffer_filter_apply(uint64_t exec_key);
