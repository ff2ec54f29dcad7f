import Primitives

/// The database behind a `ModelServer`. A restore of the server does not change it.
struct ModelDatabase {
  /// That of the static role.
  var password = "first"
  /// When each user's login ends. A user's name is the ID of its lease.
  var users: StringMap<Timestamp> = [:]
  var refusesRenewals = false
  var refusesNewUsers = false
}
