internal import PluginAPI
internal import Primitives
internal import Protobuf

/// The first calls to a secrets engine or an auth method.
extension PluginConnection {
  /// Creates the backend in the process.
  /// - Parameter uuid: identifies the mount for as long as it exists.
  func setUp(uuid: String, options: StringMap<String>, atMost limit: TimeSpan = startLimit) throws(PluginFailure) {
    var options = options
    options["plugin_name"] = entry.name
    options["plugin_type"] = entry.type.rawValue
    options["plugin_version"] = entry.versionText
    let request = ProtobufWriter {
      $0.int(1, Self.brokerID)
      $0.map(2, options)
      $0.text(3, uuid)
    }
    let reason = "its set-up fails"
    let error = try Self.step(reason) { try ProtobufMessage(call("/pb.Backend/Setup", request, atMost: limit)).text(1) }
    guard error.isEmpty else { throw PluginFailure(reason, detail: error) }
  }

  func checkType() throws(PluginFailure) {
    let found = try Self.step("it does not name its type") { try ProtobufMessage(call("/pb.Backend/Type")).int(1) }
    guard found == (entry.type == .auth ? 2 : 1) else {
      throw PluginFailure("the program is not \(entry.type == .auth ? "an auth method" : "a secrets engine")")
    }
  }
}
