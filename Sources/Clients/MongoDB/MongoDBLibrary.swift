internal import CMongoDB
internal import Primitives

/// Loads libmongoc for the first connection. Servers without MongoDB do not need it.
package enum MongoDBLibrary {
  // Global because libraries belong to the process.
  private static let failure: MongoDBError? = coffer_mongodb_load().map { reason in
    MongoDBError(
      .usage,
      "libmongoc is missing; install the package libmongoc-1.0-0t64 on Debian 13, or libmongoc-1.0-0 on Debian 12 "
        + "(\(String(cString: reason)))")
  }

  /// Must succeed before anything else of `CMongoDB` is called.
  package static func load() throws(MongoDBError) { if let failure { throw failure } }
}
