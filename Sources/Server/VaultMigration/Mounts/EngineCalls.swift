internal import EngineAPI
internal import JSONText
internal import Primitives
internal import VaultData
internal import VaultRecords

/// Calls the routes of a mounted engine, so that settings that Vault stores as its API takes them need no other code.
struct EngineCalls {
  let engine: MountedEngine
  let context: MountContext
  let note: (_ text: String) -> Void

  /// - Parameter handler: gets the call instead of the route.
  /// - Throws: the engine's error, with the path.
  func write(_ path: String, _ fields: JSONObject, handler: ((Call) throws -> Void)? = nil) throws {
    guard let reason = try refusal(path, fields, handler: handler) else { return }
    throw MigrationError(
      "\(context.namespacePath)\(context.path())\(path) cannot be converted: \(reason). Change it on the old server first"
    )
  }

  /// Writes and counts a record. If the engine refuses it, the report says so, and the conversion goes on.
  func offer(_ path: String, _ fields: JSONObject, as kind: String, _ converted: ConvertedData) throws {
    guard let reason = try refusal(path, fields) else { return converted.count(kind) }
    converted.note("\(path) was left out: \(reason)")
  }

  /// Calls the route. Nil if the engine has accepted the fields.
  private func refusal(_ path: String, _ fields: JSONObject, handler: ((Call) throws -> Void)? = nil) throws -> String?
  {
    guard let match = try? engine.match(path, isList: false) else { return "this program has no such path" }
    let route = match.route
    let captures = match.captures
    func call(_ operation: Operation) -> Call {
      Call(
        id: "", operation: operation, mountPoint: context.path(), path: match.path, captures: captures, fields: fields,
        rawBody: [], headers: [:], remoteAddress: "127.0.0.1", now: context.clock.now(), principal: nil, wrapTTL: nil,
        origin: Conversion())
    }
    do {
      let exists = try route.exists?(call(.update)) ?? true
      let write = call(exists ? .update : .create)
      if let handler { try handler(write) } else { _ = try route.run(write) }
      // A write warns of unknown fields, too.
      for field in fields.members where !route.fieldNames.contains(field.name) && !APIFields.isEmpty(field.value) {
        note("the setting \(field.name) of \(path) was left out: this program does not know it")
      }
      return nil
    } catch let error as EngineError {
      // A record has a zero for each setting that nobody has chosen. A route that refuses it has another default.
      if let name = error.field, let value = fields[name], APIFields.isEmpty(value) || value == "0s" {
        var chosen = fields
        chosen[name] = nil
        if try refusal(path, chosen, handler: handler) == nil { return nil }
      }
      return error.messages.joined(separator: "; ")
    }
  }
}

package struct MigrationError: Error, Sendable, Equatable, CustomStringConvertible {
  package let description: String
  package init(_ description: String) { self.description = description }
}
