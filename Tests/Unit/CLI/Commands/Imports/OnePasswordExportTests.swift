import Archive
import ArchiveFixture
import Primitives
import Testing

@testable import MigrationCommands

@Suite struct OnePasswordExportTests {
  static let data = """
    {"accounts": [{"attrs": {"name": "Mona"}, "vaults": [{"attrs": {"name": "Team Ops", "type": "U"}, "items": [
      {"uuid": "u1", "favIndex": 0, "createdAt": 1614298956, "state": "active", "categoryUuid": "001",
       "details": {
         "loginFields": [{"value": "mona", "id": "", "name": "email", "fieldType": "E", "designation": "username"},
                         {"value": "s3cret", "name": "pw", "fieldType": "P", "designation": "password"},
                         {"value": "✓", "name": "remember", "fieldType": "C", "designation": ""}],
         "notesPlain": "a note",
         "sections": [{"title": "Database", "name": "s1", "fields": [
             {"title": "password", "id": "a", "value": {"concealed": "db"}},
             {"title": "one-time password", "id": "TOTP_x", "value": {"totp": "otpauth://totp/x?secret=A"}},
             {"title": "until", "id": "b", "value": {"date": 1767225600}},
             {"title": "mail", "id": "c", "value": {"email": {"email_address": "m@example.com", "provider": null}}},
             {"title": "home", "id": "d", "value": {"address": {"city": "Oslo"}}},
             {"title": "private key", "id": "e", "value": {"sshKey": {"privateKey": "PEM",
               "metadata": {"privateKey": "PEM", "publicKey": "ssh-rsa A", "fingerprint": "SHA256:x", "keyType": "rsa"}}}},
             {"title": "scan", "id": "f", "value": {"file": {"fileName": "scan.txt", "documentId": "doc1", "decryptedSize": 4}}},
             {"title": "empty", "id": "g", "value": {"string": ""}}]}],
         "passwordHistory": [{"value": "old", "time": 1}]},
       "overview": {"title": "Shop", "url": "https://a", "urls": [{"label": "", "url": "https://a"}, {"url": "https://b"}],
                    "tags": ["x", "y"], "ps": 100}},
      {"item": {"uuid": "u2", "details": {"documentAttributes": {"fileName": "gone.pdf", "documentId": "doc2"}},
                "overview": {"title": "Old form"}}}
    ]}]}]}
    """

  static let archive = ZipWriter.archive([
    ZipWriter.File("export.attributes", #"{"version": 3}"#.utf8), ZipWriter.File("export.data", data.utf8),
    ZipWriter.File("files/doc1___scan.txt", "scan".utf8), ZipWriter.File("files/doc9__other", "x".utf8),
  ])

  @Test func readsAllFields() throws {
    let archive = try ZipArchive(Self.archive)
    #expect(OnePasswordExport.isExport(archive) && !BitwardenExport.isExport(archive))
    let export = try OnePasswordExport.read(archive)
    #expect(
      export.items == [
        PasswordExport.Item(
          folders: ["Team Ops"], name: "Shop",
          fields: [
            "username": "mona", "password": "s3cret", "remember": "✓", "Database password": "db",
            "totp": "otpauth://totp/x?secret=A", "until": "2026-01-01", "mail": "m@example.com",
            "home": ["city": "Oslo"], "private key": "PEM", "public key": "ssh-rsa A", "fingerprint": "SHA256:x",
            "key type": "rsa", "scan.txt": "scan", "url": "https://a", "url-2": "https://b", "tags": "x, y",
            "notes": "a note",
          ], omitted: ["1 old password"]),
        PasswordExport.Item(
          folders: ["Team Ops"], name: "Old form", fields: [:],
          omitted: ["the attachment gone.pdf, which the file does not contain"]),
      ])
    #expect(export.notes == ["files/doc9__other belongs to no item, and was left out"])
  }

  @Test(arguments: [
    (#"{"accounts": 1}"#, "no accounts"), (#"{"accounts": [{"vaults": [{"items": [1]}]}]}"#, "not an object"),
    ("{", "unexpected end"),
  ])
  func refusesDamagedData(data: String, reason: String) throws {
    let archive = try ZipArchive(ZipWriter.archive([ZipWriter.File("export.data", data.utf8)]))
    #expect { try OnePasswordExport.read(archive) } throws: { "\($0)".contains(reason) }
  }
}
