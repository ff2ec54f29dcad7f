internal import AWSClient
internal import AWSSignature
internal import EngineAPI
internal import HTTPClientAPI
internal import Primitives

extension AWSMethod: ProbedEngine {
  /// Checks the services that logins need, and the configured access key. Any response of a service is good, unless it
  /// reports an error of its own.
  func probe(_ system: String, now: Timestamp) throws -> ProbeResult {
    let kinds = try roles.names().compactMap { try roles[$0].get()?.kind }
    if kinds.isEmpty { return .unused }
    let access = try serverAccess()
    let settings = access.configuration
    var endpoints =
      kinds.contains { $0 != .iam } && !settings.machinesEndpoint.isEmpty ? [settings.machinesEndpoint] : []
    if kinds.contains(.iam) {
      endpoints.append(
        settings.tokensEndpoint.isEmpty ? address("sts", settings.tokensRegion) : settings.tokensEndpoint)
    }
    for endpoint in endpoints {
      var request = OutboundRequest("POST", AWSEndpoint.url(endpoint) + "/", body: [])
      request.limits.total = .seconds(10)
      do throws(HTTPClientError) {
        let status = try context.http.send(request).status
        if status >= 500 { return .fails("\(endpoint) responds with status \(status)") }
      } catch { return .fails("\(endpoint) does not respond: \(error)") }
    }
    guard kinds.contains(.iam), !settings.accessKeyID.isEmpty else { return .works }
    let region = settings.tokensRegion.isEmpty ? AWSPartition.commercial.usersRegion : settings.tokensRegion
    do throws(EngineError) {
      _ = try access.service("sts", region: region, assuming: nil).query("GetCallerIdentity", version: "2011-06-15", [])
    } catch { return .fails(error.description) }
    return .works
  }
}
