internal import JSONText
internal import Primitives
internal import YAML

/// The merged content of one or more kubeconfig files. Of entries with the same name, the first one counts.
struct Kubeconfig: Sendable {
  /// A cluster, user or context, with the folder that its relative paths start from.
  struct Entry: Sendable {
    let folder: String
    let fields: JSONObject

    func text(_ name: String) -> String {
      switch fields[name] {
      case .string(let text): text
      case .number(let number): number.text
      default: ""
      }
    }

    func path(_ name: String) -> String {
      let path = text(name)
      return path.isEmpty || path.hasPrefix("/") ? path : "\(folder)/\(path)"
    }
  }

  private var currentContext = ""
  private var contexts: StringMap<Entry> = [:]
  private var clusters: StringMap<Entry> = [:]
  private var users: StringMap<Entry> = [:]

  /// Nil if none of the files exists.
  init?(files: [String]) throws(KubernetesError) {
    var exists = false
    for path in files {
      guard let bytes = LocalFile.read(path) else { continue }
      exists = true
      let folder = path.utf8.lastIndex(of: UInt8(ascii: "/")).map { String(path[..<$0]) } ?? "."
      do { try add(try YAMLReader.read(bytes), folder: folder) } catch let error as YAMLError {
        throw KubernetesError(status: 0, "the kubeconfig file \(path) is not valid: \(error)")
      } catch { throw KubernetesError(status: 0, "the kubeconfig file \(path) is not valid") }
    }
    if !exists { return nil }
  }

  private mutating func add(_ file: JSONValue, folder: String) throws(KubernetesError) {
    if currentContext.isEmpty { currentContext = file["current-context"]?.stringValue ?? "" }
    Self.add(file["contexts"], "context", folder, to: &contexts)
    Self.add(file["clusters"], "cluster", folder, to: &clusters)
    Self.add(file["users"], "user", folder, to: &users)
  }

  private static func add(_ list: JSONValue?, _ member: String, _ folder: String, to entries: inout StringMap<Entry>) {
    for item in list?.arrayValue ?? [] {
      guard let item = item.objectValue else { continue }
      let name = Entry(folder: folder, fields: item).text("name")
      if entries[name] == nil { entries[name] = Entry(folder: folder, fields: item[member]?.objectValue ?? [:]) }
    }
  }

  /// - Parameter name: empty for the current context.
  func access(context name: String, variables: StringMap<String>) throws(KubernetesError) -> ClusterAccess {
    let name = name.isEmpty ? currentContext : name
    if name.isEmpty { throw Self.invalid("it has no current-context; name a context") }
    guard let context = contexts[name] else { throw Self.invalid("it has no context \"\(name)\"") }
    guard let cluster = clusters[context.text("cluster")], !cluster.text("server").isEmpty else {
      throw Self.invalid("the context \"\(name)\" refers to a cluster that is missing or has no server")
    }
    let user = users[context.text("user")]
    if user == nil && !context.text("user").isEmpty {
      throw Self.invalid("the context \"\(name)\" refers to a user that is missing")
    }
    var access = ClusterAccess(server: cluster.text("server"), credential: StoredCredential())
    try cluster.setConnection(&access)
    if let user {
      access.credential = try user.credential(for: cluster, access, variables: variables)
      access.headers = user.impersonation
    }
    if !context.text("namespace").isEmpty { access.namespace = context.text("namespace") }
    return access
  }

  static func invalid(_ reason: String) -> KubernetesError {
    KubernetesError(status: 0, "the kubeconfig is not valid: \(reason)")
  }
}
