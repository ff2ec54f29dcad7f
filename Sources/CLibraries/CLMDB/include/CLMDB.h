#pragma once
#include <lmdb.h>
#include <stdint.h>

/// Has the file system write a file in place (FS_NOCOW_FL). btrfs does so for files that are empty when it is told to.
/// 1 where it does now, 0 where the file has data already, -1 where the file system has no such choice.
int coffer_lmdb_disable_copy_on_write(int descriptor);

/// Frees the disk space of a part of a file, which then reads as zeros. 0, or -1 with `errno`.
int coffer_lmdb_punch_hole(int descriptor, int64_t offset, int64_t length);
