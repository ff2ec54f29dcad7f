import Glibc
import Testing

extension Trait where Self == ConditionTrait {
  static var needsSystemAuthorities: Self {
    .enabled(if: access("/etc/ssl/certs/ca-certificates.crt", R_OK) == 0, "ca-certificates is missing")
  }
}
