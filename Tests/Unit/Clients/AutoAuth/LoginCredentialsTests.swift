import AutoAuth
import JSONText
import Primitives
import SecretMemory
import Testing

@Suite struct LoginCredentialsTests {
  private func secret(_ text: String) -> SecretBytes { SecretBytes(copying: Array(text.utf8)) }

  private func body(_ request: LoginRequest) -> String { JSONText(request.body).string }

  @Test func requestsOfTheMethods() {
    let appRole = LoginCredentials.appRole(roleID: "r", secretID: secret("s")).request()
    #expect(appRole.path == "auth/approle/login")
    #expect(body(appRole) == #"{"role_id":"r","secret_id":"s"}"#)
    #expect(body(LoginCredentials.appRole(roleID: "r", secretID: nil).request()) == #"{"role_id":"r"}"#)

    let kubernetes = LoginCredentials.kubernetes(role: "shop", serviceAccountToken: secret("a.b.c")).request()
    #expect(kubernetes.path == "auth/kubernetes/login")
    #expect(body(kubernetes) == #"{"role":"shop","jwt":"a.b.c"}"#)

    #expect(body(LoginCredentials.certificate(role: "web").request()) == #"{"name":"web"}"#)
    #expect(body(LoginCredentials.certificate(role: nil).request()) == "{}")

    let ldap = LoginCredentials.ldap(username: "ada", password: secret("p")).request()
    #expect(ldap.path == "auth/ldap/login/ada")
    #expect(body(ldap) == #"{"password":"p"}"#)
  }

  @Test(arguments: ["auth/ci", "ci", "/auth/ci/", "ci/"]) func mountPathsMayLackTheirPrefix(_ mount: String) {
    let credentials = LoginCredentials.jwt(role: "r", token: secret("t"))
    #expect(credentials.request(mount: mount).path == "auth/ci/login")
  }

  @Test func descriptionsShowNoSecrets() {
    let credentials = LoginCredentials.userpass(username: "ada", password: secret("hidden-word"))
    #expect(!"\(credentials)".contains("hidden-word"))
    #expect(!"\(credentials.request())".contains("hidden-word"))
    #expect(!String(reflecting: credentials.request()).contains("hidden-word"))
  }
}
