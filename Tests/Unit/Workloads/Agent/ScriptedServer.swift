import Client
import EngineFixture
import HTTPClientAPI
import JSONText
import Primitives
import SecretMemory
import ServerLogging

@testable import Agent

/// A server that responds by path, and counts the requests.
final class ScriptedServer: Sendable {
  typealias Response = @Sendable (OutboundRequest) -> OutboundResponse

  private let responses: Locked<StringMap<Response>>
  private let counts = Locked<StringMap<Int>>([:])

  /// - Parameter responses: by method and path, such as `GET /v1/secret/data/shop`.
  init(_ responses: StringMap<Response>) { self.responses = Locked(responses) }

  func count(_ request: String) -> Int { counts.withLock { $0[request] ?? 0 } }
  subscript(request: String) -> Response? {
    get { responses.withLock { $0[request] } }
    set { responses.withLock { $0[request] = newValue } }
  }

  var http: ScriptedHTTPClient {
    ScriptedHTTPClient { [self] (request) throws(HTTPClientError) in
      let target = request.url.dropFirst("http://server:8200".utf8.count)
      let name = "\(request.method) \(target.prefix { $0 != "?" })"
      counts.withLock { $0[name, default: 0] += 1 }
      guard let respond = responses.withLock({ $0[name] }) else { return .json(#"{"errors":[]}"#, status: 404) }
      return respond(request)
    }
  }

  var access: ServerAccess {
    get throws { ServerAccess(ClientConfiguration(address: try ServerAddress("http://server:8200")), http: http) }
  }

  func environment(_ variables: StringMap<String> = [:]) throws -> AgentEnvironment {
    AgentEnvironment(server: try access, variables: variables, log: .silent)
  }
}

extension OutboundRequest {
  func header(_ name: String) -> String? { headers.last { $0.name.lowercased() == name.lowercased() }?.value }
  var json: JSONValue { (try? JSONParser.parse(body ?? [])) ?? .null }
}
