import Primitives
import SecretMemory
import Testing

@testable import DirectoryAccess

@Test func aRefusedPasswordIsTriedFourTimesInTheFirstHour() {
  var brake = BindBrake()
  let start = Timestamp(seconds: 1_800_000_000)
  let wrong = [SecretBytes(copying: "wrong".utf8)]
  var attempts = 0
  for second in Int64(0)..<3600 where brake.permits("cn=a", wrong, now: start + .seconds(second)) {
    attempts += 1
    brake.noteRefusal("cn=a", wrong, now: start + .seconds(second))
  }
  #expect(attempts == 4)
  #expect(brake.permits("cn=a", [SecretBytes(copying: "new".utf8)], now: start + .hours(1)))
}
