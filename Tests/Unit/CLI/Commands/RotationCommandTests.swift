import Testing

@Suite struct RotationCommandTests {
  let fixture = CommandFixture()

  private func secret(_ key: String, version: Int) -> String {
    #"{"request_id":"r","data":{"data":{"key":"\#(key)","user":"shop"},"metadata":{"version":\#(version)}}}"#
  }

  /// The responses until the new version is stored and read back.
  private func writing() {
    fixture.onPreflight("secret/app")
      .on("GET /v1/secret/data/app", 200, secret("old", version: 4))
      .on("PUT /v1/secret/data/app", 200, #"{"request_id":"r","data":{"version":5}}"#)
      .on("GET /v1/secret/data/app?version=5", 200, secret("new", version: 5))
    fixture.programs["make"] = { arguments, _ in "new\n" + (arguments == "-x 1" ? "" : "wrong") }
  }

  @Test func storesChecksAndThenRevokes() {
    writing()
    nonisolated(unsafe) var steps: [String] = []
    fixture.programs["/bin/sh"] = { arguments, input in
      steps.append("\(arguments) \(input)")
      return ""
    }
    let status = fixture.run(
      "kv", "rotate", "-field=key", "-check=try", "-revoke=end", "secret/app", "--", "make", "-x", "1")
    #expect(status == 0, "\(fixture.errors)")
    #expect(fixture.body(2) == #"{"data":{"key":"new","user":"shop"},"options":{"cas":4}}"#)
    #expect(steps == [#"-c try {"key":"new","user":"shop"}"#, #"-c end {"key":"old","user":"shop"}"#])
  }

  @Test func aFailedCheckBringsTheOldValueBack() {
    writing()
    fixture.on("PUT /v1/secret/data/app", 200, #"{"request_id":"r","data":{"version":6}}"#)
    // There is no shell, so the check fails.
    let status = fixture.run(
      "kv", "rotate", "-field=key", "-check=try", "-revoke=end", "secret/app", "--", "make", "-x", "1")
    #expect(status == 2)
    #expect(fixture.body(4) == #"{"data":{"key":"old","user":"shop"},"options":{"cas":5}}"#)
    #expect(fixture.errors.contains("version 6 has the old one again"))
    #expect(fixture.errors.contains("Revoke it yourself: version 5 has it"))
  }

  @Test func aJSONObjectKeepsTheOtherFields() {
    writing()
    fixture.programs["make"] = { _, _ in #"{"key":"new"}"# }
    #expect(fixture.run("kv", "rotate", "secret/app", "--", "make") == 0, "\(fixture.errors)")
    #expect(fixture.body(2) == #"{"data":{"key":"new","user":"shop"},"options":{"cas":4}}"#)
  }

  @Test func aFailingCommandChangesNothing() {
    fixture.onPreflight("secret/app").on("GET /v1/secret/data/app", 200, secret("old", version: 4))
    #expect(fixture.run("kv", "rotate", "-field=key", "secret/app", "--", "absent") == 1)
    #expect(fixture.errors.contains("the secret was not changed"))
    fixture.onPreflight("secret/app").on("GET /v1/secret/data/app", 200, secret("old", version: 4))
    fixture.programs["make"] = { _, _ in "no JSON" }
    #expect(fixture.run("kv", "rotate", "secret/app", "--", "make") == 1)
    #expect(fixture.errors.contains("-field"))
  }

  @Test func listsOverdueSecrets() {
    let list =
      #"{"request_id":"r","data":{"keys":["a/b"],"secrets":2,"key_info":{"a/b":{"owner":"payments","#
      + #""rotation_interval":"30d","rotated":"2023-09-01T00:00:00Z","due":"2023-10-01T00:00:00Z"}}}}"#
    fixture.onPreflight("secret").on("GET /v1/secret/rotation?list=true", 200, list)
    #expect(fixture.run("kv", "stale", "secret/") == 2, "\(fixture.errors)")
    #expect(fixture.output.contains("secret/a/b    payments    30d         44 days"))
  }

  @Test func thePolicyHasAllRules() {
    fixture.onPreflight("secret/app")
    #expect(fixture.run("kv", "rotate", "-output-policy", "-field=key", "secret/app", "--", "make") == 0)
    #expect(
      fixture.output == "path \"secret/data/app\" {\n  capabilities = [\"create\", \"read\", \"update\"]\n}\n",
      "\(fixture.output)")
    fixture.on(
      "GET /v1/sys/internal/ui/mounts", 200,
      #"{"data":{"secret":{"a/":{"type":"kv","options":{"version":"2"}},"#
        + #""b/":{"type":"kv","options":{"version":"2"}}}}}"#
    )
    #expect(fixture.run("kv", "stale", "-output-policy") == 0, "\(fixture.errors)")
    for mount in ["a", "b"] {
      #expect(fixture.output.contains("path \"\(mount)/rotation/*\" {\n  capabilities = [\"list\"]"))
    }
  }

  @Test func hiddenSecretsAreNotCalledCurrent() {
    fixture.onPreflight("secret").on(
      "GET /v1/secret/rotation?list=true", 200, #"{"data":{"keys":[],"secrets":0,"has_hidden":true}}"#)
    #expect(fixture.run("kv", "stale", "secret/") == 1)
    #expect(fixture.errors.contains("policies hide in secret/rotation/") && fixture.output.isEmpty)
  }

  @Test func saysWhatItCannotCheck() {
    let mounts = #"{"data":{"secret":{"secret/":{"type":"kv","options":{"version":"2"}}}}}"#
    fixture.on("GET /v1/sys/internal/ui/mounts", 200, mounts)
      .on("GET /v1/secret/rotation?list=true", 403, refusal("permission denied"))
    #expect(fixture.run("kv", "stale") == 1)
    #expect(fixture.errors.contains("not allowed to list it: secret/rotation") && fixture.output.isEmpty)
    fixture.on("GET /v1/sys/internal/ui/mounts", 200, #"{"data":{"secret":{}}}"#)
    #expect(fixture.run("kv", "stale") == 1)
    #expect(fixture.output.isEmpty)
    fixture.onPreflight("secret").on(
      "GET /v1/secret/rotation?list=true", 200, #"{"data":{"keys":[],"secrets":1,"unreadable":{"app":"90 days"}}}"#)
    #expect(fixture.run("kv", "stale", "secret/") == 1)
    #expect(fixture.errors.contains(#"secret/app is not a time such as 90d: "90 days""#) && fixture.output.isEmpty)
  }
}
