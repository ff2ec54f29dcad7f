internal import Client
internal import ConfigurationAsCode
internal import JSONText
internal import Primitives

/// What the server has recorded about one owner. Objects are named by `ConfigurationObject.recordedPath`.
struct OwnerRecord {
  private var objects: JSONObject = [:]
  private var applications: JSONObject = [:]
  private var secrets: [String] = []
  private var pruned: [String] = []
  let source: String
  /// What may still have to be deleted. Nil lets the server work that out from the earlier record.
  var removed: [String]?

  init(_ data: JSONObject) {
    objects = data["objects"]?.objectValue ?? [:]
    applications = data["applications"]?.objectValue ?? [:]
    secrets = (data["secrets"]?.arrayValue ?? []).compactMap(\.stringValue)
    pruned = (data["pruned"]?.arrayValue ?? []).compactMap(\.stringValue)
    source = data["source"]?.stringValue ?? ""
    removed = (data["removed"]?.arrayValue ?? []).compactMap(\.stringValue)
  }

  init(_ declared: DeclaredConfiguration, _ owner: Ownership) {
    source = owner.source
    var folders: StringSet = []
    let labels = declared.applicationLabels
    for object in declared.tree.flatMap(\.objects) {
      objects[object.recordedPath] = .string(object.position?.description ?? "")
      applications[object.recordedPath] = labels[object.namespace + object.app].map(JSONValue.string)
      if owner.prunes, object.kind.hasName, !object.kind.holdsData {
        folders.insert((object.namespace + object.kind.path(mount: object.mount, name: "")).lowercased())
      }
    }
    secrets = StringSet(declared.tree.flatMap(\.secretPaths)).sorted()
    pruned = folders.sorted()
  }

  func declares(_ path: String) -> Bool { objects[path] != nil }

  func application(of path: String) -> String? { applications[path]?.stringValue }

  /// What this record names, and a later one does not declare.
  func paths(missingIn later: OwnerRecord) -> [String] {
    StringSet(objects.members.map(\.name) + (removed ?? [])).subtracting(StringSet(later.objects.members.map(\.name)))
      .sorted()
  }

  /// For a run that sees only a part of the files: the other parts still declare what they did.
  mutating func keepObjects(of earlier: OwnerRecord) {
    for member in earlier.objects.members where !declares(member.name) {
      objects[member.name] = member.value
      applications[member.name] = earlier.applications[member.name]
    }
    secrets = (earlier.secrets + secrets).withoutDuplicates()
    pruned = (earlier.pruned + pruned).withoutDuplicates()
    removed = earlier.removed?.filter { !declares($0) }
  }

  /// Returns the record as the server has stored it.
  func write(at path: String, _ client: APIClient) throws(APIError) -> OwnerRecord {
    var body: JSONObject = [
      "objects": .object(objects), "applications": .object(applications), "pruned": .strings(pruned),
      "source": .string(source),
    ]
    if !secrets.isEmpty { body["secrets"] = .strings(secrets) }
    if let removed { body["removed"] = .strings(removed) }
    let request = APIRequest("POST", path, body: body)
    if let data = try client.accepted(request)?.data { return OwnerRecord(data) }
    guard let data = try client.stored(path)?.data else { throw APIClient.foreignResponse(request) }
    return OwnerRecord(data)
  }
}

extension ConfigurationObject {
  var recordedPath: String { completePath.lowercased() }
}
