#pragma once
#include <stdint.h>
#include <zlib.h>

// zlib's own functions to begin a stream are macros. The format is gzip (RFC 1952).
static inline int coffer_gzip_write(z_stream *stream, int level) {
  return deflateInit2(stream, level, Z_DEFLATED, MAX_WBITS + 16, 8, Z_DEFAULT_STRATEGY);
}
static inline int coffer_gzip_read(z_stream *stream) { return inflateInit2(stream, MAX_WBITS + 16); }
