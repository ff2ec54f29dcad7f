#define _GNU_SOURCE
#include "CMemoryFile.h"

#include <sys/mman.h>

int coffer_memory_file(void) { return memfd_create("coffer", MFD_CLOEXEC); }
