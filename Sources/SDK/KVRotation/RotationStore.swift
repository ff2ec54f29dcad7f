package import JSONText
package import Primitives

/// The server, as one run sees it: a KV secret with its copies, and its journal, whose lock the run has.
package protocol RotationStore {
  /// The secret's path, for messages.
  var title: String { get }

  func readJournal() throws(RotationError) -> RotationJournal
  /// Fails if another run has taken the lock over.
  /// - Parameter fields: those whose change counts as a rotation. Empty to leave them as they are.
  func write(_ journal: RotationJournal, fields: [String]) throws(RotationError)
  /// Sets or clears the failure that the server reports for the rotation.
  func report(failure: String?) throws(RotationError)

  func readSecret() throws(RotationError) -> SecretVersion
  /// The data of the newest few versions between these two, except those that are deleted or that a policy denies.
  func readVersions(after first: Int64, before version: Int64) throws(RotationError) -> [JSONObject]
  /// Writes the next version with check-and-set. Returns why that may have failed; only reading the secret tells.
  func write(_ data: JSONObject, after version: Int64) throws(RotationError) -> String?
  func readSchedule() throws(RotationError) -> SecretSchedule

  /// Returns an error message if one of these fields is a copy of another secret's field. The watch would write the
  /// old value into it again, after that was revoked.
  func objection(toRotating fields: [String], of secret: SecretVersion) -> String?
  /// Updates the copies that the files declare, and returns the first error message.
  func updateCopies() -> String?
  /// Waits a short time until no copy has the replaced value. Returns an error message if one still has.
  func awaitCopies(of secret: SecretVersion, replaced: JSONObject) -> String?

  /// The objects of the files that refer to the rotated fields.
  var referringObjects: [ReferringObject] { get }
}

/// An object of the server's configuration that has a rotated value in a field, such as an auth method's client secret.
package struct ReferringObject {
  /// Identifies the object in the journal.
  let path: String
  let title: String
  /// Gives the object the rotated fields of the secret's data. Returns why that has failed, without any credential.
  let update: (_ data: JSONObject) -> String?

  package init(path: String, title: String, update: @escaping (JSONObject) -> String?) {
    self.path = path
    self.title = title
    self.update = update
  }
}

/// The newest version of a KV secret. A missing secret has the number 0, and a deleted version has no data.
package struct SecretVersion {
  package let number: Int64
  package let data: JSONObject
  package let metadata: JSONValue?
  /// The fields that are marked as the source of a copy.
  package let copiedFields: [String]

  package init(number: Int64, data: JSONObject, metadata: JSONValue? = nil, copiedFields: [String] = []) {
    self.number = number
    self.data = data
    self.metadata = metadata
    self.copiedFields = copiedFields
  }
}

package struct SecretSchedule {
  /// Nil if the secret has no value.
  let due: Timestamp?
  /// The interval in effect, which the secret's custom metadata can set.
  let interval: TimeSpan?

  package init(due: Timestamp?, interval: TimeSpan?) {
    self.due = due
    self.interval = interval
  }
}
