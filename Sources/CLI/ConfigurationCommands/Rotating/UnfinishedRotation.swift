internal import Client
internal import CommandFramework
internal import Commands
internal import ConfigurationAsCode
internal import JSONText
internal import KVRotation
internal import Primitives

/// A rotation whose new value has not reached all objects that refer to it. `config apply` finishes it.
struct UnfinishedRotation {
  private let rotation: DeclaredRotation
  /// The titles of the stale objects. Empty if the files no longer declare them.
  let objects: [String]

  /// Nil if no object is known to be stale.
  /// - Parameter status: the secret's rotation status.
  init?(
    _ rotation: DeclaredRotation, status: JSONObject, _ declared: DeclaredConfiguration, _ client: APIClient,
    warn: (String) -> Void
  ) {
    // The journal contains keys, so it is read only if the status shows that a rotation has not ended well.
    guard ["stage", "last_error"].contains(where: { status[$0]?.stringValue?.isEmpty == false }) else { return nil }
    let all = declared.references(to: rotation).map(\.object)
    let stale: [String]
    do {
      let client = rotation.client(client)
      let path = try CopiedSecret.locate(rotation.secret, client)
      let journal = try client.sendVerified(APIRequest("GET", path.api("rotation-journal"))).data?["journal"]
      let data = all.isEmpty ? nil : try client.stored(path.api("data"))?.data?["data"]?.objectValue
      let read = try RotationJournal(journal ?? .null)
      let paths = all.map(\.completePath)
      // A vendor may have a recorded password already, so that the one in the objects is dead.
      stale = read.stage == .recorded ? paths : read.staleObjects(among: paths, data: data ?? [:])
    } catch {
      let reason = (error as? APIError)?.summary ?? "\(error)"
      for object in all {
        warn("Unknown: whether \(object.title) has the value of the rotation \(rotation.title): \(reason)")
      }
      return nil
    }
    if stale.isEmpty { return nil }
    self.rotation = rotation
    objects = all.filter { stale.contains($0.completePath) }.map(\.title)
  }

  /// Continues the rotation as a watch would, but begins no new one. Returns an error message.
  func finish(_ call: Invocation, _ client: APIClient, in declared: DeclaredConfiguration) -> String? {
    do throws(CommandFailure) {
      if try call.attempt("", { () throws(APIError) in try client.withholdsWork() }) {
        throw .remote("The server is paused")
      }
      let (session, vendor) = try rotation.session(call, client, in: declared)
      let run = try session.rotate(with: vendor, rotation.unattendedMode(client, beginsRotations: false))
      if run.journal.stage == .published {
        call.warn(
          "The old key of the rotation \(rotation.title) is still valid. After its grace period, "
            + "\"config apply -watch\" or the next \"config rotate\" revokes it.")
      }
    } catch { return "Error finishing the rotation \(rotation.title): \(error.message)" }
    return nil
  }

  var lines: [String] { ["    is unfinished"] + objects.map { "    sends its value to \($0)" } }
}
