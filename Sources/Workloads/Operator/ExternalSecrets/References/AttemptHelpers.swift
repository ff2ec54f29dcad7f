internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import Reconciliation
internal import SecretMemory

/// Runs a function without side effects, and passes its error on in the form of reconcilers.
func checked<Result>(_ body: () throws(SyncFailure) -> Result) throws(Interruption) -> Result {
  do throws(SyncFailure) { return try body() } catch { throw .failed(error.step, error.description) }
}

/// The reason of an interruption says which step failed. The Event always has the reason `UpdateFailed`.
extension Interruption {
  static let missingStoreReason = "StoreMissing"
  static let wrongStoreReason = "StoreElsewhere"
  static let unsupportedReason: String = "Unsupported"

  static func failed(_ step: SyncFailure.Step, _ text: String) -> Interruption {
    .failed(reason: step.rawValue, text)
  }

  /// The store can still come.
  static func missingStore(_ text: String) -> Interruption { .failed(reason: missingStoreReason, text) }
  /// The reference must change.
  static func wrongStore(_ text: String) -> Interruption { .failed(reason: wrongStoreReason, text) }

  static func unsupported(_ text: String) -> Interruption { .failed(reason: unsupportedReason, text) }

  /// Names the object at fault.
  func about(_ name: String) -> Interruption {
    switch self {
    case .kubernetes: self
    case .failed(let reason, let text): .failed(reason: reason, "\(name): \(text)")
    case .server(let error): .server(error.described(as: "\(name): \(error)"))
    }
  }
}

extension Attempt {
  /// An entry of a Secret or ConfigMap.
  /// - Parameter isForLogin: see `loginSecret`.
  func entry(
    _ type: ResourceType, _ name: ObjectName, _ key: String, isForLogin: Bool = false
  ) throws(Interruption) -> (object: KubernetesObject, value: SecretBytes) {
    guard let object = try isForLogin && type == .secret ? loginSecret(name) : get(type, name) else {
      throw .failed(.reading, "the \(type.kind) \"\(name.name)\" does not exist in the namespace \(name.namespace)")
    }
    let value = type == .secret ? object.secretData[key] : object["data"]?[key]?.stringValue.map { SecretBytes($0) }
    guard let value else { throw .failed(.reading, "the \(type.kind) \"\(name.name)\" has no key \"\(key)\"") }
    return (object, value)
  }
}
