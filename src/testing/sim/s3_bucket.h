// Computes the simulated S3 server's response to a complete request. The I/O is in s3_server.cc.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "oklog/http/message.h"
#include "testing/sim/s3_server.h"

namespace oklog::sim {

struct s3_response {
  unsigned status = 200;
  http::header_list headers = {};
  std::string body = {};
  bool lost = false;  // If true, the connection breaks instead of delivering the response.
};

// Summarizes an HTTP request in the form that tests inspect.
s3_request describe_s3_request(const http::request& in);

class s3_bucket {
 public:
  explicit s3_bucket(env::environment env) : env_(env) {}

  s3_response answer(http::request in);

  s3_faults faults;
  std::map<std::string, s3_object> objects;
  std::map<std::string, std::vector<s3_version>> old_versions;
  using upload_parts = std::map<unsigned, std::string>;
  std::map<std::string, upload_parts> uploads;  // Keyed by upload ID.

 private:
  struct listed {
    std::size_t bytes = 0;
    wall_time modified{};
    bool archived = false;
  };
  // Records how a key was listed before a change, so that stale listings can be simulated.
  struct change {
    boot_time at;
    std::string key;
    std::optional<listed> before;
  };

  std::optional<s3_response> check_authorization(const http::request& in) const;
  s3_response get(const std::string& key, const http::request& in) const;
  s3_response put(const std::string& key, http::request in);
  s3_response store(const std::string& key, std::string bytes);
  s3_response begin_upload();
  s3_response continue_upload(const std::string& key, const std::string& id, http::request in);
  s3_response join_parts(const std::string& key, const std::string& id, std::string_view list);
  s3_response remove(const std::string& key);
  s3_response remove_version(const std::string& key, std::string_view id);
  s3_response get_versioning() const;
  s3_response list_versions(const http::request& in) const;
  s3_response access_denied() const;
  // Moves the current version to `old_versions`, and returns the ID for the next version.
  std::string retire(const std::string& key);
  s3_response list(const http::request& in) const;
  std::map<std::string, listed> visible_below(const std::string& prefix) const;
  void note_change(const std::string& key);
  bool happens(double share);

  env::environment env_;
  std::vector<change> changes_;  // Oldest first.
  std::uint64_t versions_made_ = 0;
  std::uint64_t uploads_begun_ = 0;
};

}  // namespace oklog::sim
