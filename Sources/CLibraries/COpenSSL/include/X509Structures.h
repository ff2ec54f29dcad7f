#pragma once
#include <openssl/asn1t.h>
#include <openssl/ocsp.h>
#include <openssl/x509.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>

// The library's lists are macros, which Swift cannot call.

static inline STACK_OF(X509) *coffer_certificates_new(void) { return sk_X509_new_null(); }
/// Frees the list, not its certificates.
static inline void coffer_certificates_free(STACK_OF(X509) *certificates) { sk_X509_free(certificates); }
static inline int coffer_certificates_push(STACK_OF(X509) *certificates, X509 *certificate) {
  return sk_X509_push(certificates, certificate) > 0;
}

static inline int coffer_general_names_count(const GENERAL_NAMES *names) { return sk_GENERAL_NAME_num(names); }
static inline GENERAL_NAME *coffer_general_name(const GENERAL_NAMES *names, int index) {
  return sk_GENERAL_NAME_value(names, index);
}

static inline int coffer_objects_count(const STACK_OF(ASN1_OBJECT) *objects) { return sk_ASN1_OBJECT_num(objects); }
static inline ASN1_OBJECT *coffer_object(const STACK_OF(ASN1_OBJECT) *objects, int index) {
  return sk_ASN1_OBJECT_value(objects, index);
}

static inline int coffer_revoked_count(const STACK_OF(X509_REVOKED) *revoked) { return sk_X509_REVOKED_num(revoked); }
static inline X509_REVOKED *coffer_revoked(const STACK_OF(X509_REVOKED) *revoked, int index) {
  return sk_X509_REVOKED_value(revoked, index);
}

static inline int coffer_access_descriptions_count(const AUTHORITY_INFO_ACCESS *access) {
  return sk_ACCESS_DESCRIPTION_num(access);
}
static inline ACCESS_DESCRIPTION *coffer_access_description(const AUTHORITY_INFO_ACCESS *access, int index) {
  return sk_ACCESS_DESCRIPTION_value(access, index);
}
