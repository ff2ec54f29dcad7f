package import JSONText
package import Primitives

/// Six metrics of the last hour, for the charts of the web interface. Each minute has one value.
package final class MetricHistory: Sendable {
  static let minutes = 60

  /// A value is the maximum of its samples, or nil if the server was not running.
  struct Minute: Equatable {
    var number: Int64
    var requests: UInt64 = 0
    var milliseconds = 0.0
    var seconds = 0.0
    var inFlight = 0.0
    var connections = 0.0
    var leases = 0.0
    var memory = 0.0
  }

  private struct State {
    var minutes: [Minute] = []
    var last: (time: Timestamp, requests: UInt64, milliseconds: Double)?
  }

  private let state = Locked(State())

  private static func minute(of time: Timestamp) -> Int64 { time.nanoseconds / TimeSpan.seconds(60).nanoseconds }

  /// Adds a sample. The server does this every ten seconds.
  package func record(_ metrics: MetricsRegistry, at now: Timestamp) {
    let requests = metrics.summary("vault.core.handle_request").reading()
    let inFlight = metrics.gauge("vault.core.in_flight_requests").value
    let connections = metrics.gauge("vault.http.connections").value
    let leases = metrics.gauge("vault.expire.num_leases").value
    let memory = metrics.gauge("vault.runtime.sys_bytes").value
    state.withLock { state in
      let number = Self.minute(of: now)
      // After a change of the clock, later minutes are wrong.
      state.minutes.removeAll { $0.number > number || $0.number <= number - Int64(Self.minutes) }
      var minute = state.minutes.last?.number == number ? state.minutes.removeLast() : Minute(number: number)
      if let last = state.last, now > last.time {
        minute.requests &+= requests.count &- last.requests
        minute.milliseconds += requests.sum - last.milliseconds
        minute.seconds += Double((now - last.time).nanoseconds) / 1e9
      }
      minute.inFlight = max(minute.inFlight, inFlight)
      minute.connections = max(minute.connections, connections)
      minute.leases = max(minute.leases, leases)
      minute.memory = max(minute.memory, memory)
      state.minutes.append(minute)
      state.last = (now, requests.count, requests.sum)
    }
  }

  /// - Returns: lists of 60 values that end with the present minute. A value is null if there is no sample.
  package func json(at now: Timestamp) -> JSONObject {
    let minutes = state.withLock { $0.minutes }
    let end = Self.minute(of: now)
    func values(_ value: (Minute) -> Double?) -> JSONValue {
      var list = [JSONValue](repeating: .null, count: Self.minutes)
      for minute in minutes {
        let index = minute.number - end + Int64(Self.minutes) - 1
        guard list.indices.contains(Int(index)), let number = value(minute), number.isFinite else { continue }
        list[Int(index)] = .number(JSONNumber(text: MetricsRegistry.decimal(number)))
      }
      return .array(list)
    }
    return [
      "end": .string(Timestamp(seconds: (end + 1) * 60).rfc3339),
      "interval": 60,
      "requests_per_second": values { $0.seconds > 0 ? Double($0.requests) / $0.seconds : nil },
      "milliseconds_per_request": values { $0.requests > 0 ? $0.milliseconds / Double($0.requests) : nil },
      "requests_in_flight": values(\.inFlight),
      "connections": values(\.connections),
      "leases": values(\.leases),
      "memory_bytes": values(\.memory),
    ]
  }
}
