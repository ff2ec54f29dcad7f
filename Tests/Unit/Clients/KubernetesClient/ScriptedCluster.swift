import EngineFixture
import HTTPClientAPI
import JSONText
import KubernetesClient
import Primitives
import SecretMemory

let server = "https://cluster.example:6443"

extension APIServerClient {
  /// A client for a script. Its pauses take no time.
  init(_ http: any HTTPClient, pauses: Locked<[TimeSpan]> = Locked([])) {
    self.init(
      ClusterAccess(server: server + "/", credential: StoredCredential(token: SecretBytes(copying: "secret".utf8))),
      http: http, version: "1.2.3", pause: { time in pauses.withLock { $0.append(time) } })
  }
}

extension OutboundRequest {
  subscript(header name: String) -> String? { headers.first { $0.name == name }?.value }
  var json: JSONValue? { body.flatMap { try? JSONParser.parse($0) } }
}

extension OutboundResponse {
  static func status(_ code: Int, _ reason: String, _ more: String = "") -> OutboundResponse {
    .json(
      #"{"kind":"Status","status":"Failure","code":\#(code),"reason":"\#(reason)","message":"m"\#(more)}"#, status: code
    )
  }
}

/// The error of a request that must fail.
func refusal<Result>(_ body: () throws -> Result) throws -> KubernetesError {
  do { _ = try body() } catch let error as KubernetesError { return error }
  throw Unexpected()
}

private struct Unexpected: Error, CustomStringConvertible { let description = "the request did not fail" }
