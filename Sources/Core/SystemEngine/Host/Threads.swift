internal import Glibc
internal import Primitives

/// The status of one thread of this process (proc_pid_stat(5)).
struct ThreadStatus {
  let id: Int
  let name: String
  /// `R` is running or runnable, `S` is waiting, `D` is waiting for a disk.
  let state: Character
  /// The processor time in clock ticks.
  let user: UInt64
  let system: UInt64

  /// Nil if the line is invalid or the thread has ended.
  init?(id: Int, stat: String) {
    // The name is in parentheses and can contain parentheses itself.
    guard let open = stat.firstIndex(of: "("), let close = stat.lastIndex(of: ")"), open < close else { return nil }
    let rest = stat[stat.index(after: close)...].split(separator: " ")
    guard rest.count > 12, let state = rest[0].first, let user = UInt64(rest[11]), let system = UInt64(rest[12]) else {
      return nil
    }
    self.id = id
    name = String(stat[stat.index(after: open)..<close])
    self.state = state
    self.user = user
    self.system = system
  }

  static var all: [ThreadStatus] {
    ProcFile.names("/proc/self/task").compactMap { Int($0) }.sorted().prefix(4096).compactMap { id in
      ThreadStatus(id: id, stat: ProcFile.text("/proc/self/task/\(id)/stat"))
    }
  }

  /// The kernel function in which the thread waits. Empty if the operating system hides it.
  var waitChannel: String {
    let name = ProcFile.text("/proc/self/task/\(id)/wchan")
    return name == "0" ? "" : name
  }
}

/// The processor time of the threads between the first and the last sample, and how often each was running.
struct ThreadProfile {
  private let first: [Int: ThreadStatus]
  private var runs: [Int: Int] = [:]
  private(set) var samples = 0

  init(_ threads: [ThreadStatus]) {
    first = Dictionary(threads.map { ($0.id, $0) }, uniquingKeysWith: { one, _ in one })
  }

  mutating func sample(_ threads: [ThreadStatus]) {
    samples += 1
    for thread in threads where thread.state == "R" { runs[thread.id, default: 0] += 1 }
  }

  struct Row: Equatable {
    let id: Int
    let name: String
    let userMilliseconds: UInt64
    let systemMilliseconds: UInt64
    /// The number of samples in which the thread was running or runnable.
    let running: Int
  }

  /// The rows of the active threads, sorted by processor time in descending order.
  func rows(_ last: [ThreadStatus], ticksPerSecond: UInt64) -> [Row] {
    let milliseconds = { (end: UInt64, start: UInt64) in
      end > start ? (end - start) &* 1000 / max(1, ticksPerSecond) : 0
    }
    return last.map { thread in
      let before = first[thread.id]
      return Row(
        id: thread.id, name: thread.name, userMilliseconds: milliseconds(thread.user, before?.user ?? 0),
        systemMilliseconds: milliseconds(thread.system, before?.system ?? 0), running: runs[thread.id] ?? 0)
    }.filter { $0.userMilliseconds + $0.systemMilliseconds > 0 || $0.running > 0 }.sorted {
      ($1.userMilliseconds &+ $1.systemMilliseconds, $1.running) < (
        $0.userMilliseconds &+ $0.systemMilliseconds, $0.running
      )
    }
  }
}
