import EngineAPI
import EngineFixture
import JSONText
import LDAPClient
import Primitives
import SampleFixture
import Testing

@testable import LDAPEngine

struct DynamicRoleTests {
  private let directory = FakeDirectory()
  private static let creation = "dn: cn={{.Username}}\nuserPassword: {{.Password}}\n"
  private static let deletion = "dn: cn={{.Username}}\nchangetype: delete\n"

  private func mount(_ fields: JSONObject = [:]) throws -> MountedLDAP {
    let mount = try MountedLDAP(directory)
    var role: JSONObject = ["creation_ldif": .string(Self.creation), "deletion_ldif": .string(Self.deletion)]
    for member in fields.members { role[member.name] = member.value }
    #expect(try mount.call(.update, "role/app", role).status == 204)
    return mount
  }

  private var entries: [String] { directory.state.withLock { $0.entries.keys.sorted { $0 < $1 } } }

  @Test func theAccountExistsAsLongAsItsLease() throws {
    let mount = try mount()
    let response = try mount.call(.read, "creds/app")
    let name = "cn=" + response.text("username")
    #expect(response["distinguished_names"] == [.string(name)])
    #expect(directory.state.withLock { $0.entries[name] } == response.text("password"))
    // Also after the role was deleted, and if an earlier attempt has succeeded.
    try mount.call(.delete, "role/app")
    for _ in 1...2 { try mount.engine.revoke(try #require(response.lease)) }
    #expect(entries == ["cn=vault"])
  }

  @Test func aHalfCreatedAccountIsDeleted() throws {
    let mount = try mount(["creation_ldif": .string(Self.creation + "\ndn: cn=vault\nsn: x\n")])
    #expect(try mount.call(.read, "creds/app").error == "Already exists")
    // The entry that existed before stays.
    #expect(entries == ["cn=vault"])
  }

  @Test func namesCannotAddLinesOrChangeThePlace() {
    #expect(NewAccount.sanitized("a,ou=b\nuserPassword: x") == "a_ou_b_userPassword: x")
    #expect(NewAccount.sanitized("team/b") == "team/b")
  }

  @Test func passwordsForActiveDirectoryCanBeEncoded() throws {
    let account = NewAccount(
      username: "u", password: .init(copying: "ab".utf8), displayName: "", role: "", issued: Timestamp(seconds: 0),
      expires: Timestamp(seconds: 0))
    let text = try LDIFTemplate.render(
      #"{{printf "%q" .Password | utf16le | base64}}"#, account, now: Timestamp(seconds: 0), random: .seeded(1))
    #expect(try Base64.decode(text) == [0x22, 0, 0x61, 0, 0x62, 0, 0x22, 0])
  }
}

struct LDIFTests {
  @Test func readsAllKindsOfChanges() throws {
    let ldif = try LDIF(
      """
      version: 1
      # a comment
       that continues
      dn: cn=a,
       dc=b
      objectClass: top
      objectclass: person
      description:: w7w=

      dn:: Y249Yg==
      changetype: modify
      add: member
      member: x
      member: y
      -
      delete: sn
      -

      dn: cn=c
      changetype: delete
      """)
    #expect(
      ldif.changes == [
        .init(
          entry: "cn=a,dc=b",
          operation: .add([
            AttributeChange(.add, "objectClass", [.init(copying: "top".utf8), .init(copying: "person".utf8)]),
            AttributeChange(.add, "description", [.init(copying: "ü".utf8)]),
          ])),
        .init(
          entry: "cn=b",
          operation: .modify([
            AttributeChange(.add, "member", [.init(copying: "x".utf8), .init(copying: "y".utf8)]),
            AttributeChange(.delete, "sn", []),
          ])), .init(entry: "cn=c", operation: .delete),
      ])
  }

  @Test(arguments: [
    "", "this is no LDIF", "objectClass: a", "dn: cn=a", "dn: cn=a\nx:< file:///etc/passwd", "dn: cn=a\nx:: ?",
    "dn: cn=a\nchangetype: moddn\nnewrdn: b", "dn: cn=a\nchangetype: modify\nadd: x\nx: y",
    "dn: cn=a\nchangetype: modify\nadd: x\nz: y\n-", "dn: cn=a\nchangetype: delete\nx: y", "dn: cn=a\nx: y\n-",
  ]) func refuses(text: String) { #expect(throws: LDIF.SyntaxError.self) { try LDIF(text) } }

  @Test func anyTextIsReadOrRefused() {
    let random = RandomSource.seeded(7)
    let parts = [
      "dn", ":", ": ", "::", "\n", " ", "-", "#", "add", "changetype: modify", "cn=a", "\r\n", "Y249Yg==", "\0",
    ]
    for _ in sampled(0..<20_000) {
      let text = (0..<random.below(12)).map { _ in parts[Int(random.below(UInt64(parts.count)))] }.joined()
      for change in (try? LDIF(text))?.changes ?? [] { #expect(!change.entry.isEmpty) }
    }
  }
}
