// Which system calls a plugin can make (seccomp(2)). The filter lists the allowed ones, and answers all others with
// ENOSYS, so that programs fall back as on an old kernel.
//
// It closes what some or all versions of Landlock leave open: truncation, signals, and changes of modes, owners, times
// and attributes. It also leaves out links, new processes, and all that would cancel the signal at the server's death:
// a change of user, another exec, and most of prctl(2).
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/netlink.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "Confinement.h"

#if defined(__x86_64__)
#define ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined(__aarch64__) && defined(__AARCH64EL__)
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#else
#error "The filter knows only the system calls of amd64 and arm64."
#endif

// Old headers lack these. Their numbers are the same on both architectures.
enum { CALL_FACCESSAT2 = 439, CALL_EPOLL_PWAIT2 = 441, NAME_MEMORY = 0x53564d41 };

static const uint32_t plain_calls[] = {
  // Memory.
  SYS_brk, SYS_mmap, SYS_munmap, SYS_mremap, SYS_mprotect, SYS_madvise, SYS_mincore, SYS_msync, SYS_mlock, SYS_munlock,
  SYS_membarrier,
  // Threads.
  SYS_futex, SYS_set_robust_list, SYS_set_tid_address, SYS_rseq, SYS_sched_yield, SYS_sched_getaffinity, SYS_getcpu,
  SYS_exit, SYS_exit_group, SYS_restart_syscall,
  // Descriptors.
  SYS_read, SYS_readv, SYS_pread64, SYS_preadv, SYS_write, SYS_writev, SYS_pwrite64, SYS_pwritev, SYS_lseek, SYS_close,
  SYS_dup, SYS_dup3, SYS_pipe2, SYS_eventfd2, SYS_epoll_create1, SYS_epoll_ctl, SYS_epoll_pwait, CALL_EPOLL_PWAIT2,
  SYS_ppoll, SYS_pselect6, SYS_fsync, SYS_fdatasync, SYS_ftruncate, SYS_flock,
  // Files and folders, which Landlock limits.
  SYS_fstat, SYS_newfstatat, SYS_statx, SYS_fstatfs, SYS_faccessat, CALL_FACCESSAT2, SYS_readlinkat, SYS_getdents64,
  SYS_getcwd, SYS_chdir, SYS_fchdir, SYS_mkdirat, SYS_unlinkat, SYS_renameat, SYS_umask,
  // Sockets.
  SYS_bind, SYS_listen, SYS_accept, SYS_accept4, SYS_connect, SYS_shutdown, SYS_getsockname, SYS_getpeername,
  SYS_getsockopt, SYS_setsockopt, SYS_sendto, SYS_sendmsg, SYS_sendmmsg, SYS_recvfrom, SYS_recvmsg, SYS_recvmmsg,
  // Time.
  SYS_clock_gettime, SYS_clock_getres, SYS_clock_nanosleep, SYS_nanosleep, SYS_gettimeofday, SYS_getitimer,
  SYS_setitimer, SYS_timer_create, SYS_timer_settime, SYS_timer_gettime, SYS_timer_delete, SYS_timerfd_create,
  SYS_timerfd_settime, SYS_timerfd_gettime,
  // Signal handlers.
  SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigreturn, SYS_rt_sigsuspend, SYS_rt_sigtimedwait, SYS_sigaltstack,
  // Facts about the process and the machine.
  SYS_getpid, SYS_getppid, SYS_gettid, SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid, SYS_getgroups, SYS_getrlimit,
  SYS_getrusage, SYS_uname, SYS_sysinfo, SYS_getrandom,
#ifdef __x86_64__
  // Older forms of the calls above, which arm64 does not have.
  SYS_arch_prctl, SYS_access, SYS_stat, SYS_lstat, SYS_readlink, SYS_mkdir, SYS_rmdir, SYS_unlink, SYS_rename, SYS_dup2,
  SYS_pipe, SYS_poll, SYS_select, SYS_epoll_wait, SYS_time, SYS_pause, SYS_alarm,
#endif
};

/// Holds if the masked 32 bits at this offset of `seccomp_data` have the value. One without a mask always holds.
struct condition {
  uint32_t offset, mask, value;
};

/// Allows a call if both conditions hold. A call can have several rules.
struct rule {
  uint32_t call;
  struct condition conditions[2];
};

// The kernel ignores the upper half of each argument that is tested with these.
#define BITS(argument, mask, value) {offsetof(struct seccomp_data, args) + 8 * (argument), (mask), (value)}
#define IS(argument, value) BITS(argument, UINT32_MAX, value)
#define UPPER_HALF_IS(argument, value) {offsetof(struct seccomp_data, args) + 8 * (argument) + 4, UINT32_MAX, (value)}
#define SOCKET_TYPE_IS(type) BITS(1, ~(uint32_t)(SOCK_NONBLOCK | SOCK_CLOEXEC), type)
#define COUNT(list) (sizeof(list) / sizeof(list)[0])

enum {
  THREAD_NEEDS = CLONE_THREAD | CLONE_VM | CLONE_SIGHAND,
  THREAD_MAY_HAVE = CLONE_FS | CLONE_FILES | CLONE_SYSVSEM | CLONE_SETTLS | CLONE_PARENT_SETTID | CLONE_CHILD_SETTID |
                    CLONE_CHILD_CLEARTID | CLONE_DETACHED,
  INSTRUCTIONS_OF_RULE = 9,
};

