internal import Client
internal import CommandFramework
internal import Primitives

struct MonitorCommand: Command {
  let words = ["monitor"]
  let synopsis = "Stream the server's log"
  let details = """
    Prints new log lines of the server until you interrupt it.

        $ coffer monitor -log-level=debug
    """
  private let level = Flag<String>("log-level", default: "info", "Lowest log level to print.")
  private let form = Flag<String>("log-format", default: "standard", "Log format: \"standard\" or \"json\".")
  var flags: [any AnyFlag] { [level, form] }

  func run(_ call: Invocation) throws(CommandFailure) {
    if !["standard", "json"].contains(call[form]) {
      throw .local("\(call[form]) is an unknown log format (expected \"standard\" or \"json\")")
    }
    let levels = ["trace", "debug", "info", "warn", "error"]
    guard levels.contains(call[level].lowercased()) else {
      throw .local("\(call[level]) is an unknown log level. Valid log levels are: [\(levels.joined(separator: " "))]")
    }
    let client = try call.client()
    let request = APIRequest(
      "GET", "sys/monitor", query: [("log_format", call[form]), ("log_level", call[level].lowercased())])
    _ = try call.attempt("Error starting monitor") { () throws(APIError) in
      try client.raw(request) { piece in
        call.environment.writeOutput(Array(piece))
        return true
      }
    }
  }
}
