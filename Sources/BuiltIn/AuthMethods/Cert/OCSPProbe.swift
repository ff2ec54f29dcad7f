internal import EngineAPI
internal import HTTPClientAPI
internal import Primitives

/// The OCSP responders of each role are a system of their own. CRLs report their failures when they are refreshed.
extension CertMethod: ProbedEngine {
  private static let systemPrefix: String = "ocsp:"

  func systems() throws -> [String] { try roles.names().map { Self.systemPrefix + $0 } }

  func system(ofLogin grant: LoginGrant) -> String { Self.systemPrefix + (grant.metadata["cert_name"] ?? "") }

  /// Notes the responders that a verified certificate names, and asks for a probe if its check has failed.
  func noteResponders(_ responders: [String], ofRole name: String, hasFailed: Bool) {
    if !responders.isEmpty { lastResponders.withLock { $0[name] = responders } }
    if hasFailed { context.probes.noteFailure(Self.systemPrefix + name) }
  }

  /// A responder that works reports that an empty request is malformed.
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    guard let name = system.after(prefix: Self.systemPrefix).map(String.init), let settings = try role(name)?.ocsp,
      settings.isEnabled, !settings.failsOpen
    else { return .unused }
    let overrides = settings.servers ?? []
    let responders = overrides.isEmpty ? lastResponders.withLock { $0[name] } ?? [] : overrides
    if responders.isEmpty { return .unknown }
    var failures: [String] = []
    for url in responders {
      var request = OutboundRequest("POST", url, headers: [("Content-Type", "application/ocsp-request")], body: [])
      request.limits.total = .seconds(10)
      do throws(HTTPClientError) {
        let status = try context.http.send(request).status
        if status < 500 { return .works }
        failures.append("OCSP responder \(url) answered with status \(status)")
      } catch { failures.append("OCSP responder \(url): \(error)") }
    }
    return .fails(failures.joined(separator: "; "))
  }
}
