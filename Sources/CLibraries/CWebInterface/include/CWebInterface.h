#pragma once
#include <stddef.h>
#include <stdint.h>

/// The records of `Files.S`, one after the other.
static inline const uint8_t *coffer_web_interface(size_t *count) {
  extern const uint8_t coffer_web_interface_begin[], coffer_web_interface_end[];
  *count = (size_t)(coffer_web_interface_end - coffer_web_interface_begin);
  return coffer_web_interface_begin;
}
