import JSONText
import Primitives
import Testing

@testable import DatabaseEngine

@Test(arguments: [
  ("v-token-shop-77q5I3HPckc2o1TBt12G-1700000000", true), ("shop-77q5I3HPckc2-1799999999", true),
  ("shop-1700000000", false), ("v-shared-shop", false), ("shop", false),
])
func theNameOfAnOlderLeaseTellsWhetherItsUserIsItsOwn(name: String, isOwn: Bool) throws {
  let database = try PostgreSQLDriver(
    PluginDependencies(
      details: ["connection_url": "postgresql://a@db.invalid/"], secrets: [:], random: .seeded(1), access: .unrestricted
    ))
  let user = LeasedUser(username: name, role: "shop")
  #expect(user.deletion(in: database, leasedAt: Timestamp(seconds: 1_800_000_000)).isOwn == isOwn)
}
