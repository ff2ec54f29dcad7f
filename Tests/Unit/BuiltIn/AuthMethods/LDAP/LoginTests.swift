import EngineAPI
import EngineFixture
import JSONText
import LDAPClient
import Primitives
import Testing

@testable import LDAPMethod

private let reader = "cn=reader,dc=example"
private let base = "ou=people,dc=example"

struct LoginTests {
  let directory = ScriptedDirectory()
  let mount: MountedLDAP

  init() throws {
    mount = MountedLDAP(directory)
    directory.state.withLock { $0.passwords[reader] = "reader-pw" }
    directory.add("uid=Bob,\(base)", password: "pw", at: "\(base)?(uid=bob)", attribute: "Bob")
    try configure(["binddn": .string(reader), "bindpass": "reader-pw"])
  }

  private func configure(_ more: JSONObject) throws {
    var fields: JSONObject = ["userdn": .string(base), "userattr": "uid"]
    for member in more.members { fields[member.name] = member.value }
    #expect(try mount.call(.update, "config", fields).status == 204)
  }

  private func login(_ name: String, _ password: String = "pw") throws -> TestResponse {
    try mount.call(.update, "login/" + name, ["password": .string(password)])
  }

  /// LDAP injection (CVE-2026-55770): a name must not change the search filter.
  @Test func ldapInjectionIntoTheFilterIsEscaped() throws {
    for (name, filter) in [
      ("*", "(uid=\\2a)"), ("bob)(uid=*", "(uid=bob\\29\\28uid=\\2a)"), ("bob\\2a", "(uid=bob\\5c2a)"),
      ("bob\0", "(uid=bob\\00)"),
    ] as [(String, String)] {
      #expect(try login(name) == TestResponse(status: 400, error: "invalid credentials", isFailedLogin: true))
      #expect(directory.state.withLock { $0.filters.last } == filter)
    }
    // With a domain and without an account, the filter does not come from a template.
    try configure(["binddn": "", "bindpass": "", "upndomain": "example.com", "enable_samaccountname_login": true])
    directory.state.withLock { $0.passwords["a*)(b@example.com"] = "pw" }
    #expect(try login("a*)(b").status == 400)
    #expect(
      directory.state.withLock { $0.filters.last }
        == "(|(userPrincipalName=a\\2a\\29\\28b@example.com)(sAMAccountName=a\\2a\\29\\28b))")
  }

  /// LDAP injection (CVE-2026-55770): a name must not address another entry. Names need other escapes than filters.
  @Test func ldapInjectionIntoTheNameIsEscaped() throws {
    try configure(["binddn": "", "bindpass": ""])
    for (name, entry) in [
      ("bob,ou=admins", "uid=bob\\2cou\\3dadmins,"), ("bob+cn=x", "uid=bob\\2bcn\\3dx,"), ("#04", "uid=\\2304,"),
      ("bob\0", "uid=bob\\00,"), ("a*", "uid=a*,"),
    ] as [(String, String)] {
      #expect(try login(name).error == "invalid credentials")
      #expect(directory.state.withLock { $0.binds.last } == entry + base)
    }
  }

  /// LDAP injection: the name of an entry is escaped in the search for its groups, too.
  @Test func ldapInjectionIntoTheGroupFilterIsEscaped() throws {
    try configure(["groupdn": "ou=groups", "groupfilter": "(member={{.UserDN}})"])
    directory.add("uid=x*)(cn=\\2c,\(base)", password: "pw", at: "\(base)?(uid=eve)", attribute: "eve")
    #expect(try login("eve").status == 200)
    #expect(directory.state.withLock { $0.filters.last } == "(member=uid=x\\2a\\29\\28cn=\\5c2c,\(base))")
  }

  /// CVE-2025-6013, CVE-2025-6004: another spelling of a name must not lead to another alias or another lockout.
  @Test func allSpellingsOfANameAreOneUser() throws {
    for setting in [false, true] {
      try configure(["username_as_alias": .bool(setting)])
      for name in ["bob", "BOB", " Bob", "bob  "] {
        directory.state.withLock { $0.entries["\(base)?(uid=\(name))"] = $0.entries["\(base)?(uid=bob)"] }
        #expect(try login(name).grant?.aliasName == "Bob")
        #expect(try mount.loginName("login/" + name) == "bob")
      }
    }
  }

  @Test func unicodeVariantsGiveNoFurtherAttempts() throws {
    for name in ["\u{FF42}ob", "\u{FF22}OB", "b\u{AD}o\u{200B}b", "bob\u{1}", "\u{3000}bob"] {
      #expect(try mount.loginName("login/" + name) == "bob")
    }
    #expect(try mount.loginName("login/Straße") == "strasse")
    for name in ["\u{1D41B}ob", "\u{24D1}ob", "jo\u{308}rg", "jörg"] {
      directory.state.withLock {
        $0.entries["\(base)?(uid=\(SearchFilter.escape(name)))"] = $0.entries["\(base)?(uid=bob)"]
      }
      #expect(try (login(name).grant != nil) == name.utf8.elementsEqual("jörg".utf8))
    }
  }

  @Test func loginsWithoutAPasswordAreRefused() throws {
    try configure(["deny_null_bind": false])
    directory.state.withLock { $0.passwords["uid=Bob,\(base)"] = "" }
    #expect(try login("bob", "").status == 400)
  }

  @Test func anAmbiguousNameIsRefused() throws {
    directory.add("uid=Rob,\(base)", password: "pw", at: "\(base)?(uid=bob)", attribute: "Rob")
    #expect(try login("bob").error == "invalid credentials")
  }

  /// Otherwise a wrong `bindpass` would lock all users out.
  @Test func aWrongPasswordOfTheServerIsNoFailedLogin() throws {
    try configure(["bindpass": "wrong"])
    #expect(try login("bob") == TestResponse(status: 400, error: "invalid credentials"))
  }

  @Test func groupsAndPoliciesOfUsersAndGroups() throws {
    try configure(["groupdn": "ou=groups", "groupfilter": "(member={{.UserDN}})", "token_policies": "people"])
    directory.state.withLock {
      $0.entries["ou=groups?(member=uid=Bob,\(base))"] = [
        DirectoryEntry(name: "cn=Ops,ou=groups", values: []),
        DirectoryEntry(name: "ou=x", values: [Array("cn=Team A,ou=groups".utf8), Array("plain".utf8), [0xFF]]),
      ]
    }
    try mount.call(.update, "groups/OPS", ["policies": "deploy"])
    try mount.call(.update, "groups/extra", ["policies": "more"])
    try mount.call(.update, "users/bob", ["policies": "Own", "groups": "Extra"])
    let grant = try #require(try login("bob").grant)
    #expect(grant.policies == ["deploy", "more", "own", "people"])
    #expect(grant.groupAliases == ["Ops", "Team A", "plain", "extra"])
    #expect(grant.metadata == ["username": "bob"])
  }

  @Test func renewalsRepeatTheLogin() throws {
    let grant = try #require(try login("bob").grant)
    #expect(try mount.method.renew(grant).aliasName == "Bob")
    try mount.call(.update, "users/bob", ["policies": "new"])
    #expect(throws: EngineError.invalid("policies have changed, not renewing")) { try mount.method.renew(grant) }
    try mount.call(.delete, "users/bob")
    directory.state.withLock { $0.passwords["uid=Bob,\(base)"] = "changed" }
    #expect(throws: EngineError.self) { try mount.method.renew(grant) }
  }

  // MARK: rotate-root

  @Test func theRotatedPasswordIsUsed() throws {
    #expect(try mount.call(.update, "config/rotate-root").status == 204)
    #expect(directory.state.withLock { $0.passwords[reader] } != "reader-pw")
    #expect(try login("bob").status == 200)
  }

  /// The directory changed the password, but its response was lost.
  @Test func anInterruptedRotationIsFinishedByTheNextLogin() throws {
    directory.state.withLock { $0.failure = LDAPError(.timeout, "no response") }
    #expect(try mount.call(.update, "config/rotate-root").status == 500)
    #expect(try login("bob").status == 200)
    #expect(try mount.method.configuration().account?.password.count == 64)
    #expect(try mount.method.storage.get("pending-bindpass") == nil)
  }

  @Test(arguments: [
    "(uid={{.UserName}})", "(uid={{.UserDN}})", "(uid={{.Username}}", "uid={{.Username}})",
    "(&(uid={{.Username}})(a=b)",
    "(&(uid={{.Username}}(a=b))", "(uid={{.Username}})(a=b)", "((uid={{.Username}}))", "(uid)", "(!(uid=a)(b=c))",
    "(uid=a\\,b)", "(&uid={{.Username}})",
  ])
  func aUserFilterThatCannotWorkIsRefused(_ filter: String) throws {
    let response = try mount.call(.update, "config", ["userfilter": .string(filter)])
    #expect(response.status == 400 && response.error.hasPrefix("invalid userfilter: "))
    #expect(try login("bob").status == 200)
  }

  @Test(arguments: [
    "", "uid={{.Username}}", "(&\n  (uid={{.Username}})\n  (!(a;x>=1))\n)\n", "(|(uid={{.Username}}*)(b=\\28\\)))",
    "(&({{.UserAttr}}={{.Username}})(memberOf:1.2.840.113556.1.4.1941:=cn=Ä b,dc=c))",
  ])
  func unusualUserFiltersAreAccepted(_ filter: String) throws { try configure(["userfilter": .string(filter)]) }

  @Test func aReadReturnsWhatWasWritten() throws {
    let fields: JSONObject = ["groupfilter": "", "rotation_policy": "p", "disable_automated_rotation": true]
    try configure(fields)
    try configure(["schema": "", "groupdn": "ou=groups"])
    let read = try mount.call(.read, "config")
    for field in fields.members { #expect(read[field.name] == field.value) }
    #expect(read["schema"] == "openldap")
    #expect(try login("bob").status == 200)
    #expect(directory.state.withLock { $0.filters.last }?.hasPrefix("(|(memberUid=bob)") == true)
  }

  @Test func mistakesInAGroupFilterAreReported() throws {
    let refused = try mount.call(.update, "config", ["groupfilter": "(member={{.UserDn}})"])
    #expect(refused.status == 400 && refused.error.hasSuffix("it can use {{.UserDN}} and {{.Username}}"))
    try configure(["groupfilter": "(member={{.UserDN}}"])
    #expect(try mount.call(.read, "config").warnings.first?.hasSuffix("a bracket is missing") == true)
  }
}

struct GroupNameTests {
  @Test func securityIdentifiersAsText() {
    let bytes: [UInt8] = [1, 5, 0, 0, 0, 0, 0, 5, 21, 0, 0, 0, 1, 0, 0, 0, 2, 0, 0, 0, 3, 0, 0, 0, 0xF4, 1, 0, 0]
    #expect(SecurityIdentifier.text(bytes) == "S-1-5-21-1-2-3-500")
    for damaged in [[], [1], Array(bytes.dropLast()), bytes + [0], [2] + bytes.dropFirst()] as [[UInt8]] {
      #expect(SecurityIdentifier.text(damaged) == nil)
    }
  }

  @Test func onlyOldNamesDistinguishCase() {
    let entry = DirectoryEntry(name: "cn=Ops,ou=groups", values: [])
    #expect(GroupNames(isOld: false).names(of: entry) == ["Ops"])
    #expect(GroupNames(isOld: true).names(of: entry) == ["cn=Ops,ou=groups"])
  }
}
