import JSONText
import KubernetesClient
import Primitives
import Testing

@Suite struct MigrateKubernetesTests {
  let fixture = CommandFixture()

  private func export(_ objects: KubernetesObject...) {
    let list: JSONObject = ["kind": "List", "items": .array(objects.map { .object($0.json) })]
    fixture.files["export.json"] = JSONText(list).bytes
  }

  private func stored(_ password: String, _ metadata: String = "null") -> String {
    #"{"data":{"data":{"password":"\#(password)"},"metadata":{"version":3,"custom_metadata":\#(metadata)}}}"#
  }

  @Test func aPlanWritesNothing() {
    export(secret("shop/db"), secret("shop/new"))
    fixture.onPreflight("secret").on("GET /v1/secret/data/shop/db", 200, stored("other")).on(
      "GET /v1/secret/data/shop/new", 404, refusal())
    #expect(fixture.run("migrate", "kubernetes", "secret/", "export.json") == 0)
    #expect(fixture.output.contains("secret/shop/db     shop/db       has other values"))
    #expect(fixture.output.contains("secret/shop/new    shop/new      new"))
    #expect(fixture.output.contains("Nothing was written."))
    #expect(fixture.files.count == 1 && !fixture.output.contains("horse"))
  }

  @Test func writesValuesMarksAndManifests() {
    export(secret("shop/db", owner: "SealedSecret"))
    fixture.onPreflight("secret/k8s").on("GET /v1/secret/data/k8s/shop/db", 404, refusal())
      .on("PUT /v1/secret/data/k8s/shop/db", 200, versionWritten)
      .on("PATCH /v1/secret/metadata/k8s/shop/db", 204)
    #expect(fixture.run("migrate", "kubernetes", "-to=out/", "secret/k8s", "export.json") == 0)
    #expect(fixture.body(2) == #"{"data":{"password":"correct horse"},"options":{"cas":0}}"#)
    #expect(fixture.body(3) == #"{"custom_metadata":{"rotation_due_version":"1"}}"#)
    #expect(fixture.files.keys.sorted() == ["export.json", "out/shop/db.yaml", "out/shop/policy.hcl"])
    let policy = String(decoding: fixture.files["out/shop/policy.hcl"] ?? [], as: UTF8.self)
    #expect(policy == "path \"secret/data/k8s/shop/db\" {\n  capabilities = [\"read\"]\n}\n")
    #expect(!fixture.output.contains("horse"))
  }

  private let head = "apiVersion: v1\nkind: Secret\nmetadata: {name: &name db, namespace: shop}\n"

