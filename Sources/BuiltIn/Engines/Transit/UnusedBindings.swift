internal import EngineAPI
internal import JSONText
internal import Primitives

/// What an operation can bind its result to.
enum Bindings {
  /// HMACs and CMACs, also those of derived keys.
  case none
  case context
  case contextAndAssociatedData
}

extension KeyRecord {
  /// Refuses a `context` or `associated_data` that would have no effect: the client believes that the result is bound
  /// to it.
  /// - Returns: the same as warnings, if the key must go on accepting such requests.
  func checkBindings(of call: Call, using bindings: Bindings) throws(EngineError) -> [String] {
    let unused = [unusedContext(call, bindings), Self.unusedAssociatedData(call, bindings)].compactMap { $0 }
    if refusesUnusedBindings, !unused.isEmpty { throw .invalid(unused.joined(separator: "; ")) }
    return unused
  }

  private func unusedContext(_ call: Call, _ bindings: Bindings) -> String? {
    let name = Fields.context.name
    if bindings == .none {
      return call.setsAnywhere(name) ? "context has no effect on an HMAC or CMAC: omit it, or add it to the input" : nil
    }
    if !isDerived {
      // A context that is not base64 fails by itself.
      return call.setsAnywhere(name) { (try? Base64Input.decode(Coercion.string($0))) != nil }
        ? "context has no effect, because the key is not derived: omit it, or create a key with derived=true" : nil
    }
    // Items without a context fail by themselves.
    let context = call.fields[name]
    guard Call.isSet(context), call.batchItems.contains(where: { Call.isSet($0[name]) && $0[name] != context }) else {
      return nil
    }
    return "context has no effect beside batch_input: set it only in the items"
  }

  private static func unusedAssociatedData(_ call: Call, _ bindings: Bindings) -> String? {
    let name = TransitMount.EncryptionFields.associatedData.name
    guard bindings == .contextAndAssociatedData else {
      return call.setsAnywhere(name) ? "associated_data has no effect, except with encrypt and decrypt: omit it" : nil
    }
    let data = call.fields[name]
    guard Call.isSet(data), call.batchItems.contains(where: { $0[name] != data }) else { return nil }
    return "associated_data has no effect beside batch_input: set it in each item"
  }
}

extension Call {
  fileprivate var batchItems: [JSONValue] { fields[Fields.batch.name]?.arrayValue ?? [] }

  fileprivate static func isSet(_ value: JSONValue?) -> Bool {
    value.map { !$0.isNull && $0 != "" && $0 != 0 } ?? false
  }

  fileprivate func setsAnywhere(_ name: String, where isValid: (JSONValue) -> Bool = { _ in true }) -> Bool {
    func counts(_ value: JSONValue?) -> Bool { Self.isSet(value) && isValid(value ?? .null) }
    return counts(fields[name]) || batchItems.contains { counts($0[name]) }
  }
}
