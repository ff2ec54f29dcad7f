internal import Client
internal import CommandFramework
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

/// Tells the server which objects the files of `config apply` declare, so that its web interface can warn before a
/// change by hand.
struct Ownership {
  static let flag: Flag<String> = Flag(
    "owner",
    """
    Name of these files. The web UI then warns before changes that the next run would undo. -watch always \
    has one. It needs update on sys/config/owners/*. To retire the files, delete sys/config/owners/NAME.
    """
  )

  /// The name under which the server records this set of configuration files. `config apply -watch` reports its status
  /// under the same name.
  let name: String
  private let prunes: Bool

  var path: String { "sys/config/owners/" + name }

  init(_ call: Invocation) {
    let given = call.given(Self.flag) ?? ([call[WatchFlags.configMap]] + call.arguments).joined(separator: "-")
    let words: [Substring] = given.split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
    name = words.isEmpty ? "files" : String(words.joined(separator: "-").suffix(64).drop { $0 == "-" })
    prunes = call[ChangeFlags.prune]
  }

  /// Sends the server the list of objects that the configuration files declare. A failure only warns, so that the files
  /// are still applied.
  func announce(_ declared: DeclaredConfiguration, _ client: APIClient, warn: (String) -> Void) {
    var objects: JSONObject = [:]
    var applications: JSONObject = [:]
    var pruned: StringSet = []
    for object in declared.tree.flatMap(\.objects) {
      let key = object.completePath.lowercased()
      objects[key] = .string(object.position?.description ?? "")
      if !object.app.isEmpty { applications[key] = .string(object.app) }
      if prunes, object.kind.hasName, !object.kind.holdsData {
        pruned.insert((object.namespace + object.kind.path(mount: object.mount, name: "")).lowercased())
      }
    }
    let body: JSONObject = [
      "objects": .object(objects), "applications": .object(applications), "pruned": .strings(pruned.sorted()),
    ]
    do throws(APIError) { try client.accepted(APIRequest("POST", path, body: body)) } catch {
      warn("Cannot write \(path), so the web UI does not warn before changes by hand: \(error.summary)")
    }
  }
}
