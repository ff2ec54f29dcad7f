internal import CSystem
internal import EngineAPI
internal import Glibc
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let seconds = Field.int("seconds", "The duration of the profile: 1 to 60 seconds, 10 by default.")
  static let debug = Field.int("debug", "Ignored: the response is always text.")
  static let profile = Field.string("profile", "The name of a profile. sys/pprof/ lists them.")
}

/// Profiles of the server process, with the paths of Vault's API. Coffer is not a Go program and has no goroutines, so
/// the responses contain data of the operating system and the memory allocator as text.
extension SystemEngine {
  static let profileRoutes: [Route<SystemEngine>] = [
    Route(
      "pprof/", traits: .unauthenticatedProfiles, summary: "List the available profiles",
      [.read: { _, _ in text(contents) }]),
    Route(
      "pprof/cmdline", traits: .unauthenticatedProfiles,
      summary: "The command line of the server, without the root token of a development server",
      [.read: { _, _ in text(commandLine) }]),
    Route(
      "pprof/goroutine", traits: .unauthenticatedProfiles, fields: [Fields.debug.description],
      summary: "The threads of the process",
      [.read: { _, _ in text(threads) }]),
    Route(
      "pprof/threads", traits: .unauthenticatedProfiles, summary: "The threads of the process",
      [.read: { _, _ in text(threads) }]),
    Route(
      "pprof/threadcreate", traits: .unauthenticatedProfiles, fields: [Fields.debug.description],
      summary: "The threads of the process",
      [.read: { _, _ in text(threads) }]),
    Route(
      "pprof/heap", traits: .unauthenticatedProfiles, fields: [Fields.debug.description],
      summary: "The memory of the process",
      [.read: { _, _ in text(memory) }]),
    Route(
      "pprof/allocs", traits: .unauthenticatedProfiles, fields: [Fields.debug.description],
      summary: "The memory of the process",
      [.read: { _, _ in text(memory) }]),
    Route(
      "pprof/profile", traits: .unauthenticatedProfiles, fields: [Fields.seconds.description],
      summary: "The processor time of each thread over some seconds, for one request at a time",
      [.read: { try profile($1) }]),
    Route(
      "pprof/{profile:any}", traits: .unauthenticatedProfiles, fields: [Fields.profile.description],
      summary: "Profiles that do not exist",
      [
        .read: { _, call in
          throw EngineError.notFound(
            "the profile \"\(call.capture("profile"))\" does not exist; sys/pprof/ lists the available profiles")
        }
      ]),
  ]

  private static let contents = """
    cmdline       the command line of the server
    heap, allocs  memory use, from the allocator and the operating system
    threads, goroutine, threadcreate
                  the threads with their state and processor time
    profile       processor time per thread over ?seconds=10 (1 to 60), and how often each was running

    """

  private static func text(_ text: String) -> Reply {
    Reply(.raw(contentType: "text/plain; charset=utf-8", Array(text.utf8)))
  }

  /// The command line with one argument per line. It does not show the value of the flag for a root token.
  private static var commandLine: String {
    var hidesNext = false
    return ProcFile.text("/proc/self/cmdline").split(separator: "\0").map { argument -> String in
      defer { hidesNext = argument.hasSuffix("dev-root-token-id") }
      if hidesNext { return "(not shown)" }
      guard let equals = argument.firstIndex(of: "="), argument[..<equals].hasSuffix("dev-root-token-id") else {
        return String(argument)
      }
      return argument[...equals] + "(not shown)"
    }.joined(separator: "\n") + "\n"
  }

  private static var ticksPerSecond: UInt64 { UInt64(clamping: sysconf(Int32(_SC_CLK_TCK))) }

  private static func column(_ text: String, _ width: Int) -> String {
    text + String(repeating: " ", count: max(1, width - text.utf8.count))
  }

  private static func milliseconds(_ ticks: UInt64) -> String { "\(ticks &* 1000 / max(1, ticksPerSecond))" }

  private static var threads: String {
    let all = ThreadStatus.all
    var states: [Character: Int] = [:]
    for thread in all { states[thread.state, default: 0] += 1 }
    let counts = states.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)" }.joined(separator: ", ")
    var out = "\(all.count) threads: \(counts) (R running, S waiting, D waiting for a disk)\n\n"
    out += column("id", 10) + column("name", 18) + column("state", 7) + column("user ms", 12) + column("system ms", 12)
    out += "waits in\n"
    for thread in all {
      out += column("\(thread.id)", 10) + column(thread.name, 18) + column(String(thread.state), 7)
      out += column(milliseconds(thread.user), 12) + column(milliseconds(thread.system), 12) + thread.waitChannel + "\n"
    }
    return out
  }

  private static var memory: String {
    let heap = mallinfo2()
    let status = ProcFile.fields("/proc/self/status")
    let mapped = ProcFile.fields("/proc/self/smaps_rollup")
    let rows: [(String, UInt64)] = [
      ("in use", UInt64(heap.uordblks) &+ UInt64(heap.hblkhd)), ("free, cached for reuse", UInt64(heap.fordblks)),
      ("free, can be returned", UInt64(heap.keepcost)), ("arenas", UInt64(heap.arena)),
      ("mapped for large blocks", UInt64(heap.hblkhd)), ("resident", ProcFile.bytes(status["VmRSS"])),
      ("peak resident", ProcFile.bytes(status["VmHWM"])), ("locked", ProcFile.bytes(status["VmLck"])),
      ("resident, private", ProcFile.bytes(mapped["Private_Dirty"])), ("swapped out", ProcFile.bytes(status["VmSwap"])),
    ]
    return "bytes\n" + rows.map { column($0.0, 26) + "\($0.1)\n" }.joined()
  }

  // MARK: Profile over time

  private static let maximumSeconds: Int64 = 60
  private static let interval = TimeSpan.milliseconds(50)

  /// Takes the profile while it streams the response, so that no other work waits for it, not even the sealing of the
  /// server.
  private static func profile(_ call: Call) throws -> Reply {
    let seconds = try call[Fields.seconds] ?? 10
    guard (1...maximumSeconds).contains(seconds) else {
      throw EngineError.invalid("seconds must be between 1 and \(maximumSeconds)")
    }
    let profiling = try call.session.node.profiling
    return Reply(
      .stream(contentType: "text/plain; charset=utf-8") { send in
        guard profiling.begin() else {
          return try send(Array("another profile is in progress; try again when it is complete\n".utf8))
        }
        defer { profiling.end() }
        // Exclude this thread, which is only busy with the profile.
        let currentThread = Int(coffer_thread_id())
        let threads = { ThreadStatus.all.filter { $0.id != currentThread } }
        var profile = ThreadProfile(threads())
        let end = Deadline(after: .seconds(Int64(seconds)))
        while !end.hasPassed {
          WallClock.sleep(interval)
          profile.sample(threads())
          // Sending an empty chunk detects whether the client has disconnected.
          if profile.samples % 20 == 0 { try send([]) }
        }
        let rows = profile.rows(threads(), ticksPerSecond: ticksPerSecond)
        var out = "\(seconds) s, \(profile.samples) samples\n\n"
        out += column("id", 10) + column("name", 18) + column("user ms", 12) + column("system ms", 12) + "running in\n"
        for row in rows {
          out += column("\(row.id)", 10) + column(row.name, 18) + column("\(row.userMilliseconds)", 12)
          out += column("\(row.systemMilliseconds)", 12) + "\(row.running) samples\n"
        }
        try send(Array(out.utf8))
      })
  }
}
