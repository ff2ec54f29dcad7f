import Testing

@Suite struct AdministrationTests {
  let fixture = CommandFixture()

  // MARK: Policies

  @Test func listsPolicies() {
    fixture.on("GET /v1/sys/policies/acl?list=true", 200, #"{"data":{"keys":["default","root"]}}"#)
      .on("GET /v1/sys/policies/acl?list=true", 200, #"{"data":{"keys":["default","root"]}}"#)
    #expect(fixture.run("policy", "list") == 0)
    #expect(fixture.output == "default\nroot\n")
    #expect(fixture.run("policy", "list", "-format=json") == 0)
    #expect(fixture.output == "[\n  \"default\",\n  \"root\"\n]\n")
  }

  @Test func readTrimsPolicies() {
    let body = #"{"data":{"name":"p","policy":"path \"a\" {\n}\n"}}"#
    fixture.on("GET /v1/sys/policies/acl/p", 200, body).on("GET /v1/sys/policies/acl/p", 200, body)
      .on("GET /v1/sys/policies/acl/absent", 404, #"{"errors":[]}"#)
    #expect(fixture.run("policy", "read", "p") == 0)
    #expect(fixture.output == "path \"a\" {\n}\n")
    #expect(fixture.run("policy", "read", "-format=json", "p") == 0)
    #expect(fixture.output == "{\n  \"policy\": \"path \\\"a\\\" {\\n}\\n\"\n}\n")
    #expect(fixture.run("policy", "read", "absent") == 2)
    #expect(fixture.errors == "No policy named: absent\n")
  }

  @Test func policyNamesBecomeLowercase() {
    fixture.files["p.hcl"] = Array("path \"a\" {}".utf8)
    fixture.on("PUT /v1/sys/policies/acl/billing", 204)
    #expect(fixture.run("policy", "write", "BILLING", "p.hcl") == 0)
    #expect(fixture.output == "Success! Uploaded policy: billing\n")
    #expect(fixture.errors == "Policy name was converted from \"BILLING\" to \"billing\"\n")
    #expect(fixture.run("policy", "write", "nofile", "absent.hcl") == 2)
    #expect(fixture.errors == "Error opening policy file: open absent.hcl: no such file or directory\n")
  }

  @Test func writeReadsStandardInputAndShowsErrors() {
    fixture.input = "path \"x\" {"
    fixture.on(
      "PUT /v1/sys/policies/acl/bad", 400,
      refusal("failed to parse policy: At 1:12: object expected closing RBRACE got: EOF"))
    #expect(fixture.run("policy", "write", "bad", "-") == 2)
    #expect(fixture.errors.hasPrefix("Error uploading policy: Error making API request.\n"))
    #expect(fixture.body(0) == #"{"policy":"path \"x\" {"}"#)
  }

  @Test func formatsPolicyFiles() {
    fixture.files["f.hcl"] = Array("path    \"a\"   {capabilities=[\"read\",\"list\"]}\n".utf8)
    #expect(fixture.run("policy", "fmt", "f.hcl") == 0)
    #expect(fixture.output == "Success! Formatted policy: f.hcl\n")
    #expect(fixture.files["f.hcl"] == Array("path \"a\" {\n  capabilities = [\"read\", \"list\"]\n}\n".utf8))
    fixture.files["bad.hcl"] = Array("path {".utf8)
    #expect(fixture.run("policy", "fmt", "bad.hcl") == 1)
    #expect(fixture.errors.hasPrefix("failed to parse policy: "))
    // Valid HCL, but not a policy.
    let odd = Array("path    \"a\" {capabilities=[\"x\"]}\n".utf8)
    fixture.files["odd.hcl"] = odd
    #expect(fixture.run("policy", "fmt", "odd.hcl") == 1)
    #expect(fixture.errors.hasPrefix("failed to parse policy: path \"a\": invalid capability"))
    #expect(fixture.files["odd.hcl"] == odd)
  }

  // MARK: Mounts

  @Test func listsEngines() {
    let mounts = """
      {"request_id":"r","data":{"secret/":{"type":"kv","accessor":"kv_1","description":"","uuid":"u","config":{\
      "default_lease_ttl":0,"max_lease_ttl":3600,"force_no_cache":false},"options":{"version":"2"}},"cubbyhole/":{\
      "type":"cubbyhole","accessor":"cubbyhole_2","description":"own","local":true,"config":{},"options":null}}}
      """
    fixture.on("GET /v1/sys/mounts", 200, mounts).on("GET /v1/sys/mounts", 200, mounts)
    #expect(fixture.run("secrets", "list") == 0)
    #expect(
      fixture.output == """
        Path          Type         Accessor       Description
        ----          ----         --------       -----------
        cubbyhole/    cubbyhole    cubbyhole_2    own
        secret/       kv           kv_1           n/a

        """)
    #expect(fixture.run("secrets", "list", "-detailed") == 0)
    #expect(
      fixture.output.hasPrefix("Path          Plugin       Accessor       Default TTL    Max TTL    Force No Cache"))
    #expect(fixture.output.contains("map[version:2]"))
    #expect(fixture.output.contains("3600"))
  }

  @Test func enablesEnginesWithSettings() {
    fixture.on("POST /v1/sys/mounts/kvv2", 204)
    #expect(
      fixture.run("secrets", "enable", "-path=kvv2", "-description=apps", "-version=2", "-max-lease-ttl=24h", "kv") == 0
    )
    #expect(fixture.output == "Success! Enabled the kv secrets engine at: kvv2/\n")
    #expect(
      fixture.body(0) == """
        {"type":"kv","description":"apps","config":{"max_lease_ttl":"24h0m0s"},"options":{"version":"2"},"local":false,\
        "seal_wrap":false,"external_entropy_access":false}
        """)
    fixture.on("POST /v1/sys/mounts/nosuch", 400, refusal("plugin not found in the catalog: nosuch"))
    #expect(fixture.run("secrets", "enable", "nosuch") == 2)
    #expect(fixture.errors.hasPrefix("Error enabling: Error making API request.\n\nURL: POST "))
  }

  @Test func tunesMovesAndDisablesMounts() {
    fixture.on("POST /v1/sys/mounts/kvv2/tune", 204)
    #expect(fixture.run("secrets", "tune", "-default-lease-ttl=1h", "-description=all", "kvv2/") == 0)
    #expect(fixture.output == "Success! Tuned the secrets engine at: kvv2/\n")
    #expect(fixture.body(0) == #"{"default_lease_ttl":"1h0m0s","description":"all"}"#)
    fixture.on("POST /v1/sys/remount", 200, #"{"request_id":"r","data":{"migration_id":"m1"}}"#)
      .on("GET /v1/sys/remount/status/m1", 200, #"{"data":{"migration_info":{"status":"in-progress"}}}"#)
      .on("GET /v1/sys/remount/status/m1", 200, #"{"data":{"migration_info":{"status":"success"}}}"#)
    #expect(fixture.run("auth", "move", "auth/people/", "auth/staff/") == 0)
    #expect(
      fixture.output.hasSuffix(
        "Success! Finished moving auth method auth/people/ to auth/staff/, with migration ID m1\n")
    )
    fixture.on("DELETE /v1/sys/auth/staff", 204)
    #expect(fixture.run("auth", "disable", "staff/") == 0)
    #expect(fixture.output == "Success! Disabled the auth method (if it existed) at: staff/\n")
  }

  @Test func listsAuthMethodsWithVersion() {
    fixture.on(
      "GET /v1/sys/auth", 200,
      #"{"data":{"token/":{"type":"token","accessor":"auth_token_1","description":"d","plugin_version":""}}}"#)
    #expect(fixture.run("auth", "list") == 0)
    #expect(
      fixture.output == """
        Path      Type     Accessor        Description    Version
        ----      ----     --------        -----------    -------
        token/    token    auth_token_1    d              n/a

        """)
    #expect(fixture.run("auth", "help", "userpass") == 0)
    #expect(fixture.output.hasPrefix("Usage: vault login -method=userpass [K=V ...]\n"))
  }

  // MARK: Audit and leases

  @Test func listsAuditDevices() {
    fixture.on("GET /v1/sys/audit", 200, #"{"request_id":"r","data":{}}"#)
    #expect(fixture.run("audit", "list") == 2)
    #expect(fixture.output == "No audit devices are enabled.\n")
    fixture.on(
      "GET /v1/sys/audit", 200,
      #"{"data":{"file/":{"type":"file","description":"","local":false,"options":{"file_path":"a.log"}}}}"#)
    #expect(fixture.run("audit", "list", "-detailed") == 0)
    #expect(
      fixture.output == """
        Path     Type    Description    Replication    Options
        ----     ----    -----------    -----------    -------
        file/    file    n/a            replicated     file_path=a.log

        """)
    fixture.on("PUT /v1/sys/audit/second", 204)
    #expect(fixture.run("audit", "enable", "-path=second", "file", "file_path=stdout") == 0)
    #expect(fixture.output == "Success! Enabled the file audit device at: second/\n")
  }

  @Test func listsLeasesThatCannotBeRevoked() {
    let request = "GET /v1/sys/leases?type="
    fixture.on(
      request + "irrevocable&limit=none", 200, #"{"data":{"leases":[{"lease_id":"b/1","error":"in\n\u001buse"}]}}"#
    )
    .on(request + "retrying&limit=none", 200, #"{"data":{"leases":[{"lease_id":"a/2","error":"away"}]}}"#)
    #expect(fixture.run("lease", "failures") == 0)
    #expect(
      fixture.output == """
        Lease    State          Reason
        -----    -----          ------
        b/1      irrevocable    in use
        a/2      retrying       away

        """)
  }

  @Test func revokesLeasesByPrefixAndForce() {
    fixture.on("PUT /v1/sys/leases/revoke-force/nosuch/prefix", 204)
    #expect(fixture.run("lease", "revoke", "-prefix", "-force", "nosuch/prefix") == 0)
    #expect(fixture.output == "Success! Force revoked any leases with prefix: nosuch/prefix\n")
    #expect(fixture.errors.split(separator: "\n").count == 2)
    fixture.on("PUT /v1/sys/leases/revoke", 204)
    #expect(fixture.run("lease", "revoke", "nosuch") == 0)
    #expect(fixture.output == "All revocation operations queued successfully!\n")
    fixture.on("PUT /v1/sys/leases/lookup", 400, refusal("invalid lease"))
    #expect(fixture.run("lease", "lookup", "nosuch") == 2)
    #expect(fixture.errors.hasPrefix("error looking up lease id nosuch: Error making API request."))
    #expect(fixture.run("lease", "revoke", "-force", "x") == 1)
  }
}
