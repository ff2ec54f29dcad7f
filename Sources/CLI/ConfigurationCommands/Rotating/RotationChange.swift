internal import Client
internal import CommandFramework
internal import Commands
internal import ConfigurationAsCode
internal import JSONText
internal import KVRotation
internal import Primitives

/// An entry in the plan of `config apply` for a rotation that is new, has changed, is due, or is unfinished.
struct RotationChange {
  enum Difference: String { case new, changed, none }

  let rotation: DeclaredRotation
  let difference: Difference
  /// Whether a watch would replace the value at once.
  let isDue: Bool
  private(set) var unfinished: UnfinishedRotation?

  static func all(_ declared: DeclaredConfiguration, _ client: APIClient, now: Timestamp, warn: (String) -> Void)
    -> [RotationChange]
  {
    declared.tree.flatMap(\.rotations).compactMap { rotation in
      do throws(APIError) {
        let status = try status(of: rotation, client)
        var change = RotationChange(rotation, status: status, now: now)
        change.unfinished = UnfinishedRotation(rotation, status: status, declared, client, warn: warn)
        return change.difference == .none && !change.isDue && change.unfinished == nil ? nil : change
      } catch {
        // The same run can create the engine, or the namespace.
        if !declared.declaresMount(of: rotation) {
          warn("Unknown: whether the server knows the rotation \(rotation.title): \(error.summary)")
          return nil
        }
        return RotationChange(rotation, status: [:], now: now)
      }
    }
  }

  private static func status(of rotation: DeclaredRotation, _ client: APIClient) throws(APIError) -> JSONObject {
    let client = rotation.client(client)
    let path = try CopiedSecret.locate(rotation.secret, client).api("rotation-status")
    return try client.sendVerified(APIRequest("GET", path)).data ?? [:]
  }

  private init(_ rotation: DeclaredRotation, status: JSONObject, now: Timestamp) {
    func time(_ name: String) -> Timestamp? { status[name]?.stringValue.flatMap { Timestamp(rfc3339: $0) } }
    self.rotation = rotation
    let interval = status["declared_interval"]?.stringValue ?? ""
    let digest = status["declaration"]?.stringValue ?? ""
    // A status without a digest has only the interval.
    let isSame = digest.isEmpty ? interval == rotation.interval : digest == rotation.digest
    difference = interval.isEmpty ? .new : isSame ? .none : .changed
    // The secret's own interval takes precedence, and the server has counted with that.
    let hasOwnInterval = status["rotation_interval"]?.stringValue ?? "" != interval
    let byBlock = time("rotated").flatMap { rotated in TimeSpan(api: rotation.interval).map { rotated + $0 } }
    let isMarkedDue = time("due") == time("rotated")
    isDue = (hasOwnInterval || isMarkedDue ? time("due") : byBlock).map { $0 <= now } ?? true
  }

  /// Tells the server of the rotation, so that it reports the secret as overdue if no watch rotates it.
  func record(_ client: APIClient) throws(APIError) {
    let client = rotation.client(client)
    let path = try CopiedSecret.locate(rotation.secret, client).api("rotation-journal")
    try client.sendVerified(
      APIRequest("PUT", path, body: rotation.declaration.with(["runner": "apply", "lock": "none"])))
  }

  var lines: [String] {
    let sign: String = difference == .new ? "+" : difference == .changed || unfinished != nil ? "~" : " "
    return [
      "\(sign) rotation \(rotation.title)", "    of \(rotation.secret) at \(rotation.host), every \(rotation.interval)",
    ]
      + (isDue ? ["    is due: config apply -watch rotates it at once"] : []) + (unfinished?.lines ?? [])
  }

  var json: JSONValue {
    [
      "name": .string(rotation.title), "secret": .string(rotation.namespace + rotation.secret),
      "change": .string(difference.rawValue), "due": .bool(isDue),
      "stale_objects": .strings(unfinished?.objects ?? []),
    ]
  }
}

extension DeclaredConfiguration {
  fileprivate func declaresMount(of rotation: DeclaredRotation) -> Bool {
    tree.flatMap(\.objects).contains {
      $0.kind.name == "mount" && $0.namespace == rotation.namespace && rotation.secret.hasPrefix($0.name + "/")
    }
  }
}
