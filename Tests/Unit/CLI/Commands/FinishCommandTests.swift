import Primitives
import Testing

@Suite struct FinishCommandTests {
  private let fixture = CommandFixture()
  private let response = #"{"data":{"converted":"2026-01-02T00:00:00Z","finished":false,"location":"/data/vault.db"}}"#

  @Test func asksBeforeItDeletes() {
    fixture.isTerminal = true
    fixture.lines = ["no"]
    fixture.on("GET /v1/sys/migration", 200, response)
    #expect(fixture.run("migrate", "finish") == 1)
    #expect(fixture.errors.contains("/data/vault.db"))
    #expect(fixture.requests.count == 1)

    fixture.lines = ["yes"]
    fixture.on("GET /v1/sys/migration", 200, response).on("DELETE /v1/sys/migration", 204)
    #expect(fixture.run("migrate", "finish") == 0)
  }

  @Test func needsAFlagWithoutATerminal() {
    fixture.on("GET /v1/sys/migration", 200, response)
    #expect(fixture.run("migrate", "finish") == 1)
    #expect(fixture.errors.contains("-force"))
    fixture.on("GET /v1/sys/migration", 200, response).on("DELETE /v1/sys/migration", 204)
    #expect(fixture.run("migrate", "finish", "-force") == 0)
  }

  @Test func saysIfNothingWasConverted() {
    fixture.on("GET /v1/sys/migration", 404, #"{"errors":[]}"#)
    #expect(fixture.run("migrate", "finish") == 1)
    #expect(fixture.errors.contains("not converted"))
  }
}
