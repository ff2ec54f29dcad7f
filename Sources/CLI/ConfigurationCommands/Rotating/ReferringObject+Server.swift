internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import KVRotation
internal import Primitives

extension ReferringObject {
  /// - Parameter client: of the command.
  init(_ references: RotatedReferences, _ call: Invocation, _ client: APIClient) {
    let object = references.object
    let client = client.entering(object.namespace).withUntrustedPaths
    let resolver = SecretResolver(environment: call.environment, client: client)
    self.init(path: object.completePath, title: object.title) { data in
      var secrets = references.fields.compactMap { data[$0.source]?.stringValue }
      let writer = RotatedValueWriter(client) { reference throws(ConfigurationFileError) in
        let secret = try resolver.secret(reference)
        secrets.append(secret)
        return secret
      }
      do throws(ChangeWriter.Failure) { try writer.write(references, from: data) } catch {
        let reason = if case .server(let cause) = error { cause.summary } else { error.description }
        // The server can quote what it refuses, and shows the reason to those who may only read the secret's metadata.
        return PlainText.oneLine(secrets.filter { !$0.isEmpty }.reduce(reason) { $0.replacing($1, with: "[redacted]") })
      }
      return nil
    }
  }
}
