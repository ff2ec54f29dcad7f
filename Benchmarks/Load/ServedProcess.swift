internal import Glibc

/// A server that the benchmark started: its process, its port, and what it has cost so far.
final class ServedProcess {
  let port: Int
  private let pid: pid_t
  private var isRunning = true

  /// Starts `arguments[0]`, which PATH finds unless it has a slash; what it prints goes to the file `log`.
  init(_ arguments: [String], port: Int, log: String) throws {
    self.port = port
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
    posix_spawn_file_actions_addopen(&actions, 1, log, O_WRONLY | O_CREAT | O_APPEND, 0o600)
    posix_spawn_file_actions_adddup2(&actions, 1, 2)
    var words = arguments.map { strdup($0) }
    words.append(nil)
    defer { for word in words { free(word) } }
    var child: pid_t = 0
    let code = posix_spawnp(&child, arguments[0], &actions, nil, words, environ)
    guard code == 0 else { throw Problem("cannot start \(arguments[0]): \(String(cString: strerror(code)))") }
    pid = child
  }

  deinit { kill() }

  func kill() { end(SIGKILL) }

  func stop() { end(SIGTERM) }

  private func end(_ signal: Int32) {
    guard isRunning else { return }
    isRunning = false
    Glibc.kill(pid, signal)
    waitpid(pid, nil, 0)
  }

  /// Waits until it ends by itself; returns its exit status.
  /// - Parameter meanwhile: is called a hundred times a second.
  func awaitEnd(meanwhile: () -> Void = {}) -> Int32 {
    guard isRunning else { return 0 }
    isRunning = false
    var status: Int32 = 0
    while waitpid(pid, &status, WNOHANG) == 0 {
      meanwhile()
      usleep(10_000)
    }
    return status & 0x7F == 0 ? status >> 8 & 0xFF : 128 + status & 0x7F
  }

  /// Waits until health is answered with 200, or with another of `statuses`.
  func awaitHealth(_ statuses: Set<Int> = [200], atMost seconds: Double = 60) throws {
    let end = now() + seconds
    while true {
      if let connection = try? Client(port: port), let response = try? connection.send("GET", "/v1/sys/health"),
        statuses.contains(response.status)
      {
        return
      }
      var status: Int32 = 0
      if waitpid(pid, &status, WNOHANG) == pid {
        isRunning = false
        throw Problem("the server ended while it started")
      }
      if now() > end { throw Problem("the server does not answer within \(seconds) s") }
      usleep(200)
    }
  }

  /// Returns when the process has had nothing to do for half a second.
  func awaitIdle(atMost seconds: Double = 120) {
    let end = now() + seconds
    var before = -1.0
    while now() < end, processorSeconds > before {
      before = processorSeconds
      usleep(500_000)
    }
  }

  /// CPU seconds so far of all threads and of the processes it has started.
  var processorSeconds: Double { times.reduce(0) { $0 + $1.user + $1.system } }

  /// The part of `processorSeconds` outside the kernel.
  var userSeconds: Double { times.reduce(0) { $0 + $1.user } }

  private var times: [(user: Double, system: Double)] {
    let children = readFile("/proc/\(pid)/task/\(pid)/children").split(separator: " ")
    return ([String(pid)] + children.map(String.init)).compactMap(Self.times)
  }

  /// From /proc/PID/stat (proc_pid_stat(5)).
  private static func times(of pid: String) -> (user: Double, system: Double)? {
    let text = readFile("/proc/\(pid)/stat")
    guard let parenthesis = text.lastIndex(of: ")") else { return nil }
    let fields = text[parenthesis...].split(separator: " ")
    guard fields.count > 13, let user = Double(fields[12]), let system = Double(fields[13]) else { return nil }
    let ticks = Double(sysconf(Int32(_SC_CLK_TCK)))
    return (user / ticks, system / ticks)
  }

  /// Resident memory in megabytes.
  var residentMegabytes: Double { megabytes("VmRSS:") }

  /// The part of it that is the process's own, without mapped files, such as those of the storage.
  var ownMegabytes: Double { megabytes("RssAnon:") }

  /// In megabytes. The system can take back the pages of mapped files at any time.
  var memory: (anonymous: Double, files: Double) { (ownMegabytes, megabytes("RssFile:")) }

  private func megabytes(_ name: String) -> Double {
    for line in readFile("/proc/\(pid)/status").split(separator: "\n") where line.hasPrefix(name) {
      let fields = line.split(whereSeparator: { $0 == " " || $0 == "\t" })
      if fields.count > 1, let kilobytes = Double(fields[1]) { return kilobytes / 1024 }
    }
    return 0
  }
}

/// Runs a program to its end; returns the first 8 KiB of what it said.
func output(of command: [String], log: String) throws -> String {
  unlink(log)
  let status = try ServedProcess(command, port: 0, log: log).awaitEnd()
  let said = readFile(log)
  if status != 0 { throw Problem("\(command[0]) failed: \(said)") }
  return said
}

struct Problem: Error, CustomStringConvertible {
  let description: String
  init(_ description: String) { self.description = description }
}

/// Seconds of a clock that only goes forward.
func now() -> Double {
  var time = timespec()
  clock_gettime(CLOCK_MONOTONIC, &time)
  return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
}

func freePort() -> Int {
  let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
  defer { close(descriptor) }
  var address = loopback(port: 0)
  var length = socklen_t(MemoryLayout<sockaddr_in>.size)
  withUnsafeMutablePointer(to: &address) {
    $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
      _ = bind(descriptor, $0, length)
      _ = getsockname(descriptor, $0, &length)
    }
  }
  return Int(UInt16(bigEndian: address.sin_port))
}

func loopback(port: Int) -> sockaddr_in {
  var address = sockaddr_in()
  address.sin_family = sa_family_t(AF_INET)
  address.sin_port = UInt16(port).bigEndian
  address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
  return address
}
