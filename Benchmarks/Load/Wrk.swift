/// The load generator wrk (Debian's package of that name) with one thread.
struct Wrk {
  let connections: Int
  let seconds: Double
  /// For its script and what it prints.
  let folder: String

  /// Sends the requests again and again, in an order without rhythm.
  func run(against server: ServedProcess, _ requests: [[UInt8]]) throws -> Measurement {
    let script = folder + "/wrk.lua"
    try writeFile(Self.script(requests), to: script, mode: 0o600)
    let before = server.processorSeconds
    let userBefore = server.userSeconds
    // It takes whole seconds only.
    let said = try output(
      of: [
        "wrk", "-t1", "-c\(connections)", "-d\(max(1, Int(seconds.rounded())))s", "--timeout", "30s", "-s", script,
        "http://127.0.0.1:\(server.port)",
      ], log: folder + "/wrk.out")
    var result = Measurement()
    result.serverSeconds = server.processorSeconds - before
    result.userSeconds = server.userSeconds - userBefore
    result.megabytes = server.ownMegabytes
    guard let line = said.split(separator: "\n").first(where: { $0.hasPrefix("measured ") }) else {
      throw Problem("wrk said: \(said)")
    }
    let numbers = line.split(separator: " ").dropFirst().compactMap { Double($0) }
    guard numbers.count > 3 else { throw Problem("wrk said: \(said)") }
    guard numbers[2] == 0 else { throw Problem("\(Int(numbers[2])) requests failed") }
    result.requests = Int(numbers[0])
    result.seconds = numbers[1] / 1e6
    result.latencies = numbers[3...].map { Float($0 / 1e6) }
    return result
  }

  private static func script(_ requests: [[UInt8]]) -> [UInt8] {
    var script = Array("local requests = {\n".utf8)
    for request in requests {
      script.append(UInt8(ascii: "\""))
      for byte in request {
        if byte < 0x20 || byte > 0x7E || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\") {
          let digits = String(Int(byte))
          script += Array(("\\" + String(repeating: "0", count: 3 - digits.utf8.count) + digits).utf8)
        } else {
          script.append(byte)
        }
      }
      script += Array("\",\n".utf8)
    }
    // Without a function `request`, wrk asks for the text once and does not call Lua for each request.
    return script
      + Array(
        """
        }
        if #requests == 1 then
          wrk.format = function() return requests[1] end
        else
          local number = 0
          request = function()
            number = number + 1
            return requests[number * 7919 % #requests + 1]
          end
        end
        done = function(summary, latency)
          local errors = summary.errors
          local failed = errors.connect + errors.read + errors.write + errors.status + errors.timeout
          io.write("measured ", summary.requests, " ", summary.duration, " ", failed)
          for percent = 0, 99 do io.write(" ", latency:percentile(math.max(percent, 0.1))) end
          io.write("\\n")
        end

        """.utf8)
  }
}
