internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

/// Reads the secrets to which files refer.
struct SecretResolver {
  let environment: CommandEnvironment
  let client: APIClient

  /// All secrets that changes send, by the text of their references. A missing one is noticed before anything changes.
  /// - Parameter isLeftOut: for the references to values that do not exist yet, because the same run generates them.
  func secrets(of changes: [Change], except isLeftOut: (SecretReference) -> Bool) throws(CommandFailure)
    -> StringMap<String>
  {
    var secrets: StringMap<String> = [:]
    for change in changes where change.sendsSecrets {
      for (field, reference) in change.object.references where !isLeftOut(reference) {
        do throws(ConfigurationFileError) { secrets[reference.text] = try secret(reference) } catch {
          throw .local("Error reading \(field) of \(change.object.title): \(error). Nothing was changed.")
        }
      }
    }
    return secrets
  }

  func secret(_ reference: SecretReference) throws(ConfigurationFileError) -> String {
    let value = try self.value(reference)
    if value.isEmpty { throw ConfigurationFileError("\(reference.text) is empty") }
    return value
  }

  private func value(_ reference: SecretReference) throws(ConfigurationFileError) -> String {
    switch reference {
    case .environment(let name):
      guard let value = environment.variables[name] else {
        throw ConfigurationFileError("the environment variable \(name) is not set")
      }
      return value
    case .file(let path):
      do throws(FileError) {
        let text = try TextFile.text(try environment.files.read(environment.expanded(path)).get())
        return text.hasSuffix("\n") ? String(text.dropLast()) : text
      } catch { throw ConfigurationFileError("\(reference.text): \(error)") }
    case .secret(let path, let key):
      let data: JSONObject?
      do throws(APIError) {
        let mount = try client.mount(of: path)
        if let mount, mount.isVersioned, path.hasPrefix(mount.path) {
          data = try client.stored("\(mount.path)data/\(path.dropFirst(mount.path.count))")?.data?["data"]?.objectValue
        } else {
          data = try client.stored(path)?.data
        }
      } catch { throw ConfigurationFileError("\(reference.text): \(error)") }
      guard let value = data?[key], !value.isNull else {
        throw ConfigurationFileError("\(reference.text): there is no such secret")
      }
      return value.stringValue ?? JSONText(value).string
    }
  }
}
