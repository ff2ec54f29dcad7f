import SecretMemory
import Testing

@testable import PostgreSQL

@Suite struct ConnectionSettingsTests {
  /// Parameters without a libpq keyword are set in each transaction.
  @Test func parametersOfTheSession() throws {
    let settings = try ConnectionSettings(
      text:
        "postgresql://u:p@h/db?&search_path=a%20b%5C,'c&application_name=z&my.param=1&&default_query_exec_mode=exec",
      access: .unrestricted)
    #expect(settings.sessionParameters.map(\.name) == ["search_path", "my.param"])
    #expect(
      settings.sessionParameters.first?.statement
        == #"; SELECT pg_catalog.set_config(E'search_path', E'a b\\,''c', true)"#)
    #expect(settings["application_name"] == "z")
    #expect(settings["dbname"] == "db")
    let both = try ConnectionSettings(
      text: "postgresql://u@h/db?options=-c%20geqo%3Doff&timezone=UTC", access: .unrestricted)
    #expect(both["options"] == "-c geqo=off" && both.sessionParameters.count == 1)
    #expect(try ConnectionSettings(text: "postgresql://u@h/db?ssl=true", access: .unrestricted)["sslmode"] == "require")
    #expect(try ConnectionSettings(text: "postgresql://u@h/db?", access: .unrestricted)["options"] == nil)
    #expect(try ConnectionSettings(text: "host=h user=u", access: .unrestricted).sessionParameters.isEmpty)
  }

  @Test(arguments: ["\n", "\r\n", " ", "\u{A0}"]) func whiteSpaceAroundAURLIsLeftOut(_ space: String) throws {
    #expect(
      try ConnectionSettings(text: space + "postgresql://u@h/db" + space, access: .unrestricted)["dbname"] == "db")
    #expect(
      try ConnectionSettings(text: "postgresql://u@h/db?sslmode=disable" + space, access: .unrestricted)["sslmode"]
        == "disable")
    #expect(try ConnectionSettings(text: "host=h dbname=db" + space, access: .unrestricted)["dbname"] == "db")
  }

  @Test func theHostFollowsTheLastAtSign() throws {
    let settings = try ConnectionSettings(
      text: "postgresql://a@b:p@ss%41@db.example:5433/shop?application_name=x@y", access: .unrestricted)
    #expect(settings["host"] == "db.example" && settings["port"] == "5433" && settings["user"] == "a@b")
    #expect(settings.password == SecretBytes(copying: "p@ssA".utf8))
    #expect(settings["application_name"] == "x@y")
  }

  @Test(arguments: ["postgresql://u:se/cret@h/db", "postgresql://u:se?cret@h/db", "postgresql://u:se/c@ret@h/db"])
  func errorsShowNoPartOfAPassword(_ url: String) {
    do {
      _ = try ConnectionSettings(text: url, access: .unrestricted)
      Issue.record("accepted")
    } catch { #expect(!error.message.contains("cret") && !error.message.contains("\"se\"")) }
  }

  @Test func eachAddressIsASeparateServer() throws {
    var settings = try ConnectionSettings(
      text: "postgresql://u@127.0.0.1:1,[::1]:2,127.0.0.2/db", access: .unrestricted)
    let servers = PostgreSQLAddress.list(in: settings)
    #expect(
      servers == [
        PostgreSQLAddress(host: "127.0.0.1", address: "127.0.0.1", port: "1"),
        PostgreSQLAddress(host: "::1", address: "::1", port: "2"),
        PostgreSQLAddress(host: "127.0.0.2", address: "127.0.0.2", port: "5432"),
      ])
    settings.setServers(Array(servers.dropFirst()))
    #expect(settings["host"] == "::1,127.0.0.2" && settings["port"] == "2,5432")
    #expect(PostgreSQLAddress.list(in: settings) == Array(servers.dropFirst()))
    #expect(
      PostgreSQLAddress.list(in: try ConnectionSettings(text: "host=/run/postgresql port=3", access: .unrestricted))
        == [PostgreSQLAddress(host: "/run/postgresql", address: "", port: "3")])
  }

  @Test(arguments: ["?=x", "?a b=x", "?a;b=x", "?a-b=x", "?timezone=%zz", "?timezone=%00", "?timezone=%ff"])
  func invalidParametersAreRefused(query: String) {
    #expect(throws: PostgreSQLError.self) {
      try ConnectionSettings(text: "postgresql://u@h/db" + query, access: .unrestricted)
    }
  }

  @Test func systemAuthoritiesAreTheDefault() throws {
    var plain = try ConnectionSettings(text: "postgresql://u@h/db?sslmode=require", access: .unrestricted)
    plain.trustSystemAuthorities()
    #expect(plain["sslrootcert"] == nil)
    var named = try ConnectionSettings(
      text: "postgresql://u@h/db?sslmode=verify-full&sslrootcert=/a.pem", access: .unrestricted)
    named.trustSystemAuthorities()
    #expect(named["sslrootcert"] == "/a.pem")
  }

  @Test(arguments: ["", "&sslmode=prefer", "&sslmode=require", "&sslmode=disable"])
  func systemAuthoritiesRequireTheHostName(_ mode: String) throws {
    var settings = try ConnectionSettings(text: "postgresql://u@h/db?sslrootcert=system" + mode, access: .unrestricted)
    settings.trustSystemAuthorities()
    #expect(settings["sslmode"] == "verify-full")
  }
}
