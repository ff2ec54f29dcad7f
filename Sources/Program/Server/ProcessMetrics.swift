internal import CSystem
internal import Files
internal import Glibc
internal import Primitives
internal import ServerMetrics

/// The metrics of the process: `process_*` as in all programs with Prometheus, and `vault.runtime.*` as far as this
/// program has what they measure. It has no garbage collector.
final class ProcessMetrics: Sendable {
  private let processorTime: Counter
  private let openFiles: Gauge
  private let maximumFiles: Gauge
  private let residentMemory: Gauge
  private let virtualMemory: Gauge
  private let allocatedMemory: Gauge
  private let systemMemory: Gauge

  init(_ metrics: MetricsRegistry) {
    processorTime = metrics.counter("process_cpu_seconds_total")
    openFiles = metrics.gauge("process_open_fds")
    maximumFiles = metrics.gauge("process_max_fds")
    residentMemory = metrics.gauge("process_resident_memory_bytes")
    virtualMemory = metrics.gauge("process_virtual_memory_bytes")
    allocatedMemory = metrics.gauge("vault.runtime.alloc_bytes")
    systemMemory = metrics.gauge("vault.runtime.sys_bytes")
    metrics.gauge("process_start_time_seconds").set(Double(WallClock.system.now().seconds))
    if let limit = Self.memoryLimit() { metrics.gauge("vault.runtime.memory_limit_bytes").set(Double(limit)) }
    update()
  }

  /// The lowest limit of its control group and of those above, in both versions of cgroups.
  private static func memoryLimit() -> Int64? {
    var limits: [Int64] = []
    for line in (File.text("/proc/self/cgroup", upTo: 16 << 10) ?? "").split(separator: "\n") {
      let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
      guard fields.count == 3, fields[1].isEmpty || fields[1] == "memory" else { continue }
      let (root, name): (String, String) =
        fields[1].isEmpty ? ("/sys/fs/cgroup", "memory.max") : ("/sys/fs/cgroup/memory", "memory.limit_in_bytes")
      let folders = fields[2].split(separator: "/")
      for depth in 0...folders.count {
        let path = ([root] + folders.prefix(depth).map(String.init) + [name]).joined(separator: "/")
        if let limit = File.text(path, upTo: 64).flatMap({ Int64($0.trimmingWhitespace()) }) { limits.append(limit) }
      }
    }
    // Version 1 writes "no limit" as the largest number of pages.
    return limits.filter { $0 < 1 << 60 }.min()
  }

  func update() {
    var used = timespec()
    if clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used) == 0 {
      processorTime.follow(Double(used.tv_sec) + Double(used.tv_nsec) / 1e9)
    }
    var limit = rlimit()
    if getrlimit(__rlimit_resource_t(UInt32(RLIMIT_NOFILE.rawValue)), &limit) == 0 {
      maximumFiles.set(Double(limit.rlim_cur))
    }
    openFiles.set(Double(Self.countOpenFiles()))
    let pages = Self.memoryPages()
    let pageBytes = Double(sysconf(Int32(_SC_PAGESIZE)))
    virtualMemory.set(Double(pages.total) * pageBytes)
    residentMemory.set(Double(pages.resident) * pageBytes)
    systemMemory.set(Double(pages.resident) * pageBytes)
    let heap = mallinfo2()
    allocatedMemory.set(Double(heap.uordblks) + Double(heap.hblkhd))
  }

  private static func countOpenFiles() -> Int {
    // Without the folder itself.
    var count: Int = -1
    try? Folder.forEachName(in: "/proc/self/fd") { _ in count += 1 }
    return max(0, count)
  }

  /// Reads /proc/self/statm (proc_pid_statm(5)). Returns 0 if that fails.
  private static func memoryPages() -> (total: UInt64, resident: UInt64) {
    let fields = (File.text("/proc/self/statm", upTo: 128) ?? "").split(separator: " ").map { UInt64($0) ?? 0 }
    return fields.count > 1 ? (fields[0], fields[1]) : (0, 0)
  }
}
