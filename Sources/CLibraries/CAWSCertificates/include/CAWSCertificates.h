#pragma once

/// The text of `certificates.pem`, which the assembler copies into the program.
static inline const char *_Nonnull coffer_aws_certificates(void) {
  extern const char coffer_aws_certificates_text[];
  return coffer_aws_certificates_text;
}
