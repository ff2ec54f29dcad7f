package import JSONText
internal import Primitives

/// Mistakes in the write of a role or a configuration that would loosen it unnoticed.
extension Call {
  /// Vault's provider for Terraform sends it.
  private static let misspeltByTerraform: String = "min_encryption_versoin"

  /// Refuses a name that is probably a known one with a typing error. Other unknown names pass, because clients send
  /// fields that only some versions of Vault know.
  package func refuseMisspelt(_ sent: JSONObject, among known: [String]) throws(EngineError) {
    for member in sent.members where !member.value.isNull && member.name != Self.misspeltByTerraform {
      guard !known.contains(member.name), captures[member.name] == nil, !origin.isConversion,
        let meant = NearestWord.misspelt(
          as: member.name, among: known.filter { sent[$0] == nil && captures[$0] == nil })
      else { continue }
      throw EngineError.invalid("unknown field \"\(member.name)\": did you mean \"\(meant)\"?").concerning(meant)
    }
  }

  /// Tells the client which fields a write changes although it does not contain them. Call it before anything is
  /// stored: it throws if the client wants to be asked first.
  package func noteResets(among declared: [FieldDescription], isChanged: (_ name: String) -> Bool) throws {
    let sent = StringSet(declared.filter { fields[$0.name] != nil }.map { $0.currentName ?? $0.name })
    let omitted = declared.filter { $0.currentName == nil && !sent.contains($0.name) && captures[$0.name] == nil }
    let names = omitted.map(\.name).filter(isChanged)
    if !names.isEmpty { try origin.noteResets(of: names) }
  }

  /// The same by what a read returns before and after the write. `old` is nil for a new object.
  package func noteResets(among declared: [FieldDescription], from old: JSONObject?, to new: JSONObject) throws {
    guard let old else { return }
    try noteResets(among: declared) { name in
      let before: JSONValue = old[name] ?? .null
      let after: JSONValue = new[name] ?? .null
      return before != after && !(before.isUnset && after.isUnset)
    }
  }
}
