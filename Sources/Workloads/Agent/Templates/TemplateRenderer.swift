internal import Client
internal import GoTemplate
internal import JSONText
internal import Primitives
internal import TemplateFunctions

/// Renders one template with the secrets that are there.
///
/// The text is parsed each time, because the parsed form needs more memory than the work is worth.
struct TemplateRenderer: Sendable {
  struct Result: Sendable {
    enum Outcome: Sendable {
      case complete([UInt8])
      /// Some secrets are still missing.
      case incomplete
      /// The destination lacks parts of these certificates, so new ones are needed.
      case needsCertificates([SecretQuery])
      /// Without values of secrets.
      case failed(String)
    }

    let outcome: Outcome
    let requests: RenderContext.Requests
    /// Where the output has `<no value>`, and what to change.
    var warning: String?
    /// Set if the outcome is complete.
    fileprivate var inputs: Inputs?

    init(outcome: Outcome, requests: RenderContext.Requests, warning: String? = nil) {
      self.outcome = outcome
      self.requests = requests
      self.warning = warning
    }
  }

  /// What a rendering has read, apart from files.
  fileprivate struct Inputs: Sendable, Equatable {
    let source: String
    /// A digest for each query.
    let secrets: [[UInt8]?]
    let withMetadata: Bool

    init(_ source: String, _ queries: [SecretQuery], _ secrets: [SecretQuery: QueryResponse], withMetadata: Bool) {
      self.source = source
      self.secrets = queries.map { secrets[$0]?.digest(withMetadata: withMetadata) }
      self.withMetadata = withMetadata
    }
  }

  private static let commonFunctions = FunctionTable.consulTemplate()

  fileprivate static func functions(_ context: RenderContext) -> FunctionTable {
    var functions = commonFunctions
    AgentFunctions.define(in: &functions, context)
    return functions
  }

  private static var limits: TemplateLimits {
    var limits = TemplateLimits.default
    limits.memoryBytes = 64 << 20
    return limits
  }

  let text: TemplateText
  /// The file that the template writes; empty for variables.
  let destination: String
  let variables: StringMap<String>

  /// - Parameter last: the last complete result. It is returned again if its inputs are unchanged, because a salt, the
  ///   time or a static role's `ttl` would change the file and run its command at each read.
  func render(_ secrets: [SecretQuery: QueryResponse], after last: Result? = nil) -> Result {
    let source: String
    switch text.source {
    case .contents(let contents): source = contents
    case .file(let path):
      let bytes: [UInt8]
      do { bytes = try AgentFile.read(path) } catch {
        return Result(outcome: .failed(error.description), requests: RenderContext.Requests())
      }
      do { _ = try InputText.read(bytes) } catch {
        return Result(outcome: .failed("\(path): \(error)"), requests: RenderContext.Requests())
      }
      // A byte order mark stays, as in Vault's agent: some programs need one in the rendered file.
      source = String(decoding: bytes, as: UTF8.self)
    }
    let unchanged = last.flatMap { isCurrent($0, source, secrets) ? $0 : nil }
    if let unchanged, unchanged.requests.systemOutputs.isEmpty { return unchanged }
    var result = render(source, secrets)
    guard case .complete = result.outcome else { return result }
    if let unchanged, unchanged.requests.systemOutputs == result.requests.systemOutputs { return unchanged }
    result.inputs = Inputs(source, result.requests.queries, secrets, withMetadata: mayShowMetadata(source, result))
    return result
  }

  /// Whether the text, the secrets and the files are still those that a rendering has read.
  private func isCurrent(_ last: Result, _ source: String, _ secrets: [SecretQuery: QueryResponse]) -> Bool {
    guard let inputs = last.inputs, last.requests.files.allSatisfy({ AgentFile.version($0.key) == $0.value })
    else { return false }
    return inputs == Inputs(source, last.requests.queries, secrets, withMetadata: inputs.withMetadata)
  }