  private func expectImport(of password: String, _ flags: [String] = []) {
    fixture.onPreflight("secret").on("GET /v1/secret/data/shop/db", 404, refusal())
      .on("PUT /v1/secret/data/shop/db", 200, versionWritten)
    #expect(
      fixture.runAll(["migrate", "kubernetes", "-to=out"] + flags + ["secret/", "a.yaml"]) == 0, "\(fixture.errors)")
    #expect(fixture.body(2) == #"{"data":{"password":"\#(password)"},"options":{"cas":0}}"#)
  }

  @Test func sopsDecryptsManifests() {
    fixture.files["a.yaml"] = Array((head + "stringData: {password: 'ENC[AES256_GCM,x]'}\nsops: {mac: x}").utf8)
    let plain = head + "stringData: {password: secret}"
    fixture.programs["sops"] = { _, _ in plain }
    expectImport(of: "secret")
  }

  @Test func readsAliases() {
    fixture.files["a.yaml"] = Array((head + "stringData: {<<: {password: *name}}").utf8)
    expectImport(of: "db")
  }

  @Test func readsListsOfTheAPIServerAndWrappedBase64() {
    let item = #"{"metadata":{"name":"db","namespace":"shop"},"data":{"password":"c2Vj\ncmV0\n"}}"#
    fixture.files["a.yaml"] = Array(#"{"apiVersion":"v1","kind":"SecretList","items":[\#(item)]}"#.utf8)
    expectImport(of: "secret")
  }

  @Test func storesAPlaceholderOnRequest() {
    fixture.files["a.yaml"] = Array((head + "stringData: {password: '${X}'}").utf8)
    expectImport(of: "${X}", ["-as-is"])
    #expect(fixture.errors == "Note: in the Secret shop/db, password is a placeholder. It is taken as it is.\n")
  }

  @Test(arguments: [
    ("stringData: {p: 'ENC[AES256_GCM,x]'}\nsops: {mac: x}", "Install the program sops"),
    ("stringData: {p: 'ENC[AES256_GCM,x]'}", "p is encrypted by SOPS"), ("data: {p: 'ENC[AES256_GCM,x]'}", "SOPS"),
    ("data: {p: JEFOU0lCTEVfVkFVTFQ7MS4x}", "Ansible Vault"), ("stringData: {p: '${P}'}", "a placeholder"),
    ("stringData: {p: '<path:a/b#c>'}", "a reference"), ("stringData: {p: 0123}", "is not a text"),
    ("stringData: x", "must have keys"), ("stringData: {p: *hunter2}", "line 4: this is not YAML: an alias"),
  ])
  func refusesWhatIsNotTheValue(values: String, reason: String) {
    fixture.files["a.yaml"] = Array((head + values).utf8)
    fixture.onPreflight("secret")
    #expect(fixture.run("migrate", "kubernetes", "-to=out", "secret/", "a.yaml") == 1)
    #expect(fixture.errors.contains(reason) && !fixture.errors.contains("hunter2"), "\(fixture.errors)")
    #expect(fixture.files.count == 1 && fixture.requests.count == 1)
  }

  @Test func aSecondRunChangesNothing() {
    export(secret("shop/db", owner: "SealedSecret"))
    fixture.files["out/shop/db.yaml"] = Array("edited: true\n".utf8)
    fixture.onPreflight("secret").on(
      "GET /v1/secret/data/shop/db", 200, stored("correct horse", #"{"rotation_due_version":"3"}"#))
    #expect(fixture.run("migrate", "kubernetes", "-to=out", "secret", "export.json") == 0)
    #expect(fixture.requests.count == 2)
    #expect(fixture.output.contains("there already") && fixture.output.contains("\n  out/shop/db.yaml\n"))
    #expect(fixture.files["out/shop/db.yaml"] == Array("edited: true\n".utf8))
  }

  @Test func aMissingMarkIsAddedAfterAnInterruption() {
    export(secret("shop/db", owner: "SealedSecret"))
    fixture.onPreflight("secret").on("GET /v1/secret/data/shop/db", 200, stored("correct horse"))
      .on("PATCH /v1/secret/metadata/shop/db", 204)
    #expect(fixture.run("migrate", "kubernetes", "-to=out", "secret", "export.json") == 0)
    #expect(fixture.body(2) == #"{"custom_metadata":{"rotation_due_version":"3"}}"#)
  }

  @Test func otherValuesStayWithoutForce() {
    export(secret("shop/db"))
    fixture.onPreflight("secret").on("GET /v1/secret/data/shop/db", 200, stored("other"))
    #expect(fixture.run("migrate", "kubernetes", "-to=out", "secret", "export.json") == 2)
    #expect(fixture.requests.count == 2 && fixture.files.count == 1)

    fixture.onPreflight("secret").on("GET /v1/secret/data/shop/db", 200, stored("other"))
      .on("PUT /v1/secret/data/shop/db", 200, versionWritten)
    #expect(fixture.run("migrate", "kubernetes", "-force-values", "-to=out", "secret", "export.json") == 0)
    #expect(fixture.body(4).contains(#""options":{"cas":3}"#))
    #expect(fixture.files["out/shop/db.yaml"] != nil)
  }

  @Test func wrongChoicesChangeNothing() {
    export(secret("shop/db"))
    for flag in ["-for=helm", "-same=shop/db"] {
      #expect(fixture.run("migrate", "kubernetes", flag, "secret", "export.json") == 1)
    }
    #expect(fixture.requests.isEmpty)
    fixture.onPreflight("secret")
    #expect(fixture.run("migrate", "kubernetes", "-same=shop,web/db", "secret", "export.json") == 1)
    #expect(fixture.errors.contains("there is no Secret web/db"))
    for (flag, reason) in [("-skip=shop/dbb", "there is no such Secret"), ("-from=shp", "there are no Secrets in")] {
      fixture.onPreflight("secret")
      #expect(fixture.run("migrate", "kubernetes", flag, "secret", "export.json") == 1)
      #expect(fixture.errors.contains("\(flag): \(reason)"))
    }
    fixture.onPreflight("secret", version: 1)
    #expect(fixture.run("migrate", "kubernetes", "secret", "export.json") == 2)
  }

  @Test func readsTheClusterOfKubectl() {
    fixture.files = [:]
    fixture.variables["KUBECONFIG"] = "/nowhere/kubeconfig"
    fixture.onPreflight("secret")
    #expect(fixture.run("migrate", "kubernetes", "secret") == 2)
    #expect(fixture.errors.contains("/nowhere/kubeconfig"))
  }
}
