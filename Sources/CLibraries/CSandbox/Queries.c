// Questions to the kernel whose types or functions Swift cannot import.
#include <errno.h>
#include <stddef.h>
#include <sys/wait.h>
#include <sys/xattr.h>

#include "CSandbox.h"

bool coffer_child_has_ended(int id, bool waits) {
  siginfo_t info = {0};
  while (waitid(P_PID, (id_t)id, &info, WEXITED | WNOWAIT | (waits ? 0 : WNOHANG)) != 0) {
    if (errno != EINTR) { return true; }
  }
  return info.si_pid != 0;
}

bool coffer_is_child(int id) {
  siginfo_t info;
  return waitid(P_PID, (id_t)id, &info, WEXITED | WNOWAIT | WNOHANG) == 0;
}

bool coffer_has_file_capabilities(int file) { return fgetxattr(file, "security.capability", NULL, 0) > 0; }
