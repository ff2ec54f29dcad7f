import JSONText
import Primitives
import Testing

@Suite struct MigrateFileTests {
  let fixture = CommandFixture()

  private let exists = refusal("check-and-set parameter did not match the current version")

  private func secret(_ data: String) -> String { #"{"data":{"data":\#(data),"metadata":{"version":1}}}"# }

  @Test func itemsBecomeSecrets() {
    fixture.files["team.json"] = Array(BitwardenExportTests.personal.utf8)
    fixture.onPreflight("secret/team")
    for path in ["Work/Servers/Git-Hub", "Card", "Key", "Note"] {
      fixture.on("PUT /v1/secret/data/team/\(path)", 200, versionWritten)
    }
    #expect(fixture.run("migrate", "file", "secret/team", "team.json") == 0)
    #expect(
      fixture.output == """
        Written: secret/data/team/Work/Servers/Git-Hub (11 fields)
        Note: secret/data/team/Work/Servers/Git-Hub has another field named PIN, which became PIN-2.
        Note: secret/data/team/Work/Servers/Git-Hub has another field named password, which became password-2.
        Left out of secret/data/team/Work/Servers/Git-Hub: 1 passkey
        Left out of secret/data/team/Work/Servers/Git-Hub: 2 old passwords
        Written: secret/data/team/Card (4 fields)
        Written: secret/data/team/Key (2 fields)
        Written: secret/data/team/Note (2 fields)
        Note: JSON exports of Bitwarden contain no attachments. Export a .zip file to import them.

        """)
    #expect(fixture.body(1).contains(#""name":"Git / Hub""#) && !fixture.body(2).contains("name\":\"Card"))
  }

