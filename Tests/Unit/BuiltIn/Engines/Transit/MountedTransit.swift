import EngineAPI
import EngineFixture
import JSONText
import Primitives
import StorageAPI
import Testing

@testable import TransitEngine

private struct NoOrigin: CallOrigin {}

/// The response to a request, with the status that the kernel would return.
struct TestResponse: Equatable {
  var status: Int
  var data: JSONValue?
  var warnings: [String] = []
  var errors: [String] = []

  subscript(name: String) -> JSONValue? { data?[name] }
  func text(_ name: String) -> String { data?[name]?.stringValue ?? "" }
  var error: String { errors.first ?? "" }
}

/// A transit mount with a test clock. It handles requests like the kernel.
final class MountedTransit: Sendable {
  let store: FaultyStore
  let now = Locked(Timestamp(seconds: 1_700_000_000))
  let mount: TransitMount
  private let engine: MountedEngine

  init(store: FaultyStore = FaultyStore(), seed: UInt64 = 1, options: StringMap<String> = [:]) throws {
    self.store = store
    let now = now
    let context = MountContext(
      path: { "transit/" }, accessor: "transit_00000000", uuid: "u", type: "transit",
      storage: StorageView(store, prefix: "mount/"), clock: WallClock { now.withLock { $0 } }, random: .seeded(seed),
      settings: { MountSettings(defaultTTL: .seconds(1), maxTTL: .seconds(1), options: options) }, log: { _, _ in })
    mount = try TransitMount(context: context)
    engine = MountedEngine(mount)
  }

  func step(_ span: TimeSpan) { now.withLock { $0 = $0 + span } }

  @discardableResult
  func call(_ operation: Operation, _ path: String, _ fields: JSONObject = [:]) throws -> TestResponse {
    guard let match = try? engine.match(path, isList: operation == .list) else {
      return TestResponse(status: 404, errors: ["unsupported path"])
    }
    let (route, captures) = (match.route, match.captures)
    func made(_ operation: Operation) -> Call {
      Call(
        id: "id", operation: operation, mountPoint: "transit/", path: path, captures: captures, fields: fields,
        rawBody: [], headers: [:], remoteAddress: "127.0.0.1", now: now.withLock { $0 }, principal: nil, wrapTTL: nil,
        origin: NoOrigin())
    }
    do {
      var operation = operation
      if operation == .update, let exists = route.exists, try !exists(made(.update)) { operation = .create }
      let reply = try route.run(made(operation))
      var response = TestResponse(status: 200, warnings: reply.warnings)
      switch reply.content {
      case .none: response.status = operation == .read || operation == .list ? 404 : 204
      case .data(let text): response.data = try text.parsed()
      default: Issue.record("an answer of a kind that transit does not have")
      }
      response.status = reply.status ?? response.status
      return response
    } catch let error as EngineError {
      return TestResponse(status: error.status, errors: error.messages)
    }
  }

  @discardableResult
  func write(_ path: String, _ fields: JSONObject = [:]) throws -> TestResponse { try call(.update, path, fields) }
  func read(_ path: String) throws -> TestResponse { try call(.read, path) }

  /// Creates a key and expects success.
  func key(_ name: String, _ fields: JSONObject = [:]) throws {
    let response = try write("keys/" + name, fields)
    #expect(response.status == 200, "\(response.errors)")
  }

  func encrypt(_ name: String, _ text: String, _ fields: JSONObject = [:]) throws -> String {
    var fields = fields
    fields["plaintext"] = .string(Base64.encode(Array(text.utf8)))
    return try write("encrypt/" + name, fields).text("ciphertext")
  }

  /// Returns the plaintext or the error.
  func decrypt(_ name: String, _ ciphertext: String, _ fields: JSONObject = [:]) throws -> String {
    var fields = fields
    fields["ciphertext"] = .string(ciphertext)
    let response = try write("decrypt/" + name, fields)
    guard response.status == 200 else { return "error: " + response.error }
    return String(decoding: try Base64.decode(response.text("plaintext")), as: UTF8.self)
  }
}
