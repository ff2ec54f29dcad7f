internal import Primitives

/// The built-in databases.
enum BuiltInDrivers {
  static let types: [DatabasePluginType] =
    [PostgreSQLDriver.type] + MySQLDriver.types + [RedisDriver.type, RedisDriver.valkeyType, MongoDBDriver.type]

}
