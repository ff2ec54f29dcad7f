internal import Cryptography
internal import EngineAPI
internal import JSONText
internal import Primitives

/// Who has borrowed an account of the library.
struct CheckOut: Sendable, Equatable {
  /// Distinguishes this check-out from later ones of the same account.
  var id: String
  /// Empty if the borrower has no entity.
  var entityID: String
  /// A hash that identifies the borrower's token. It reveals nothing about the token.
  var tokenHash: String

  init(id: String, borrower: Principal?) {
    self.id = id
    entityID = borrower?.entityID ?? ""
    // Batch tokens have no accessor.
    let token = (borrower?.accessor ?? "").isEmpty ? borrower?.clientID ?? "" : borrower?.accessor ?? ""
    tokenHash = String(Hex.encode(HashFunction.sha256.digest(of: Array(token.utf8))).prefix(40))
  }

  /// For a borrower whose token is not known.
  init(id: String, entityID: String) {
    self.id = id
    self.entityID = entityID
    tokenHash = ""
  }

  /// People can return an account after another login, because the entity stays the same.
  func belongs(to caller: Principal?) -> Bool {
    let other = CheckOut(id: id, borrower: caller)
    return entityID.isEmpty && other.entityID.isEmpty ? tokenHash == other.tokenHash : entityID == other.entityID
  }

  var object: JSONObject {
    ["check_out": .string(id), "entity": .string(entityID), "token": .string(tokenHash)]
  }

  /// Nil if the object is about something else.
  init?(_ object: JSONObject) {
    guard let id = object["check_out"]?.stringValue else { return nil }
    self.id = id
    entityID = object["entity"]?.stringValue ?? ""
    tokenHash = object["token"]?.stringValue ?? ""
  }
}
