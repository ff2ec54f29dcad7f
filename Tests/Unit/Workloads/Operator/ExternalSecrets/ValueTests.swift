import JSONText
import Primitives
import SecretMemory
import Testing

@testable import ExternalSecrets

@Suite struct ValueTests {
  static let secret = """
    {"text": "p<&>\\"é", "port": 8080, "share": 0.25, "large": 12345678901234, "huge": 1e21, "tiny": 0.00000012,
     "whole": 2.0, "debug": true, "nothing": null, "empty": "",
     "database": {"users": [{"name": "shop", "id": 1}, {"name": "web", "id": 2}], "host": "db.example.com"},
     "tags": ["a", "b"], "tls.crt": "with a dot", "json": "{\\"inner\\": {\\"deep\\": \\"x\\"}}",
     "a": {"b": "by path"}, "a.b": "by name", "matrix": [[1, 2], [3]]}
    """

  static func reference(_ fields: JSONObject) throws -> RemoteReference {
    var fields = fields
    if fields["key"] == nil { fields["key"] = "shop/web" }
    return try RemoteReference(fields)
  }

  @Test(arguments: [VaultProvider.EngineVersion.v1, .v2]) func aFieldKeepsTheTextOfItsNumber(
    version: VaultProvider.EngineVersion
  ) throws {
    let fields = parsed(#"{"price": 1.50}"#)
    let secret = try #require(RemoteSecret(data: version == .v1 ? fields : ["data": .object(fields)], version: version))
    #expect(try secret.value(Self.reference(["property": "price"])) == SecretBytes("1.50"))
    #expect(try secret.values(Self.reference([:]))["price"] == SecretBytes("1.5"))
  }

  @Test func metadataHasOnlyTexts() {
    #expect(RemoteSecret(metadata: ["current_version": 1]).json == SecretBytes(#"{"current_version":"1"}"#))
  }

  static func remote() throws -> RemoteSecret {
    RemoteSecret(fields: try #require(try JSONParser.parse(secret).objectValue))
  }

  @Test(arguments: [
    ("text", "p<&>\"é"), ("port", "8080"), ("share", "0.25"), ("large", "12345678901234"), ("huge", "1e+21"),
    ("tiny", "1.2e-7"), ("whole", "2"), ("debug", "true"), ("nothing", ""), ("empty", ""), ("tags", #"["a","b"]"#),
    ("database", #"{"host":"db.example.com","users":[{"id":1,"name":"shop"},{"id":2,"name":"web"}]}"#),
    ("tls.crt", "with a dot"), (#"tls\.crt"#, "with a dot"), ("a.b", "by name"),
    ("database.host", "db.example.com"), ("database.users.1.name", "web"), ("database.users.0.id", "1"),
    ("database.users.0", #"{"id":1,"name":"shop"}"#), ("database.users.#", "2"),
    ("database.users.#.name", #"["shop","web"]"#), (#"database.users.#(name=="web").id"#, "2"),
    (#"database.users.#(id>0)#.name"#, #"["shop","web"]"#), (#"database.users.#(id>0)#.name|0"#, "shop"),
    (#"database.users.#(name%"w*").id"#, "2"), (#"database.users.#(name!%"w*").id"#, "1"),
    (#"database.users.#(id<=1).name"#, "shop"), ("data*.ho?t", "db.example.com"), ("tags.@reverse", #"["b","a"]"#),
    ("database|@keys", #"["host","users"]"#), ("json.@fromstr.inner.deep", "x"), ("matrix.#(#(==3))", "[3]"),
    ("matrix.@flatten.2", "3"), ("matrix.#.0", "[1,3]"), (#"tags.#(=="b")"#, "b"),
  ])
  func fields(_ property: String, _ expected: String) throws {
    let value = try Self.remote().value(try Self.reference(["property": .string(property)]))
    #expect(String(decoding: value.bytes, as: UTF8.self) == expected)
  }

  @Test(arguments: [
    "absent", "database.port", "database.users.7", "tags.x", "text.x", "tags.#(==\"c\")", "@group", "{a,b}",
  ])
  func missingFields(_ property: String) throws {
    let remote = try Self.remote()
    let reference = try Self.reference(["property": .string(property)])
    #expect { try remote.value(reference) } throws: { "\($0)".contains(property) || "\($0)".contains("property") }
  }

  @Test func wholeSecretIsSortedJSON() throws {
    let fields = parsed(#"{"b": 1e21, "a": "<", "c": {"z": 1, "y": 2}}"#)
    let json = RemoteSecret(fields: fields).json
    #expect(String(decoding: json.bytes, as: UTF8.self) == #"{"a":"\u003c","b":1e+21,"c":{"y":2,"z":1}}"#)
  }

  @Test func extractedFields() throws {
    let all = try Self.remote().values(try Self.reference([:]))
    #expect(all["huge"] == SecretBytes("1000000000000000000000"))
    #expect(all["tiny"] == SecretBytes("0.00000012"))
    #expect(all["a"] == SecretBytes(#"{"b":"by path"}"#))
    #expect(all["nothing"] == SecretBytes(""))
    let inner = try Self.remote().values(try Self.reference(["property": "json"]))
    #expect(inner == ["inner": SecretBytes(#"{"deep":"x"}"#)])
    #expect(throws: SyncFailure.self) { try Self.remote().values(try Self.reference(["property": "text"])) }
  }

  @Test func absentSecrets() {
    #expect(RemoteSecret(data: ["data": nil, "metadata": ["deletion_time": "x"]], version: .v2) == nil)
    #expect(RemoteSecret(data: nil, version: .v1) == nil)
  }

  @Test func metadata() throws {
    let metadata = RemoteSecret(metadata: [
      "created_time": "now", "current_version": 2, "delete_version_after": "0s", "max_versions": 0,
      "custom_metadata": ["owner": "team-a"],
    ])
    #expect(
      try metadata.values(try Self.reference([:])).keys.sorted() == [
        "created_time", "current_version", "delete_version_after", "owner",
      ])
    #expect(metadata.has(["owner": "team-a", "current_version": "2"]))
    #expect(!metadata.has(["owner": "team-b"]))
  }

  @Test func convertedKeys() throws {
    let data: SecretData = ["mail server": SecretBytes("1"), "a/b": SecretBytes("2"), "größe": SecretBytes("3")]
    #expect(try KeyConversion.converted(data, .underscore).keys.sorted() == ["a_b", "größe", "mail_server"])
    #expect(try KeyConversion.converted(data, .unicode).keys.sorted() == ["a_U002f_b", "größe", "mail_U0020_server"])
    #expect(KeyConversion.restored("a_U002f_b_Ux_U0020_") == "a/b_Ux ")
    #expect(throws: SyncFailure.self) {
      try KeyConversion.converted(["a b": SecretBytes("1"), "a/b": SecretBytes("2")], .underscore)
    }
    #expect { try KeyConversion.check(data) } throws: { "\($0)".contains("a/b") }
    for key in ["", ".", "..", "a b", "ö", String(repeating: "a", count: 254)] { #expect(!KeyConversion.isValid(key)) }
    for key in ["a", ".dockerconfigjson", "A-1_b"] { #expect(KeyConversion.isValid(key)) }
  }

  @Test(
    arguments: [
      (.none, "aGk=", "aGk="), (.base64, "aGk/aGk+", "hi?hi>"), (.base64URL, "aGk_aGk-", "hi?hi>"),
      (.automatic, "aGk_aGk-", "hi?hi>"), (.automatic, "hello", "hello"), (.base64, "hello", nil),
    ] as [(ValueRules.Decoding, String, String?)])
  func decoding(_ decoding: ValueRules.Decoding, _ text: String, _ expected: String?) throws {
    let rules = ValueRules(decoding: decoding)
    guard let expected else {
      #expect { try rules.applied(to: SecretBytes(text), of: "the key x") } throws: {
        "\($0)".contains("the key x") && !"\($0)".contains(text)
      }
      return
    }
    #expect(try rules.applied(to: SecretBytes(text), of: "") == SecretBytes(expected))
  }

  @Test func nullBytes() throws {
    let value = SecretBytes("AAEC")
    #expect(throws: SyncFailure.self) {
      try ValueRules(decoding: .base64, refusesNullBytes: true).applied(to: value, of: "x")
    }
    #expect(try ValueRules(decoding: .base64).applied(to: value, of: "x").bytes == [0, 1, 2])
  }

  /// Each step escapes the quotes of the last one, which doubles the length.
  @Test func propertiesCannotGrowWithoutLimit() throws {
    let path = try PropertyPath(Array(repeating: "@tostr", count: 60).joined(separator: "|"))
    #expect(try path.value(in: ["user": "shop"], NameBudget()) == nil)
  }

  /// Any text is a path or an error, and takes little time.
  @Test func anyPropertyIsSafe() throws {
    let remote = try Self.remote()
    var random: UInt64 = 42
    let parts = [
      "a", ".", "|", "#", "(", ")", "[", "]", "\"", "\\", "*", "?", "==", "!=", "%", "<", "@", "@keys", "0",
      "users", "database", "~", "{", "é", " ",
    ]
    for _ in 0..<5000 {
      var text = ""
      for _ in 0..<(random % 12) {
        random = random &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        text += parts[Int(random >> 33) % parts.count]
      }
      random = random &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      _ = try? remote.value(try Self.reference(["property": .string(text)]))
    }
    for text in ["a*", "(", "#(", "\\"] {
      let long = String(repeating: text, count: 4000 / text.utf8.count)
      _ = try? remote.value(try Self.reference(["property": .string(long)]))
    }
    #expect(throws: SyncFailure.self) { try PropertyPath(String(repeating: "a", count: 5000)) }
  }
}
