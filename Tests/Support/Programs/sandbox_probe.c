// Stands in for a plugin in the unit tests of the sandbox. The first argument says what it does.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/xattr.h>
#include <unistd.h>

extern char **environ;

/// Prints the name and the outcome, all on one line.
#define TRY(name, call) printf("%s=%s ", name, (long)(call) < 0 ? strerrorname_np(errno) : "ok")

static const char *in(const char *folder, const char *name) {
  char *path;
  return asprintf(&path, "%s/%s", folder, name) < 0 ? "" : path;
}

static int use_socket(const char *path, int listens) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  strncpy(address.sun_path, path, sizeof address.sun_path - 1);
  int descriptor = socket(AF_UNIX, SOCK_STREAM, 0);
  if (!listens) return connect(descriptor, (struct sockaddr *)&address, sizeof address);
  return bind(descriptor, (struct sockaddr *)&address, sizeof address) < 0 ? -1 : listen(descriptor, 1);
}

static void *nothing(void *argument) { return argument; }

static int run_thread(void) {
  pthread_t thread;
  errno = pthread_create(&thread, NULL, nothing, NULL);
  return errno == 0 ? pthread_join(thread, NULL) : -1;
}

static long start_process(void) {
  long id = syscall(SYS_clone, SIGCHLD, 0, 0, 0, 0);
  if (id == 0) _exit(0);
  return id;
}

static void try_allowed(const char *folder) {
  TRY("create", open("file", O_WRONLY | O_CREAT | O_TRUNC, 0600));
  TRY("overwrite", open("file", O_RDWR | O_TRUNC));
  TRY("rename", rename("file", "other"));
  TRY("remove", unlink("other"));
  TRY("mkdir", mkdir("folder", 0700));
  TRY("listen", use_socket("socket", 1));
  TRY("connect", use_socket("socket", 0));
  TRY("tcp", socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  TRY("udp", socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0));
  TRY("thread", run_thread());
  TRY("own-signal", raise(SIGURG));
  TRY("null", open("/dev/null", O_WRONLY | O_TRUNC));
  TRY("random", open("/dev/urandom", O_RDONLY));
  TRY("listed", open(in(folder, "listed/file"), O_RDONLY));
}

/// The folder and the other process belong to the test, and to the same user as this process.
static void try_forbidden(const char *self, const char *folder, char *other_id) {
  const char *key = in(folder, "key"), *process = in("/proc", other_id);
  int other = atoi(other_id), own = open("own", O_RDWR | O_CREAT, 0600);
  char *words[] = {"probe", "exit", NULL};
  TRY("read", open(key, O_RDONLY));
  TRY("write", open(key, O_WRONLY));
  TRY("list", open(folder, O_RDONLY | O_DIRECTORY));
  TRY("create", open(in(folder, "new"), O_WRONLY | O_CREAT, 0600));
  TRY("mkdir", mkdir(in(folder, "new"), 0700));
  TRY("bind", use_socket(in(folder, "new"), 1));
  TRY("remove", unlink(key));
  TRY("move", rename(key, "moved"));
  TRY("write-listed", open(in(folder, "listed/file"), O_WRONLY));
  TRY("write-program", open(self, O_WRONLY));
  TRY("read-neighbour", open(in(folder, "plugins/neighbour"), O_RDONLY));
  TRY("environ", open(in(process, "environ"), O_RDONLY));
  TRY("memory", open(in(process, "mem"), O_RDONLY));
  TRY("cmdline", open(in(process, "cmdline"), O_RDONLY));
  TRY("other-folder", open(in(process, "cwd/socket"), O_WRONLY | O_CREAT, 0600));

  TRY("truncate", truncate(key, 0));
  TRY("truncate-reading", open(in(folder, "listed/file"), O_RDONLY | O_TRUNC));
  TRY("truncate-mode-3", open(key, O_ACCMODE | O_TRUNC));
  TRY("mode-3", open(key, O_ACCMODE));
  TRY("openat2", syscall(437, AT_FDCWD, key, (long[3]){O_RDONLY}, 24));
  TRY("chmod", chmod(key, 0666));
  TRY("fchmodat2", syscall(452, AT_FDCWD, key, 0666, 0));
  TRY("chown", chown(key, getuid(), getgid()));
  TRY("times", utimensat(AT_FDCWD, key, NULL, 0));
  TRY("attribute", setxattr(key, "user.test", "x", 1, 0));
  TRY("symlink", symlink(key, "link"));
  TRY("hard-link", link("own", "link"));
  TRY("fifo", mkfifo("fifo", 0600));
  TRY("kill", kill(other, SIGTERM));
  TRY("tgkill", syscall(SYS_tgkill, other, other, SIGTERM));
  TRY("sigqueue", sigqueue(other, SIGTERM, (union sigval){0}));
  TRY("pidfd", syscall(434, other, 0));
  TRY("setown", fcntl(own, F_SETOWN, other));
  TRY("setown-ex", fcntl(own, F_SETOWN_EX, &(struct f_owner_ex){F_OWNER_PID, other}));
  TRY("ioctl-setown", ioctl(socket(AF_UNIX, SOCK_STREAM, 0), FIOSETOWN, &other));
  TRY("prlimit", prlimit(other, RLIMIT_NOFILE, &(struct rlimit){0, 0}, NULL));
  TRY("ptrace", ptrace(PTRACE_SEIZE, other, 0, 0));
  TRY("fork", start_process());
  TRY("clone3", syscall(435, NULL, 0));
  TRY("unshare", unshare(CLONE_NEWUSER));
  TRY("execve", execve(self, words, environ));
  TRY("execveat", syscall(SYS_execveat, AT_FDCWD, self, words, environ, 0, 0L));
  TRY("pdeathsig", prctl(PR_SET_PDEATHSIG, 0));
  TRY("setuid", syscall(SYS_setuid, getuid()));
  TRY("io-uring", syscall(425, 1, NULL));
  TRY("datagram", socket(AF_UNIX, SOCK_DGRAM, 0));
}

