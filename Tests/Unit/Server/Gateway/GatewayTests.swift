import HTTPServer
import JSONText
import Primitives
import Testing

@testable import Gateway

struct GatewayTests {
  // MARK: Requests

  @Test func mapsMethodsAndQueriesToOperations() throws {
    let front = try Front()
    #expect(front.send("GET", "/v1/secret/a").json["data"]?["v"] == 1)
    #expect(front.send("LIST", "/v1/secret").json["data"]?["keys"] == ["a"])
    #expect(front.send("GET", "/v1/secret", query: "list=true").json["data"]?["keys"] == ["a"])
    #expect(front.send("GET", "/v1/secret", query: "list=maybe").status == 400)
    #expect(front.send("GET", "/v1/secret/a", query: "list=false").json["data"]?["v"] == 1)
    #expect(front.send("GET", "/v1/secret/a", query: "help=1").json["help"] != nil)
    #expect(front.send("PUT", "/v1/secret/b", body: #"{"v":2}"#).status == 204)
    #expect(front.send("DELETE", "/v1/secret/b").status == 204)
    #expect(front.send("GET", "/v1/secret/b").status == 404)
    #expect(front.send("BREW", "/v1/secret/a").status == 405)
    #expect(front.send("GET", "/v1/secret/%zz").status == 400)
    #expect(front.send("GET", "/v1/secret/%61").json["data"]?["v"] == 1)
  }

  /// A sealed node accepts no token, but must show that it is sealed.
  @Test func aListenerCanHaveOnlyMetrics() throws {
    let front = try Front()
    front.behaviour.servesOnlyMetrics = true
    front.behaviour.metricsWithoutToken = true
    for path in ["/v1/secret/a", "/v1/sys/health", "/ui/", "/", "/v1/sys/metrics/", "/v1/sys%2Fmetrics"] {
      #expect(front.send("GET", path).status == 404, "\(path)")
    }
    front.node.lifecycle.seal()
    let response = front.send("GET", "/v1/sys/metrics", query: "format=prometheus", [("x-vault-token", "")])
    #expect(response.status == 200 && response.text.contains("vault_core_unsealed{cluster=\"vault-cluster-"))
    front.behaviour.servesOnlyMetrics = false
    front.behaviour.hidesMetrics = true
    #expect(front.send("GET", "/v1/sys/metrics").status == 404)
    #expect(front.send("GET", "/v1/sys/health").status == 503)
  }

  /// The HTTP server replaces invalid UTF-8 by U+FFFD.
  @Test func rejectsNamesThatAreNotUTF8() throws {
    let front = try Front()
    #expect(front.send("PUT", "/v1/secret/caf\u{fffd}", body: #"{"v":2}"#).status == 400)
    #expect(front.send("GET", "/v1/secret/caf\u{fffd}").status == 404)
    #expect(front.send("GET", "/v1/secret/a", query: "a=\u{fffd}").status == 400)
    #expect(front.send("PUT", "/v1/secret/café\u{ff01}", body: #"{"v":2}"#).status == 204)
  }

  @Test func patchesNeedAContentType() throws {
    let front = try Front()
    let body = #"{"data":{"v":1}}"#
    #expect(front.send("PATCH", "/v1/secret/a", body: body).status == 400)
    #expect(front.send("PATCH", "/v1/secret/a", [("content-type", "application/json")], body: body).status == 415)
    // KV version 1 does not support patches. Only the engine can reject this request.
    let type = "application/merge-patch+json; charset=utf-8"
    #expect(front.send("PATCH", "/v1/secret/a", [("content-type", type)], body: body).status == 405)
    #expect(front.send("PATCH", "/v1/secret/a", [("content-type", "application/scim+json")], body: body).status == 405)
  }

  @Test func readsTokensFromBothHeaders() throws {
    let front = try Front()
    let bearer = [(name: "authorization", value: "Bearer \(front.root)")]
    #expect(front.send("GET", "/v1/secret/a", bearer).status == 200)
    #expect(front.send("GET", "/v1/secret/a", bearer + [("x-vault-token", "wrong")]).status == 403)
    #expect(front.send("GET", "/v1/secret/a", [("authorization", "Basic \(front.root)")]).status == 403)
    #expect(front.send("GET", "/v1/secret/a", [("x-vault-token", front.root + "\n")]).status == 403)
    let long = String(repeating: "a", count: 8193)
    #expect(front.send("GET", "/v1/secret/a", [("x-vault-token", long)]).status == 400)
    #expect(front.send("GET", "/v1/secret/a", [("x-vault-token", String(long.dropLast()))]).status == 403)
  }

  @Test func readsWrapTTLs() throws {
    let front = try Front()
    func wrap(_ ttl: String) -> Message {
      front.send("GET", "/v1/secret/a", [("x-vault-wrap-ttl", ttl), ("x-vault-token", front.root)])
    }
    #expect(wrap("60").json["wrap_info"]?["ttl"] == 60)
    #expect(wrap("5m").json["wrap_info"]?["ttl"] == 300)
    #expect(wrap("0").json["data"]?["v"] == 1)
    #expect(wrap("-5").status == 400)
    #expect(wrap("soon").status == 400)
  }

