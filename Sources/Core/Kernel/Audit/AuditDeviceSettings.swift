package import EngineAPI
internal import JSONText
internal import Primitives
internal import ServerProblems

/// The type and the options of an audit device, with the options that would protect only another kind of device.
package struct AuditDeviceSettings: Record {
  private var type: String = ""
  private var options: StringMap<String> = [:]

  package init() {}

  package init(_ device: AuditTableEntry) {
    type = device.type
    options = device.options
  }

  package static let schema: RecordSchema<AuditDeviceSettings> = RecordSchema("an audit device") { device in
    device.field(\.type, "type", "The type of the device.")
    device.field(\.options, "options", "The options of the device.")
    device.otherValues { settings, name in settings.options[name].map { JSONValue.string($0) } }
    for name in ["chain", "chain_key_file", "mode"] {
      device.contradiction(
        name, in: "options", beside: ["type"], "unless type is file", cure: "remove it, or use a file device"
      ) { $0.type != "file" && $0.isSet(name) }
    }
    for name in ["tls_ca_cert", "tls_client_cert", "tls_client_key", "tls_server_name"] {
      device.contradiction(
        name, in: "options", beside: ["type", "uri"], "unless type is http and uri begins with https://",
        cure: "use such a device, or remove it to send entries unencrypted"
      ) { !$0.mayUseTLS && $0.isSet(name) }
    }
    device.contradiction(
      "hmac_accessor", in: "options", beside: ["log_raw"], "with log_raw=true", cure: "remove one of them"
    ) { $0.isSet("log_raw") && $0.isSet("hmac_accessor") }
  }

  /// The `uri` of a stanza can also be a reference.
  private var mayUseTLS: Bool { type == "http" && options["uri"]?.lowercased().hasPrefix("http://") != true }

  private func isSet(_ name: String) -> Bool { options[name].map { !$0.isEmpty && Bool(go: $0) != false } ?? false }
}

extension AuditTableEntry {
  /// The reasons for which a stanza is refused.
  /// - Parameter stored: the device that it changes.
  package func ineffectiveOptions(replacing stored: AuditTableEntry?) -> [String] {
    let known = stored.map { AuditDeviceSettings($0).contradictions } ?? []
    return AuditDeviceSettings(self).contradictions.filter { !known.contains($0) }.map(\.reason)
  }

  /// The problems of a stored device with such options.
  var contradictionProblems: [ServerProblem] {
    let record = "sys/audit/" + path.withoutTrailingSlash
    return AuditDeviceSettings(self).contradictions.map { $0.problem(of: record) }.map {
      ServerProblem(.restrictionIneffective, "\(record): \($0.error)", of: $0.name)
    }
  }
}
