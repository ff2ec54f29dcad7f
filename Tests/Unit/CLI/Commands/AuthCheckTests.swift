import Testing

@Suite struct AuthCheckTests {
  private func respond(ok: Bool) -> String {
    #"{"request_id":"r","data":{"ok":\#(ok),"findings":[{"name":"clock","result":"ok","expected":"","found":"0 s"}]}}"#
  }

  @Test func sendsTheTokenAndShowsTheFindings() {
    let fixture = CommandFixture().on("PUT /v1/auth/kubernetes/config/check", 200, respond(ok: true))
    fixture.files["/tmp/token"] = Array("a.b.c".utf8)
    #expect(fixture.run("auth", "check", "-role=app", "-jwt=@/tmp/token", "kubernetes/") == 0)
    #expect(fixture.body(0) == #"{"jwt":"a.b.c","role":"app"}"#)
    #expect(fixture.output.contains("clock    ok        n/a         0 s"))
    #expect(!fixture.output.contains("a.b.c"))
  }

  @Test func aFailedCheckHasAnExitStatus() {
    let fixture = CommandFixture().on("PUT /v1/auth/k8s/config/check", 200, respond(ok: false))
    #expect(fixture.run("auth", "check", "-format=json", "auth/k8s") == 2)
    #expect(fixture.output.contains(#""ok": false"#))
  }

  @Test func lockedUsersAreFound() {
    let response = #"""
      {"request_id":"r","data":{"ok":true,"findings":[],"alias_identifier":"mona","mount_accessor":"acc"}}
      """#
    let locked = #"""
      {"request_id":"r","data":{"by_namespace":[{"mount_accessors":[{"alias_identifiers":["eve","mona"]}]}]}}
      """#
    let fixture = CommandFixture().on("PUT /v1/auth/userpass/config/check", 200, response)
      .on("GET /v1/sys/locked-users?mount_accessor=acc", 200, locked)
    #expect(fixture.run("auth", "check", "userpass", "username=mona") == 2)
    #expect(fixture.body(0) == #"{"username":"mona"}"#)
    #expect(fixture.output.contains("unlock with: coffer write -f sys/locked-users/acc/unlock/mona"))
    fixture.on("PUT /v1/auth/userpass/config/check", 200, response)
      .on("GET /v1/sys/locked-users?mount_accessor=acc", 403, refusal("permission denied"))
    #expect(fixture.run("auth", "check", "userpass", "username=mona") == 0)
    #expect(fixture.output.contains("needs read on sys/locked-users"))
  }
}
