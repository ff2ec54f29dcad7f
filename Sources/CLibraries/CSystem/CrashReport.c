// Reports a fatal signal. The heap may be damaged and any lock may be taken, so the handler formats its lines by hand,
// in static memory.
#define _GNU_SOURCE
#include "CrashReport.h"

#include <execinfo.h>
#include <fcntl.h>
#include <link.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

enum { signal_stack_bytes = 128 << 10, max_frames = 64 };

static const struct {
  int number;
  const char *name;
} fatal_signals[] = {
  {SIGSEGV, "SIGSEGV"}, {SIGBUS, "SIGBUS"}, {SIGFPE, "SIGFPE"}, {SIGILL, "SIGILL"}, {SIGABRT, "SIGABRT"},
  {SIGTRAP, "SIGTRAP"}};

enum { fatal_signal_count = sizeof fatal_signals / sizeof *fatal_signals };

static struct {
  char *version;
  char *log_file;
  bool as_json;
  // Where the program is loaded, and where it ends. Addresses are reported relative to the start, as in the file.
  uintptr_t start, end;
} report;

static char line[4096];
static size_t length;

static void add(const char *text) {
  while (*text && length < sizeof line) line[length++] = *text++;
}

static void add_number(uint64_t value, unsigned base, int min_digits) {
  char digits[24] = {0};
  char *first = digits + sizeof digits - 1;
  for (; value != 0 || min_digits > 0; value /= base, min_digits--) *--first = "0123456789abcdef"[value % base];
  add(first);
}

static unsigned days_of_year(unsigned year) { return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) ? 366 : 365; }

// Adds the time in RFC 3339. gmtime_r(3) takes a lock.
static void add_time(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  uint64_t seconds = now.tv_sec, day = seconds / 86400;
  unsigned year = 1970, month = 0;
  for (; day >= days_of_year(year); year++) day -= days_of_year(year);
  const unsigned months[] = {31, days_of_year(year) - 337, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  for (; day >= months[month]; month++) day -= months[month];
  const uint64_t parts[] = {year, month + 1, day + 1, seconds / 3600 % 24, seconds / 60 % 60, seconds % 60};
  const char *separators[] = {"-", "-", "T", ":", ":", "."};
  for (int i = 0; i < 6; i++) {
    add_number(parts[i], 10, 2);
    add(separators[i]);
  }
  add_number(now.tv_nsec / 1000000, 10, 3);
  add(report.as_json ? "000Z" : "Z");
}

// Begins a line in the format of ServerLogging's `LogLine`. The value of the last field stays open.
static void begin_line(const char *message) {
  length = 0;
  if (report.as_json) {
    add("{\"@level\":\"error\",\"@message\":\"");
    add(message);
    add("\",\"@module\":\"core\",\"@timestamp\":\"");
    add_time();
    add("\",\"version\":\"");
  } else {
    add_time();
    add(" [ERROR] core: ");
    add(message);
    add(": version=\"");
  }
  add(report.version);
}

static void begin_field(const char *name) {
  add(report.as_json ? "\",\"" : "\" ");
  add(name);
  add(report.as_json ? "\":\"" : "=\"");
}

static void write_line(void) {
  add(report.as_json ? "\"}\n" : "\"\n");
  int file = report.log_file ? open(report.log_file, O_WRONLY | O_APPEND | O_CLOEXEC) : -1;
  // A line that cannot be written is lost: nothing else could report that.
  (void)!write(STDERR_FILENO, line, length);
  if (file < 0) return;
  (void)!write(file, line, length);
  close(file);
}

static void write_addresses(void) {
  static void *frames[max_frames];
  int count = backtrace(frames, max_frames);
  begin_line("the stack of the crash");
  begin_field("addresses");
  for (int i = 0; i < count; i++) {
    uintptr_t address = (uintptr_t)frames[i];
    if (i > 0) add(" ");
    add("0x");
    // Only the program's own addresses are the same in every run. Those in shared libraries are reported as zero.
    add_number(address >= report.start && address < report.end ? address - report.start : 0, 16, 1);
  }
  write_line();
}

static void handle(int number) {
  static atomic_flag is_reporting = ATOMIC_FLAG_INIT;
  if (atomic_flag_test_and_set(&is_reporting)) {
    // Another thread has crashed first, and ends the process.
    sleep(5);
  } else {
    // The signal has a line of its own, because unwinding a damaged stack can crash again.
    begin_line("the server has crashed");
    begin_field("signal");
    for (int i = 0; i < fatal_signal_count; i++) {
      if (fatal_signals[i].number == number) add(fatal_signals[i].name);
    }
    write_line();
    write_addresses();
  }
  signal(number, SIG_DFL);
  sigset_t only;
  sigemptyset(&only);
  sigaddset(&only, number);
  pthread_sigmask(SIG_UNBLOCK, &only, NULL);
  raise(number);
  // The first process of a container ignores signals for which it has no handler.
  _exit(128 + number);
}

static int find_program(struct dl_phdr_info *object, size_t size, void *unused) {
  report.start = object->dlpi_addr;
  for (int i = 0; i < object->dlpi_phnum; i++) {
    const ElfW(Phdr) *segment = &object->dlpi_phdr[i];
    uintptr_t end = object->dlpi_addr + segment->p_vaddr + segment->p_memsz;
    if (segment->p_type == PT_LOAD && end > report.end) report.end = end;
  }
  // The program is the first object.
  return 1;
}

void coffer_report_crashes(const char *version, const char *log_file, bool as_json) {
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
  return;
#endif
  report.version = strdup(version);
  if (!report.version) return;
  report.log_file = log_file ? strdup(log_file) : NULL;
  report.as_json = as_json;
  dl_iterate_phdr(find_program, NULL);
  // The first call loads the unwinder, which allocates memory.
  void *frame;
  backtrace(&frame, 1);
  coffer_signal_stack_begin();
  // This replaces the handlers of the Swift runtime, whose report shows registers and the memory that they point to.
  struct sigaction action = {.sa_handler = handle, .sa_flags = SA_ONSTACK};
  for (int i = 0; i < fatal_signal_count; i++) sigaction(fatal_signals[i].number, &action, NULL);
}

void *coffer_signal_stack_begin(void) {
  stack_t stack;
  if (!report.version || sigaltstack(NULL, &stack) != 0 || !(stack.ss_flags & SS_DISABLE)) return NULL;
  int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK;
  void *memory = mmap(NULL, signal_stack_bytes, PROT_READ | PROT_WRITE, flags, -1, 0);
  if (memory == MAP_FAILED) return NULL;
  sigaltstack(&(stack_t){.ss_sp = memory, .ss_size = signal_stack_bytes}, NULL);
  return memory;
}

void coffer_signal_stack_end(void *stack) {
  if (!stack) return;
  sigaltstack(&(stack_t){.ss_flags = SS_DISABLE}, NULL);
  munmap(stack, signal_stack_bytes);
}
