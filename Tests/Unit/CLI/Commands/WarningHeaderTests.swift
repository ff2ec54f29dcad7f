import HTTPClientAPI
import Primitives
import Testing

@Suite struct WarningHeaderTests {
  let fixture = CommandFixture()

  private func on(_ request: String, _ status: Int, _ body: String, _ warnings: String...) {
    let headers = warnings.map { (name: "x-coffer-warning", value: $0) }
    let response = OutboundResponse(status: status, headers: headers, body: Array(body.utf8))
    fixture.responses.append(CommandFixture.Response(request: request, response: response))
  }

  @Test func aWriteWithoutABodyWarns() {
    on("PUT /v1/a", 204, "", "ignored: [a b]", "two\u{1B}")
    #expect(fixture.run("write", "a", "b=c") == 0)
    #expect(fixture.output == "Success! Data written to: a\n")
    #expect(fixture.errors.contains("  * ignored: [a b]\n") && fixture.errors.contains("  * two?\n"))
  }

  @Test func eachTextIsShownOnce() {
    let mount = #"{"request_id":"r","data":{"path":"secret/","type":"kv","options":null}}"#
    on("GET /v1/sys/internal/ui/mounts/secret/a", 200, mount, "no namespaces")
    on("GET /v1/secret/a", 200, #"{"request_id":"r","data":{"a":"b"},"warnings":["no namespaces"]}"#, "no namespaces")
    #expect(fixture.run("kv", "get", "secret/a") == 0)
    #expect(fixture.errors == "WARNING! The following warnings were returned from Vault:\n\n  * no namespaces\n\n")
  }
}
