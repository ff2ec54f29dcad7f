#pragma once
#include <stdint.h>

// Allocates disk space for a file without changing its size; 0, or an error number.
int coffer_reserve_space(int descriptor, int64_t bytes);

// When the file was created, in seconds since 1970; 0 if the file system does not know it.
int64_t coffer_creation_time(int descriptor);
