#pragma once
#include <stdint.h>
#include <openssl/ssl.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/kdf.h>
#include <openssl/rand.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>
#include <openssl/pem.h>
#include <openssl/core_names.h>

// Macros of OpenSSL for TLS servers, as functions.

static inline void coffer_tls_context_modes(SSL_CTX *context) {
  SSL_CTX_set_options(context, SSL_OP_NO_COMPRESSION | SSL_OP_NO_RENEGOTIATION | SSL_OP_IGNORE_UNEXPECTED_EOF);
  // Requests contain keys, and OpenSSL keeps its buffer while a connection is busy.
  SSL_CTX_set_options(context, SSL_OP_CLEANSE_PLAINTEXT);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER | SSL_MODE_RELEASE_BUFFERS);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_read_ahead(context, 1);
}

static inline void coffer_tls_without_tickets(SSL *connection) {
  SSL_set_options(connection, SSL_OP_NO_TICKET);
  SSL_set_num_tickets(connection, 0);
}

// Enforces the policy constraints of authorities. Each policy that they allow is good enough.
static inline int coffer_check_policies(X509_VERIFY_PARAM *parameters) {
  return X509_VERIFY_PARAM_set_flags(parameters, X509_V_FLAG_POLICY_CHECK) &&
         X509_VERIFY_PARAM_add0_policy(parameters, OBJ_nid2obj(NID_any_policy));
}

static inline void coffer_tls_context_prefer_own_ciphers(SSL_CTX *context) {
  SSL_CTX_set_options(context, SSL_OP_CIPHER_SERVER_PREFERENCE);
}

static inline int coffer_tls_context_versions(SSL_CTX *context, int lowest, int highest) {
  return SSL_CTX_set_min_proto_version(context, lowest) && SSL_CTX_set_max_proto_version(context, highest);
}

// Stacks of certificates are macros.
static inline int coffer_chain_length(const STACK_OF(X509) *certificates) { return sk_X509_num(certificates); }
static inline X509 *coffer_chain_certificate(const STACK_OF(X509) *certificates, int index) { return sk_X509_value(certificates, index); }

static inline unsigned long coffer_tls_error_reason(unsigned long error) { return ERR_GET_REASON(error); }

/// Parses a private key in PEM. Returns NULL if there is none, or if it is encrypted.
EVP_PKEY *coffer_private_key(const void *pem, size_t count);

// Public keys, their numbers, and certificate requests.
#include <openssl/bn.h>
#include <openssl/ec.h>
#include <openssl/rsa.h>
#include <openssl/param_build.h>

static inline void coffer_cipher_allow_wrap(EVP_CIPHER_CTX *context) {
  EVP_CIPHER_CTX_set_flags(context, EVP_CIPHER_CTX_FLAG_WRAP_ALLOW);
}

static inline int coffer_pkey_whole(void) { return EVP_PKEY_KEYPAIR; }
static inline int coffer_pkey_public(void) { return EVP_PKEY_PUBLIC_KEY; }

// HMAC-SHA-256 (RFC 2104). It keeps the hash states after the padded key, so a code needs only two short hashes and no
// allocation.

typedef struct {
  _Alignas(16) uint8_t state[128];
} coffer_sha256;

typedef struct {
  _Alignas(16) uint8_t states[256];
} coffer_hmac_sha256;

void coffer_hmac_sha256_prepare(coffer_hmac_sha256 *key, const void *bytes, size_t count);

// Calculates one code. Several threads may use the same key, because it does not change.
void coffer_hmac_sha256_begin(const coffer_hmac_sha256 *key, coffer_sha256 *state);
void coffer_hmac_sha256_update(coffer_sha256 *state, const void *bytes, size_t count);
/// `code` must have space for 32 bytes.
void coffer_hmac_sha256_finish(const coffer_hmac_sha256 *key, coffer_sha256 *state, uint8_t *code);

#include "X509Structures.h"
