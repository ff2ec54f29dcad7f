import EngineAPI
import Primitives
import Testing

@testable import Backups
@testable import Kernel
@testable import Tokens

/// The texts are what release 0.3.0 stores.
struct StoredRecordTests {
  private func read<R: Record>(_ type: R.Type, _ text: String) throws -> R {
    let record = try R(encoded: Array(text.utf8))
    #expect(String(decoding: record.encoded, as: UTF8.self) == text)
    return record
  }

  @Test func recordsOfTheKernelKeepTheirBytes() throws {
    #expect(try read(WatcherRecord.self, #"{"interval":60,"error":"no"}"#).interval == .minutes(1))
    #expect(try read(SealKeyCopyRecord.self, #"{"key_id":"1","time":5000000000}"#).time.seconds == 5)
    #expect(try read(LockoutRecord.self, #"{"name":"ann","until":7000000000}"#).until.seconds == 7)
    #expect(try read(VerificationRecord.self, #"{"time":1,"keys":{"ab":2000000000}}"#).keys["ab"]?.seconds == 2)
    #expect(try read(VerificationRecord.self, #"{"keys":{}}"#).time == nil)
    let time = try read(TimeRecord.self, #"{"time":9,"margin":3000000000,"resets":2,"ran_ahead":true}"#)
    #expect(time == TimeRecord(time: Timestamp(nanoseconds: 9), margin: .seconds(3), resets: 2, hasRunAhead: true))
    #expect(try read(MigrationRecord.self, #"{"position":"5","time":8}"#).time.seconds == 8)
    #expect(try read(MigrationRecord.self, #"{"position":"5","time":8,"finished":9}"#).finished?.seconds == 9)
  }

  @Test func sharesKeepTheirBytes() throws {
    let link = try read(ShareLink.self, #"{"key":"k","description":"","created":1,"expires":2000000000}"#)
    #expect(link.expires.seconds == 2)
    #expect(try read(ShareEnd.self, #"{"state":"opened","time":3000000000}"#).time?.seconds == 3)
  }

  @Test func theStatusOfSnapshotsKeepsItsBytes() throws {
    let new = #"{"error":"","consecutive_errors":0,"other_clusters":[],"passed_over":[]}"#
    #expect(try read(SnapshotScheduleStatus.self, new) == SnapshotScheduleStatus())
    let status = try read(
      SnapshotScheduleStatus.self,
      #"{"error":"e","consecutive_errors":2,"last_attempt":1,"other_clusters":["a"],"passed_over":["b"],"created":2,"#
        + #""begun":3,"unchecked_pause":{"start":4,"end":5},"#
        + #""last":{"start":6,"end":7,"url":"u","bytes":8,"sha256":"s","seal":"d"}}"#)
    #expect(status.last?.bytes == 8)
    #expect(status.uncheckedPause?.end.nanoseconds == 5)
  }

  @Test func anAuditDeviceKeepsItsBytes() throws {
    let text =
      #"{"path":"file/","type":"file","description":"d","local":true,"options":{"file_path":"/a"},"salt":"00ff","#
      + #""declared":false,"memory":"m"}"#
    let record = try #require(AuditRecord(Array(text.utf8)))
    #expect(record.salt.withBytes { Array($0) } == [0, 255])
    #expect(String(decoding: record.encoded, as: UTF8.self) == text)
  }

  @Test func aValueOfTheWrongTypeIsNoDefault() {
    #expect(throws: (any Error).self) { try WatcherRecord(encoded: Array(#"{"interval":"60"}"#.utf8)) }
    #expect(throws: (any Error).self) { try TimeRecord(encoded: Array(#"{"time":9,"resets":"2"}"#.utf8)) }
  }
}
