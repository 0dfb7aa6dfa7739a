// Reads certificates and converts OpenSSL's errors into readable messages.
#pragma once

#include <string>

#include "env/tls_pointers.h"
#include "oklog/env/tls.h"

namespace oklog::env {

certificate read_certificate(X509* from);
// Returns the certificate's common name, or its first host name if it has no common name.
std::string name_in(X509* from);
std::string issuer_of(X509* from);
wall_time tls_time(const ASN1_TIME* t);

// Explains why OpenSSL rejected a certificate, as in "... expired on 2026-05-01T00:00:00Z". `host`
// is the name that the certificate was expected to have.
std::string describe_verify_error(X509* about, int code, const std::string& host,
                                  const char* ca_setting);
// Returns OpenSSL's last error on this thread, and clears the error queue.
std::string take_openssl_error();

}  // namespace oklog::env
