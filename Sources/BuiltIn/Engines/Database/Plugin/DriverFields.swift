internal import EngineAPI
internal import JSONText
internal import Primitives

/// The fields of all plugins, so that policies know their types. Each plugin checks the values that it reads.
enum DriverFields {
  static let all: [FieldDescription] = [
    fields(.bool, ["disable_escaping", "insecure_tls", "keep_sessions", "self_managed", "tls", "tls_skip_verify"]),
    fields(.int, ["max_idle_connections", "max_open_connections", "port"]),
    fields(.duration, ["connect_timeout", "max_connection_lifetime", "server_selection_timeout", "socket_timeout"]),
    fields(.string, ["auth_type", "host", "password_authentication", "tls_server_name", "username"]),
    [connectionURL],
    fields(.string, ["ca_cert", "tls_ca", "tls_certificate", "username_template", "write_concern"], isFreeText: true),
    fields(.string, ConnectionRecord.secretNames.sorted(), secret: true, isFreeText: true),
  ].flatMap { $0 }

  private static var connectionURL: FieldDescription {
    // Some URLs list several servers with commas, so they are not free text.
    var field = fields(.string, ["connection_url"], secret: true)[0]
    // All or nothing: the mask of a password could also cover the name of a server.
    field.holdsNoSecret = { $0.contains("{{password}}") && MaskedURL.text($0) == $0 }
    return field
  }

  private static let helpTexts: StringMap<String> = [
    "auth_type": "PostgreSQL: refused, because logins with a cloud's IAM are not supported.",
    "ca_cert": "Redis: the CA certificate of the server, in PEM.",
    "connect_timeout": "MongoDB: the time limit for opening a connection. The default is 10s.",
    "connection_url": "The address of the database. {{username}} and {{password}} stand for the login.",
    "disable_escaping": "The user name and the password are already escaped for the URL.",
    "host": "Redis: the host name of the server.",
    "insecure_tls": "Redis: do not verify the server's certificate.",
    "keep_sessions": """
    PostgreSQL and MySQL: a revocation leaves the user's sessions open, for pools that never reload their credentials.
    """,
    "max_connection_lifetime": "The maximum age of a connection. By default there is no limit.",
    "max_idle_connections":
      "How many connections stay open without work. Negative for none. The default is the size of the pool.",
    "max_open_connections": """
    The size of the connection pool. The default is 4, and -1 means 256. Up to 96 requests wait for a free \
    connection, for at most 30 seconds. Further ones fail at once.
    """,
    "password": "The password of the engine's own user. Reads never return it.",
    "password_authentication": "PostgreSQL: with scram-sha-256, the database gets verifiers instead of passwords.",
    "port": "Redis: the port of the server.",
    "private_key": "PostgreSQL: the key of the client certificate, in PEM.",
    "server_selection_timeout": "MongoDB: the time limit for finding the primary. The default is 20s.",
    "socket_timeout": "MongoDB: the time limit for a response. The default is 60s.",
    "self_managed": "PostgreSQL: refused. Give a static role `self_managed_password` instead.",
    "service_account_json": "Without effect. Reads never return it.",
    "tls": "Redis: connect with TLS.",
    "tls_ca": """
    The CA certificate of the server, in PEM. It turns TLS on. PostgreSQL needs the chain up to the root, because \
    libpq does not trust an intermediate alone.
    """,
    "tls_certificate": "PostgreSQL: the client certificate, in PEM.",
    "tls_certificate_key": "MySQL and MongoDB: the client certificate and its key, in PEM. Reads never return it.",
    "tls_server_name": "MySQL: the name that the server's certificate must have, if that is not the host.",
    "tls_skip_verify": "MySQL: do not verify the server's certificate.",
    "username": "The engine's own user, which creates and deletes the others.",
    "username_template": """
    The template for the names of new users. It is tested when you write it, and refused if its names differ \
    only after 63 characters, because PostgreSQL ignores the rest.
    """,
    "write_concern": """
    MongoDB: the write concern as JSON, with `wmode`, `w` (a number), `wtimeout` (milliseconds) and `j`: `{"wmode": \
    "majority", "wtimeout": 5000}`.
    """,
  ]

  private static func fields(
    _ kind: FieldKind, _ names: [String], secret: Bool = false, isFreeText: Bool = false
  ) -> [FieldDescription] {
    names.map { name in
      let help = helpTexts[name] ?? "A setting of the plugin."
      let field = Field<JSONValue>(name, kind: kind, help: help, secret: secret) {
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
