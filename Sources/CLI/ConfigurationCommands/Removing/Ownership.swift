internal import CommandFramework
internal import KubernetesClient
internal import Primitives

/// Whose files a command applies. The server records what each owner declares, so that its web interface can warn
/// before a change by hand, and so that a later run can delete what the files no longer declare.
struct Ownership {
  static let flag: Flag<String> = Flag(
    "owner",
    """
    Name of these files. Policies and login roles that they declared before, and declare no longer, are deleted. \
    The web UI warns before changes that the next run would undo. To retire the files without deleting anything, \
    delete sys/config/owners/NAME.
    """
  )
  private static let flagSource: String = "-owner="

  /// The name under which the server records this set of configuration files. `config apply -watch` reports its status
  /// under the same name.
  let name: String
  /// What `name` was made from. Different sources can lead to the same name.
  let source: String
  /// False for a watch that is only named after its folders, which other files can have, too.
  let isExplicit: Bool
  let prunes: Bool

  var path: String { "sys/config/owners/" + name }

  /// For a command that runs once. Nil without `-owner`.
  static func given(_ call: Invocation) throws(CommandFailure) -> Ownership? {
    call.isSet(flag) ? try Ownership(call) : nil
  }

  /// - Parameter configMap: that of a watch, with the auth method of its cluster.
  init(_ call: Invocation, configMap: (name: ObjectName, mount: String)? = nil) throws(CommandFailure) {
    let given = call.given(Self.flag)
    guard given?.isEmpty != true else { throw .local("-owner cannot be empty") }
    let text = given ?? ([call[WatchFlags.configMap]] + call.arguments).joined(separator: "-")
    let words: [Substring] = text.split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
    name = words.isEmpty ? "files" : String(words.joined(separator: "-").suffix(64).drop { $0 == "-" })
    source =
      given.map { Self.flagSource + $0 } ?? configMap.map { "-configmap=\($0.name) -mount=\($0.mount)" } ?? "-watch"
    isExplicit = given != nil || configMap != nil
    prunes = call[ChangeFlags.prune]
  }

  /// Whether a record with this name and that source is about the same files. `-owner` can name the record of a watch,
  /// to show its plan or to move its files elsewhere.
  func continues(_ other: String) -> Bool {
    other.isEmpty || other == source || source.hasPrefix(Self.flagSource) && !other.hasPrefix(Self.flagSource)
  }
}
