internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import ResourceDefinitions
internal import SecretMemory

/// A template with the texts that it has in ConfigMaps and Secrets.
struct TemplateFiles {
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
}
