// Forks, and turns the child into a confined program. The child is a copy of a process with threads, in which any lock
// may be taken, so it only makes system calls.
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <pthread.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "Confinement.h"

enum { CALL_CLOSE_RANGE = 436 };

/// The child's descriptors after the three standard ones. The exec closes them.
enum { PROGRAM = 3, REPORT = 4, KEPT_DESCRIPTORS = 5 };

static _Noreturn void fail(int report, const char *step) {
  coffer_sandbox_failure failure = {.code = errno};
  for (size_t index = 0; step[index] != 0 && index < sizeof failure.step - 1; index++) {
    failure.step[index] = step[index];
  }
  while (write(report, &failure, sizeof failure) < 0 && errno == EINTR) {}
  _exit(127);
}

/// The child starts with all signals blocked, so that none of the server's handlers runs in it.
static pid_t fork_without_signals(void) {
  // If the server has inherited SIG_IGN, the kernel reaps its children at once, and may reuse their IDs.
  struct sigaction action;
  if (sigaction(SIGCHLD, NULL, &action) == 0 && action.sa_handler == SIG_IGN) { signal(SIGCHLD, SIG_DFL); }
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  pid_t id = fork();
  if (id != 0) { pthread_sigmask(SIG_SETMASK, &before, NULL); }
  return id;
}

static bool reset_signals(void) {
  // The kernel's structure for SIG_DFL. The C library's function would refuse the signals that it uses itself.
  const uint64_t default_action[4] = {0};
  for (long number = 1; number < NSIG; number++) { syscall(SYS_rt_sigaction, number, default_action, NULL, 8L); }
  sigset_t none;
  sigemptyset(&none);
  return sigprocmask(SIG_SETMASK, &none, NULL) == 0;
}

/// For kernels before 5.9, which lack close_range(2).
static bool close_listed_descriptors(void) {
  // The server may have used up its descriptors.
  close(KEPT_DESCRIPTORS);
  int folder = open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) { return false; }
  _Alignas(struct dirent64) char entries[4096];
  long size;
  while ((size = syscall(SYS_getdents64, (long)folder, entries, sizeof entries)) > 0) {
    for (long offset = 0; offset < size;) {
      const struct dirent64 *entry = (const struct dirent64 *)(entries + offset);
      int number = 0;
      for (const char *digit = entry->d_name; *digit >= '0' && *digit <= '9'; digit++) {
        number = number * 10 + (*digit - '0');
      }
      if (number >= KEPT_DESCRIPTORS && number != folder) { close(number); }
      offset += entry->d_reclen;
    }
  }
  return size == 0 && close(folder) == 0;
}

/// Gives each descriptor its index as its number, and closes all others.
static void keep_only(int descriptors[KEPT_DESCRIPTORS]) {
  // One of them may have the number that another is to get.
  for (int index = 0; index < KEPT_DESCRIPTORS; index++) {
    int copy = fcntl(descriptors[index], F_DUPFD_CLOEXEC, KEPT_DESCRIPTORS);
    if (copy < 0) { fail(descriptors[REPORT], "copy a descriptor"); }
    descriptors[index] = copy;
  }
  for (int index = 0; index < KEPT_DESCRIPTORS; index++) {
    if (dup3(descriptors[index], index, index < PROGRAM ? 0 : O_CLOEXEC) < 0) {
      fail(descriptors[REPORT], "copy a descriptor");
    }
  }
  if (syscall(CALL_CLOSE_RANGE, (long)KEPT_DESCRIPTORS, (long)UINT32_MAX, 0L) != 0 && !close_listed_descriptors()) {
    fail(REPORT, "close the server's descriptors");
  }
}

/// With no_new_privs, an exec gives no capability back, not even to root.
static bool drop_capabilities(void) {
  // Only a process with CAP_SETPCAP can empty the bounding set.
  for (long capability = 0; prctl(PR_CAPBSET_DROP, capability, 0L, 0L, 0L) == 0; capability++) {}
  // This also empties the ambient set.
  struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
  struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {{0}};
  return syscall(SYS_capset, &header, none) == 0;
}

static _Noreturn void become_program(
  const coffer_sandbox_request *request, pid_t server, uint64_t exec_key, int output, int errors, int report) {
  int input = open("/dev/null", O_RDONLY | O_CLOEXEC);
  if (input < 0) { fail(report, "open /dev/null"); }
  keep_only((int[]){input, output, errors, request->program, report});
  if (setsid() < 0) { fail(REPORT, "start a session"); }
  if (chdir(request->folder) != 0) { fail(REPORT, "enter the private folder"); }
  umask(077);
  if (setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0}) != 0) { fail(REPORT, "forbid core dumps"); }
  if (prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L) != 0) { fail(REPORT, "set no_new_privs"); }
  if (!drop_capabilities()) { fail(REPORT, "drop capabilities"); }
  // A change of credentials can cancel this signal, so it comes after them.
  if (prctl(PR_SET_PDEATHSIG, (long)SIGKILL, 0L, 0L, 0L) != 0) { fail(REPORT, "tie the process to the server"); }
  // No signal comes if the server has died already.
  if (getppid() != server) { _exit(127); }
  if (request->landlock_version > 0 && !coffer_landlock_apply(request, PROGRAM)) { fail(REPORT, "apply Landlock"); }
  if (!reset_signals()) { fail(REPORT, "reset signals"); }
  if (!coffer_filter_apply(exec_key)) { fail(REPORT, "apply the seccomp filter"); }
  syscall(SYS_execveat, (long)PROGRAM, "", request->arguments, request->variables, (long)AT_EMPTY_PATH, exec_key);
  fail(REPORT, "execute the program");
}

int coffer_sandbox_start(const coffer_sandbox_request *request, coffer_sandbox_child *child) {
  uint64_t exec_key;
  if (getrandom(&exec_key, sizeof exec_key, 0) < 0) { return errno; }
  int pipes[3][2], made = 0;
  while (made < 3 && pipe2(pipes[made], O_CLOEXEC) == 0) { made++; }
  pid_t server = getpid(), id = made == 3 ? fork_without_signals() : -1;
  if (id == 0) { become_program(request, server, exec_key, pipes[0][1], pipes[1][1], pipes[2][1]); }
  int code = id < 0 ? errno : 0;
  for (int index = 0; index < made; index++) {
    close(pipes[index][1]);
    if (id < 0) { close(pipes[index][0]); }
  }
  if (id > 0) { *child = (coffer_sandbox_child){id, pipes[0][0], pipes[1][0], pipes[2][0]}; }
  return code;
}

int coffer_sandbox_try_landlock(void) {
  pid_t id = fork_without_signals();
  if (id == 0) { _exit(coffer_landlock_trial()); }
  return id;
}