  /// Whether the template seems to use what a new version with equal values changes. Its values always count.
  private func mayShowMetadata(_ source: String, _ result: Result) -> Bool {
    guard case .complete(let output) = result.outcome else { return false }
    let texts =
      [source] + ([output] + result.requests.writes.map(\.content)).map { String(decoding: $0, as: UTF8.self) }
    return texts.contains { text in text.contains("metadata") || text.contains("rotation") }
  }

  private func render(_ source: String, _ secrets: [SecretQuery: QueryResponse]) -> Result {
    let context = RenderContext(
      secrets: secrets, variables: variables, sandbox: text.sandbox, destination: destination)
    var missing: [String] = []
    let outcome = outcome(source, context, &missing)
    let requests = context.requests
    // Without all secrets, the output has no meaning, and neither has an error.
    if requests.isIncomplete { return Result(outcome: .incomplete, requests: requests) }
    let lacking = Self.insufficientCertificates(requests, outcome)
    guard lacking.isEmpty else { return Result(outcome: .needsCertificates(lacking), requests: requests) }
    let cause = cause(missing, requests.queries.compactMap { secrets[$0] })
    if let cause, text.failsOnMissingKey != false { return Result(outcome: .failed(cause), requests: requests) }
    return Result(outcome: outcome, requests: requests, warning: cause)
  }

  /// - Parameter actions: those that have printed `<no value>`.
  private func cause(_ actions: [String], _ secrets: [QueryResponse]) -> String? {
    guard let first = actions.first else { return nil }
    let isVersioned = secrets.contains { $0.secret.data?["metadata"]?["version"] != nil }
    let skipsData = first.contains(".Data") && !first.contains(".Data.data") && !first.contains(".Data.metadata")
    let cure =
      isVersioned && skipsData
      ? "version 2 of the KV engine has the fields one level deeper, so write "
        + first.replacing(".Data", with: ".Data.data")
      : "correct the name, or add the field to the secret"
    let subject = destination.isEmpty ? text.name : destination
    return "the template for \(subject) renders <no value> for \(actions.joined(separator: ", ")): \(cure)"
  }

  private static func insufficientCertificates(
    _ requests: RenderContext.Requests, _ outcome: Result.Outcome
  ) -> [SecretQuery] {
    // A missing part can cause an error. And if two queries have found the same certificate, it belongs to only one.
    guard case .complete = outcome,
      StringSet(requests.kept.values.map(\.parts.certificate)).count == requests.kept.count
    else { return Array(requests.kept.keys) }
    return requests.kept.filter { !$0.value.wasSufficient(writesOtherFiles: !requests.writes.isEmpty) }.map(\.key)
  }

  private func outcome(_ source: String, _ context: RenderContext, _ missing: inout [String]) -> Result.Outcome {
    var functions = Self.functions(context)
    AgentFunctions.deny(text.deniedFunctions, in: &functions)
    var options = TemplateSet.Options()
    options.leftDelimiter = text.leftDelimiter
    options.rightDelimiter = text.rightDelimiter
    options.missingKey = text.failsOnMissingKey == true ? .error : .zero
    var templates = TemplateSet(functions: functions, options: options)
    do throws(TemplateError) { try templates.parse("", source) } catch {
      return .failed("\(text.name): parse: \(error.redacted)")
    }
    do throws(TemplateError) {
      let execution = TemplateExecution(templates, Self.limits)
      let output = try execution.render("", .null)
      missing = execution.missingValues
      return .complete(output.bytes)
    } catch {
      // Without secrets, the whole message helps the template's author.
      return .failed("\(text.name): execute: \(context.requests.readsData ? error.redacted : error.message)")
    }
  }
}

/// For programs that check templates without rendering them.
package enum AgentTemplates {
  /// All functions that a template of the agent can call, beside Go's own.
  package static var functionNames: [String] {
    TemplateRenderer.functions(RenderContext(secrets: [:], variables: [:], sandbox: nil, destination: "")).names
  }
}
