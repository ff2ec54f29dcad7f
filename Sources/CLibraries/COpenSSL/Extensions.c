#include "Extensions.h"

#include <string.h>

// None of these read configuration text (X509V3_EXT_conf): there, a comma in a name begins another name.

int add_basic_constraints(X509 *certificate, int is_authority) {
  BASIC_CONSTRAINTS *constraints = BASIC_CONSTRAINTS_new();
  if (constraints == NULL) return 0;
  constraints->ca = is_authority ? 0xff : 0;
  int added = X509_add1_ext_i2d(certificate, NID_basic_constraints, constraints, 1, X509V3_ADD_DEFAULT) == 1;
  BASIC_CONSTRAINTS_free(constraints);
  return added;
}

int add_key_usage(X509 *certificate, unsigned usages) {
  // The constants number bits from the highest of the first byte. Bit 8, decipherOnly, is not used here.
  ASN1_BIT_STRING *bits = ASN1_BIT_STRING_new();
  int added = bits != NULL;
  for (int bit = 0; added && bit < 8; bit++)
    if (usages & (0x80u >> bit)) added = ASN1_BIT_STRING_set_bit(bits, bit, 1);
  added = added && X509_add1_ext_i2d(certificate, NID_key_usage, bits, 1, X509V3_ADD_DEFAULT) == 1;
  ASN1_BIT_STRING_free(bits);
  return added;
}

int add_extended_key_usage(X509 *certificate, int usage) {
  EXTENDED_KEY_USAGE *usages = EXTENDED_KEY_USAGE_new();
  int added = usages != NULL && sk_ASN1_OBJECT_push(usages, OBJ_nid2obj(usage)) > 0 &&
              X509_add1_ext_i2d(certificate, NID_ext_key_usage, usages, 0, X509V3_ADD_DEFAULT) == 1;
  EXTENDED_KEY_USAGE_free(usages);
  return added;
}

int add_subject_key_identifier(X509 *certificate) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned count = 0;
  ASN1_OCTET_STRING *identifier = ASN1_OCTET_STRING_new();
  int added = identifier != NULL && X509_pubkey_digest(certificate, EVP_sha1(), digest, &count) &&
              ASN1_OCTET_STRING_set(identifier, digest, (int)count) &&
              X509_add1_ext_i2d(certificate, NID_subject_key_identifier, identifier, 0, X509V3_ADD_DEFAULT) == 1;
  ASN1_OCTET_STRING_free(identifier);
  return added;
}

int add_authority_key_identifier(X509 *certificate, X509 *issuer) {
  const ASN1_OCTET_STRING *key = X509_get0_subject_key_id(issuer);
  AUTHORITY_KEYID *identifier = AUTHORITY_KEYID_new();
  int added = key != NULL && identifier != NULL && (identifier->keyid = ASN1_OCTET_STRING_dup(key)) != NULL &&
              X509_add1_ext_i2d(certificate, NID_authority_key_identifier, identifier, 0, X509V3_ADD_DEFAULT) == 1;
  AUTHORITY_KEYID_free(identifier);
  return added;
}

static int push_name(GENERAL_NAMES *names, int type, void *value) {
  GENERAL_NAME *name = value == NULL ? NULL : GENERAL_NAME_new();
  if (name == NULL) return 0;
  GENERAL_NAME_set0_value(name, type, value);
  if (sk_GENERAL_NAME_push(names, name) > 0) return 1;
  GENERAL_NAME_free(name);
  return 0;
}

int coffer_names_add_server(GENERAL_NAMES *names, const char *name) {
  ASN1_OCTET_STRING *address = a2i_IPADDRESS(name);
  if (address != NULL) return push_name(names, GEN_IPADD, address);
  ERR_clear_error();
  static const char characters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.*";
  if (name[strspn(name, characters)] != 0) return 0;
  ASN1_IA5STRING *text = ASN1_IA5STRING_new();
  if (text == NULL || !ASN1_STRING_set(text, name, (int)strlen(name))) return 0;
  return push_name(names, GEN_DNS, text);
}
