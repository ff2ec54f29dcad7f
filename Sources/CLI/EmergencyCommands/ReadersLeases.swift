internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

/// The leases of the tokens that an emergency has revoked. The server ends them in the background.
struct ReadersLeases {
  private static let timeLimit: TimeSpan = .seconds(30)

  private var leases: [JSONValue] = []
  private var isComplete: Bool = true

  /// - Parameter token: a token in the response of `sys/audit-accessors`.
  mutating func add(of token: JSONValue) {
    leases += token["leases"]?.arrayValue ?? []
    isComplete = isComplete && token["has_more_leases"] != true
  }

  /// Waits for the revocations, and returns a line for each access that may go on.
  func remainingAccess(_ client: APIClient) -> [String] {
    var client = client
    // The server warns of a lease that it has already ended.
    client.warn = { _ in }
    client.configuration.retries.limit = 0
    client.configuration.timeout = Self.timeLimit
    let deadline = Deadline(after: Self.timeLimit)
    var lines = isComplete ? [] : ["Unknown: whether all leases have ended, because a token has too many."]
    for lease in leases {
      let id = lease["lease_id"].cell
      if let rest = lease["stays_valid"]?.stringValue, !rest.isEmpty { lines.append("Not ended with \(id): \(rest).") }
      if deadline.hasPassed {
        lines.append("Unknown: whether \(id) has ended.")
        continue
      }
      do throws(APIError) {
        _ = try client.put(Self.namespace(of: lease) + "sys/leases/revoke", ["lease_id": .string(id), "sync": true])
      } catch {
        let state = error.status == 400 ? "Not ended: \(id)" : "Unknown: whether \(id) has ended"
        lines.append("\(state): \(error.summary)")
      }
    }
    return lines + StringSet(leases.map(Self.namespace)).sorted().flatMap { openSessions(in: $0, client) }
  }

  /// The server may have been first with a revocation, and then only its list of problems has the warning.
  private func openSessions(in namespace: String, _ client: APIClient) -> [String] {
    do throws(APIError) {
      let problems = try client.read(namespace + "sys/problems/mounts")?.data?["problems"]?.arrayValue ?? []
      return problems.filter { $0["kind"] == "sessions_open" }.map { "Not ended: " + $0["cause"].cell }
    } catch { return ["Unknown: whether database sessions are still open: \(error.summary)"] }
  }

  private static func namespace(of lease: JSONValue) -> String { lease["namespace_path"]?.stringValue ?? "" }
}
