internal import CSystem
internal import Glibc
internal import Synchronization

/// Assigns each thread a copy of `Striped` values.
@usableFromInline
enum Stripe {
  /// One for each processor's carrier, and one for all other threads.
  @usableFromInline static let count = 1 + carriers
  private static let carriers = max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN)))
  private static let claimed = Atomic(0)

  @usableFromInline static var currentIndex: Int { Int(coffer_stripe()) }

  /// Assigns the calling thread, which becomes a carrier, its own copy.
  static func claim() {
    let number = claimed.wrappingAdd(1, ordering: .relaxed).oldValue % carriers
    coffer_set_stripe(Int32(1 + number))
  }
}
