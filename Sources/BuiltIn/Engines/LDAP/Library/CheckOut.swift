internal import Cryptography
internal import EngineAPI
internal import Primitives

/// Who has borrowed an account of the library.
struct CheckOut: Record {
  /// Distinguishes this check-out from later ones of the same account.
  var id: String = ""
  /// Empty if the borrower has no entity.
  var entityID: String = ""
  /// A hash that identifies the borrower's token. It reveals nothing about the token. Empty if that is not known.
  var tokenHash: String = ""

  static let schema: RecordSchema<CheckOut> = RecordSchema("a check-out") { checkOut in
    checkOut.state(\.id, "check_out").essential()
    checkOut.state(\.entityID, "entity")
    checkOut.state(\.tokenHash, "token")
  }
}

extension CheckOut {
  init(id: String, borrower: Principal?) {
    self.id = id
    entityID = borrower?.entityID ?? ""
    // Batch tokens have no accessor.
    let token = (borrower?.accessor ?? "").isEmpty ? borrower?.clientID ?? "" : borrower?.accessor ?? ""
    tokenHash = String(Hex.encode(HashFunction.sha256.digest(of: Array(token.utf8))).prefix(40))
  }

  /// People can return an account after another login, because the entity stays the same.
  func belongs(to caller: Principal?) -> Bool {
    let other = CheckOut(id: id, borrower: caller)
    return entityID.isEmpty && other.entityID.isEmpty ? tokenHash == other.tokenHash : entityID == other.entityID
  }
}
