internal import EngineAPI
internal import Primitives

/// The stored record that ties a share to its wrapping token.
struct ShareLink: Record {
  /// The storage key of the token, from which the token cannot be derived.
  var key: String = ""
  var description: String = ""
  var created: Timestamp = Timestamp(seconds: 0)
  var expires: Timestamp = Timestamp(seconds: 0)

  static let schema: RecordSchema<ShareLink> = RecordSchema("a share") { link in
    link.state(\.key, "key").essential()
    link.state(\.description, "description")
    link.state(\.created, "created").essential()
    link.state(\.expires, "expires").essential()
  }
}

/// How and when a share has ended. The commit that removes the wrapping token writes this record.
struct ShareEnd: Record {
  /// The raw value of a `Share.State`.
  var state: String = ""
  var time: Timestamp?

  static let schema: RecordSchema<ShareEnd> = RecordSchema("the end of a share") { end in
    end.state(\.state, "state")
    end.state(\.time, "time")
  }
}
