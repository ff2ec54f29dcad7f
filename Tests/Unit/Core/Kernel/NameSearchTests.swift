import JSONText
import Primitives
import Testing

struct NameSearchTests {
  private let server: TestServer

  init() throws {
    server = try TestServer()
    server.enable("kv", "kv")
    server.enable("versioned", "kv", options: #"{"version":"2"}"#)
    for path in ["billing/config", "billing/Database", "shop/database/main", "shop/mail"] {
      #expect(server.send(.update, "kv/\(path)", #"{"a":1}"#).status == 204)
      #expect(server.send(.update, "versioned/data/\(path)", #"{"data":{"a":1}}"#).status == 200)
    }
  }

  private func search(_ body: JSONObject, token: String? = nil) -> TestResponse {
    server.send(.update, "sys/internal/ui/search", JSONText(body).string, token: token)
  }

  @Test func findsNamesInAllMountsInAnyLetterCase() {
    let found = search(["query": "DATABASE"]).data
    #expect(
      found["keys"] == [
        "kv/billing/Database", "kv/shop/database/", "versioned/billing/Database", "versioned/shop/database/",
      ])
    #expect(found["complete"] == true)
  }

  @Test func aQueryCanSpanFolders() {
    #expect(search(["query": "shop/ma", "path": "kv"]).data["keys"] == ["kv/shop/mail"])
    // The name of a folder does not find everything in it.
    #expect(search(["query": "shop", "path": "versioned"]).data["keys"] == ["versioned/shop/"])
    #expect(
      search(["query": "a", "path": "versioned/shop/"]).data["keys"] == [
        "versioned/shop/database/", "versioned/shop/mail", "versioned/shop/database/main",
      ])
  }

  @Test func theLimitIsReported() {
    let found = search(["query": "a", "limit": 2]).data
    #expect(found["keys"]?.arrayValue?.count == 2)
    #expect(found["complete"] == false)
  }

  @Test func onlyFoldersThatTheCallerMayListAreSearched() throws {
    try server.policy(
      "shop",
      """
      path "versioned/metadata/" { capabilities = ["list"] }
      path "versioned/metadata/shop/*" { capabilities = ["list"] }
      path "versioned/data/*" { capabilities = ["read"] }
      path "kv/shop/mail" { capabilities = ["read"] }
      """)
    let found = search(["query": "a"], token: try server.token(["shop"])).data
    #expect(found["keys"] == ["versioned/shop/database/", "versioned/shop/mail", "versioned/shop/database/main"])
    #expect(search(["query": "a"], token: "").status == 403)
    #expect(search(["query": "a"], token: "hvs.wrong").status == 403)
  }

  @Test func wrongFieldsAreRefused() {
    for body: JSONObject in [[:], ["query": ""], ["query": "a", "limit": -1], ["query": "a", "limit": "many"]] {
      #expect(search(body).status == 400)
    }
  }
}