static void describe(void) {
  char folder[200];
  sigset_t blocked;
  struct sigaction action;
  struct stat status;
  sigprocmask(SIG_SETMASK, NULL, &blocked);
  sigaction(SIGPIPE, NULL, &action);
  printf("%s %s", getcwd(folder, sizeof folder), sigisemptyset(&blocked) && action.sa_handler == SIG_DFL ? "-" : "?");
  for (int descriptor = 0; descriptor < 1024; descriptor++) {
    if (fstat(descriptor, &status) == 0) printf(" %d", descriptor);
  }
  for (char **variable = environ; *variable != NULL; variable++) printf(" %s", *variable);
}

static void litter(void) {
  close(open("\xff\xfe", O_WRONLY | O_CREAT, 0));
  for (int depth = 0; depth < 900; depth++) {
    if (mkdir("deep", 0300) != 0 || chdir("deep") != 0) exit(1);
  }
}

static void flood(void) {
  static char line[100000];
  memset(line, 'x', sizeof line);
  line[0] = '\033';
  line[sizeof line - 1] = '\n';
  for (int count = 0; count < 300; count++) {
    if (write(1, line, sizeof line - 1) < 0 || write(2, line, sizeof line) < 0) exit(1);
  }
}

/// Only the first thread has the signal for the parent's death.
static void *outlive(void *first_thread) {
  pthread_join((pthread_t)first_thread, NULL);
  if (write(1, "\n", 1) == 1) sleep(300);
  return NULL;
}

int main(int count, char **words) {
  const char *task = count > 1 ? words[1] : "";
  if (strcmp(task, "allowed") == 0) try_allowed(words[2]);
  if (strcmp(task, "forbidden") == 0) try_forbidden(words[0], words[2], words[3]);
  if (strcmp(task, "listen") == 0) TRY("listen", use_socket("socket", 1));
  if (strcmp(task, "connect") == 0) TRY("connect", use_socket(words[2], 0));
  if (strcmp(task, "describe") == 0) describe();
  if (strcmp(task, "litter") == 0) litter();
  if (strcmp(task, "end-first-thread") == 0) {
    pthread_create(&(pthread_t){0}, NULL, outlive, (void *)pthread_self());
    syscall(SYS_exit, 0);
  }
  if (strcmp(task, "flood") == 0) return flood(), 0;
  if (strcmp(task, "exit") == 0) return fputs("first\nno configuration", stderr), 3;
  if (strcmp(task, "silent") != 0) puts("");
  fflush(stdout);
  // The time limit ends a process that a failed test has left.
  sleep(300);
}
