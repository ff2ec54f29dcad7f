import Archive
import ArchiveFixture
import JSONText
import Primitives
import SecretMemory
import Testing

@testable import MigrationCommands

@Suite struct BitwardenExportTests {
  static let personal = """
    {"encrypted": false, "folders": [{"id": "f", "name": "Work/Servers"}], "items": [
      {"id": "i1", "organizationId": null, "folderId": "f", "type": 1, "reprompt": 0, "name": "Git / Hub", "notes": "two\\nlines",
       "favorite": true, "creationDate": "2026-01-01T00:00:00Z", "collectionIds": null,
       "fields": [{"name": "PIN", "value": "12", "type": 1, "linkedId": null}, {"name": "PIN", "value": "34", "type": 0},
                  {"name": "password", "value": "other", "type": 1}, {"name": "user", "value": null, "type": 3, "linkedId": 100},
                  {"name": null, "value": "x", "type": 0}],
       "login": {"uris": [{"match": null, "uri": "https://a"}, {"match": 1, "uri": "https://b"}], "username": "mona",
                 "password": "s3cret", "totp": "JBSWY3DP", "fido2Credentials": [{"keyValue": "k"}]},
       "passwordHistory": [{"lastUsedDate": "2025-01-01T00:00:00Z", "password": "old"}, {"password": "older"}]},
      {"id": "i2", "folderId": null, "type": 3, "name": "Card",
       "card": {"cardholderName": "M", "brand": "Visa", "number": "4111", "expMonth": "1", "expYear": null, "code": ""}},
      {"id": "i3", "folderId": "gone", "type": 5, "name": "Key", "sshKey": {"privateKey": "PEM", "publicKey": "ssh-ed25519 A"}},
      {"id": "i4", "type": 2, "name": "Note", "notes": "text", "secureNote": {"type": 0}, "later": "value"}
    ]}
    """

  private static func object(_ text: String) throws -> JSONObject { try JSONParser.parse(text).objectValue ?? [:] }

