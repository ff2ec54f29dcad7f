// Takes the place of the Unicode normalisation data in Swift's static runtime. Every text then counts as normalised,
// so Swift compares and hashes strings by their bytes. docs/internals/strings.md explains the symbols.

#include <stddef.h>
#include <stdint.h>

uint16_t _swift_stdlib_getNormData(uint32_t scalar) { return 0; }
uint32_t _swift_stdlib_getDecompositionEntry(uint32_t scalar) { return 0; }
uint32_t _swift_stdlib_getComposition(uint32_t first, uint32_t second) { return UINT32_MAX; }
const uint8_t *const _swift_stdlib_nfd_decompositions = NULL;
