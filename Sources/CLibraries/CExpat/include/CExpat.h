#pragma once
#include <expat.h>
#include <stdbool.h>

// In the handler for the end of an element: false for `<a/>`, whose end has no bytes of its own.
static inline bool coffer_expat_has_end_tag(XML_Parser parser) {
#if XML_MAJOR_VERSION == 2 && XML_MINOR_VERSION < 9
  return XML_GetCurrentByteCount(parser) > 0;
#else
  return XML_GetCurrentByteCount64(parser) > 0;
#endif
}
