internal import ACME
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI

extension PKIMount {
  /// Removes old orders, and then accounts that nobody uses.
  /// - Parameters:
  ///   - expired: orders whose certificate ended before this are old.
  ///   - unused: accounts without orders that were created or closed before this are old.
  func tidyACME(expired: Timestamp, unused: Timestamp, now: Timestamp, mustStop: () -> Bool) throws {
    for id in try storage.list(ACMEKeys.accounts) {
      if mustStop() { return }
      guard let account = try acmeAccount(id) else { continue }
      tidy.update { $0.add(1, to: .accounts) }
      for name in try storage.list(ACMEKeys.orders(id)) {
        let order = try acmeOrder(name, of: account)
        guard order.certificateExpires ?? order.expires < expired else { continue }
        var batch = WriteBatch()
        batch.delete(ACMEKeys.orders(id) + name)
        for authorization in order.authorizations { batch.delete(ACMEKeys.authorizations(id) + authorization) }
        if let serial = order.certificate { batch.delete(ACMEKeys.certificate(serial)) }
        _ = try storage.commit(batch)
        tidy.update { $0.add(1, to: .orders) }
      }
      guard try storage.list(ACMEKeys.orders(id), limit: 1).isEmpty, account.closed ?? account.created < unused else {
        continue
      }
      if account.status == .valid {
        // Its owner, or an administrator, has some time to notice.
        _ = try changeAccount(id) { $0.change(.revoked, now: now) }
        tidy.update { $0.add(1, to: .accountsRevoked) }
      } else {
        var batch = WriteBatch()
        batch.delete(ACMEKeys.accounts + id)
        batch.delete(ACMEKeys.key(account.key.thumbprint, account.directory))
        _ = try storage.commit(batch)
        tidy.update { $0.add(1, to: .accountsDeleted) }
      }
    }
  }
}
