internal import GoTemplate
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
      /// Without values of secrets.
      case failed(String)
    }

    let outcome: Outcome
    let requests: RenderContext.Requests
  }

  private static let functions = FunctionTable.consulTemplate()

  private static var limits: TemplateLimits {
    var limits = TemplateLimits.standard
    limits.memoryBytes = 64 << 20
    return limits
  }

  let text: TemplateText
  /// The file that the template writes; empty for variables.
  let destination: String
  let variables: StringMap<String>

  func render(_ secrets: [SecretQuery: StoredSecret]) -> Result {
    let context = RenderContext(
      secrets: secrets, variables: variables, sandbox: text.sandbox, destination: destination)
    let outcome = outcome(context)
    let requests = context.requests
    // Without all secrets, the output has no meaning, and neither has an error.
    return Result(outcome: requests.isIncomplete ? .incomplete : outcome, requests: requests)
  }

  private func outcome(_ context: RenderContext) -> Result.Outcome {
    let source: String
    switch text.source {
    case .contents(let contents): source = contents
    case .file(let path):
      do throws(LocalFileError) { source = String(decoding: try LocalFile.read(path), as: UTF8.self) } catch {
        return .failed(error.description)
      }
    }
    var functions = Self.functions
    AgentFunctions.define(in: &functions, context)
    AgentFunctions.deny(text.deniedFunctions, in: &functions)
    var options = TemplateSet.Options()
    options.leftDelimiter = text.leftDelimiter
    options.rightDelimiter = text.rightDelimiter
    options.missingKey = text.failsOnMissingKey ? .error : .zero
    var templates = TemplateSet(functions: functions, options: options)
    do throws(TemplateError) { try templates.parse("", source) } catch {
      return .failed("\(text.name): parse: \(error.redacted)")
    }
    do throws(TemplateError) {
      return .complete(try templates.render("", .null, limits: Self.limits).bytes)
    } catch {
      // Without secrets, the whole message helps the template's author.
      return .failed("\(text.name): execute: \(context.requests.readsData ? error.redacted : error.message)")
    }
  }
}