#define LOAD(offset) ((struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offset))
#define MASK(mask) ((struct sock_filter)BPF_STMT(BPF_ALU | BPF_AND | BPF_K, mask))
#define SKIP_IF(value, count) ((struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, count, 0))
#define SKIP_UNLESS(value, count) ((struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, count))
#define RETURN(action) ((struct sock_filter)BPF_STMT(BPF_RET | BPF_K, action))

/// Expects the call's number in the accumulator, and leaves it there.
static struct sock_filter *add_rule(struct sock_filter *next, const struct rule *rule) {
  *next++ = SKIP_UNLESS(rule->call, INSTRUCTIONS_OF_RULE - 1);
  for (int index = 0; index < 2; index++) {
    *next++ = LOAD(rule->conditions[index].offset);
    *next++ = MASK(rule->conditions[index].mask);
    *next++ = SKIP_UNLESS(rule->conditions[index].value, index == 0 ? 4 : 1);
  }
  *next++ = RETURN(SECCOMP_RET_ALLOW);
  *next++ = LOAD(offsetof(struct seccomp_data, nr));
  return next;
}

bool coffer_filter_apply(uint64_t exec_key) {
  uint32_t self = (uint32_t)getpid();
  const struct rule rules[] = {
    // Before its third version, Landlock lets O_TRUNC empty any file that is not opened for writing. It never checks
    // the access mode 3, which neither reads nor writes.
    {SYS_openat, {BITS(2, O_ACCMODE | O_TRUNC, O_RDONLY)}},
    {SYS_openat, {BITS(2, O_ACCMODE, O_WRONLY)}},
    {SYS_openat, {BITS(2, O_ACCMODE, O_RDWR)}},
    {SYS_clone, {BITS(0, ~(uint32_t)THREAD_MAY_HAVE, THREAD_NEEDS)}},
    {SYS_tgkill, {IS(0, self)}},
    {SYS_kill, {IS(0, self)}},
    {SYS_prlimit64, {IS(0, 0)}},
    // F_SETOWN and its relatives would send signals to other processes.
    {SYS_fcntl, {IS(1, F_GETFD)}},
    {SYS_fcntl, {IS(1, F_SETFD)}},
    {SYS_fcntl, {IS(1, F_GETFL)}},
    {SYS_fcntl, {IS(1, F_SETFL), BITS(2, O_ASYNC, 0)}},
    {SYS_fcntl, {IS(1, F_DUPFD)}},
    {SYS_fcntl, {IS(1, F_DUPFD_CLOEXEC)}},
    {SYS_fcntl, {IS(1, F_GETLK)}},
    {SYS_fcntl, {IS(1, F_SETLK)}},
    {SYS_fcntl, {IS(1, F_SETLKW)}},
    {SYS_prctl, {IS(0, PR_SET_NAME)}},
    {SYS_prctl, {IS(0, PR_GET_NAME)}},
    {SYS_prctl, {IS(0, NAME_MEMORY)}},
    // Unix datagrams would reach the system's log and systemd.
    {SYS_socket, {IS(0, AF_UNIX), SOCKET_TYPE_IS(SOCK_STREAM)}},
    {SYS_socketpair, {IS(0, AF_UNIX), SOCKET_TYPE_IS(SOCK_STREAM)}},
    {SYS_socket, {IS(0, AF_INET), SOCKET_TYPE_IS(SOCK_STREAM)}},
    {SYS_socket, {IS(0, AF_INET), SOCKET_TYPE_IS(SOCK_DGRAM)}},
    {SYS_socket, {IS(0, AF_INET6), SOCKET_TYPE_IS(SOCK_STREAM)}},
    {SYS_socket, {IS(0, AF_INET6), SOCKET_TYPE_IS(SOCK_DGRAM)}},
    // Resolvers ask for the machine's addresses.
    {SYS_socket, {IS(0, AF_NETLINK), IS(2, NETLINK_ROUTE)}},
    // The filter must let the plugin itself be executed, and cannot see paths. So that call carries a random number in
    // an argument that the kernel ignores. The exec clears all memory and registers, and a process cannot read its
    // filter, so the plugin never learns the number.
    {SYS_execveat, {IS(5, (uint32_t)exec_key), UPPER_HALF_IS(5, (uint32_t)(exec_key >> 32))}},
  };

  struct sock_filter code[5 + 2 * COUNT(plain_calls) + INSTRUCTIONS_OF_RULE * COUNT(rules)];
  struct sock_filter *next = code;
  // Calls for 32 bits have other numbers. Those of x32 have a further bit, so they match nothing below.
  *next++ = LOAD(offsetof(struct seccomp_data, arch));
  *next++ = SKIP_IF(ARCHITECTURE, 1);
  *next++ = RETURN(SECCOMP_RET_KILL_PROCESS);
  *next++ = LOAD(offsetof(struct seccomp_data, nr));
  for (size_t index = 0; index < COUNT(plain_calls); index++) {
    *next++ = SKIP_UNLESS(plain_calls[index], 1);
    *next++ = RETURN(SECCOMP_RET_ALLOW);
  }
  for (size_t index = 0; index < COUNT(rules); index++) { next = add_rule(next, &rules[index]); }
  *next++ = RETURN(SECCOMP_RET_ERRNO | ENOSYS);

  // systemd's @system-service has prctl(2), but not seccomp(2).
  struct sock_fprog filter = {(unsigned short)(next - code), code};
  return prctl(PR_SET_SECCOMP, (long)SECCOMP_MODE_FILTER, &filter, 0L, 0L) == 0;
}
