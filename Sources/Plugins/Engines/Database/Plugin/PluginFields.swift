internal import EngineAPI
internal import JSONText
internal import Primitives

/// The fields of all plugins, so that policies know their types. Each plugin checks the values that it reads.
enum PluginFields {
  static let all: [FieldDescription] = [
    fields(.bool, ["disable_escaping", "insecure_tls", "self_managed", "tls", "tls_skip_verify"]),
    fields(.int, ["max_idle_connections", "max_open_connections", "port"]),
    fields(.duration, ["connect_timeout", "max_connection_lifetime", "server_selection_timeout", "socket_timeout"]),
    fields(.string, ["auth_type", "host", "password_authentication", "tls_server_name", "username"]),
    // Some URLs list several servers with commas, so they are no free text.
    fields(.string, ["connection_url"], secret: true),
    fields(.string, ["ca_cert", "tls_ca", "tls_certificate", "username_template", "write_concern"], isFreeText: true),
    fields(.string, ConnectionRecord.secretNames.sorted(), secret: true, isFreeText: true),
  ].flatMap { $0 }

  private static func fields(
    _ kind: FieldKind, _ names: [String], secret: Bool = false, isFreeText: Bool = false
  ) -> [FieldDescription] {
    names.map { name in
      let field = Field<JSONValue>(name, kind: kind, help: "A setting of the plugin.", secret: secret) {
        (raw) throws(FieldMismatch) in raw
      }
      return (isFreeText ? field.asFreeText : field).description
    }
  }
}

/// Reads a plugin's own fields. A missing field is empty, zero or false.
extension JSONObject {
  func text(_ name: String) throws(DatabaseError) -> String {
    do throws(FieldMismatch) { return try Coercion.string(self[name] ?? .null) } catch {
      throw DatabaseError("'\(name)' \(error.reason)")
    }
  }

  func int(_ name: String) throws(DatabaseError) -> Int64 {
    do throws(FieldMismatch) { return try Coercion.int(self[name] ?? .null) } catch {
      throw DatabaseError("cannot parse '\(name)' as int")
    }
  }

  func bool(_ name: String) throws(DatabaseError) -> Bool {
    do throws(FieldMismatch) { return try Coercion.bool(self[name] ?? .null) } catch {
      throw DatabaseError("cannot parse '\(name)' as bool")
    }
  }

  func duration(_ name: String) throws(DatabaseError) -> TimeSpan {
    do throws(FieldMismatch) { return try Coercion.duration(self[name] ?? .null) } catch {
      throw DatabaseError("invalid \(name): \(error.reason)")
    }
  }
}
