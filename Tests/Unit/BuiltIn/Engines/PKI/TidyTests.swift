import EngineAPI
import JSONText
import Primitives
import Testing
import TimeFixture
import X509

@testable import PKIEngine

@Suite struct TidyTests {
  let pki = MountedPKI()

  private func waitForEnd() -> TidyStatus.State? {
    pki.method.tidy.wait(atMost: .hangLimit) { $0.isRunning ? nil : $0.state }
  }

  @Test func removesWhatHasExpired() throws {
    let issuer = try pki.addIssuer("shop")
    for (serial, ttl) in [(1, 1), (2, 1), (3, 9)] as [(UInt8, Int64)] {
      _ = try pki.issue(issuer, [serial], ttl: .hours(ttl))
    }
    for serial in ["02", "03"] { _ = try pki.write("revoke", ["serial_number": .string(serial)]) }
    #expect(try pki.read("tidy-status")["state"] == "Inactive")
    pki.step(.hours(2))
    let response = try pki.write(
      "tidy", ["tidy_cert_store": true, "tidy_revocation_list": true, "safety_buffer": "1h1s"])
    #expect(response.status == 202 && response.warnings.count == 1)
    #expect(waitForEnd() == .finished)
    #expect(try pki.read("tidy-status")["cert_store_deleted_count"] == 0)

    _ = try pki.write("tidy", ["tidy_cert_store": true, "tidy_revoked_certs": true, "safety_buffer": 60])
    #expect(waitForEnd() == .finished)
    let status = try pki.read("tidy-status")
    #expect(status["cert_store_deleted_count"] == 2 && status["revoked_cert_deleted_count"] == 1)
    #expect(try pki.call(.list, "certs/revoked/")["keys"] == ["03"])
    #expect(try pki.revoked(issuer) == ["3"])
  }

  @Test func keepsTheDefaultIssuer() throws {
    try pki.addIssuer("shop")
    try pki.addIssuer("old")
    pki.step(.hours(90_000))
    _ = try pki.write("tidy", ["tidy_expired_issuers": true, "issuer_safety_buffer": "1s"])
    #expect(waitForEnd() == .finished)
    #expect(try pki.method.authorities().issuers.map(\.name) == ["shop"])
  }

  @Test func canBeCancelled() throws {
    let issuer = try pki.addIssuer("shop")
    for serial in 1...250 { _ = try pki.issue(issuer, [1, UInt8(serial)]) }
    #expect(try pki.write("tidy-cancel").warnings.count == 1)
    _ = try pki.write("tidy", ["tidy_cert_store": true, "pause_duration": "1h"])
    #expect(try pki.write("tidy", ["tidy_cert_store": true]).warnings == ["Tidy operation already in progress."])
    #expect(try pki.write("tidy-cancel").text("state") == "Cancelling")
    #expect(waitForEnd() == .cancelled)
  }

  @Test func refusesInvalidSettings() throws {
    for (fields, message) in [
      (["safety_buffer": "0s"], "given safety_buffer must be at least one second; got: 0"),
      (["enabled": true], "Auto-tidy enabled but no tidy operations were requested."),
      (["pause_duration": "quick"], "unable to parse given pause_duration: time: invalid duration \"quick\""),
      (["min_startup_backoff_duration": "16m"], "max_startup_backoff_duration 15m0s must be greater or equal"),
    ] as [(JSONObject, String)] {
      let response = try pki.write("config/auto-tidy", fields)
      #expect(response.status == 400 && response.error.hasPrefix(message))
    }
    #expect(try pki.write("tidy").status == 202)
    #expect(try pki.write("tidy", ["tidy_cert_store": true, "safety_buffer": 0]).status == 400)
    #expect(try pki.read("tidy-status")["state"] == "Inactive")
  }

  @Test func anyDelayIsPossible() {
    var settings = AutomaticTidy()
    settings.isEnabled = true
    (settings.shortestDelay, settings.longestDelay) = (.zero, TimeSpan(nanoseconds: .max))
    let now = Timestamp(seconds: 1_700_000_000)
    for seed in 0..<2000 {
      let next = TidyTimer(random: .seeded(UInt64(seed)), now: now).next(settings)
      #expect(next.map { $0 >= now } == true)
    }
  }

  @Test func runsRegularly() throws {
    try pki.addIssuer("shop")
    // Only the daily check of the issuers.
    let tomorrow = pki.time + .hours(24)
    #expect(try pki.method.work(now: pki.time) == tomorrow)
    _ = try pki.write("config/auto-tidy", ["enabled": true, "tidy_cert_store": true, "interval_duration": "1h"])
    let first = try #require(try pki.method.work(now: pki.time))
    #expect(first >= pki.time + .minutes(5) && first <= pki.time + .minutes(15))
    pki.step(first - pki.time)
    #expect(try pki.method.work(now: pki.time) == tomorrow)
    #expect(waitForEnd() == .finished)
    #expect(try pki.method.work(now: pki.time) == pki.time + .hours(1))
  }
}
