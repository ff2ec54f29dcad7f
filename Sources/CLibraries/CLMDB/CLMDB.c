#define _GNU_SOURCE
#include "CLMDB.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>

int coffer_lmdb_disable_copy_on_write(int descriptor) {
  int flags = 0;
  if (ioctl(descriptor, FS_IOC_GETFLAGS, &flags) != 0) { return -1; }
  if (flags & FS_NOCOW_FL) { return 1; }
  flags |= FS_NOCOW_FL;
  if (ioctl(descriptor, FS_IOC_SETFLAGS, &flags) != 0) { return -1; }
  // btrfs takes the flag without an error and ignores it where there is data.
  return ioctl(descriptor, FS_IOC_GETFLAGS, &flags) == 0 && (flags & FS_NOCOW_FL) != 0;
}

int coffer_lmdb_punch_hole(int descriptor, int64_t offset, int64_t length) {
  return fallocate(descriptor, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, (off_t)offset, (off_t)length);
}