  @Test func readsAllFields() throws {
    let file = try Self.object(Self.personal)
    #expect(BitwardenExport.isExport(file))
    let export = try BitwardenExport.read(file)
    #expect(
      export.items == [
        PasswordExport.Item(
          folders: ["Work", "Servers"], name: "Git / Hub",
          fields: [
            "username": "mona", "password": "s3cret", "totp": "JBSWY3DP", "url": "https://a", "url-2": "https://b",
            "PIN": "12", "PIN-2": "34", "password-2": "other", "field": "x", "notes": "two\nlines",
          ], omitted: ["1 passkey", "2 old passwords"],
          numbered: [.init(wanted: "PIN", given: "PIN-2"), .init(wanted: "password", given: "password-2")]),
        PasswordExport.Item(
          name: "Card", fields: ["cardholderName": "M", "brand": "Visa", "number": "4111", "expMonth": "1"]),
        PasswordExport.Item(name: "Key", fields: ["privateKey": "PEM", "publicKey": "ssh-ed25519 A"]),
        PasswordExport.Item(name: "Note", fields: ["later": "value", "notes": "text"]),
      ])
    #expect(export.notes.count == 1)
  }

  @Test func collectionsAreFolders() throws {
    let export = try BitwardenExport.read(
      try Self.object(
        """
        {"encrypted": false, "collections": [{"id": "a", "name": "Ops"}, {"id": "b", "name": "Web"}],
         "items": [{"type": 1, "name": "x", "collectionIds": ["b", "a"], "login": {"password": "p"}}]}
        """))
    #expect(
      export.items == [
        PasswordExport.Item(folders: ["Web"], name: "x", fields: ["password": "p"], omitted: ["its place in Ops"])
      ])
  }

  @Test func archivesHaveAttachments() throws {
    let large = [UInt8](repeating: 65, count: ItemFields.maximumAttachedBytes)
    let files = [
      ZipWriter.File("data.json", Self.personal.utf8), ZipWriter.File("attachments/", []),
      ZipWriter.File("attachments/i4/key.pem", "PEM\n".utf8), ZipWriter.File("attachments/i4/photo", [0, 255]),
      ZipWriter.File("attachments/i4/large", large), ZipWriter.File("attachments/none/lost", [1]),
    ]
    let export = try BitwardenExport.read(try ZipArchive(ZipWriter.archive(files)))
    let note = try #require(export.items.last)
    #expect(note.fields["key.pem"] == "PEM\n" && note.fields["photo.base64"] == "AP8=")
    #expect(note.omitted == ["the attachment large (524288 bytes)"])
    #expect(export.notes == ["attachments/none/lost belongs to no item, and was left out"])
  }

  @Test(arguments: [
    (#"{"encrypted": true, "items": [], "folders": []}"#, "only the Bitwarden account"),
    (#"{"encrypted": false, "items": 1}"#, "no items"), (#"{"items": [1]}"#, "item 1 is not an object"),
  ])
  func refusesOthers(text: String, reason: String) throws {
    let file = try Self.object(text)
    #expect { try BitwardenExport.read(file) } throws: { "\($0)".contains(reason) }
  }
}

/// Made with the commands `openssl enc` and `openssl kdf`, and the password "correct horse".
@Suite struct ProtectedBitwardenExportTests {
  static let pbkdf2 = """
    {"encrypted": true, "passwordProtected": true, "salt": "c2FsdHNhbHRzYWx0c2FsdA==", "kdfType": 0, "kdfIterations": 5000,
     "encKeyValidation_DO_NOT_EDIT":
       "2.AAECAwQFBgcICQoLDA0ODw==|X9vXUM1S+nW5JYPSSonyMLVVSfZ9o7ZztHcq44M5br+33iAjuNOJpWNxJDEiXtle|U1aSXyMNt9hnFmVmVOahUnU9a9x+X5i7NtZZ4tqt0Dg=",
     "data":
       "2.EBESExQVFhcYGRobHB0eHw==|1W7x7zxS4924+4muj9Oq/+/v6XKvVi2yqBZqC7lt47X41r20TZhZzXC0QLXOpO668Mj4LmAt7cphp3oCPUa9jAFLSLEwgQCiSkmgSZQSOYP4PvpeFDIw9DVYkhSIP1iEcfk6PylGawz+DdqZBh5E7m4BqGEkn040OBKoNzzhS4c=|lKQkDphwg6B5QhAkPvU7NRIG7dzKtW6DNitN3XiL5vQ="}
    """
  static let argon2id = """
    {"encrypted": true, "passwordProtected": true, "salt": "c2FsdHNhbHRzYWx0c2FsdA==", "kdfType": 1, "kdfIterations": 2,
     "kdfMemory": 1, "kdfParallelism": 2,
     "encKeyValidation_DO_NOT_EDIT":
       "2.AAECAwQFBgcICQoLDA0ODw==|UEaXy9FL025g7kPKjkxOSMfaC1cUhvWvysBFhBrXxXiE+BuSnZh8G6FGg+iCmnXU|XbrCyCodN9MQvne2FS+jf9XXA7xFNZZuGT0YVYleeS4=",
     "data":
       "2.EBESExQVFhcYGRobHB0eHw==|nEBJmiPWZVeLA1xXDDLuUtFj2bSjmFvid8z1gyRotVVpMD+GEyjbKdD1lWo0311xz1tVeAwT2YvpADuAJinb3MiaRyoocqPLS/mHo3nX+B8hkB4jC24OcaIoAjtpBiJvsWiQipxZSQGHhpwOQdHDvEJXAU6UNv+f30zFzFqQQNA=|jGeiHigSGPSSOIsf7XhXGv3pb/a4QMHa0HnzyqO2PT8="}
    """

  private func decrypt(_ text: String, _ password: String) throws -> String {
    let file = try JSONParser.parse(text).objectValue ?? [:]
    #expect(ProtectedBitwardenExport.isProtected(file) && BitwardenExport.isExport(file))
    let bytes = try ProtectedBitwardenExport.decrypt(file, password: SecretBytes(copying: password.utf8))
    return String(decoding: bytes, as: UTF8.self)
  }

  @Test(arguments: [pbkdf2, argon2id])
  func opensWithItsPassword(text: String) throws {
    #expect(try decrypt(text, "correct horse").hasSuffix(#""password":"pässword"}}]}"#))
    #expect(throws: UnreadableImport("the password is wrong")) { try decrypt(text, "correct horse ") }
    #expect(throws: UnreadableImport("the encrypted data is damaged")) {
      try decrypt(text.replacing("2.EBES", with: "2.EBER"), "correct horse")
    }
  }

  @Test(arguments: [
    (#""kdfIterations": 5000"#, #""kdfIterations": 4000000000"#), (#""kdfIterations": 5000"#, #""kdfIterations": 0"#),
    (#""kdfType": 0"#, #""kdfType": 2"#), (#""kdfType": 0"#, #""kdfType": 1"#), (#""salt""#, #""pepper""#),
    (#""2.AAEC"#, #""0.AAEC"#), ("Dg=\"", "Dg\""), ("|U1aS", "U1aS"),
  ])
  func refusesDamagedParameters(part: String, other: String) {
    #expect(throws: UnreadableImport.self) {
      try decrypt(Self.pbkdf2.replacing(part, with: other), "correct horse")
    }
  }
}
