import Primitives
import Testing

@testable import ExternalSecrets

@Suite struct SecretPathsTests {
  /// The first path is the one that the External Secrets Operator reads.
  @Test(
    arguments: [
      ("secret", "shop/web", ["secret/data/shop/web"]),
      ("secret", "secret/shop/web", ["secret/data/shop/web", "secret/data/secret/shop/web"]),
      ("secret", "secret/data/shop/web", ["secret/data/shop/web", "secret/data/secret/data/shop/web"]),
      ("secret", "data/shop/web", ["secret/data/data/shop/web"]),
      ("secret", "shop//web/", ["secret/data/shop/web"]),
      ("secret", "/secret/shop/web", ["secret/data/secret/shop/web", "secret/data/shop/web"]),
      ("secret/", "secret/shop/web", ["secret/data/secret/shop/web", "secret/data/shop/web"]),
      ("team/kv", "team/kv/data/web", ["team/kv/data/web", "team/data/kv/web", "team/kv/data/team/kv/data/web"]),
      ("secret/shop", "web", ["secret/shop/data/web", "secret/data/shop/web"]),
      ("kv/data", "app", ["kv/data/data/app", "kv/data/app"]),
      ("kv/data", "kv/data/app", ["kv/data/data/app", "kv/data/app", "kv/data/kv/data/app"]),
      ("kv/data", "kv/app", ["kv/data/data/kv/app", "kv/data/app", "kv/data/kv/app"]),
      (nil, "secret/shop/web", ["secret/data/shop/web"]),
      (nil, "secret/data/shop/web", ["secret/data/shop/web"]),
      (nil, "secret/shop/data/web", ["secret/shop/data/web"]),
      (nil, "/secret/shop/web", ["data/secret/shop/web", "secret/data/shop/web"]),
      (nil, "web", ["web/data"]),
    ] as [(String?, String, [String])])
  func secretsOfVersion2(_ mount: String?, _ key: String, _ expected: [String]) throws {
    let places = try SecretPaths(mount: mount, version: .v2).secret(key)
    #expect(places.map(\.data) == expected)
  }

  @Test func secretsOfVersion1() throws {
    let paths = SecretPaths(mount: "kv", version: .v1)
    #expect(try paths.secret("kv/shop/web")[0].data == "kv/shop/web")
    #expect(try paths.secret("data/web").map(\.data) == ["kv/data/web"])
    #expect(
      try SecretPaths(mount: nil, version: .v1).secret("database/creds/web").map(\.data) == ["database/creds/web"])
    #expect(throws: SyncFailure.self) { try paths.metadata("web") }
  }

  @Test func metadataAndFolders() throws {
    let paths = SecretPaths(mount: "secret", version: .v2)
    #expect(try paths.metadata("shop/web").map(\.metadata) == ["secret/metadata/shop/web"])
    #expect(try paths.metadata("secret/web").map(\.metadata) == ["secret/metadata/secret/web", "secret/metadata/web"])
    #expect(
      try SecretPaths(mount: nil, version: .v2).metadata("team/kv/data/web").map(\.metadata) == ["team/kv/metadata/web"]
    )
    let folder = try #require(try paths.folder("shop/").first)
    #expect(folder.metadata == "secret/metadata/shop")
    #expect(folder.appending("eu/").appending("web").data == "secret/data/shop/eu/web")
    #expect(folder.appending("web").name == "shop/web")
    #expect(try paths.folder("").map(\.metadata) == ["secret/metadata"])
    #expect(throws: SyncFailure.self) { try SecretPaths(mount: nil, version: .v2).folder("shop") }
  }

  @Test(arguments: ["../auth/token", "shop/./web", "shop/.."])
  func refusesFoldersThatProxiesResolve(_ key: String) {
    #expect(throws: SyncFailure.self) { try SecretPaths(mount: "secret", version: .v2).secret(key) }
    #expect(throws: SyncFailure.self) { try SecretPaths(mount: nil, version: .v1).secret("secret/" + key) }
  }

  @Test func remembersWhereTheSecretWas() throws {
    let places = try SecretPaths(mount: "kv/data", version: .v2).secret("app")
    var memory: StringMap<String> = [:]
    #expect(PathMemory.order(places, memory) == places)
    PathMemory.remember(places[1], of: places, in: &memory)
    #expect(PathMemory.order(places, memory) == [places[1], places[0]])
    PathMemory.remember(places[0], of: places, in: &memory)
    #expect(PathMemory.order(places, memory) == places)
  }
}
