internal import CLMDB
internal import Glibc
internal import Primitives
package import StorageAPI

/// Reads the state database of a data folder without changing a file, also while a server uses it. The changes of the
/// server's last second may be missing, because only its log contains them.
package enum StateInspection {
  private static let attempts = 10

  /// Nil if the folder has no data yet, or not this key.
  package static func value(_ key: String, in folder: String) throws(StoreError) -> StoredValue? {
    var file = stat()
    let found = stat(folder + "/state/data.mdb", &file) == 0
    if found ? file.st_size == 0 : errno == ENOENT { return nil }
    // LMDB would end the process at a page that is missing.
    _ = try StateFile.reading(in: folder + "/state") { file throws(StoreError) in
      if file.isShort { _ = try file.check() }
    }
    var created: OpaquePointer?
    try LMDBError.check(mdb_env_create(&created), "opening")
    guard let environment = created else { throw .unavailable("LMDB returned no environment") }
    defer { mdb_env_close(environment) }
    // The table of readers belongs to the server. So the server does not know of this reader, and may reuse its pages.
    try LMDBError.check(mdb_env_open(environment, folder + "/state", UInt32(MDB_RDONLY | MDB_NOLOCK), 0), "opening")
    for _ in 0..<attempts {
      let before = lastTransaction(environment)
      let value = try read(key, environment)
      if lastTransaction(environment) == before { return value }
    }
    throw .unavailable("the state database changes too often")
  }

  private static func read(_ key: String, _ environment: OpaquePointer) throws(StoreError) -> StoredValue? {
    var begun: OpaquePointer?
    try LMDBError.check(mdb_txn_begin(environment, nil, UInt32(MDB_RDONLY), &begun), "reading")
    guard let transaction = begun else { throw .unavailable("LMDB returned no transaction") }
    defer { mdb_txn_abort(transaction) }
    var table: MDB_dbi = 0
    try LMDBError.check(mdb_dbi_open(transaction, nil, 0, &table), "reading")
    let keys = SlicedKeys(transaction: transaction, table: table, sliceBytes: SlicedKeys.largestSlice)
    return try keys.value(Array(key.utf8))
  }

  private static func lastTransaction(_ environment: OpaquePointer) -> Int {
    var information = MDB_envinfo()
    mdb_env_info(environment, &information)
    return Int(information.me_last_txnid)
  }
}
