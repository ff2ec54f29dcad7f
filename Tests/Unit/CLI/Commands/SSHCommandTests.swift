import Client
import Testing

@Suite struct SSHCommandTests {
  private let signed =
    #"{"request_id":"r","data":{"serial_number":"1","signed_key":"ssh-ed25519-cert-v01@openssh.com AAAA\n"}}"#
  private let password = #"{"request_id":"r","lease_id":"l","data":{"key":"p-1","key_type":"otp","port":2222}}"#

  private func fixture() -> CommandFixture {
    let fixture = CommandFixture()
    fixture.files["/home/mona/.ssh/id_rsa.pub"] = Array("ssh-rsa AAAA".utf8)
    return fixture
  }

  @Test func callsSSHWithACertificateAndRemovesIt() throws {
    let fixture = fixture().on("PUT /v1/ssh/sign/admin", 200, signed)
    var called: [String] = []
    fixture.interactivePrograms["ssh"] = { arguments, _ in
      called = arguments
      let path = arguments.first { $0.hasPrefix("CertificateFile=") }?.dropFirst(16) ?? ""
      #expect(fixture.files[String(path)].map { String(decoding: $0, as: UTF8.self) }?.hasSuffix("AAAA\n") == true)
      #expect(fixture.modes[String(path)] == 0o600)
      return 5
    }
    #expect(fixture.run("ssh", "-mode=ca", "-role", "admin", "mona@web", "-p", "2222", "uptime") == 5)
    #expect(called.prefix(3) == ["-i", "/home/mona/.ssh/id_rsa", "-o"])
    #expect(called.suffix(4) == ["mona@web", "-p", "2222", "uptime"])
    #expect(fixture.errors.isEmpty)
    #expect(fixture.files.keys.allSatisfy { $0.hasPrefix("/home/mona") })
    #expect(fixture.body(0).contains(#""valid_principals":"mona""#) && fixture.body(0).contains("permit-pty"))
  }

