import EngineAPI
import EngineFixture
import JSONText
import Primitives
import Testing

@testable import KVEngine

private struct NoOrigin: CallOrigin {}

/// The response to a request, with the status that the kernel would return.
struct TestResponse: Equatable {
  var status: Int
  var data: JSONValue?
  var warnings: [String] = []
  var errors: [String] = []
  var leaseDuration: Int64 = 0
}

/// A KV mount with a clock that tests set. It calls the engine like the kernel.
final class MountedKV: Sendable {
  let store: FaultyStore
  let now = Locked(Timestamp(seconds: 1_700_000_000))
  let settings: Locked<MountSettings>
  private let engine: Locked<MountedEngine>

  init(version: String?, store: FaultyStore = FaultyStore()) throws {
    self.store = store
    let settings = Locked(
      MountSettings(
        defaultTTL: .seconds(2_764_800), maxTTL: .seconds(2_764_800), options: version.map { ["version": $0] } ?? [:]))
    self.settings = settings
    engine = Locked(try KV.type.make(Self.context(store, settings, now)))
  }

  private static func context(
    _ store: FaultyStore, _ settings: Locked<MountSettings>, _ now: Locked<Timestamp>
  ) -> MountContext {
    MountContext(
      path: { "secret/" }, accessor: "kv_00000000", uuid: "u", type: "kv",
      storage: StorageView(store, prefix: "mount/"), clock: WallClock { now.withLock { $0 } },
      random: .seeded(1), settings: { settings.withLock { $0 } }, log: { _, _ in })
  }

  /// Changes the version to 2, like `tune`.
  func upgrade() throws {
    settings.withLock { $0.options["version"] = "2" }
    try engine.withLock { $0 }.tuned()
    try remount()
  }

  func remount() throws {
    let fresh = try KV.type.make(Self.context(store, settings, now))
    engine.withLock { $0 = fresh }
  }

  func step(_ span: TimeSpan) { now.withLock { $0 = $0 + span } }

  static func person(_ name: String, entity: String = "") -> Principal {
    Principal(
      displayName: name, accessor: "a", policies: [], entityID: entity, type: .service, metadata: [:],
      cubbyholeID: "c", clientID: entity.isEmpty ? "digest" : entity, isRoot: false, expires: nil)
  }

  @discardableResult
  func call(
    _ operation: Operation, _ path: String, _ fields: JSONObject = [:], by principal: Principal? = person("token")
  ) throws -> TestResponse {
    let engine = engine.withLock { $0 }
    guard let match = try? engine.match(path, isList: operation == .list) else {
      return TestResponse(status: 404, errors: ["unsupported path"])
    }
    let (route, captures) = (match.route, match.captures)
    func made(_ operation: Operation) -> Call {
      Call(
        id: "id", operation: operation, mountPoint: "secret/", path: path, captures: captures, fields: fields,
        rawBody: [], headers: [:], remoteAddress: "127.0.0.1", now: now.withLock { $0 }, principal: principal,
        wrapTTL: nil, origin: NoOrigin())
    }
    do {
      var operation = operation
      if operation == .update, let exists = route.exists, try !exists(made(.update)) { operation = .create }
      let reply = try route.run(made(operation))
      var response = TestResponse(status: 200, warnings: reply.warnings, leaseDuration: reply.leaseDuration)
      switch reply.content {
      case .none: response.status = operation == .read || operation == .list ? 404 : 204
      case .data(let text): response.data = try text.parsed()
      case .raw(_, let bytes): #expect(bytes.isEmpty)
      default: Issue.record("an answer of a kind that KV does not have")
      }
      response.status = reply.status ?? response.status
      return response
    } catch let error as EngineError {
      return TestResponse(status: error.status, errors: error.messages)
    }
  }

  /// Writes a value of version 2 and returns its number. The write must succeed.
  @discardableResult
  func put(_ key: String, _ value: JSONObject) throws -> Int64? {
    let response = try call(.update, "data/" + key, ["data": .object(value)])
    #expect(response.status == 200)
    return response.data?["version"]?.int64Value
  }

  func version(_ key: String, _ number: Int64 = 0) throws -> TestResponse {
    try call(.read, "data/" + key, ["version": .int(number)])
  }
}

extension FaultyStore {
  func readsDuring(_ body: () throws -> Void) rethrows -> Int {
    let before = reads
    try body()
    return reads - before
  }
}
