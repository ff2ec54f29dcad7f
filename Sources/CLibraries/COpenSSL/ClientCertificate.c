#include "Extensions.h"

#include <limits.h>

// Otherwise OpenSSL would ask for a passphrase on the terminal.
static int no_passphrase(char *buffer, int size, int is_written, void *context) {
  (void)buffer, (void)size, (void)is_written, (void)context;
  return -1;
}

EVP_PKEY *coffer_private_key(const void *pem, size_t count) {
  if (count > INT_MAX) return NULL;
  BIO *bio = BIO_new_mem_buf(pem, (int)count);
  if (bio == NULL) return NULL;
  EVP_PKEY *key = PEM_read_bio_PrivateKey(bio, NULL, no_passphrase, NULL);
  BIO_free(bio);
  return key;
}

static int set_serial(X509 *certificate, const uint8_t *serial, int count) {
  BIGNUM *number = BN_bin2bn(serial, count, NULL);
  if (number == NULL) return 0;
  int done = BN_to_ASN1_INTEGER(number, X509_get_serialNumber(certificate)) != NULL;
  BN_free(number);
  return done;
}

static int fill(X509 *certificate, EVP_PKEY *key, const char *common_name, int64_t not_before, int64_t not_after,
                X509 *issuer) {
  unsigned usages = KU_DIGITAL_SIGNATURE | (EVP_PKEY_is_a(key, "RSA") ? KU_KEY_ENCIPHERMENT : 0);
  // The certificate can only refer to the key identifier of the issuer if the issuer has one.
  int names_issuer = X509_get_ext_by_NID(issuer, NID_subject_key_identifier, -1) >= 0;
  return X509_set_version(certificate, 2) && ASN1_TIME_set(X509_getm_notBefore(certificate), (time_t)not_before) &&
         ASN1_TIME_set(X509_getm_notAfter(certificate), (time_t)not_after) && X509_set_pubkey(certificate, key) &&
         X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_UTF8,
                                    (const unsigned char *)common_name, -1, -1, 0) &&
         X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) &&
         add_basic_constraints(certificate, 0) && add_key_usage(certificate, usages) &&
         add_extended_key_usage(certificate, NID_client_auth) && add_subject_key_identifier(certificate) &&
         (!names_issuer || add_authority_key_identifier(certificate, issuer));
}

X509 *coffer_client_certificate(EVP_PKEY *key, const char *common_name, const uint8_t *serial, int serial_count,
                                int64_t not_before, int64_t not_after, X509 *issuer, EVP_PKEY *issuer_key,
                                const EVP_MD *digest) {
  X509 *certificate = X509_new();
  if (certificate == NULL) return NULL;
  if (set_serial(certificate, serial, serial_count) &&
      fill(certificate, key, common_name, not_before, not_after, issuer) &&
      X509_sign(certificate, issuer_key, digest) > 0)
    return certificate;
  X509_free(certificate);
  return NULL;
}
