import Primitives
import Testing

@testable import Kernel

struct BodyBudgetTests {
  private let budget = BodyBudget(bytes: 16 << 20)
  private let woken = Locked<[Int]>([])

  private func reserve(_ count: Int, of length: Int?, for owner: ShareOwner) -> [BodyBudget.Reservation] {
    (0..<count).map { number in budget.reserve(length, for: owner) { [woken] in woken.withLock { $0.append(number) } } }
  }

  private func granted(_ reservations: [BodyBudget.Reservation]) -> Int { reservations.count { $0.isGranted == true } }

  @Test func aMountTakesThreeQuartersAndItsLineKeepsItsOrder() {
    var crowd = reserve(20, of: 1 << 20, for: ShareOwner())
    #expect(granted(crowd) == 12 && crowd[12].isGranted == nil && crowd[0].isContended)
    let other = reserve(1, of: 1 << 20, for: ShareOwner(bucket: 1))
    #expect(granted(other) == 1 && !other[0].isContended)
    crowd.remove(at: 12)
    crowd.removeFirst(3)
    #expect(woken.withLock { $0 } == [13, 14])
    withExtendedLifetime((crowd, other)) {}
  }

  @Test func bodiesOfUnknownLengthRunTwoAtATimeUntilTheyAreOversized() {
    let large = reserve(3, of: nil, for: ShareOwner())
    #expect(large.map(\.isGranted) == [true, true, nil])
    #expect(granted(reserve(1, of: nil, for: ShareOwner(bucket: 1))) == 1)
    #expect(large[0].outgrown(by: 6 << 20) == nil)
    let grown = large[..<2].compactMap { $0.outgrown(by: 7 << 20) }
    #expect(grown.map(\.isGranted) == [true, nil] && grown[0].outgrown(by: 1 << 30) == nil)
    withExtendedLifetime((large, grown)) {}
  }

  @Test func oversizedBodiesOfAllMountsRunOneAtATimeBesideOthers() {
    var large = (0..<3).flatMap { reserve(1, of: 32 << 20, for: ShareOwner(bucket: $0)) }
    #expect(large.map(\.isGranted) == [true, nil, nil] && large[0].isContended)
    #expect(granted(reserve(20, of: 1 << 20, for: ShareOwner(bucket: 0))) == 12)
    large.removeFirst()
    #expect(large.map(\.isGranted) == [true, nil])
    withExtendedLifetime(large) {}
  }

  @Test(arguments: [nil, 32 << 20]) func aBodyWithoutATokenKeepsNoOversizedOneWaiting(length: Int?) {
    let unauthenticated = reserve(1, of: length, for: .unauthenticated)
    #expect(granted(unauthenticated) == 1 && unauthenticated[0].outgrown(by: 32 << 20) == nil)
    #expect(granted(reserve(1, of: 32 << 20, for: ShareOwner())) == 1)
    withExtendedLifetime(unauthenticated) {}
  }

  @Test func clientsWithoutATokenLeaveMostOfTheBudget() {
    let crowd = reserve(1000, of: 1 << 20, for: .unauthenticated)
    #expect(granted(crowd) == 6 && crowd.last?.isGranted == false)
    #expect(granted(reserve(20, of: 1 << 20, for: ShareOwner())) == 7)
    withExtendedLifetime(crowd) {}
  }

  @Test func everyReleasedReservationGivesItsBytesBack() {
    let random = RandomSource.seeded(77)
    var open: [BodyBudget.Reservation] = []
    for _ in 0..<2000 {
      if open.isEmpty || random.below(3) > 0 {
        open += reserve(1, of: Int(random.below(8 << 20)) + 1, for: ShareOwner(bucket: UInt8(random.below(3))))
      } else {
        open.remove(at: Int(random.below(UInt64(open.count))))
      }
    }
    open = []
    #expect(granted(reserve(20, of: 1 << 20, for: ShareOwner())) == 12)
  }
}
