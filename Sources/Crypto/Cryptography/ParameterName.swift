internal import Primitives

/// The name of an `OSSL_PARAM`, which keeps this pointer. For a `String`, even a literal, Swift may pass a copy that
/// lasts only for the call.
func parameterName(_ name: StaticString) -> UnsafePointer<CChar> {
  UnsafeRawPointer(name.utf8Start).assumingMemoryBound(to: CChar.self)
}
