import Testing

@Suite struct RotationCommandTests {
  let fixture = CommandFixture()

  private func secret(_ key: String, version: Int) -> String {
    #"{"request_id":"r","data":{"data":{"key":"\#(key)","user":"shop"},"metadata":{"version":\#(version)}}}"#
  }

  /// `engines/rotation` of the system tests has the cases with a journal.
  @Test func worksWithAServerWithoutJournals() {
    fixture.onPreflight("secret/app")
      .on("PUT /v1/secret/rotation-journal/app", 404, #"{"errors":[]}"#)
      .on("GET /v1/secret/data/app", 200, secret("old", version: 4))
      .on("GET /v1/secret/data/app", 200, secret("old", version: 4))
      .on("PUT /v1/secret/data/app", 200, #"{"request_id":"r","data":{"version":5}}"#)
      .on("GET /v1/secret/data/app", 200, secret("new", version: 5))
      .on("GET /v1/secret/data/app", 200, secret("new", version: 5))
    fixture.programs["make"] = { arguments, _ in "new\n" + (arguments == "-x 1" ? "" : "wrong") }
    nonisolated(unsafe) var steps: [String] = []
    fixture.programs["/bin/sh"] = { arguments, input in
      steps.append("\(arguments) \(input)")
      return ""
    }
    let status = fixture.run(
      "kv", "rotate", "-field=key", "-check=try", "-revoke=end", "secret/app", "--", "make", "-x", "1")
    #expect(status == 0 && fixture.errors.contains("no journal"), "\(fixture.errors)")
    #expect(fixture.body(4) == #"{"data":{"key":"new","user":"shop"},"options":{"cas":4}}"#)
    let check = #"-c try {"key":"new","user":"shop"}"#
    #expect(
      steps == [#"-c try {"key":"old","user":"shop"}"#, check, check, #"-c end {"key":"old","user":"shop"}"#, check])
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
      fixture.output == "path \"secret/data/app\" {\n  capabilities = [\"create\", \"read\", \"update\"]\n}\n"
        + "path \"secret/rotation-journal/app\" {\n  capabilities = [\"read\", \"update\"]\n}\n",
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
