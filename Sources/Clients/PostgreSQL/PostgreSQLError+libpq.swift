internal import CPostgreSQL
internal import Primitives

extension PostgreSQLError {
  static let timeout = PostgreSQLError(.timeout, "timeout: the server does not respond")

  /// The connection's last error in libpq.
  init(_ kind: Kind, of handle: OpaquePointer) {
    self.init(kind, libpq: PQerrorMessage(handle).map { String(cString: $0) } ?? "")
  }

  /// The message in one line. The system's error texts start with a lower-case letter, as in messages of other clients.
  init(_ kind: Kind, libpq message: String) {
    let lines = message.split(whereSeparator: { $0 == "\n" || $0 == "\t" }).joined(separator: " ")
    var out = ""
    var rest = lines[...]
    while let position = rest.firstIndex(of: "C"), !rest.isEmpty {
      out += rest[..<position]
      let found = rest[position...].hasPrefix("Connection ")
      out += found ? "c" : "C"
      rest = rest[rest.index(after: position)...]
    }
    self.init(kind, out + rest)
  }
}
