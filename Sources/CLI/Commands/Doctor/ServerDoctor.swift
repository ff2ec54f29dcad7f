package import Client
internal import CommandFramework
internal import HTTPClientAPI
package import JSONText
package import Primitives
internal import ServerProblems

/// The checks that need only a client. `coffer doctor` and `sys/doctor` both call them.
package struct ServerDoctor {
  /// A server that works reports its status at once.
  private static let statusTimeout: TimeSpan = .seconds(10)

  private var client: APIClient
  private let installedVersion: String
  private let now: Timestamp
  private let isQuick: Bool

  package init(_ client: APIClient, installedVersion: String, now: Timestamp, isQuick: Bool) {
    self.client = client
    self.client.configuration.retries.limit = 0
    self.installedVersion = installedVersion
    self.now = now
    self.isQuick = isQuick
  }

  /// The findings for a client inside the server, the most urgent first.
  package func report() -> [JSONValue] { DoctorFinding.byUrgency(examine(mayBeBalanced: false).findings).map(\.json) }

  /// - Parameter mayBeBalanced: whether the client's address can lead to several nodes.
  func examine(mayBeBalanced: Bool) -> (findings: [DoctorFinding], isRunning: Bool) {
    var probe = client
    probe.configuration.timeout = min(client.configuration.timeout, Self.statusTimeout)
    var status: JSONObject? = nil
    var silence: APIError? = nil
    do throws(APIError) { status = try probe.object(APIRequest("GET", "sys/seal-status")) } catch { silence = error }
    let ofServer = status.map(server) ?? [noStatus(silence)]
    // The list has the same problems with their causes, if the cluster can still be asked.
    let ofNode = ListedProblems.ofNode(probe).filter { own in !ofServer.contains { $0.kind == own.kind } }
    let ofAddress = mayBeBalanced && status?["storage_type"] == "raft" ? SeveralLeaders.findings(probe) : []
    return (ofNode + ofAddress + ofServer, status != nil || silence?.isResponse == true)
  }

  private func noStatus(_ error: APIError?) -> DoctorFinding {
    let address = client.configuration.address.origin
    if error?.suggestsOtherScheme == true, let other = addressWithOtherScheme() {
      return DoctorFinding(
        .outage, "server", "the server does not respond at \(address), but at \(other)",
        advice: "export VAULT_ADDR=" + PlainText.shellWord(other))
    }
    if let error, error.isResponse {
      return DoctorFinding(
        .outage, "server", PlainText.oneLine("the server at \(address) cannot be used: \(error.summary)"),
        advice: error.status == nil
          ? "renew its certificate, or set VAULT_CACERT to its authority" : "its log has the cause")
    }
    return DoctorFinding(
      .outage, "server", "no server responds at \(address)",
      advice:
        "systemctl status coffer; or set VAULT_ADDR if the address is wrong; to start a server: coffer help server")
  }

  /// Finds HTTPS that was sent to a listener without TLS, and the reverse. The probe has no credentials.
  private func addressWithOtherScheme() -> String? {
    let address = client.configuration.address
    if case .unix = address.endpoint { return nil }
    // Without a port, the other scheme would lead to another one.
    guard HostAndPort(address.authority)?.port != nil else { return nil }
    let other = (address.isSecure ? "http://" : "https://") + address.authority
    guard let configuration = try? ClientConfiguration(variables: ["VAULT_ADDR": other]) else { return nil }
    var probe = client
    probe.configuration = configuration
    probe.configuration.retries.limit = 0
    probe.configuration.timeout = Self.statusTimeout
    do throws(APIError) {
      return try probe.object(APIRequest("GET", "sys/seal-status"))["sealed"] == nil ? nil : other
    } catch { return nil }
  }

  private func server(_ status: JSONObject) -> [DoctorFinding] {
    if status["initialized"] == false, status["initializes_itself"] == true {
      let advice = status["warnings"]?.arrayValue?.first?.stringValue ?? "its log says what it waits for"
      return [DoctorFinding(.outage, "server", "it has not initialised itself", advice: advice).being(.notInitialized)]
    }
    if status["initialized"] == false {
      return [DoctorFinding(.outage, "server", "it is not initialised", advice: "coffer operator init")]
    }
    if status["sealed"] != false {
      let isAutomatic = status["recovery_seal"] == true
      let unseal = "coffer operator unseal, with \(status["t"].cell) key\(status["t"] == 1 ? "" : "s")"
      return [
        DoctorFinding(
          .outage, "server", isAutomatic ? "it is sealed, although it unseals itself" : "it is sealed",
          advice: isAutomatic
            ? "journalctl -u coffer shows whether its seal responds; after `operator seal`: coffer operator unseal"
            : unseal
        ).being(.sealed)
      ]
    }
    return [DoctorFinding(.ok, "server", "it is unsealed")]
      + ServerChecks(client: client, installedVersion: installedVersion, now: now, status: status, isQuick: isQuick)
      .findings()
  }
}

extension APIError {
  /// A listener with TLS refuses plain HTTP with status 400.
  fileprivate var suggestsOtherScheme: Bool {
    if case .unreachable(_, _, let error) = self { error.kind == .tls } else { status == 400 }
  }

  /// Something listens at the address.
  fileprivate var isResponse: Bool {
    if case .unreachable(_, _, let error) = self { error.kind == .tls } else { true }
  }
}
