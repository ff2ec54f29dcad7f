import EngineAPI
import EngineFixture
import JSONText
import Primitives
import Testing

@testable import KubernetesMethod

struct RoleTests {
  @Test func namesCanHaveWildcards() throws {
    var role = KubernetesRole()
    role.accountNames = ["api", "app-*", "*-job", "a*z"]
    role.namespaces = ["*"]
    for name in ["api", "app-", "app-x", "my-job", "az", "abcz"] { #expect(role.admits(accountName: name)) }
    for name in ["API", "apis", "xapp-x", "my-jobs", "a", "z", "abc", ""] { #expect(!role.admits(accountName: name)) }
    #expect(role.admits(namespace: "any"))
    role.namespaces = nil
    #expect(!role.admits(namespace: "any"))
  }

  @Test func aRoleWithoutAnAudienceHasAWarning() throws {
    let mount = try MountedKubernetes(TestCluster().http)
    #expect(try mount.call(.update, "role/app", ["token_ttl": "1m"]).warnings.isEmpty)
    #expect(try mount.call(.update, "role/app", ["audience": ""]).warnings.count == 1)
  }

  @Test func aRefusedWriteChangesNothing() throws {
    let mount = try MountedKubernetes(TestCluster().http)
    let before = try mount.call(.read, "role/app")
    #expect(before["bound_service_account_names"] == ["default"])
    let refused: [JSONObject] = [
      ["bound_service_account_names": ""], ["bound_service_account_namespaces": ["*", "a"]],
      ["bound_service_account_namespace_selector": "{"], ["alias_name_source": "pod"],
    ]
    for fields in refused { #expect(try mount.call(.update, "role/app", fields).status == 400) }
    #expect(try mount.call(.read, "role/app") == before)
  }

  @Test func namesOfNamespacesReplaceASelector() throws {
    let (name, selector) = ("bound_service_account_namespace_selector", #"{"matchLabels":{"team":"core"}}"#)
    let mount = try MountedKubernetes(TestCluster().http, role: JSONObject([(name, .string(selector))]))
    try mount.call(.update, "role/app", ["token_ttl": "1m"])
    #expect(try mount.call(.read, "role/app").text(name) == selector)
    try mount.call(.update, "role/app", ["bound_service_account_namespaces": "shop"])
    #expect(try mount.call(.read, "role/app")[name] == "")
  }
}
