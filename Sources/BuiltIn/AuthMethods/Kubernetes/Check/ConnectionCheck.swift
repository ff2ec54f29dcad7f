internal import EngineAPI
internal import HTTPClientAPI
internal import JSONText
internal import LoginChecks
internal import Primitives

/// Checks the way to the API server, and what Coffer may do there.
struct ConnectionCheck {
  let server: APIServer
  let configuration: KubernetesLoginConfiguration
  /// Whose token Coffer uses, for people.
  let credentialName: String
  let now: Timestamp

  func findings() -> [Finding] {
    let name = "API server"
    let expected = "responds at \(server.host)"
    let version: OutboundResponse
    do throws(EngineError) { version = try server.get("/version") } catch {
      return [Finding(name, .failed, expected: expected, found: error.description)]
    }
    let isTrusted = server.host.hasPrefix("https:")
    let trust = isTrusted ? "responds, and its certificate is trusted" : "responds, without TLS"
    return [Finding(name, .ok, expected: expected, found: trust), ClockCheck.finding(version, now: now), reviewer()]
      + issuer()
  }

  /// An invented token is enough to learn whether Coffer may ask.
  private func reviewer() -> Finding {
    let expected = "\(credentialName) may review tokens"
    if configuration.validatesLocally {
      return Finding("reviewer", .skipped, expected: expected, found: "not needed, because local_validation is on")
    }
    if server.credential == nil {
      return Finding("reviewer", .skipped, expected: expected, found: "no token: repeat the check with one")
    }
    do throws(EngineError) {
      let response = try server.requestReview("coffer-check", audiences: [])
      let isReview = response.isSuccess && TokenReview(response.body) != nil
      let found =
        switch response.status {
        case 200..<300: isReview ? "allowed" : "the response is not a TokenReview"
        case 401: "the API server does not accept \(credentialName): it has expired, or is from another cluster"
        case 403: "not allowed: the ServiceAccount needs the ClusterRole system:auth-delegator"
        default: "status \(response.status)"
        }
      return Finding("reviewer", isReview, expected: expected, found: found)
    } catch { return Finding("reviewer", .failed, expected: expected, found: error.description) }
  }

  /// Other settings do not depend on the issuer's documents, so they are not checked then.
  private func issuer() -> [Finding] {
    guard configuration.validatesLocally || !configuration.ignoresIssuer else { return [] }
    let name = "issuer"
    do throws(EngineError) {
      let actual = try server.keys(issuer: "").issuer
      let expected = configuration.issuer.isEmpty ? actual : configuration.issuer
      return [Finding(name, expected == actual, expected: expected, found: actual)]
    } catch { return [Finding(name, .failed, expected: configuration.issuer, found: error.description)] }
  }
}
