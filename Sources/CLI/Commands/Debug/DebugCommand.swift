internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct DebugCommand: Command {
  let words = ["debug"]
  let synopsis = "Collect diagnostic data from a server"
  let details = """
    Requests the server's configuration (without secrets), health, metrics and other state at
    intervals, and writes the responses to a .tar.gz file or, with -compress=false, to a folder. If
    a response is missing, for example because the token has no permission, index.json contains the
    reason.

        $ coffer debug -duration=1m -output=case42
    """
  private let duration = Flag<TimeSpan>("duration", default: .seconds(120), "How long to collect data.")
  private let interval = Flag<TimeSpan>("interval", default: .seconds(30), "Time between requests.")
  private let metricsInterval = Flag<TimeSpan>(
    "metrics-interval", default: .seconds(10), "Time between requests for metrics.")
  private let output = Flag<String>(
    "output", "File or folder to write. It is never overwritten. By default named after the current time.")
  private let compress = Flag<Bool>("compress", default: true, "Write a .tar.gz file instead of a folder.")
  private let targets = Flag<[String]>(
    "target", "Data to collect: config, host, metrics, requests or server-status. Everything by default. Repeatable.")
  private let logFormat = Flag<String>(
    "log-format", default: "standard", "No effect: the log is not collected. Use \"monitor\" instead.")
  var flags: [any AnyFlag] { [duration, interval, metricsInterval, output, compress, targets, logFormat] }

  private struct Source {
    let target: String
    let path: String
    var interval = TimeSpan.zero
    /// Time of the next request, counted from the start.
    var next = TimeSpan.zero
    var round: Int64 = 1
  }

  private static let sources = [
    ("config", "sys/config/state/sanitized"), ("host", "sys/host-info"), ("metrics", "sys/metrics"),
    ("requests", "sys/in-flight-req"), ("server-status", "sys/seal-status"), ("server-status", "sys/leader"),
    ("server-status", "sys/ha-status"), ("server-status", "sys/key-status"),
  ].map { Source(target: $0.0, path: $0.1) }

  func run(_ call: Invocation) throws(CommandFailure) {
    var selected = Self.sources.filter { call[targets].isEmpty || call[targets].contains($0.target) }
    if selected.isEmpty { throw .local("No such target: \(call[targets].joined(separator: ", "))") }
    for flag in [interval, metricsInterval] where call[flag] < .seconds(1) {
      throw .local("-\(flag.name) must be 1s or more")
    }
    guard ["standard", "json"].contains(call[logFormat]) else {
      throw .local("\(call[logFormat]) is an unknown log format (expected \"standard\" or \"json\")")
    }
    for index in selected.indices {
      selected[index].interval = call[selected[index].target == "metrics" ? metricsInterval : interval]
    }
    let start = call.environment.clock.now()
    let stamp = start.rfc3339.filter { $0.isNumber || $0 == "T" || $0 == "Z" }
    let path = call[output].isEmpty ? "coffer-debug-\(stamp)" : call.environment.expanded(call[output])
    var client = try call.client()
    client.configuration.retries.limit = 0
    var package = try DebugPackage(path, isArchived: call[compress], files: call.environment.files)
    call.print(
      "==> Writing to \(package.archive ?? package.folder) for \(call[duration].goDescription), every "
        + "\(call[interval].goDescription), metrics every \(call[metricsInterval].goDescription)")
    let errors = collect(&selected, from: client, into: &package, call)
    let index: JSONObject = [
      "version": .string(call.environment.version), "address": .string(client.configuration.address.origin),
      "begin": .string(start.rfc3339), "end": .string(call.environment.clock.now().rfc3339),
      "targets": .strings(StringSet(selected.map(\.target)).sorted()), "errors": .array(errors),
    ]
    let text = IndentedJSON.text(.object(index)) + "\n"
    do throws(FileError) { try package.add("index.json", Array(text.utf8)) } catch {
      throw .local("Error writing the index: \(error)")
    }
    let result: String
    do throws(FileError) { result = try package.finish(call.environment.clock.now()) } catch {
      throw .local("Error encountered during bundle compression: \(error)")
    }
    if !errors.isEmpty { call.warn("Some responses are missing. For the reasons, see index.json in \(result).") }
    call.print("Success! Wrote \(result)")
  }

  /// Sends each request at the start and then at its interval until the duration is over.
  /// - Returns: the failed requests.
  private func collect(
    _ sources: inout [Source], from client: APIClient, into package: inout DebugPackage, _ call: Invocation
  ) -> [JSONValue] {
    var errors: [JSONValue] = []
    var passed = TimeSpan.zero
    while let due = sources.map(\.next).min(), due == .zero || due < call[duration] {
      if due > passed { call.environment.sleep(TimeSpan(nanoseconds: due.nanoseconds &- passed.nanoseconds)) }
      passed = due
      for index in sources.indices where sources[index].next == due {
        let source = sources[index]
        let name = source.path.split(separator: "/").joined(separator: "_")
        var failure: String?
        do throws(APIError) {
          let body = try client.raw(APIRequest("GET", source.path)).body
          do throws(FileError) { try package.add("\(name)-\(source.round).json", body) } catch { failure = "\(error)" }
        } catch { failure = "\(error)" }
        if let failure {
          errors.append([
            "path": .string(source.path), "round": .int(source.round), "error": .string(failure),
          ])
        }
        sources[index].next = TimeSpan(nanoseconds: due.nanoseconds &+ source.interval.nanoseconds)
        sources[index].round += 1
      }
    }
    return errors
  }
}
