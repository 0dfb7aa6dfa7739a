#include "env/tls_certificate.h"

#include <arpa/inet.h>
#include <openssl/err.h>

#include <ctime>

namespace oklog::env {
namespace {

using general_names = std::unique_ptr<GENERAL_NAMES, freed_by<GENERAL_NAMES_free>>;

std::string text_of(const ASN1_STRING* s) {
  const unsigned char* data = ASN1_STRING_get0_data(s);
  return {reinterpret_cast<const char*>(data), static_cast<std::size_t>(ASN1_STRING_length(s))};
}

std::string ip_of(const ASN1_OCTET_STRING* s) {
  const int size = ASN1_STRING_length(s);
  char text[INET6_ADDRSTRLEN] = {};
  const int family = size == 4 ? AF_INET : AF_INET6;
  if (size != 4 && size != 16) return "";
  return ::inet_ntop(family, ASN1_STRING_get0_data(s), text, sizeof text);
}

std::vector<std::string> hosts_in(X509* from) {
  std::vector<std::string> hosts;
  void* const found = X509_get_ext_d2i(from, NID_subject_alt_name, nullptr, nullptr);
  const general_names names(static_cast<GENERAL_NAMES*>(found));
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* n = sk_GENERAL_NAME_value(names.get(), i);
    if (n->type == GEN_DNS) hosts.push_back(text_of(n->d.dNSName));
    if (n->type == GEN_IPADD) hosts.push_back(ip_of(n->d.iPAddress));
  }
  return hosts;
}

std::string common_name(const X509_NAME* in) {
  const int at = X509_NAME_get_index_by_NID(in, NID_commonName, -1);
  if (at < 0) return "";
  return text_of(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(in, at)));
}

std::string listed(const std::vector<std::string>& hosts) {
  constexpr std::size_t most = 5;
  std::string out;
  for (std::size_t i = 0; i < hosts.size() && i < most; ++i) {
    if (i > 0) out += ", ";
    out += hosts[i];
  }
  if (hosts.size() > most) out += ", ...";
  return out;
}

// If a certificate has no alternative names, OpenSSL compares a host name with its common name.
std::string describe_host_mismatch(X509* about, const std::string& host) {
  const std::vector<std::string> hosts = hosts_in(about);
  if (!hosts.empty()) return "the certificate is valid for " + listed(hosts) + ", not for " + host;
  return "the certificate has only the common name \"" + name_in(about) +
         "\", so it is not valid for " + host + ". Connect by that name, or add " + host +
         " to the certificate as a subject alternative name";
}

}  // namespace

wall_time tls_time(const ASN1_TIME* t) {
  std::tm fields{};
  if (ASN1_TIME_to_tm(t, &fields) != 1) return {};
  return wall_time(std::chrono::seconds(::timegm(&fields)));
}

std::string name_in(X509* from) {
  std::string name = common_name(X509_get_subject_name(from));
  if (!name.empty()) return name;
  const auto hosts = hosts_in(from);
  return hosts.empty() ? "" : hosts.front();
}

std::string issuer_of(X509* from) {
  const X509_NAME* issuer = X509_get_issuer_name(from);
  std::string name = common_name(issuer);
  if (!name.empty()) return name;
  char line[256];
  return X509_NAME_oneline(issuer, line, sizeof line);
}

certificate read_certificate(X509* from) {
  certificate c;
  c.name = name_in(from);
  c.hosts = hosts_in(from);
  c.begins = tls_time(X509_get0_notBefore(from));
  c.expires = tls_time(X509_get0_notAfter(from));
  return c;
}

std::string describe_verify_error(X509* about, int code, const std::string& host,
                                  const char* ca_setting) {
  if (about == nullptr) return X509_verify_cert_error_string(code);
  const std::string whose = "the certificate of \"" + name_in(about) + "\" ";
  switch (code) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return whose + "expired on " + format_rfc3339(tls_time(X509_get0_notAfter(about)));
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return whose + "is not valid before " + format_rfc3339(tls_time(X509_get0_notBefore(about))) +
             ". Check this machine's clock";
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return describe_host_mismatch(about, host);
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
      return whose + "was issued by \"" + issuer_of(about) +
             "\", which is not a trusted CA. Set the trusted CAs with " + ca_setting;
    default:
      return whose + "is not valid: " + X509_verify_cert_error_string(code);
  }
}

std::string take_openssl_error() {
  const unsigned long code = ERR_peek_last_error();
  ERR_clear_error();
  const char* reason = ERR_reason_error_string(code);
  return reason != nullptr ? reason : "no reason given";
}

}  // namespace oklog::env
