// The directory of an export: new files, and the manifest with their hashes.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "oklog/access/evidence.h"
#include "oklog/env/fs.h"

namespace oklog::cmd {

inline constexpr const char* manifest_name = "SHA256SUMS";

// Never overwrites. Success: its bytes are on disk.
result<> write_new_file(env::filesystem& fs, const std::string& path, std::string_view bytes);

class export_folder {
 public:
  // A file that is written in pieces.
  class file {
   public:
    result<> append(std::string_view bytes);

   private:
    friend class export_folder;
    std::string name_;
    std::unique_ptr<env::file> out_;
    access::sha256_stream hash_;
  };

  export_folder(env::filesystem& fs, std::string dir) : fs_(fs), dir_(std::move(dir)) {}

  // Creates the directory. Error: also invalid, if it has files already.
  result<> begin();
  // These two add a file that the manifest names. The pointer lives as long as this folder.
  result<file*> create(const std::string& name);
  result<> add(const std::string& name, std::string_view bytes);
  // Syncs them, and writes the manifest as `sha256sum` would. Returns its text.
  result<std::string> seal();
  // A file about the manifest. Success: on disk.
  result<> add_beside(const std::string& name, std::string_view bytes);
  // Deletes what was written, so that half an export cannot pass for a whole one.
  void discard();

 private:
  env::filesystem& fs_;
  std::string dir_;
  std::vector<std::unique_ptr<file>> files_;
  std::vector<std::string> written_;  // paths
};

}  // namespace oklog::cmd
