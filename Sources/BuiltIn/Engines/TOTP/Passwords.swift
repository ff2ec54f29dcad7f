internal import EngineAPI
internal import OneTimePasswords
internal import Primitives

extension String {
  /// Apps show codes and keys in groups, such as `144 723`.
  var withoutWhitespace: String { String(unicodeScalars.filter { !$0.properties.isWhitespace }) }
}

extension TOTPEngine {
  func password(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard let key = try keys[name].get()?.key() else { throw Self.unknown(name) }
    return .data(["code": .string(key.password(at: call.now))])
  }

  /// Verifies a password. Its use is stored before it is accepted, so it cannot be used twice, even with concurrent
  /// requests, after a restart or with a full disk. A wrong password writes nothing.
  func check(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    let code = try (call[Self.code] ?? "").withoutWhitespace
    if code.isEmpty { throw EngineError.invalid("the code value is required") }
    let isValid = try storage.transaction { transaction in
      guard let key = try keys[name].get(in: &transaction)?.key() else { throw Self.unknown(name) }
      let counters = key.counters(of: code, at: call.now)
      if counters.isEmpty { return false }
      var used = try transaction.get(Self.used + name).map { try UsedCounters(record: $0) } ?? UsedCounters()
      guard used.use(counters, at: call.now, under: key.parameters) else {
        throw EngineError.invalid("code already used; wait until the next time period")
      }
      transaction.put(Self.used + name, used.record)
      return true
    }
    return .data(["valid": .bool(isValid)])
  }

  private static func unknown(_ name: String) -> EngineError { .invalid("unknown key: \(name)") }
}