  @Test(arguments: [(200, ""), (204, ""), (200, #"{"status":"ok"}"#)])
  func theAnswerOfAProxyIsNoReasonToOverwrite(status: Int, body: String) {
    fixture.files["apps.json"] = Array(#"{"a":{"x":"1"}}"#.utf8)
    fixture.onPreflight("secret/apps").on("PUT /v1/secret/data/apps/a", status, body)
    #expect(fixture.run("migrate", "file", "-each", "secret/apps", "apps.json") == 2)
    #expect(fixture.errors.contains("check the proxies"), "\(fixture.errors)")
    #expect(!fixture.errors.contains("-force") && fixture.output.isEmpty)
  }

  @Test func existingSecretsAreNotChanged() {
    fixture.files["apps.json"] = Array(#"{"a":{"x":"1"},"b":{"x":"2"},"c":{"x":"3"}}"#.utf8)
    fixture.onPreflight("secret/apps")
    for (name, old) in [("a", #"{"x":"1"}"#), ("b", #"{"x":"s3cret"}"#)] {
      fixture.on("PUT /v1/secret/data/apps/\(name)", 400, exists)
      fixture.on("GET /v1/secret/data/apps/\(name)", 200, secret(old))
    }
    fixture.on("PUT /v1/secret/data/apps/c", 200, versionWritten)
    #expect(fixture.run("migrate", "file", "-each", "secret/apps", "apps.json") == 2)
    #expect(
      fixture.output == """
        Unchanged: secret/data/apps/a
        Not written: secret/data/apps/b exists with other values
        Written: secret/data/apps/c (1 field)

        """)
    #expect(fixture.errors == "1 secret exists with other values: use -force to overwrite\n")
  }

  @Test func dryRunShowsOnlyNames() {
    fixture.files[".env"] = Array("A=s3cret\nB=2\n".utf8)
    fixture.onPreflight("secret/app")
    #expect(fixture.run("migrate", "file", "-dry-run", "secret/app", ".env") == 0)
    #expect(fixture.output == "secret/data/app: A, B\nNothing was written.\n")
  }

  @Test func sopsDecryptsItsFiles() {
    fixture.programs["sops"] = { arguments, input in
      guard arguments.contains("--output-type json"), input.contains("ENC[") else { return "" }
      return arguments.contains("dotenv") ? #"{"A":"red #5","export B":"a\n\"b"}"# : #"{"a":{"b":1}}"#
    }
    fixture.files["app.env"] = Array("A=ENC[AES256_GCM,data:x]\nB_unencrypted=\"\nsops_mac=ENC[x]\n".utf8)
    fixture.files["app.yaml"] = Array("a: ENC[AES256_GCM,data:x,type:str]\nsops:\n    mac: ENC[x]\n".utf8)
    for (file, data) in [("app.env", #"{"A":"red #5","B":"a\n\"b"}"#), ("app.yaml", #"{"a":{"b":1}}"#)] {
      fixture.onPreflight("secret/app").on("PUT /v1/secret/data/app", 200, versionWritten)
      #expect(fixture.run("migrate", "file", "secret/app", file) == 0, "\(fixture.errors)")
      #expect(fixture.body(fixture.requests.count - 1) == #"{"data":\#(data),"options":{"cas":0}}"#)
    }
    fixture.programs = [:]
    #expect(fixture.run("migrate", "file", "secret/app", "app.env") == 1)
    #expect(
      fixture.errors
        == "app.env cannot be read: it is encrypted by SOPS. Install the program sops to decrypt it\n")
  }

  @Test func asksForThePasswordOfAnExport() {
    fixture.files["team.json"] = Array(ProtectedBitwardenExportTests.pbkdf2.utf8)
    fixture.lines = ["wrong"]
    #expect(fixture.run("migrate", "file", "secret/team", "team.json") == 1)
    #expect(fixture.errors == "team.json cannot be read: the password is wrong\n")
    fixture.lines = ["correct horse"]
    fixture.onPreflight("secret/team").on("PUT /v1/secret/data/team/Git", 200, versionWritten)
    #expect(fixture.run("migrate", "file", "secret/team", "team.json") == 0)
    #expect(fixture.run("migrate", "file", "-non-interactive", "secret/team", "team.json") == 1)
  }

  @Test(arguments: [
    ("a.txt", "x", "The format of a.txt is unknown"), ("a.json", "[]", "a.json must contain an object"),
    ("a.json", "{", "a.json cannot be read: "), ("a.env", "", "a.env contains no values"),
    ("a.1pux", "x", "not a 1PUX archive"), ("a.zip", "PK\u{3}\u{4}", "the archive is damaged"),
    ("a.csv", "name,password\n", "a.csv contains no values"),
    (".env", "DOTENV_PUBLIC_KEY=02aa\nP=\"encrypted:BAAAAAAAAAAAAAAAAAAA\"", "P is encrypted by dotenvx"),
    (".env.vault", "DOTENV_VAULT_CI=abc", "dotenv-vault"), (".env", "A=${B}", "line 1: the value needs"),
    ("a.yml", "$ANSIBLE_VAULT;1.1;AES256\n3338", "it is encrypted by Ansible Vault"),
    ("a.yml", "db:\n  p: !vault |\n    $ANSIBLE_VAULT;1.1;AES256\n    3338", "db.p is encrypted by Ansible Vault"),
    ("a.json", #"{"a":["ENC[AES256_GCM,data:x]"]}"#, "a[0] is encrypted by SOPS"),
    ("a.yml", "p: {secure: 'v1:AAAAAAAAAAAAAAAA:AAAAAAAAAAAAAAAA'}", "p is encrypted by Pulumi"),
    ("a.age", "age-encryption.org/v1\n", "encrypted by age"), (".env", "\0GITCRYPT\0", "git-crypt"),
    ("a.yml", "p: !hunter2", "quote a text that begins with !"),
    ("a.yml", "{apiVersion: v1, kind: Secret, metadata: {}, data: {a: YQ==}}", "coffer migrate kubernetes"),
    ("a.yml", "{apiVersion: bitnami.com/v1alpha1, kind: SealedSecret, metadata: {}}", "a SealedSecret"),
    ("a.json", #"{"request_id":"1","lease_duration":0,"data":{}}"#, "answer of Vault"),
    ("a.json", #"{"accounts":[{"vaults":[]}]}"#, "1Password"),
    ("a.json", #"{"encrypted":false,"items":[{"name":"a","login":"hunter2"}]}"#, "login is not an object"),
    ("a.csv", "name,password\na,-----BEGIN PGP MESSAGE-----", "encrypted by PGP"),
  ])
  func explainsOtherFiles(name: String, text: String, reason: String) {
    fixture.files[name] = Array(text.utf8)
    #expect(fixture.run("migrate", "file", "secret/a", name) == 1)
    #expect(fixture.errors.contains(reason) && !fixture.errors.contains("hunter2"), "\(fixture.errors)")
    #expect(fixture.requests.isEmpty)
  }

  @Test(arguments: [
    (".env", "NAME=shop\nURL=db/${NAME}", #"{"NAME":"shop","URL":"db/shop"}"#, "Note: URL refers"),
    (".env", "sops_key=#7kQ", ##"{"sops_key":"#7kQ"}"##, "Written"),
    ("a.yml", "a: &a {p: 007}\nb: {<<: *a}", #"{"a":{"p":"007"},"b":{"p":"007"}}"#, "Note: line 1: a value stayed"),
    ("a.yml", "vault: # a/b\n  on: no", #"{"vault":{"on":false}}"#, "Note: line 2: a word"),
    ("a.yml", "p: '{{ other }}'", #"{"p":"{{ other }}"}"#, "Note: p looks like a placeholder"),
  ])
  func notesWhatIsInDoubt(name: String, text: String, data: String, note: String) {
    fixture.files[name] = Array(text.utf8)
    fixture.onPreflight("secret/a").on("PUT /v1/secret/data/a", 200, versionWritten)
    #expect(fixture.run("migrate", "file", "secret/a", name) == 0, "\(fixture.errors)")
    #expect(fixture.body(1) == #"{"data":\#(data),"options":{"cas":0}}"#)
    #expect(fixture.output.contains(note), "\(fixture.output)")
  }

  @Test func storesCiphertextOnRequest() {
    fixture.files[".env"] = Array("A={cipher}68".utf8)
    fixture.onPreflight("secret/a").on("PUT /v1/secret/data/a", 200, versionWritten)
    #expect(fixture.run("migrate", "file", "-as-is", "secret/a", ".env") == 0)
    #expect(fixture.body(1).contains("{cipher}68"))
  }

  @Test func recognisesBitwardenByItsItems() {
    fixture.files["a.json"] = Array(
      #"{"folders":[],"items":[{"name":"Shop","type":1,"login":{"password":"p1"}}]}"#.utf8)
    fixture.onPreflight("secret/x").on("PUT /v1/secret/data/x/Shop", 200, versionWritten)
    #expect(fixture.run("migrate", "file", "secret/x", "a.json") == 0)
    #expect(fixture.body(1) == #"{"data":{"password":"p1"},"options":{"cas":0}}"#)
    #expect(fixture.run("migrate", "file", "-type=json", "secret/x", "a.json") == 1)
    #expect(fixture.errors.contains("-type=bitwarden"))
  }
}
