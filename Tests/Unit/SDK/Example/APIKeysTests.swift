import EngineAPI
import EngineFixture
import HTTPClientAPI
import JSONText
import ManagedAccounts
import Primitives
import Testing

@testable import ExampleEngine

/// Runs the engine of docs/internals/extending.md.
struct APIKeysTests {
  @Test func aKeyLivesAsLongAsItsLease() throws {
    let http = ScriptedHTTPClient { (_: OutboundRequest) throws(HTTPClientError) in .json(#"{"key":"k1"}"#) }
    let mount = MountedFixture("keys/", http: http) { APIKeysMount(context: $0, creations: AccountCreations($0)) }
    #expect(try mount.call(.update, "config", ["url": "https://service.example"]).error == "missing token")
    try mount.call(.update, "config", ["url": "https://service.example", "token": "admin"])
    #expect(try mount.call(.read, "config").data == ["url": "https://service.example"])
    try mount.call(.update, "roles/CI", ["scopes": "read,write", "ttl": "5m"])
    #expect(try mount.call(.list, "roles/")["keys"] == ["ci"])

    let created = try mount.call(.read, "creds/ci")
    #expect(created.data == ["key": "k1"])
    let lease = try #require(created.lease)
    #expect(try mount.engine.renew(lease, .zero).ttl == .minutes(5))
    try mount.call(.delete, "roles/ci")
    #expect(throws: EngineError.self) { try mount.engine.renew(lease, .zero) }

    try mount.engine.revoke(lease)
    #expect(http.requests.map(\.method) == ["PUT", "DELETE"])
    #expect(http.requests.first?.url == http.requests.last?.url)
    #expect(try JSONParser.parse(http.requests[0].body ?? []) == ["scopes": ["read", "write"]])
  }
}
