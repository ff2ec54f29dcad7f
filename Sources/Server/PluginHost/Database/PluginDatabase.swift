internal import EngineAPI
internal import GRPC
internal import Primitives
internal import Protobuf
internal import SecretMemory

/// The SDK's service `Database`, for one connection.
final class PluginDatabase: ExternalDatabase {
  private let supervisor: PluginSupervisor
  private let settings: ExternalDatabaseSettings

  init(_ supervisor: PluginSupervisor, _ settings: ExternalDatabaseSettings) {
    self.supervisor = supervisor
    self.settings = settings
  }

  /// A call holds a reference, so replacing a connection interrupts none.
  deinit { supervisor.beginClosing() }

  var failure: String? { supervisor.failure?.description }

  func createUser(
    displayName: String, role: String, password: SecretBytes, expiration: Timestamp, statements: [String],
    rollbackStatements: [String]
  ) throws(ExternalDatabaseError) -> String {
    let reply = try call("NewUser", mayIssue: true, hiding: password) { request in
      request.message(1) { subject in
        subject.text(1, displayName)
        subject.text(2, role)
      }
      password.withBytes { request.bytes(2, $0) }
      request.time(3, expiration)
      request.message(4) { $0.texts(1, statements) }
      request.message(5) { $0.texts(1, rollbackStatements) }
    }
    guard let name = try? ProtobufMessage(reply).text(1), !name.isEmpty else {
      throw ExternalDatabaseError(.reported, "the plugin has not named the new user")
    }
    return name
  }

  func setPassword(_ password: SecretBytes, of user: String, statements: [String]) throws(ExternalDatabaseError) {
    try call("UpdateUser", hiding: password) { request in
      request.text(1, user)
      request.message(2) { change in
        password.withBytes { change.bytes(1, $0) }
        change.message(2) { $0.texts(1, statements) }
      }
    }
  }

  func setExpiration(_ expiration: Timestamp, of user: String, statements: [String]) throws(ExternalDatabaseError) {
    try call("UpdateUser") { request in
      request.text(1, user)
      request.message(3) { change in
        change.time(1, expiration)
        change.message(2) { $0.texts(1, statements) }
      }
    }
  }

  func deleteUser(_ user: String, statements: [String]) throws(ExternalDatabaseError) {
    try call("DeleteUser") { request in
      request.text(1, user)
      request.message(2) { $0.texts(1, statements) }
    }
  }

  @discardableResult
  private func call(
    _ method: String, mayIssue: Bool = false, hiding password: SecretBytes? = nil,
    _ build: (inout ProtobufWriter) -> Void
  ) throws(ExternalDatabaseError) -> [UInt8] {
    // From its first use on, the plugin comes back after a failure without a request, which ends its problem.
    supervisor.keepRunning()
    var isSent = false
    do {
      return try supervisor.call(
        "/dbplugin.v5.Database/" + method, mayIssue: mayIssue,
        request: {
          isSent = true
          return ProtobufWriter(build)
        })
    } catch let failure as PluginFailure {
      throw ExternalDatabaseError(
        isSent ? .interrupted : .notRunning, "the plugin of this connection is not available: \(failure.reason)")
    } catch {
      let hidden = password?.withBytes { String(decoding: $0, as: UTF8.self) } ?? ""
      throw ExternalDatabaseError(.reported, settings.redacted((error as? GRPCStatus)?.message ?? "", and: hidden))
    }
  }
}
