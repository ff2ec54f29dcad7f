import EngineAPI
import EngineFixture
import IdentityEngine
import JSONText
import Primitives
import Testing
import VaultRecords

private struct Entries: VaultEntries {
  let records: StringMap<JSONValue>

  func json(_ path: String) -> JSONValue? { records[path] }
  func text(_ path: String) -> String? { records[path].map { JSONText($0).string } }
  func value(_ path: String) -> [UInt8]? { records[path].map { JSONText($0).bytes } }
  func count(below folder: String) -> Int { records.keys.count { $0.hasPrefix(folder) } }

  func forEach(below folder: String, _ body: (_ name: String, _ value: [UInt8]) throws -> Void) throws {
    for (path, record) in records {
      if let name = path.after(prefix: folder) { try body(String(name), JSONText(record).bytes) }
    }
  }
}

@Suite struct ClaimTemplateTests {
  @Test func aClaimThatVaultOmittedGetsANote() throws {
    let quoted: JSONValue = ["template": #"{"groups":"{{identity.entity.groups.names}}"}"#]
    let entries = Entries(records: [
      "oidc_tokens/roles/app": quoted, "oidc_provider/scope/groups": quoted,
      "oidc_provider/scope/plain": ["template": #"{"groups":{{identity.entity.groups.names}}}"#],
    ])
    var notes: [String] = []
    try IdentityEngine.migrateTokens(
      VaultFolder(entries, path: ""), context: .forTests(),
      into: ConvertedData(put: { _, _ in }, count: { _, _ in }, note: { notes.append($0) }))
    #expect(notes.count == 2)
    #expect(notes.first?.contains(#"role for identity tokens "app""#) == true)
    #expect(notes.last?.contains(#"OIDC scope "groups""#) == true)
  }
}
