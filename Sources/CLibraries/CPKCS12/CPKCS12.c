#include "CPKCS12.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/x509v3.h>
#include <string.h>

/// A copy of the memory that the BIO holds, with a zero at the end.
static void *contents(BIO *bio, size_t *count) {
  char *data = NULL;
  long length = BIO_get_mem_data(bio, &data);
  if (length <= 0) return NULL;
  char *copy = malloc((size_t)length + 1);
  if (copy == NULL) return NULL;
  memcpy(copy, data, (size_t)length);
  copy[length] = 0;
  if (count != NULL) *count = (size_t)length;
  return copy;
}

char *coffer_pkcs12_read(const void *der, size_t count, const char *password, int keys) {
  coffer_pkcs12_add_rc2();
  const unsigned char *position = der;
  char *result = NULL;
  EVP_PKEY *key = NULL;
  X509 *leaf = NULL;
  STACK_OF(X509) *others = NULL;
  PKCS12 *archive = d2i_PKCS12(NULL, &position, (long)count);
  BIO *out = BIO_new(BIO_s_mem());
  if (archive != NULL && out != NULL && PKCS12_parse(archive, password, &key, &leaf, &others) == 1) {
    int done = 1;
    if (keys) {
      if (key != NULL) done = PEM_write_bio_PKCS8PrivateKey(out, key, NULL, NULL, 0, NULL, NULL);
    } else {
      if (leaf != NULL) done = PEM_write_bio_X509(out, leaf);
      for (int i = 0; done && i < sk_X509_num(others); i++) done = PEM_write_bio_X509(out, sk_X509_value(others, i));
    }
    if (done) result = contents(out, NULL);
  }
  EVP_PKEY_free(key);
  X509_free(leaf);
  sk_X509_pop_free(others, X509_free);
  PKCS12_free(archive);
  BIO_free(out);
  ERR_clear_error();
  return result;
}

/// NULL if one of them is damaged.
static STACK_OF(X509) *read_certificates(const char *pem) {
  STACK_OF(X509) *certificates = sk_X509_new_null();
  BIO *in = BIO_new_mem_buf(pem, -1);
  X509 *certificate;
  while (certificates != NULL && in != NULL && (certificate = PEM_read_bio_X509(in, NULL, NULL, NULL)) != NULL)
    if (!sk_X509_push(certificates, certificate)) X509_free(certificate);
  BIO_free(in);
  if (ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE) return certificates;
  sk_X509_pop_free(certificates, X509_free);
  return NULL;
}

/// An archive of certificates only. Java takes those for trusted that have an attribute of its own.
static PKCS12 *trust_store(STACK_OF(X509) *certificates, const char *password) {
  STACK_OF(PKCS12_SAFEBAG) *bags = NULL;
  STACK_OF(PKCS7) *safes = NULL;
  PKCS12 *archive = NULL;
  ASN1_OBJECT *any_use = OBJ_txt2obj("2.5.29.37.0", 1);
  int done = any_use != NULL;
  for (int i = 0; done && i < sk_X509_num(certificates); i++) {
    PKCS12_SAFEBAG *bag = PKCS12_add_cert(&bags, sk_X509_value(certificates, i));
    done = bag != NULL && PKCS12_add1_attr_by_txt(bag, "2.16.840.1.113894.746875.1.1", V_ASN1_OBJECT,
                                                  (const unsigned char *)any_use, -1) == 1;
  }
  if (done && PKCS12_add_safe(&safes, bags, NID_aes_256_cbc, 0, password) == 1) archive = PKCS12_add_safes(safes, 0);
  if (archive != NULL && !PKCS12_set_mac(archive, password, -1, NULL, 0, 0, EVP_sha256())) {
    PKCS12_free(archive);
    archive = NULL;
  }
  ASN1_OBJECT_free(any_use);
  sk_PKCS12_SAFEBAG_pop_free(bags, PKCS12_SAFEBAG_free);
  sk_PKCS7_pop_free(safes, PKCS7_free);
  return archive;
}

unsigned char *coffer_pkcs12_write(const char *certificates, const char *key, const char *password, size_t *count) {
  unsigned char *result = NULL;
  PKCS12 *archive = NULL;
  STACK_OF(X509) *chain = read_certificates(certificates);
  BIO *out = BIO_new(BIO_s_mem());
  if (chain != NULL && out != NULL && sk_X509_num(chain) > 0) {
    if (key == NULL) {
      archive = trust_store(chain, password);
    } else {
      BIO *in = BIO_new_mem_buf(key, -1);
      EVP_PKEY *private_key = in == NULL ? NULL : PEM_read_bio_PrivateKey(in, NULL, NULL, "");
      X509 *leaf = sk_X509_shift(chain);
      if (private_key != NULL) archive = PKCS12_create(password, NULL, private_key, leaf, chain, 0, 0, 0, 0, 0);
      X509_free(leaf);
      EVP_PKEY_free(private_key);
      BIO_free(in);
    }
    if (archive != NULL && i2d_PKCS12_bio(out, archive) == 1) result = contents(out, count);
  }
  PKCS12_free(archive);
  sk_X509_pop_free(chain, X509_free);
  BIO_free(out);
  ERR_clear_error();
  return result;
}
