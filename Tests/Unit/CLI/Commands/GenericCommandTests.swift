import Testing

@testable import CommandFramework

@Suite struct GenericCommandTests {
  let fixture = CommandFixture()

  @Test func readPrintsNestedDataOnOneLine() {
    fixture.on(
      "GET /v1/secret/data/app", 200,
      #"""
      {"request_id":"r","data":{"data":{"user":"u","password":"p"},
      "metadata":{"version":1,"custom_metadata":null,"deletion_time":""}}}
      """#
    )
    #expect(fixture.run("read", "secret/data/app") == 0)
    #expect(
      fixture.output == """
        Key         Value
        ---         -----
        data        map[password:p user:u]
        metadata    map[custom_metadata:<nil> deletion_time: version:1]

        """)
    #expect(fixture.header("X-Vault-Token") == "root")
    #expect(fixture.header("X-Vault-Request") == "true")
  }

  @Test func readAsJSONKeepsTheEnvelopeInOrder() {
    fixture.on(
      "GET /v1/cubbyhole/a", 200,
      #"{"request_id":"r","data":{"z":1,"a":"<b>"},"warnings":null,"mount_type":"cubbyhole"}"#)
    #expect(fixture.run("read", "-format=json", "cubbyhole/a") == 0)
    #expect(
      fixture.output == """
        {
          "request_id": "r",
          "lease_id": "",
          "lease_duration": 0,
          "renewable": false,
          "data": {
            "a": "\\u003cb\\u003e",
            "z": 1
          },
          "warnings": null,
          "mount_type": "cubbyhole"
        }

        """)
  }

  @Test func readAsYAMLQuotesAmbiguousStrings() {
    fixture.on(
      "GET /v1/x", 200,
      #"""
      {"request_id":"3a1b","data":{"n":"8","t":"2026-01-02T03:04:05Z","e":"","l":["a",1],
      "m":"a\nb\n","c":"a: b","s":"yes"}}
      """#
    )
    #expect(fixture.run("read", "-format=yaml", "x") == 0)
    #expect(
      fixture.output == """
        data:
          c: 'a: b'
          e: ""
          l:
          - a
          - 1
          m: |
            a
            b
          "n": "8"
          s: "yes"
          t: "2026-01-02T03:04:05Z"
        lease_duration: 0
        lease_id: ""
        renewable: false
        request_id: 3a1b
        warnings: null

        """)
  }

  @Test func rawPrintsTheUnchangedBody() {
    fixture.on("GET /v1/x", 200, "{\"request_id\": 1}\n")
    #expect(fixture.run("read", "-format=raw", "x") == 0)
    #expect(fixture.output == "{\"request_id\": 1}\n")
    #expect(fixture.run("list", "-format=raw", "x") == 1)
  }

  @Test(arguments: [[], ["-format=json"]]) func readingMissingDataFails(_ flags: [String]) {
    fixture.on("GET /v1/secret/data/absent", 404, #"{"errors":[]}"#)
    #expect(fixture.run("read", flags.first ?? "-format=table", "secret/data/absent") == 2)
    #expect(fixture.errors == "No value found at secret/data/absent\n")
    #expect(fixture.output == "")
  }

  @Test func errorsShowURLAndStatus() {
    fixture.on(
      "GET /v1/secret/data/app", 403, refusal("2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n"))
    #expect(fixture.run("read", "secret/data/app") == 2)
    #expect(
      fixture.errors == """
        Error reading secret/data/app: Error making API request.

        URL: GET http://127.0.0.1:8200/v1/secret/data/app
        Code: 403. Errors:

        * 2 errors occurred:
        \t* permission denied
        \t* invalid token



        """)
  }

  @Test func bodiesThatAreNotJSONAreShownUnchanged() {
    fixture.on("GET /v1/x", 400, "<html>")
    #expect(fixture.run("read", "x") == 2)
    #expect(fixture.errors.hasSuffix("Code: 400. Raw Message:\n\n<html>\n"))
  }

  @Test func retriesAnUnreachableServer() {
    #expect(fixture.run("read", "x") == 2)
    #expect(fixture.requests.count == 3)
    #expect(fixture.slept.count == 2)
    #expect(fixture.slept.allSatisfy { $0 >= .milliseconds(1000) && $0 <= .milliseconds(3000) })
    #expect(
      fixture.errors
        == "Error reading x: Get \"http://127.0.0.1:8200/v1/x\": dial tcp 127.0.0.1:8200: connect: connection refused\n"
    )
  }

  @Test func retriesBusyServers() {
    fixture.on("GET /v1/x", 503, refusal("Vault is sealed")).on("GET /v1/x", 412).on(
      "GET /v1/x", 200, #"{"data":{"a":1}}"#)
    #expect(fixture.run("read", "-field=a", "x") == 0)
    #expect(fixture.output == "1")
    fixture.on("GET /v1/x", 501, refusal("no"))
    #expect(fixture.run("read", "x") == 2)
    #expect(fixture.requests.count == 4)
  }

  @Test func writeReportsSuccess() {
    fixture.on("PUT /v1/cubbyhole/a", 204)
    #expect(fixture.run("write", "cubbyhole/a", "b=c", "a=1", "a=2") == 0)
    #expect(fixture.output == "Success! Data written to: cubbyhole/a\n")
    #expect(fixture.body(0) == #"{"a":["1","2"],"b":"c"}"#)
  }

  @Test func dataCanComeFromFilesAndStandardInput() {
    fixture.files["f.txt"] = Array("from file".utf8)
    fixture.files["o.json"] = Array(#"{"n":5}"#.utf8)
    fixture.input = "from input"
    fixture.on("PUT /v1/x", 204)
    #expect(fixture.run("write", "x", "a=@f.txt", "b=-", "c=\\@literal", "@o.json") == 0)
    #expect(fixture.body(0) == #"{"a":"from file","b":"from input","c":"@literal","n":5}"#)
  }

  @Test func dataArgumentsCanContainObjects() {
    fixture.files["merge.json"] = Array(#"{"a":2,"b":3}"#.utf8)
    fixture.files["mark.json"] = [0xEF, 0xBB, 0xBF] + Array(#"{"user":"app"}"#.utf8)
    for (word, body) in [
      ("@merge.json", #"{"a":2,"b":3}"#), ("@bo=handle", #"{"@bo":"handle","a":"1"}"#),
      ("@mark.json", #"{"a":"1","user":"app"}"#),
    ] {
      fixture.on("PUT /v1/x", 204)
      #expect(fixture.run("write", "x", "a=1", word) == 0)
      #expect(fixture.body(fixture.requests.count - 1) == body)
    }
  }

  @Test func rejectsDataThatIsNotText() {
    fixture.files["key.der"] = [0x30, 0x82, 0xFF]
    fixture.files["utf16.json"] = [0xFF, 0xFE, 0x7B, 0]
    fixture.files["bad.json"] = Array("{\n  \"a\": 1,\n  b\n}".utf8)
    #expect(fixture.run("write", "x", "k=@key.der") == 1)
    #expect(fixture.errors.contains("not UTF-8 text: save text as UTF-8, and encode other data as base64"))
    #expect(fixture.run("write", "x", "@utf16.json") == 1)
    #expect(fixture.errors.contains("save it as UTF-8"))
    #expect(fixture.run("write", "x", "@bad.json") == 1)
    #expect(fixture.errors.hasSuffix("invalid character at line 3, column 3\n"))
    #expect(fixture.requests.isEmpty)
  }

  @Test func errorsWithAnEnvelopeShowWarnings() {
    let body = #"{"request_id":"r","data":null,"warnings":["Invalid path for a versioned K/V secrets engine."]}"#
    fixture.on("PUT /v1/secret/a", 404, body).on("PUT /v1/secret/a", 404, body)
    #expect(fixture.run("write", "secret/a", "b=c") == 2)
    #expect(
      fixture.errors.hasSuffix(
        "Code: 404. Errors:\n\n\nWARNING! The following warnings were returned from Vault:\n\n"
          + "  * Invalid path for a versioned K/V secrets engine.\n\n"))
    #expect(fixture.run("write", "-format=json", "secret/a", "b=c") == 2)
    #expect(fixture.output.contains(#""request_id": "r""#))
  }

  @Test func wrapsLongWarnings() {
    let text = """
      Invalid path for a versioned K/V secrets engine. See the API docs for the appropriate API endpoints to use.
      """
    #expect(
      Paragraph.lines(text, width: 60) == [
        "Invalid path for a versioned K/V secrets engine. See the API",
        "docs for the appropriate API endpoints to use.",
      ])
    #expect(Paragraph.lines("a " + String(repeating: "b", count: 9) + " c", width: 4) == ["a", "bbbbbbbbb", "c"])
    #expect(Paragraph.lines("", width: 4) == [])
  }

  @Test func explainsInvalidData() {
    #expect(fixture.run("write", "x", "data=@x.json") == 1)
    #expect(
      fixture.errors
        == "Failed to parse K=V data: invalid key/value pair \"data=@x.json\": error reading file: "
        + "open x.json: no such file or directory\n"
    )
    #expect(fixture.run("read", "x", "extra", "arg") == 1)
    #expect(fixture.errors == "Failed to parse K=V data: invalid key/value pair \"extra\": format must be key=value\n")
    #expect(fixture.run("write", "x") == 1)
    #expect(fixture.errors == "Must supply data or use -force\n")
    #expect(fixture.requests.isEmpty)
  }

  @Test func forcedWritesHaveNoData() {
    fixture.on(
      "PUT /v1/transit/keys/k", 404, refusal("no handler for route \"transit/keys/k\". route entry not found."))
    #expect(fixture.run("write", "-f", "transit/keys/k") == 2)
    #expect(fixture.body(0) == "")
    #expect(
      fixture.errors.hasSuffix(
        "Code: 404. Errors:\n\n* no handler for route \"transit/keys/k\". route entry not found.\n"))
  }

  @Test func formatsDurationFields() {
    fixture.on(
      "GET /v1/t", 200, #"{"data":{"default_lease_ttl":3600,"max_lease_ttl":90061,"period":0,"count":3600,"note":""}}"#)
    #expect(fixture.run("read", "t") == 0)
    #expect(fixture.output.contains("default_lease_ttl    1h\n"))
    #expect(fixture.output.contains("max_lease_ttl        25h1m1s\n"))
    #expect(fixture.output.contains("period               0s\n"))
    #expect(fixture.output.contains("count                3600\n"))
    #expect(fixture.output.contains("note                 n/a\n"))
  }

  @Test func sortsListsAndReportsMissingKeys() {
    fixture.on("GET /v1/secret/metadata?list=true", 200, #"{"request_id":"r","data":{"keys":["b","a/"]}}"#)
    #expect(fixture.run("list", "secret/metadata/") == 0)
    #expect(fixture.output == "Keys\n----\na/\nb\n")
    fixture.on("GET /v1/x?list=true", 404, #"{"errors":[]}"#).on("GET /v1/x?list=true", 404, #"{"errors":[]}"#)
    #expect(fixture.run("list", "x") == 2)
    #expect(fixture.errors == "No value found at x\n")
    #expect(fixture.run("list", "-format=json", "x") == 2)
    #expect(fixture.output == "{}\n")
  }

  @Test func deletedVersionsAreNotErrorsDespiteStatus404() {
    fixture.on("GET /v1/secret/data/a", 404, #"{"request_id":"r","data":{"data":null,"metadata":{"version":1}}}"#)
    #expect(fixture.run("read", "secret/data/a") == 0)
    #expect(fixture.output.hasSuffix("data        <nil>\nmetadata    map[version:1]\n"))
  }

  @Test func warningsGoToStandardError() {
    fixture.on("DELETE /v1/x", 200, #"{"request_id":"r","data":null,"warnings":["odd"]}"#)
    #expect(fixture.run("delete", "x") == 0)
    #expect(fixture.output == "Success! Data deleted (if it existed) at: x\n")
    #expect(fixture.errors == "WARNING! The following warnings were returned from Vault:\n\n  * odd\n\n")
  }

  @Test func wrappedResponsesShowTheWrappingToken() {
    fixture.on(
      "GET /v1/x", 200,
      #"""
      {"request_id":"","data":null,"wrap_info":{"token":"hvs.w","accessor":"ac",
      "ttl":60,"creation_time":"t","creation_path":"x"}}
      """#
    )
    #expect(fixture.run("read", "-wrap-ttl=60s", "x") == 0)
    #expect(fixture.header("X-Vault-Wrap-TTL") == "1m0s")
    #expect(fixture.output.contains("wrapping_token_ttl:              1m\n"))
    #expect(fixture.output.contains("wrapping_token_creation_path:    x\n"))
  }

  @Test func unwrapSendsAnotherTokenInTheBody() {
    fixture.on("PUT /v1/sys/wrapping/unwrap", 200, #"{"data":{"data":{"a":"b"}}}"#)
      .on("PUT /v1/sys/wrapping/unwrap", 400, refusal("wrapping token is not valid or does not exist"))
    #expect(fixture.run("unwrap", "-field=data", "hvs.w") == 0)
    #expect(fixture.output == "map[a:b]")
    #expect(fixture.body(0) == #"{"token":"hvs.w"}"#)
    #expect(fixture.run("unwrap") == 2)
    #expect(fixture.body(1) == "")
    #expect(fixture.errors.hasPrefix("Error unwrapping: Error making API request.\n"))
  }

  @Test func pathHelpRequestsHelp() {
    fixture.on("GET /v1/sys/mounts?help=1", 200, #"{"help":"the words","openapi":null}"#)
    #expect(fixture.run("path-help", "sys/mounts") == 0)
    #expect(fixture.output == "the words\n")
  }
}
