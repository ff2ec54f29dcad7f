import Client
import JSONText
import Primitives
import Testing

@testable import ConfigurationAsCode

@Suite struct PluginTests {
  private static let old: String = String(repeating: "a", count: 64)
  private static let new: String = String(repeating: "b", count: 64)

  private func declared(_ text: String) throws -> [ConfigurationObject] {
    let text = text.replacing("OLD", with: Self.old).replacing("NEW", with: Self.new)
    return try DeclaredConfiguration([SourceFile(path: "a.hcl", text: text)]).objects
  }

  /// The entry `secret/echo` with the old program, and its mount `e`.
  private func server(version: String = "v1.0.0", running: String = old) throws -> ServerState {
    var mount = ConfigurationObject(
      try #require(ObjectKinds.named("mount")), name: "e", fields: ["type": "echo", "plugin_version": .string(version)])
    mount.running = RunningPlugin(mount: [
      "running_sha256": .string(running), "running_plugin_version": .string(running.isEmpty ? "" : version),
    ])
    var entry = ConfigurationObject(
      try #require(ObjectKinds.named("plugin")), name: "secret/echo",
      fields: ["command": "echo", "sha256": .string(Self.old), "version": .string(version)])
    entry.pluginMounts = [mount]
    var state = ServerState(objects: [entry, mount])
    state.catalog = OfferedTypes([
      "secret": ["kv"], "database": ["mysql"],
      "detailed": [
        ["type": "secret", "name": "echo", "version": .string(version), "builtin": false],
        ["type": "database", "name": "elastic", "version": "v1.0.0", "builtin": false],
      ],
    ])
    state.mountTypes = ["sys/mounts/e": "echo", "sys/mounts/db": "database"]
    return state
  }

  private func plan(_ text: String, _ server: ServerState, prunes: Bool = false) throws -> [String] {
    var comparison = Comparison()
    comparison.deletesUndeclared = prunes
    return comparison.changes(try declared(text), server).flatMap(ChangeText.lines).map {
      $0.replacing(Self.old, with: "OLD").replacing(Self.new, with: "NEW").split(separator: " ").joined(separator: " ")
    }
  }

  @Test(arguments: ["", #"version = "1.0""#, #"version = """#], [old, ""])
  func findsTheEntryOfABlock(version: String, running: String) throws {
    let text = #"plugin "secret/echo" { sha256 = "OLD" \#(version) } mount "e" { type = "echo" }"#
    #expect(try plan(text, server(running: running), prunes: true) == [])
  }

  @Test func registersThenTunesThenDeregisters() throws {
    let text = #"mount "e" { type = "echo" } plugin "secret/echo" { sha256 = "NEW" version = "2" }"#
    #expect(
      try plan(text, server(), prunes: true).filter { !$0.hasPrefix("command") && !$0.hasPrefix("sha256") } == [
        #"+ plugin "secret/echo" v2.0.0"#, #"version: "v2.0.0""#, #"~ mount "e""#,
        #"plugin_version: "v1.0.0" → "v2.0.0""#, #"running_sha256: "OLD" → "NEW""#, #"- plugin "secret/echo" v1.0.0"#,
      ])
  }

  @Test func showsAnotherProgramThatStillRuns() throws {
    let lines = try plan(#"plugin "secret/echo" { sha256 = "OLD" }"#, server(running: Self.new))
    #expect(lines.contains(#"running_sha256: "NEW" → "OLD""#))
  }

  @Test(arguments: [
    (#"plugin "secret/echo" { sha256 = "NEW" version = "2" }"#, "! it is in use."),
    (#"mount "e" { type = "echo" plugin_version = "3" }"#, #"! the server has no plugin_version "v3.0.0""#),
  ])
  func refusesWhatTheServerWould(text: String, refusal: String) throws {
    #expect(try plan(text, server(), prunes: true).contains { $0.hasPrefix(refusal) })
  }

  @Test(arguments: [("elastic", ""), ("click", #"plugin "database/click" { sha256 = "NEW" }"#)])
  func aConnectionCanNameAPlugin(name: String, block: String) throws {
    let lines = try plan(block + #" database_connection "db" "a" { plugin_name = "\#(name)" }"#, server())
    #expect(!lines.isEmpty && !lines.contains { $0.hasPrefix("!") })
  }

  @Test(arguments: [
    #"plugin "echo" { sha256 = "OLD" }"#, #"plugin "kms/echo" { sha256 = "OLD" }"#, #"plugin "auth/echo" {}"#,
    #"plugin "auth/a" { sha256 = "OLD" version = "x" }"#, #"plugin "auth/a" { sha256 = "OLD" command = "a b" }"#,
    #"plugin "auth/a" { sha256 = "OLD" env = ["A=b"] }"#, #"plugin "auth/a" { sha256 = "OLD" command = "${env.A}" }"#,
    #"namespace "n" { plugin "auth/a" { sha256 = "OLD" } }"#,
    #"plugin "auth/a" { sha256 = "OLD" version = "1" } plugin "auth/a" { sha256 = "NEW" version = "v1.0.0" }"#,
  ])
  func refusesInvalidBlocks(text: String) {
    #expect(throws: ConfigurationFileError.self) { try declared(text) }
  }

  @Test func readsVariablesFromLinesOrAList() {
    #expect(PluginFields.list(in: "A=b,c\r\n\n# note\nD=e") == ["A=b,c", "D=e"])
    #expect(PluginFields.list(in: #"["A=b\nc"]"#) == ["A=b\nc"])
  }

  @Test(arguments: ["", "v1.0.0"])
  func exportsEntriesAndMounts(version: String) throws {
    let state = try server(version: version)
    let export = ExportedFiles(state.objects)
    #expect(export.omitted == [])
    #expect(Comparison().changes(try DeclaredConfiguration(export.files).objects, state).isEmpty)
  }

  @Test func convertsForOpenTofu() throws {
    let (files, omitted) = OpenTofuFiles.files(try server().objects)
    #expect(omitted == [])
    let expected = [
      #"type = "secret""#, #"name = "echo""#, #"plugin_version = "v1.0.0""#, #"id = "secret/version/v1.0.0/name/echo""#,
      "depends_on = [vault_plugin.",
    ]
    for text in expected { #expect(files.contains { $0.text.contains(text) }, "\(text)") }
  }
}
