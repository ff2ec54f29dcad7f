#pragma once
#include <stdbool.h>

/// From now on, a fatal signal logs the version, the signal and the return addresses of its thread, and no values. The
/// lines go to standard error, and also to `log_file` unless that is NULL. A build with a sanitizer keeps the
/// sanitizer's report instead. Call this once, before threads start.
void coffer_report_crashes(const char *version, const char *log_file, bool as_json);

/// Gives the calling thread a stack for the crash report, which is needed when its own stack has overflowed. Returns
/// NULL if crashes are not reported. The thread must pass the result to `coffer_signal_stack_end` before it ends.
void *coffer_signal_stack_begin(void);

void coffer_signal_stack_end(void *stack);
