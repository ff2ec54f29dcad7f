import EngineFixture
import HTTPClientAPI
import JSONText
import KubernetesClient
import Primitives

/// An API server that keeps objects in memory, with versions and conflicts.
final class MemoryCluster: Sendable {
  private struct State {
    var objects: StringMap<JSONObject> = [:]
    var version: Int64 = 0
    var isReachable = true
    var requests: [String] = []
  }

  private let state = Locked(State())

  var requests: [String] { state.withLock { $0.requests } }
  var isReachable: Bool {
    get { state.withLock { $0.isReachable } }
    set { state.withLock { $0.isReachable = newValue } }
  }
  func object(_ path: String) -> JSONObject? { state.withLock { $0.objects[path] } }
  func remove(_ path: String) { state.withLock { $0.objects[path] = nil } }

  var client: APIServerClient {
    APIServerClient(
      ScriptedHTTPClient { (request: OutboundRequest) throws(HTTPClientError) in try self.respond(request) })
  }

  private func respond(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    try state.withLock { (state) throws(HTTPClientError) in
      if !state.isReachable { throw HTTPClientError(.timeout, "timed out") }
      var path = String(request.url.dropFirst(server.utf8.count))
      state.requests.append("\(request.method) \(path)")
      var body = request.json?.objectValue ?? [:]
      if request.method == "POST" {
        path += "/" + (body["metadata"]?["name"]?.stringValue ?? "")
        if state.objects[path] != nil { return .status(409, "AlreadyExists") }
      } else {
        guard let stored = state.objects[path] else { return .status(404, "NotFound") }
        if request.method == "GET" { return .json(JSONText(stored).string) }
        if request.method == "PATCH" {
          body = JSONObject(stored.members.map { ($0.name, body[$0.name] ?? $0.value) })
        } else if body["metadata"]?["resourceVersion"] != stored["metadata"]?["resourceVersion"] {
          return .status(409, "Conflict")
        }
      }
      state.version += 1
      var object = KubernetesObject(body)
      object.metadata["resourceVersion"] = .string(String(state.version))
      state.objects[path] = object.json
      return .json(JSONText(object.json).string)
    }
  }
}