  @Test(arguments: [
    ("-p 22 bo@web", "-p 22 bo@web"), ("-vl bo web ls -l x", "-vl bo bo@web ls -l x"), ("web -lbo", "bo@web -lbo"),
    ("-o User=bo ann@web", "-o User=bo bo@web"), ("bo@web -l ann", "bo@web -l ann"),
  ])
  func readsOptionsAsSSHDoes(given: String, passed: String) {
    let fixture = fixture().on("PUT /v1/ssh/sign/admin", 200, signed)
    var called: [String] = []
    fixture.interactivePrograms["ssh"] = { arguments, _ in
      called = arguments
      return 0
    }
    #expect(
      fixture.runAll(["ssh", "-mode=ca", "-role=admin", "--"] + given.split(separator: " ").map(String.init)) == 0)
    #expect(called.dropFirst(4).joined(separator: " ") == passed)
    #expect(fixture.body(0).contains(#""valid_principals":"bo""#))
  }

  @Test func fallsBackToTheExtensionsOfTheRole() {
    let fixture = fixture().on(
      "PUT /v1/ssh/sign/admin", 400, refusal("extensions [permit-pty] are not on allowed list")
    )
    .on("PUT /v1/ssh/sign/admin", 200, signed)
    fixture.interactivePrograms["ssh"] = { _, _ in 0 }
    #expect(fixture.run("ssh", "-mode=ca", "-role=admin", "-valid-principals=a,b", "mona@web") == 0)
    #expect(fixture.body(1).contains(#""valid_principals":"a,b""#) && !fixture.body(1).contains("permit-pty"))
  }

  @Test func reportsOtherErrors() {
    let fixture = fixture().on("PUT /v1/ssh/sign/admin", 400, refusal("mona is not a valid value for valid_principals"))
    #expect(fixture.run("ssh", "-mode=ca", "-role=admin", "mona@web") == 2)
    #expect(fixture.errors.contains("is not a valid value"))
  }

  @Test func trustsHostsWithSignedKeys() {
    let fixture = fixture().on("PUT /v1/ssh/sign/admin", 200, signed)
      .on("GET /v1/hosts/public_key", 200, "ssh-ed25519 HOSTS ca\n")
    var known = ""
    fixture.interactivePrograms["ssh"] = { arguments, _ in
      let path = arguments.first { $0.hasPrefix("UserKnownHostsFile=") }?.dropFirst(19) ?? ""
      known = String(decoding: fixture.files[String(path)] ?? [], as: UTF8.self)
      #expect(arguments.contains("StrictHostKeyChecking=yes"))
      return 0
    }
    #expect(
      fixture.run(
        "ssh", "-mode=ca", "-role=admin", "-host-key-mount-point=hosts/", "-host-key-hostnames=*.example.com",
        "-strict-host-key-checking=no", "mona@web") == 0)
    #expect(known == "@cert-authority *.example.com ssh-ed25519 HOSTS ca\n")
    #expect(fixture.files.keys.allSatisfy { $0.hasPrefix("/home/mona") })
  }

  @Test func passesThePasswordToSSHPass() {
    let fixture = fixture().on("PUT /v1/ssh/creds/otp", 200, password)
    fixture.addresses["web"] = "192.0.2.7"
    fixture.interactivePrograms["sshpass"] = { arguments, variables in
      #expect(arguments == ["-e", "ssh", "-p", "2222", "mona@web"])
      #expect(variables["SSHPASS"] == "p-1")
      return 0
    }
    #expect(fixture.run("ssh", "-mode=otp", "-role=otp", "mona@web") == 0)
    #expect(fixture.body(0).contains(#""ip":"192.0.2.7""#))
    #expect(!fixture.output.contains("p-1") && !fixture.errors.contains("p-1"))
  }

  @Test func callsAnotherProgramInPlaceOfSSH() {
    let fixture = fixture().on("PUT /v1/ssh/sign/admin", 200, signed).on("PUT /v1/ssh/creds/otp", 200, password)
    fixture.addresses["web"] = "192.0.2.7"
    fixture.interactivePrograms["/opt/ssh"] = { _, _ in 7 }
    fixture.interactivePrograms["sshpass"] = { arguments, _ in arguments.prefix(2) == ["-e", "other"] ? 8 : 9 }
    #expect(fixture.run("ssh", "-mode=ca", "-role=admin", "-ssh-executable=/opt/ssh", "mona@web") == 7)
    fixture.variables["VAULT_SSH_EXECUTABLE"] = "other"
    #expect(fixture.run("ssh", "-mode=otp", "-role=otp", "mona@web") == 8)
    #expect(fixture.run("ssh", "-mode=otp", "-role=otp", "-ssh-executable=-v", "mona@web") == 1)
    #expect(fixture.errors.contains("must be the name or path of a program"))
  }

  @Test func showsThePasswordWithoutSSHPass() {
    let fixture = fixture().on("PUT /v1/ssh/creds/otp", 200, password)
    fixture.addresses["web"] = "192.0.2.7"
    fixture.interactivePrograms["ssh"] = { arguments, variables in
      #expect(variables["SSHPASS"] == nil)
      return 0
    }
    #expect(fixture.run("ssh", "-mode=otp", "-role=otp", "mona@web") == 0)
    #expect(fixture.errors.contains("OTP for the session is: p-1"))
  }

  @Test(arguments: ["-oProxyCommand=x", "mona@-oProxyCommand=x", "-x@web", "mona@", "@web"])
  func rejectsDestinationsThatLookLikeOptions(_ destination: String) {
    let fixture = fixture()
    fixture.interactivePrograms["ssh"] = { _, _ in 0 }
    #expect(fixture.run("ssh", "-mode=ca", "-role=admin", "--", destination) == 1)
    #expect(fixture.requests.isEmpty)
  }

  private func hostFixture(_ response: String = #"{"ip":"192.0.2.7","username":"mona","role_name":"otp"}"#)
    -> CommandFixture
  {
    let fixture = CommandFixture().on("PUT /v1/ssh/verify", 200, #"{"request_id":"r","data":\#(response)}"#)
    fixture.variables["PAM_USER"] = "mona"
    fixture.localAddresses = ["127.0.0.1", "192.0.2.7"]
    fixture.input = "p-1\0"
    return fixture
  }

  @Test func acceptsAValidPassword() {
    let fixture = hostFixture()
    #expect(fixture.run("ssh", "verify-otp") == 0 && fixture.output.isEmpty && fixture.errors.isEmpty)
    #expect(fixture.body(0) == #"{"otp":"p-1"}"#)
    #expect(fixture.header("X-Vault-Token") == nil)
    let natHost = hostFixture()
    natHost.localAddresses = []
    #expect(natHost.run("ssh", "verify-otp", "-allowed-cidr-list=10.0.0.0/8,192.0.2.0/24", "-allowed-roles=a,otp") == 0)
    let elsewhere = CommandFixture().on("PUT /v1/door/verify", 400, refusal("OTP not found"))
    elsewhere.variables["PAM_USER"] = "mona"
    elsewhere.input = "p-1"
    #expect(elsewhere.run("ssh", "verify-otp", "-mount-point=door/") == 2 && elsewhere.errors.contains("OTP not found"))
  }

  @Test func rejectsOtherPasswords() {
    for response in [
      #"{"ip":"192.0.2.8","username":"mona","role_name":"otp"}"#,
      #"{"ip":"192.0.2.7","username":"root","role_name":"otp"}"#,
      #"{"ip":"192.0.2.7","username":"Mona","role_name":"otp"}"#, #"{"message":"verify-echo-response"}"#, "{}",
      #"{"ip":"","username":"mona","role_name":"otp"}"#,
    ] {
      let fixture = hostFixture(response)
      #expect(fixture.run("ssh", "verify-otp") == 2 && !fixture.errors.isEmpty)
    }
    #expect(hostFixture().run("ssh", "verify-otp", "-allowed-roles=admin") == 2)
    #expect(hostFixture().run("ssh", "verify-otp", "-allowed-cidr-list=nonsense") == 1)
    let silent = hostFixture()
    silent.input = "\0"
    #expect(silent.run("ssh", "verify-otp") == 1 && silent.requests.isEmpty)
    let nobody = hostFixture()
    nobody.variables["PAM_USER"] = nil
    #expect(nobody.run("ssh", "verify-otp") == 1 && nobody.requests.isEmpty)
  }
}
