import EngineAPI
import EngineFixture
import JSONText
import LDAPClient
import Primitives
import Testing

@testable import LDAPEngine

private func principal(_ accessor: String, entity: String = "") -> Principal {
  Principal(
    displayName: "token", accessor: accessor, policies: [], entityID: entity, type: .service, metadata: [:],
    cubbyholeID: "", clientID: "", isRoot: false, expires: nil)
}

struct LibraryTests {
  private let directory = FakeDirectory("deploy", "backup")

  private func library(_ fields: JSONObject = [:]) throws -> MountedLDAP {
    let mount = try MountedLDAP(directory)
    var set: JSONObject = ["service_account_names": "deploy,backup"]
    for member in fields.members { set[member.name] = member.value }
    #expect(try mount.call(.update, "library/team/ops", set).status == 204)
    return mount
  }

  @Test func anAccountIsLentToOneBorrower() throws {
    let mount = try library()
    let ann = principal("ann")
    let first = try mount.call(.update, "library/team/ops/check-out", principal: ann)
    #expect(first.text("service_account_name") == "deploy" && first.text("password") == directory.password("deploy"))
    #expect(try mount.call(.update, "library/team/ops/check-out").text("service_account_name") == "backup")
    #expect(
      try mount.call(.update, "library/team/ops/check-out").error == "No service accounts available for check-out.")
    let names: JSONObject = ["service_account_names": "deploy"]
    #expect(try mount.call(.update, "library/team/ops/check-in", names, principal: principal("bo")).status == 400)
    #expect(try mount.call(.update, "library/team/ops/check-in", principal: ann)["check_ins"] == ["deploy"])
    #expect(first.text("password") != directory.password("deploy"))
    #expect(try mount.call(.read, "library/team/ops/status")["deploy"] == ["available": true])
  }

  @Test func anEntityReturnsWhatItBorrowedWithAnotherToken() throws {
    let mount = try library()
    try mount.call(.update, "library/team/ops/check-out", principal: principal("1", entity: "ann"))
    #expect(
      try mount.call(.update, "library/team/ops/check-in", principal: principal("2", entity: "bo"))["check_ins"] == [])
    #expect(
      try mount.call(.update, "library/team/ops/check-in", principal: principal("3", entity: "ann"))["check_ins"]
        == ["deploy"])
  }

  @Test func theEndOfAnOldLeaseDoesNotTakeTheAccountFromTheNextBorrower() throws {
    let mount = try library()
    let old = try #require(try mount.call(.update, "library/team/ops/check-out").lease)
    try mount.call(.update, "library/team/ops/check-in")
    let second = try mount.call(.update, "library/team/ops/check-out")
    try mount.engine.revoke(old)
    #expect(second.text("password") == directory.password("deploy"))
    try mount.engine.revoke(try #require(second.lease))
    #expect(second.text("password") != directory.password("deploy"))
  }

  @Test func theEndOfALeaseWaitsForTheDirectory() throws {
    let mount = try library()
    var lease = try #require(try mount.call(.update, "library/team/ops/check-out").lease)
    lease.issued = mount.now.withLock { $0 }
    directory.state.withLock { $0.isAway = true }
    #expect { try mount.engine.revoke(lease) } throws: { ($0 as? EngineError)?.status == 503 }
    #expect(try mount.call(.read, "library/team/ops/status")["deploy"]?["available"] == false)
    directory.state.withLock { $0.isAway = false }
    try mount.engine.revoke(lease)
    #expect(try mount.call(.read, "library/team/ops/status")["deploy"] == ["available": true])
  }

  @Test func anUnknownAccountLeavesNoSet() throws {
    let mount = try MountedLDAP(directory)
    #expect(try mount.call(.update, "library/a", ["service_account_names": "deploy,nobody"]).status == 400)
    #expect(directory.password("deploy") == "deploy-pw")
    #expect(try mount.call(.read, "library/a").status == 404)
    #expect(try mount.call(.update, "library/a", ["service_account_names": "deploy"]).status == 204)
  }

  @Test func lentAccountsStayInTheSet() throws {
    let mount = try library()
    try mount.call(.update, "library/team/ops/check-out")
    #expect(try mount.call(.update, "library/team/ops", ["service_account_names": "backup"]).status == 400)
    #expect(try mount.call(.delete, "library/team/ops").status == 400)
    // An operator returns what others have borrowed.
    #expect(try mount.call(.update, "library/manage/team/ops/check-in")["check_ins"] == ["deploy"])
    #expect(try mount.call(.delete, "library/team/ops").status == 204)
  }
}
