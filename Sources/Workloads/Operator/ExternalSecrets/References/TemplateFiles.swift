internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import SecretMemory

/// A template with the texts that it has in ConfigMaps and Secrets.
struct TemplateFiles {
  /// Changes each part of a date, from the year to the second.
  private static let otherTime: TimeSpan = .seconds(((400 * 24 + 13) * 60 + 31) * 60 + 17)

  private let template: SecretTemplate
  private var texts: [TemplateFile: String] = [:]

  init(_ template: SecretTemplate, namespace: String, _ attempt: Attempt) throws(Interruption) {
    self.template = template
    for file in template.files where texts[file] == nil {
      let name = ObjectName(namespace: namespace, name: file.name)
      do throws(Interruption) {
        let value = try attempt.entry(file.isSecret ? .secret : .configMap, name, file.key).value
        texts[file] = String(validating: value.bytes, as: UTF8.self)
        if texts[file] == nil {
          throw .failed(.writing, "\"\(file.key)\" of \"\(file.name)\" is binary, and no template")
        }
      } catch {
        guard case .failed(_, let text) = error else { throw error }
        throw .failed(.writing, "templateFrom: \(text)")
      }
    }
  }

  /// In the order of `templateFrom`.
  var allTexts: [String] { template.files.map { texts[$0] ?? "" } }

  func render(_ data: SecretData) throws(Interruption) -> SecretContents {
    try checked { () throws(SyncFailure) in try template.render(data, files: texts) }
  }

  /// Shows which results depend on the clock or on chance. Nil if the template fails then.
  func renderAtAnotherTime(_ data: SecretData) -> SecretContents? {
    try? template.render(data, files: texts, clock: WallClock { WallClock.system.now() + Self.otherTime })
  }
}
