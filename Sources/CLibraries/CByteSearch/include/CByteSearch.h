#pragma once
#include <stddef.h>

// `memmem`, which Swift's Glibc does not declare.
const void *coffer_find_bytes(const void *bytes, size_t count, const void *wanted, size_t wanted_count);
