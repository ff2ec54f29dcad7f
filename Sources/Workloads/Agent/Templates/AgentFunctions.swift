internal import ChildPrograms
internal import Files
internal import GoTemplate
internal import Primitives

/// The template functions that need the server, files, the environment or other programs.
enum AgentFunctions {
  private static let pluginTimeout = TimeSpan.seconds(30)

  static func define(in table: inout FunctionTable, _ context: RenderContext) {
    defineSecrets(&table, context)
    defineVariables(&table, context)
    defineFiles(&table, context)
    AddressFunctions.define(in: &table, returned: context.systemReturned)
    table.charge(.characters, for: "secret plugin")
    table.charge(.copying, for: "writeToFile envOrDefault")
  }

  /// - Parameter patterns: names, in which `*` matches any text.
  static func deny(_ patterns: [String], in table: inout FunctionTable) {
    // Go's own functions are in no table. Only their exact names count, as `*` would leave no way to write a template.
    let exact = patterns.filter { !$0.contains("*") }
    for name in table.names + exact where patterns.contains(where: { Glob.matches($0, name) }) {
      table.define(name, rest: .any) { (_) throws(TemplateError) in throw TemplateError("function is disabled") }
    }
  }

  // MARK: Secrets

  private static func defineSecrets(_ table: inout FunctionTable, _ context: RenderContext) {
    table.define("secret", rest: .string) { call throws(TemplateError) in
      guard !call.arguments.isEmpty else { return .null }
      let kind: SecretQuery.Kind = call.arguments.count > 1 ? .write : .read
      guard let query = SecretQuery(kind, call.text(0), arguments: try fields(call)) else {
        throw TemplateError("vault.read: invalid format: \"\(call.text(0))\"")
      }
      return context.respond(query) ?? .null
    }
    table.define("secrets", [.string]) { call throws(TemplateError) in
      SecretQuery(.list, call.text(0)).flatMap { context.respond($0) } ?? .strings([])
    }
    table.define("pkiCert", rest: .string) { call throws(TemplateError) in
      guard !call.arguments.isEmpty else { return .null }
      let query = SecretQuery(.certificate, call.text(0), arguments: try fields(call), destination: context.destination)
      guard let query else { throw TemplateError("vault.pki: invalid format: \"\(call.text(0))\"") }
      return context.respond(query) ?? .null
    }
  }

  /// The arguments `NAME=VALUE` after the path. The last one of a name counts.
  private static func fields(_ call: FunctionCall) throws(TemplateError) -> StringMap<String> {
    var fields: StringMap<String> = [:]
    // An empty argument is often the result of a condition.
    for text in call.arguments.indices.dropFirst().map({ call.text($0) }) where !text.isEmpty {
      let parts = text.utf8.split(separator: UInt8(ascii: "="), maxSplits: 1, omittingEmptySubsequences: false)
        .map { String(decoding: $0, as: UTF8.self).trimmingWhitespace() }
      guard parts.count == 2 else { throw TemplateError("not k=v pair \"\(text)\"") }
      fields[parts[0]] = parts[1]
    }
    return fields
  }

  // MARK: Environment and programs

  private static func defineVariables(_ table: inout FunctionTable, _ context: RenderContext) {
    table.define("env", [.string]) { call throws(TemplateError) in .string(context.readVariables()[call.text(0)] ?? "")
    }
    table.define("envOrDefault", [.string, .string]) { call throws(TemplateError) in
      context.readVariables()[call.text(0)].map { .string($0) } ?? call[1]
    }
    table.define("mustEnv", [.string]) { call throws(TemplateError) in
      guard let value = context.readVariables()[call.text(0)], !value.isEmpty else {
        throw TemplateError("required environment variable \(call.text(0)) is empty")
      }
      return .string(value)
    }
    table.define("plugin", [.string], rest: .string) { call throws(TemplateError) in
      let words = call.arguments.indices.map { call.text($0).trimmingWhitespace() }.filter { !$0.isEmpty }
      guard !words.isEmpty else { throw TemplateError("plugin: the name is empty") }
      try call.execution.spend(steps: 20_000)
      var program = ChildProgram(words, variables: context.readVariables())
      program.showsErrors = true
      program.hasOwnGroup = true
      program.maximumBytes = 4 << 20
      do throws(ChildProgram.Failure) {
        let output = try program.run(atMost: pluginTimeout)
        context.systemReturned(output)
        return .string(String(decoding: output, as: UTF8.self).trimmingWhitespace())
      } catch { throw TemplateError("exec \(words[0]): \(error)") }
    }
  }

  // MARK: Files

  private static func defineFiles(_ table: inout FunctionTable, _ context: RenderContext) {
    table.define("file", [.string]) { call throws(TemplateError) in
      let path = call.text(0)
      if path.isEmpty { return .string("") }
      var checked = path
      if let sandbox = context.sandbox {
        guard let file = resolved(path, inside: sandbox) else { throw TemplateError("'\(path)' is outside of sandbox") }
        checked = file
      }
      context.reads(path)
      try call.execution.spend(steps: 200)
      try call.execution.reserve(bytes: min(Int(clamping: AgentFile.version(checked)?.size ?? 0), AgentFile.maxBytes))
      do throws(LocalFileError) {
        // The check of the sandbox has followed everybody's links.
        if context.sandbox != nil { _ = try FilePlace(path, followsLink: true) }
        return .string(ByteString(try AgentFile.read(checked, followsLinks: context.sandbox == nil)))
      } catch { throw TemplateError("file: \(error)") }
    }
    // path, user, group, mode, flags if there are any, content
    table.define("writeToFile", [.string, .string, .string, .string, .string], rest: .string) {
      call throws(TemplateError) in
      try call.execution.allocate(bytes: call.arguments.reduce(1024) { $0 + $1.textBytes })
      try call.execution.pay(.parsing, bytes: call.arguments.dropLast().reduce(0) { $0 + $1.textBytes })
      let flags = call.arguments.count > 5 ? call.text(4).split(separator: ",").map { $0.trimmingWhitespace() } : []
      if let unknown = flags.first(where: { $0 != "append" && $0 != "newline" }) {
        throw TemplateError("writeToFile: unknown flag \(unknown)")
      }
      guard let mode = UInt32(call.text(3), radix: 8), mode <= 0o7777 else {
        throw TemplateError("writeToFile: the mode must be octal, such as 0644")
      }
      guard !call.text(0).isEmpty else { throw TemplateError("writeToFile: the path is empty") }
      let content = call.string(call.arguments.count - 1).bytes + (flags.contains("newline") ? [10] : [])
      context.writes(
        FileWrite(
          path: call.text(0), user: call.text(1), group: call.text(2), mode: mode, appends: flags.contains("append"),
          content: content))
      return .string("")
    }
  }

  /// The path without symbolic links. Nil if it is outside of the folder.
  private static func resolved(_ path: String, inside folder: String) -> String? {
    guard let file = File.resolved(path), let root = File.resolved(folder) else { return nil }
    return (file + "/").utf8.starts(with: (root == "/" ? root : root + "/").utf8) ? file : nil
  }
}
