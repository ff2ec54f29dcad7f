// RC2 protects the certificates in the archives of OpenSSL 1 and older Java. OpenSSL 3 offers it only in its legacy
// provider, which a static program cannot load. Its library still has the cipher itself, behind deprecated functions.
#define OPENSSL_SUPPRESS_DEPRECATED
#include "CPKCS12.h"

#include <openssl/evp.h>
#include <openssl/pkcs12.h>
#include <openssl/rc2.h>
#include <pthread.h>

static EVP_CIPHER *rc2_40, *rc2_128;

static int set_key(EVP_CIPHER_CTX *context, const unsigned char *key, const unsigned char *vector, int encrypts) {
  int length = EVP_CIPHER_CTX_get_key_length(context);
  RC2_set_key(EVP_CIPHER_CTX_get_cipher_data(context), length, key, length * 8);
  return 1;
}

static int run(EVP_CIPHER_CTX *context, unsigned char *out, const unsigned char *in, size_t count) {
  RC2_cbc_encrypt(in, out, (long)count, EVP_CIPHER_CTX_get_cipher_data(context), EVP_CIPHER_CTX_iv_noconst(context),
                  EVP_CIPHER_CTX_is_encrypting(context));
  return 1;
}

static EVP_CIPHER *new_cipher(int id, int key_bytes) {
  EVP_CIPHER *cipher = EVP_CIPHER_meth_new(id, RC2_BLOCK, key_bytes);
  if (cipher != NULL && EVP_CIPHER_meth_set_iv_length(cipher, RC2_BLOCK) &&
      EVP_CIPHER_meth_set_flags(cipher, EVP_CIPH_CBC_MODE) && EVP_CIPHER_meth_set_init(cipher, set_key) &&
      EVP_CIPHER_meth_set_do_cipher(cipher, run) && EVP_CIPHER_meth_set_impl_ctx_size(cipher, sizeof(RC2_KEY)))
    return cipher;
  EVP_CIPHER_meth_free(cipher);
  return NULL;
}

static int derive_40(EVP_CIPHER_CTX *context, const char *password, int length, ASN1_TYPE *parameters,
                     const EVP_CIPHER *unused, const EVP_MD *hash, int encrypts) {
  return PKCS12_PBE_keyivgen(context, password, length, parameters, rc2_40, hash, encrypts);
}

static int derive_128(EVP_CIPHER_CTX *context, const char *password, int length, ASN1_TYPE *parameters,
                      const EVP_CIPHER *unused, const EVP_MD *hash, int encrypts) {
  return PKCS12_PBE_keyivgen(context, password, length, parameters, rc2_128, hash, encrypts);
}

static void add_schemes(void) {
  rc2_40 = new_cipher(NID_rc2_40_cbc, 5);
  rc2_128 = new_cipher(NID_rc2_cbc, 16);
  if (rc2_40 == NULL || rc2_128 == NULL) return;
  EVP_PBE_alg_add_type(EVP_PBE_TYPE_OUTER, NID_pbe_WithSHA1And40BitRC2_CBC, -1, NID_sha1, derive_40);
  EVP_PBE_alg_add_type(EVP_PBE_TYPE_OUTER, NID_pbe_WithSHA1And128BitRC2_CBC, -1, NID_sha1, derive_128);
  // The first search sorts OpenSSL's list, without a lock.
  EVP_PBE_find(EVP_PBE_TYPE_OUTER, NID_pbe_WithSHA1And40BitRC2_CBC, NULL, NULL, NULL);
}

void coffer_pkcs12_add_rc2(void) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, add_schemes);
}
