import Testing

@Suite struct PluginCommandTests {
  @Test func showsTheResultOfAReloadForEachNode() {
    let response = """
      {"request_id":"r","data":{"reload_id":"abc","results":{
        "node2":{"timestamp":"2026-01-02T13:04:06+02:00","error":"boom"},
        "node1":{"timestamp":"2026-01-02T03:04:05.123Z","error":""}}}}
      """
    let fixture = CommandFixture().on("GET /v1/sys/plugins/reload/backend/status?reload_id=abc", 200, response)
    #expect(fixture.run("plugin", "reload-status", "abc") == 0, "\(fixture.errors)")
    #expect(
      fixture.output == """
        Time        Participant    Success    Message
        ----        -----------    -------    -------
        03:04:05    node1          true       n/a
        13:04:06    node2          false      boom

        """)
  }
}
