import Testing

@Suite struct KVCommandTests {
  let fixture = CommandFixture()

  private let read = """
    {"request_id":"r","data":{"data":{"dsn":"postgres://db","workers":"8"},"metadata":{"created_time":"T",\
    "custom_metadata":null,"deletion_time":"","destroyed":false,"version":2}},"mount_type":"kv"}
    """

  @Test func putShowsPathAndMetadata() {
    fixture.onPreflight("secret/billing/config").on("PUT /v1/secret/data/billing/config", 200, versionWritten)
    #expect(fixture.run("kv", "put", "-cas=0", "secret/billing/config", "dsn=postgres://db", "workers=4") == 0)
    #expect(
      fixture.output == """
        ======= Secret Path =======
        secret/data/billing/config

        ======= Metadata =======
        Key                Value
        ---                -----
        created_time       2026-01-02T03:04:05.6Z
        custom_metadata    <nil>
        deletion_time      n/a
        destroyed          false
        version            1

        """)
    #expect(fixture.body(1) == #"{"data":{"dsn":"postgres://db","workers":"4"},"options":{"cas":0}}"#)
    #expect(fixture.header("X-Vault-Wrap-TTL", of: 0) == nil)
  }

  @Test func mountCanBeAFlag() {
    fixture.onPreflight("secret").on("PUT /v1/secret/data/billing/config", 200, versionWritten)
    #expect(fixture.run("kv", "put", "-mount=secret", "billing/config", "a=b") == 0)
    #expect(fixture.body(1) == #"{"data":{"a":"b"},"options":{}}"#)
  }

  @Test func getShowsThreeSections() {
    fixture.onPreflight("secret/app").on("GET /v1/secret/data/app", 200, read)
    #expect(fixture.run("kv", "get", "secret/app") == 0)
    #expect(
      fixture.output.hasPrefix(
        "= Secret Path =\nsecret/data/app\n\n======= Metadata =======\nKey                Value\n")
    )
    #expect(
      fixture.output.hasSuffix(
        "\n\n===== Data =====\nKey        Value\n---        -----\ndsn        postgres://db\nworkers    8\n"))
  }

  @Test func readsFieldsOfTheData() {
    fixture.onPreflight("secret/app").on("GET /v1/secret/data/app?version=1", 200, read)
    #expect(fixture.run("kv", "get", "-version=1", "-field=workers", "secret/app") == 0)
    #expect(fixture.output == "8")
    fixture.onPreflight("secret/app").on("GET /v1/secret/data/app", 200, read)
    #expect(fixture.run("kv", "get", "-format=json", "-field=workers", "secret/app") == 0)
    #expect(fixture.output == "\"8\"")
    fixture.onPreflight("secret/app").on("GET /v1/secret/data/app", 200, read)
    #expect(fixture.run("kv", "get", "-field=absent", "secret/app") == 1)
    #expect(fixture.errors == "Field \"absent\" not present in secret\n")
  }

  @Test func deletedVersionsShowTheirMetadata() {
    fixture.onPreflight("secret/app").on(
      "GET /v1/secret/data/app", 404,
      #"{"request_id":"r","data":{"data":null,"metadata":{"destroyed":true,"version":1}}}"#)
    #expect(fixture.run("kv", "get", "secret/app") == 0)
    #expect(fixture.output.hasSuffix("destroyed    true\nversion      1\n\n"))
  }

  @Test func errorsForMissingSecretsShowTheAPIPath() {
    fixture.onPreflight("secret/a").on("GET /v1/secret/data/a", 404, #"{"errors":[]}"#)
    #expect(fixture.run("kv", "get", "secret/a") == 2)
    #expect(fixture.errors == "No value found at secret/data/a\n")
    fixture.onPreflight("secret/a").on("GET /v1/secret/metadata/a?list=true", 404, #"{"errors":[]}"#)
    #expect(fixture.run("kv", "list", "secret/a") == 2)
    #expect(fixture.errors == "No value found at secret/metadata/a\n")
  }

  @Test func showsErrorsOfThePreflightRequest() {
    fixture.on("GET /v1/sys/internal/ui/mounts/nowhere/a", 403, refusal("preflight capability check returned 403"))
    #expect(fixture.run("kv", "get", "nowhere/a") == 2)
    #expect(
      fixture.errors == """
        Error making API request.

        URL: GET http://127.0.0.1:8200/v1/sys/internal/ui/mounts/nowhere/a
        Code: 403. Errors:

        * preflight capability check returned 403

        """)
  }

  @Test func versionOneHasNoEnvelope() {
    fixture.onPreflight("flat/a", version: 1, mount: "flat/").on("PUT /v1/flat/a", 204)
    #expect(fixture.run("kv", "put", "flat/a", "x=1", "y=two") == 0)
    #expect(fixture.output == "Success! Data written to: flat/a\n")
    #expect(fixture.body(1) == #"{"x":"1","y":"two"}"#)
    fixture.onPreflight("flat/a", version: 1, mount: "flat/")
      .on("GET /v1/flat/a", 200, #"{"request_id":"r","lease_duration":2764800,"data":{"x":"1","y":"two"}}"#)
    #expect(fixture.run("kv", "get", "flat/a") == 0)
    #expect(fixture.output == "== Data ==\nKey    Value\n---    -----\nx      1\ny      two\n")
  }

  @Test(arguments: [
    (["patch", "flat/a", "z=3"], 2, "KV engine mount must be version 2 for patch support"),
    (["metadata", "get", "flat/a"], 1, "Metadata not supported on KV Version 1"),
    (["rollback", "-version=1", "flat/a"], 2, "KV engine mount must be version 2 for rollback support"),
  ]) func versionOneRejectsVersionCommands(_ words: [String], _ status: Int32, _ message: String) {
    fixture.onPreflight("flat/a", version: 1, mount: "flat/")
    #expect(fixture.run("kv", words[0], words[1], words[2]) == status)
    #expect(fixture.errors == message + "\n")
  }

  @Test func patchMergesOnTheServer() {
    fixture.onPreflight("secret/a").on("PATCH /v1/secret/data/a", 200, versionWritten)
    #expect(fixture.run("kv", "patch", "-remove-data=old", "secret/a", "w=1") == 0)
    #expect(fixture.body(1) == #"{"data":{"old":null,"w":"1"},"options":{}}"#)
    #expect(fixture.header("Content-Type", of: 1) == "application/merge-patch+json")
  }

  @Test func patchOfAMissingSecretNamesIt() {
    fixture.onPreflight("secret/a").on("PATCH /v1/secret/data/a", 404)
    #expect(fixture.run("kv", "patch", "secret/a", "w=1") == 2)
    #expect(fixture.errors == "No value found at secret/data/a\n")
  }

  @Test func patchFallsBackToReadAndWrite() {
    fixture.onPreflight("secret/a").on("PATCH /v1/secret/data/a", 405, refusal("unsupported operation"))
      .on("GET /v1/secret/data/a", 200, read).on("PUT /v1/secret/data/a", 200, versionWritten)
    #expect(fixture.run("kv", "patch", "secret/a", "workers=16") == 0)
    #expect(fixture.body(3) == #"{"data":{"dsn":"postgres://db","workers":"16"},"options":{"cas":2}}"#)
    fixture.onPreflight("secret/a").on("PATCH /v1/secret/data/a", 403, refusal("permission denied"))
    #expect(fixture.run("kv", "patch", "-method=patch", "secret/a", "workers=16") == 2)
  }

  @Test func versionsAreDeletedUndeletedAndDestroyed() {
    fixture.onPreflight("secret/a").on("PUT /v1/secret/delete/a", 204)
    #expect(fixture.run("kv", "delete", "-versions=1,2", "secret/a") == 0)
    #expect(fixture.output == "Success! Data deleted (if it existed) at: secret/data/a\n")
    #expect(fixture.body(1) == #"{"versions":[1,2]}"#)
    fixture.onPreflight("secret/a").on("PUT /v1/secret/undelete/a", 204)
    #expect(fixture.run("kv", "undelete", "-versions=5", "secret/a") == 0)
    #expect(fixture.output == "Success! Data written to: secret/undelete/a\n")
    fixture.onPreflight("secret/a").on("PUT /v1/secret/destroy/a", 204)
    #expect(fixture.run("kv", "destroy", "-versions=1", "-versions=3", "secret/a") == 0)
    #expect(fixture.body(5) == #"{"versions":[1,3]}"#)
    #expect(fixture.run("kv", "undelete", "secret/a") == 1)
    #expect(
      fixture.errors == "No versions provided, use the \"-versions\" flag to specify the version to undelete.\n")
  }

  @Test func rollbackWritesOldDataAsNewVersion() {
    fixture.onPreflight("secret/a").on(
      "GET /v1/secret/data/a", 404, #"{"request_id":"r","data":{"data":null,"metadata":{"version":6}}}"#
    )
    .on("GET /v1/secret/data/a?version=3", 200, #"{"data":{"data":{"k":"v"},"metadata":{"version":3}}}"#)
    .on("PUT /v1/secret/data/a", 200, versionWritten)
    #expect(fixture.run("kv", "rollback", "-version=3", "secret/a") == 0)
    #expect(fixture.body(3) == #"{"data":{"k":"v"},"options":{"cas":6}}"#)
    #expect(fixture.output.hasPrefix("Key                Value\n"))
  }

  @Test func metadataShowsEachVersion() {
    fixture.onPreflight("secret/a").on(
      "GET /v1/secret/metadata/a", 200,
      #"""
      {"data":{"cas_required":false,"custom_metadata":{"tier":"1","owner":"ops"},
      "delete_version_after":"720h0m0s","versions":{"10":{"destroyed":false},
      "9":{"destroyed":true}}}}
      """#
    )
    #expect(fixture.run("kv", "metadata", "get", "secret/a") == 0)
    #expect(
      fixture.output == """
        = Metadata Path =
        secret/metadata/a

        ========== Metadata ==========
        Key                     Value
        ---                     -----
        cas_required            false
        custom_metadata         map[owner:ops tier:1]
        delete_version_after    720h0m0s

        ==== Version 9 ====
        Key          Value
        ---          -----
        destroyed    true

        === Version 10 ===
        Key          Value
        ---          -----
        destroyed    false

        """)
  }

  @Test func metadataIsSetAndPatched() {
    fixture.onPreflight("secret/a").on("PUT /v1/secret/metadata/a", 204)
    #expect(
      fixture.run(
        "kv", "metadata", "put", "-custom-metadata=owner=ops", "-max-versions=5", "-delete-version-after=720h",
        "secret/a")
        == 0)
    #expect(fixture.output == "Success! Data written to: secret/metadata/a\n")
    #expect(
      fixture.body(1) == #"{"max_versions":5,"delete_version_after":"720h0m0s","custom_metadata":{"owner":"ops"}}"#)
    fixture.onPreflight("secret/a").on("PATCH /v1/secret/metadata/a", 204)
    #expect(fixture.run("kv", "metadata", "patch", "-remove-custom-metadata=tier", "secret/a") == 0)
    #expect(fixture.body(3) == #"{"custom_metadata":{"tier":null}}"#)
  }

  /// A space before a slash belongs to the key. Without the slash, only commands that read keep a space at the end.
  @Test func spacesAtTheEndOfKeys() {
    for (words, key, request) in [
      (["metadata", "delete"], "secret/pay /", "DELETE /v1/secret/metadata/pay%20"),
      (["metadata", "delete"], "secret/pay ", "DELETE /v1/secret/metadata/pay"),
      (["list"], "secret/pay /", "GET /v1/secret/metadata/pay%20?list=true"),
      (["get"], "secret/pay ", "GET /v1/secret/data/pay%20"), (["get"], "secret/pay\r\n", "GET /v1/secret/data/pay"),
    ] {
      let asked = request.contains("%20") ? "secret/pay%20" : "secret/pay"
      fixture.onPreflight(asked).on(request, 200, #"{"data":{"keys":["a"],"data":{"a":"b"}}}"#)
      #expect(fixture.runAll(["kv"] + words + [key]) == 0, "\(words) \(key): \(fixture.errors)")
    }
  }

  @Test func listsRecursively() {
    let list = { (keys: String) in #"{"data":{"keys":[\#(keys)]}}"# }
    fixture.onPreflight("secret/team").on(
      "GET /v1/secret/metadata/team?list=true", 200, list(#""b","deep/","hidden/""#)
    )
    .on("GET /v1/secret/metadata/team/hidden?list=true", 403, refusal("permission denied"))
    .on("GET /v1/secret/metadata/team/deep?list=true", 200, list(#""a""#))
    #expect(fixture.run("kv", "list", "-recursive", "secret/team") == 0)
    #expect(fixture.output == "Keys\n----\nb\ndeep/a\n")
    #expect(fixture.errors == "Skipped, because the token is not allowed to list it: secret/metadata/team/hidden/\n")
  }

  private func version(_ number: Int, _ data: String) -> String {
    #"{"data":{"data":\#(data),"metadata":{"version":\#(number),"destroyed":false}}}"#
  }

  private func onSource(_ versions: String) {
    fixture.onPreflight("secret/a").onPreflight("apps/b", mount: "apps/")
      .on(
        "GET /v1/secret/metadata/a", 200,
        """
        {"data":{"current_version":3,"max_versions":20,"cas_required":false,"delete_version_after":"0s",\
        "custom_metadata":{"owner":"ops"},"versions":{\(versions)}}}
        """)
  }

  @Test func copiesHaveAllVersionsAndSettings() {
    onSource(#""2":{},"3":{}"#)
    fixture.on("GET /v1/secret/data/a?version=2", 200, version(2, #"{"k":"old"}"#))
      .on("GET /v1/secret/data/a?version=3", 200, version(3, #"{"k":"new"}"#))
      .on("PUT /v1/apps/data/b", 200, #"{"request_id":"r","data":{"version":1}}"#).on("PUT /v1/apps/metadata/b", 204)
      .on("PUT /v1/apps/data/b", 200, #"{"request_id":"r","data":{"version":2}}"#)
    #expect(fixture.run("kv", "cp", "secret/a", "apps/b") == 0, "\(fixture.errors)")
    #expect(fixture.output == "secret/a -> apps/b\nSuccess! Copied 1 secret.\n")
    #expect(fixture.body(5) == #"{"data":{"k":"old"},"options":{"cas":0}}"#)
    #expect(fixture.body(6) == #"{"max_versions":20,"custom_metadata":{"owner":"ops"}}"#)
    #expect(fixture.body(7) == #"{"data":{"k":"new"},"options":{"cas":1}}"#)
  }

  @Test func vaultGetsTheVersionsOneByOne() {
    fixture.onPreflight("secret/a").onPreflight("apps/b", mount: "apps/")
      .on("GET /v1/secret/metadata/a", 200, #"{"data":{"current_version":2,"versions":{"1":{},"2":{}}}}"#)
      .on("GET /v1/secret/data/a?version=1", 200, version(1, #"{"k":"old"}"#))
      .on("GET /v1/secret/data/a?version=2", 200, version(2, #"{"k":"new"}"#))
      .on("PUT /v1/apps/data/b", 400, refusal("no data provided"))
      .on("PUT /v1/apps/data/b", 200, #"{"request_id":"r","data":{"version":1}}"#)
      .on("PUT /v1/apps/data/b", 200, #"{"request_id":"r","data":{"version":2}}"#)
    #expect(fixture.run("kv", "cp", "secret/a", "apps/b") == 0, "\(fixture.errors)")
    #expect(fixture.body(5) == #"{"history":[{"k":"old"},{"k":"new"}],"options":{"cas":0}}"#)
    #expect(fixture.body(7) == #"{"data":{"k":"new"},"options":{"cas":1}}"#)
  }

  @Test func doesNotOverwriteExistingKeys() {
    fixture.onPreflight("secret/a").onPreflight("apps/b", mount: "apps/")
      .on("GET /v1/secret/data/a", 200, version(3, "{}"))
      .on("PUT /v1/apps/data/b", 400, refusal("check-and-set parameter did not match the current version"))
    #expect(fixture.run("kv", "mv", "-newest", "secret/a", "apps/b") == 2)
    #expect(fixture.errors == "apps/data/b already exists: use -force to overwrite it\n")
  }

  @Test func moveLosesNoData() {
    onSource(#""2":{},"3":{}"#)
    let deleted = #"{"request_id":"r","data":{"data":null,"metadata":{"version":2,"destroyed":false}}}"#
    fixture.on("GET /v1/secret/data/a?version=2", 404, deleted)
      .on("GET /v1/secret/data/a?version=3", 200, version(3, "{}"))
    #expect(fixture.run("kv", "mv", "secret/a", "apps/b") == 2)
    #expect(fixture.errors.contains("deleted versions that would be lost (2)"))
    // Another client writes during the copy.
    fixture.onPreflight("secret/a").onPreflight("apps/b", mount: "apps/")
      .on("GET /v1/secret/data/a", 200, version(3, "{}")).on(
        "PUT /v1/apps/data/b", 200, #"{"request_id":"r","data":{"version":1}}"#
      )
      .on("GET /v1/secret/data/a", 200, version(4, "{}"))
    #expect(fixture.run("kv", "mv", "-newest", "secret/a", "apps/b") == 2)
    #expect(fixture.errors == "secret/data/a was copied, but not removed, because it has changed since\n")
  }

  @Test func movesFoldersToVersionOne() {
    fixture.onPreflight("secret/team").onPreflight("flat", version: 1, mount: "flat/")
      .on("GET /v1/secret/metadata/team?list=true", 200, #"{"data":{"keys":["a"]}}"#)
      .on("GET /v1/secret/data/team/a", 200, version(3, #"{"k":1}"#)).on("GET /v1/flat/a", 404, #"{"errors":[]}"#)
      .on("PUT /v1/flat/a", 204).on("GET /v1/flat/a", 200, #"{"data":{"k":1}}"#)
      .on("GET /v1/secret/data/team/a", 200, version(3, #"{"k":1}"#))
      .on("DELETE /v1/secret/metadata/team/a", 204)
    #expect(fixture.run("kv", "mv", "-newest", "secret/team/", "flat/") == 0, "\(fixture.errors)")
    #expect(fixture.output == "secret/team/a -> flat/a\nSuccess! Moved 1 secret.\n")
    #expect(fixture.body(5) == #"{"k":1}"#)
  }

  @Test func moveKeepsTheSourceIfOnlyAProxyHasTakenTheCopy() {
    fixture.onPreflight("secret/a").onPreflight("flat/a", version: 1, mount: "flat/")
      .on("GET /v1/secret/data/a", 200, version(3, #"{"k":1}"#)).on("GET /v1/flat/a", 404, #"{"errors":[]}"#)
      .on("PUT /v1/flat/a", 204).on("GET /v1/flat/a", 404, #"{"errors":[]}"#)
    #expect(fixture.run("kv", "mv", "-newest", "secret/a", "flat/a") == 2)
    #expect(fixture.errors.contains("the server does not have what was written"), "\(fixture.errors)")
    #expect(!fixture.requests.contains { $0.method == "DELETE" })
  }

  @Test func findsSecretsByNameFieldAndValue() {
    let tree = { [fixture] in
      _ = fixture.onPreflight("secret").on("GET /v1/secret/metadata?list=true", 200, #"{"data":{"keys":["db","web"]}}"#)
    }
    let contents = { [fixture] in
      _ = fixture.on("GET /v1/secret/data/db", 200, #"{"data":{"data":{"Password":"leaked"}}}"#)
        .on("GET /v1/secret/data/web", 200, #"{"data":{"data":{"key":"x"}}}"#)
    }
    tree()
    #expect(fixture.run("kv", "find", "-format=json", "secret/", "DB") == 0)
    #expect(fixture.output.contains(#""key": "secret/db""#) && !fixture.output.contains("web"))
    tree()
    contents()
    #expect(fixture.run("kv", "find", "-fields", "secret/", "pass*") == 0)
    #expect(fixture.output == "Key          Field\n---          -----\nsecret/db    Password\n")
    tree()
    contents()
    fixture.input = "leaked\r\n"
    #expect(fixture.run("kv", "find", "-value=-", "secret/") == 0)
    #expect(fixture.output.contains("secret/db") && !fixture.output.contains("leaked"))
    tree()
    #expect(fixture.run("kv", "find", "secret/", "none") == 2)
    #expect(fixture.run("kv", "find", "secret/") == 1)
  }

  @Test func findsValuesWithNewlinesAndInsideObjects() {
    let contents = { [fixture] in
      _ = fixture.onPreflight("secret")
        .on("GET /v1/secret/metadata?list=true", 200, #"{"data":{"keys":["file","nested","other"]}}"#)
        .on("GET /v1/secret/data/file", 200, #"{"data":{"data":{"pem":"leaked\n"}}}"#)
        .on("GET /v1/secret/data/nested", 200, #"{"data":{"data":{"list":[1,{"deep":["leaked"]}]}}}"#)
        .on("GET /v1/secret/data/other", 200, #"{"data":{"data":{"key":"leaked2"}}}"#)
    }
    let found = "Key              Field\n---              -----\nsecret/file      pem\nsecret/nested    list\n"
    for input in ["leaked", "leaked\n", "leaked\r\n"] {
      contents()
      fixture.input = input
      #expect(fixture.run("kv", "find", "-value=-", "secret/") == 0, "\(fixture.errors)")
      #expect(fixture.output == found)
    }
  }

  @Test func enablesVersioning() {
    fixture.on("POST /v1/sys/mounts/flat/tune", 204)
    #expect(fixture.run("kv", "enable-versioning", "flat/") == 0)
    #expect(fixture.output == "Success! Tuned the secrets engine at: flat/\n")
    #expect(fixture.body(0) == #"{"options":{"version":"2"}}"#)
  }
}
