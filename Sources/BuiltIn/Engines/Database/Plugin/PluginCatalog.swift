internal import Primitives

/// The built-in databases.
enum PluginCatalog {
  static let types: [DatabasePluginType] =
    [PostgreSQLPlugin.type] + MySQLPlugin.types + [RedisPlugin.type, RedisPlugin.valkeyType, MongoDBPlugin.type]

}
