internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// Finds the paths of KV engines at which a list has nothing to show.
///
/// A rule for one secret hides a general `list`, such as that on `secret/*`. That takes nothing away, unless a folder
/// has the secret's name.
final class EmptyLists {
  private static let areasWithoutLists: [String] = ["data/", "subkeys/", "delete/", "undelete/", "destroy/"]

  private let call: Call
  private var known: StringMap<Bool> = [:]

  init(_ call: Call) { self.call = call }

  /// - Parameter path: in the syntax of policies.
  func contains(_ path: String) throws -> Bool {
    if let found = known[path] { return found }
    let found = try isEmpty(path)
    known[path] = found
    return found
  }

  private func isEmpty(_ path: String) throws -> Bool {
    let namespace = try call.namespace
    guard let (mount, rest) = namespace.mounts.resolve(path), mount.entry.type == "kv" else { return false }
    if mount.isVersionedKV, Self.areasWithoutLists.contains(where: { rest.hasPrefix($0) }) { return true }
    let isOneSecret = !path.hasSuffix("/") && !path.contains("*") && !path.contains("+")
    // The result tells whether the folder exists, so the caller has to be allowed to list it.
    guard isOneSecret, try call.session.wouldAllow(.list, path: path + "/") else { return false }
    do { return try namespace.ask(.list, path + "/", for: call)?.texts("keys").isEmpty ?? true } catch { return false }
  }
}
