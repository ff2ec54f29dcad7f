#pragma once

#include "COpenSSL.h"

// Add extensions of X.509 (RFC 5280, section 4.2) to a certificate that is not signed yet; 0 on failure.

int add_basic_constraints(X509 *certificate, int is_authority);
/// `usages` is a combination of the library's KU_ constants.
int add_key_usage(X509 *certificate, unsigned usages);
/// `usage` is the identifier of one purpose, such as NID_client_auth.
int add_extended_key_usage(X509 *certificate, int usage);
/// The hash of the certificate's own key.
int add_subject_key_identifier(X509 *certificate);
/// The subject key identifier of the issuer, which must have one.
int add_authority_key_identifier(X509 *certificate, X509 *issuer);