  // MARK: Responses

  @Test func everyResponseHasTheStandardHeaders() throws {
    let front = try Front()
    for response in [
      front.send("GET", "/v1/secret/a"), front.send("GET", "/v1/secret/none"),
      front.send("POST", "/v1/secret/c", body: #"{"v":1}"#), front.send("GET", "/v1/sys/health"),
      front.send("GET", "/v1/secret/a", [("x-vault-token", "")]),
    ] {
      #expect(response.values("cache-control") == ["no-store"])
      #expect(response.values("content-type") == ["application/json"])
      #expect(response.values("strict-transport-security").count == 1)
    }
  }

  @Test func moreSpecificResponseHeadersOverrideOthers() throws {
    let front = try Front()
    front.behaviour.responseHeaders = [
      "default": [("X-A", "default"), ("X-B", "default"), ("Content-Type", "text/x")],
      "4xx": [("X-A", "class")], "404": [("X-A", "status")],
    ]
    let ok = front.send("GET", "/v1/secret/a")
    #expect(ok.values("x-a") == ["default"])
    #expect(ok.values("content-type") == ["text/x"])
    // This header must remain.
    #expect(ok.values("strict-transport-security").count == 1)
    let absent = front.send("GET", "/v1/secret/none")
    #expect(absent.values("x-a") == ["status"])
    #expect(absent.values("x-b") == ["default"])
    #expect(front.send("GET", "/v1/secret/a", [("x-vault-token", "")]).values("x-a") == ["class"])
  }

  @Test func redactsOnlyTheConfiguredFields() throws {
    let front = try Front()
    let full = front.send("GET", "/v1/sys/health").json
    #expect(full["version"] == "1.21.0")
    front.behaviour.redactsVersion = true
    front.behaviour.redactsClusterName = true
    front.behaviour.redactsAddresses = true
    let health = front.send("GET", "/v1/sys/health", [("x-vault-token", "")]).json
    #expect(health["version"] == "")
    #expect(health["cluster_name"] == "")
    #expect(health["cluster_id"] == full["cluster_id"])
    let status = front.send("GET", "/v1/sys/seal-status", [("x-vault-token", "")]).json
    #expect(status["version"] == "")
    #expect(status["build_date"] == "")
    #expect(status["cluster_name"] == "")
    #expect(status["storage_type"] == "inmem")
    let leader = front.send("GET", "/v1/sys/leader", [("x-vault-token", "")]).json
    #expect(leader["leader_address"]?.stringValue == "")
    // The response of the unseal request contains the seal status.
    let unsealing = front.send("PUT", "/v1/sys/unseal", [("x-vault-token", "")], body: #"{"key":"\#(front.share)"}"#)
    #expect(unsealing.status == 200)
    #expect(unsealing.json["sealed"] == false)
    #expect(unsealing.json["version"] == "")
    #expect(unsealing.json["build_date"] == "")
    #expect(unsealing.json["cluster_name"] == "")
    #expect(unsealing.json["cluster_id"] == full["cluster_id"])
    // Escapes in the path make no difference.
    let escaped = front.send("GET", "/v1/sys/%68ealth", [("x-vault-token", "")])
    #expect(!escaped.text.contains("1.21.0"))
    front.send("POST", "/v1/secret/v", body: #"{"version":"mine"}"#)
    #expect(front.send("GET", "/v1/secret/v").json["data"]?["version"] == "mine")
  }

  @Test func doesNotRedactWithAValidToken() throws {
    let front = try Front()
    front.behaviour.redactsVersion = true
    front.behaviour.redactsClusterName = true
    front.behaviour.redactsAddresses = true
    for path in ["/v1/sys/health", "/v1/sys/seal-status"] {
      #expect(front.send("GET", path).json["version"] == "1.21.0")
      #expect(front.send("GET", path).json["cluster_name"]?.stringValue?.isEmpty == false)
      #expect(front.send("GET", path, [("authorization", "Bearer \(front.root)")]).json["version"] == "1.21.0")
      #expect(front.send("GET", path, [("x-vault-token", "hvs.wrong")]).json["version"] == "")
    }
    // The token is valid, but not from that address.
    let body = #"{"policies":["default"],"bound_cidrs":["192.0.2.1/32"]}"#
    front.send("POST", "/v1/auth/token/roles/near", body: #"{"token_bound_cidrs":["192.0.2.1/32"]}"#)
    let created = front.send("POST", "/v1/auth/token/create/near", body: body).json["auth"]?["client_token"]?
      .stringValue
    let near = [(name: "x-vault-token", value: created ?? "")]
    #expect(front.send("GET", "/v1/sys/health", near).json["version"] == "1.21.0")
    #expect(front.send("GET", "/v1/sys/health", near, from: "192.0.2.9").json["version"] == "")
  }

  @Test func listenersCanAllowProfilesWithoutAToken() throws {
    let front = try Front()
    let none = [(name: "x-vault-token", value: "")]
    #expect(front.send("GET", "/v1/sys/pprof/heap", none).status == 403)
    front.behaviour.unauthenticatedTraits = .unauthenticatedInFlightRequests
    #expect(front.send("GET", "/v1/sys/pprof/heap", none).status == 403)
    #expect(front.send("GET", "/v1/sys/in-flight-req", none).status == 200)
    front.behaviour.unauthenticatedTraits = .unauthenticatedProfiles
    #expect(front.send("GET", "/v1/sys/pprof/heap", none).status == 200)
    #expect(front.send("GET", "/v1/sys/pprof", none).status == 200)
    #expect(front.send("GET", "/v1/sys/in-flight-req", none).status == 403)
  }

  // MARK: Web interface

  @Test func servesTheWebInterface() throws {
    let front = try Front()
    #expect(front.send("GET", "/").values("location") == ["/ui/"])
    let page = front.send("GET", "/ui/secrets/secret/a")
    #expect(page.status == 200)
    #expect(page.values("content-type") == ["text/html; charset=utf-8"])
    #expect(page.values("cache-control") == ["no-cache"])
    #expect(page.values("content-security-policy").first?.contains("require-trusted-types-for 'script'") == true)
    #expect(front.send("GET", "/ui/", [("if-none-match", page.values("etag").first ?? "")]).status == 304)
    #expect(front.send("POST", "/ui/").status == 405)
    // A sealed node needs the pages, too.
    front.node.lifecycle.seal()
    #expect(front.send("GET", "/ui/").status == 200)
  }

  @Test func theShortCallbackLeadsToTheUsualMount() throws {
    let response = try Front().send("GET", "/oidc/callback", query: "code=a&state=b")
    #expect(response.status == 307)
    #expect(response.values("location") == ["/v1/auth/oidc/oidc/callback?code=a&state=b"])
  }

  @Test func operatorsReplaceHeadersOfTheWebInterface() throws {
    let front = try Front()
    let body = #"{"values":["frame-ancestors https://portal.example"]}"#
    #expect(front.send("POST", "/v1/sys/config/ui/headers/Content-Security-Policy", body: body).status == 200)
    let page = front.send("GET", "/ui/")
    #expect(page.values("content-security-policy") == ["frame-ancestors https://portal.example"])
    #expect(front.send("GET", "/v1/sys/health").values("content-security-policy").isEmpty)
  }

  // MARK: Other origins

  private func enableOrigins(_ front: Front) {
    let body = #"{"allowed_origins":["https://ui.example"],"allowed_headers":["X-Mine"]}"#
    #expect(front.send("POST", "/v1/sys/config/cors", body: body).status == 204)
  }

  @Test func sendsNoCORSHeadersByDefault() throws {
    let front = try Front()
    let response = front.send("GET", "/v1/secret/a", [("origin", "https://ui.example"), ("x-vault-token", front.root)])
    #expect(response.status == 200)
    #expect(response.values("access-control-allow-origin").isEmpty)
  }

  @Test func preflightsNeedNoToken() throws {
    let front = try Front()
    enableOrigins(front)
    let response = front.send(
      "OPTIONS", "/v1/secret/a",
      [("origin", "https://ui.example"), ("access-control-request-method", "PUT"), ("x-vault-token", "")])
    #expect(response.status == 200)
    #expect(response.values("access-control-allow-origin") == ["https://ui.example"])
    #expect(response.values("vary") == ["Origin"])
    #expect(response.values("access-control-allow-methods").first?.contains("LIST") == true)
    #expect(response.values("access-control-allow-headers").first?.contains("X-Mine") == true)
    #expect(response.values("access-control-allow-headers").first?.contains("X-Vault-Token") == true)
    #expect(response.text.isEmpty)
  }

  @Test func requestsOfForbiddenOriginsHaveNoEffect() throws {
    let front = try Front()
    enableOrigins(front)
    func origin(_ name: String) -> [(name: String, value: String)] {
      [("origin", name), ("x-vault-token", front.root)]
    }
    let write = front.send("POST", "/v1/secret/a", origin("https://evil.example"), body: #"{"v":666}"#)
    #expect(write.status == 403)
    #expect(write.values("access-control-allow-origin").isEmpty)
    #expect(front.send("GET", "/v1/secret/a").json["data"]?["v"] == 1)
    let read = front.send("GET", "/v1/secret/a", origin("https://ui.example"))
    #expect(read.json["data"]?["v"] == 1)
    #expect(read.values("access-control-allow-origin") == ["https://ui.example"])
    #expect(read.values("access-control-allow-methods").isEmpty)
  }
}
