#include "oklog/env/state_file.h"

namespace oklog::env {

result<state_text> read_state(filesystem& fs, const std::string& path, std::uint64_t limit) {
  TRY_LET(const std::string file, read_file(fs, path, limit));
  return verify_checksum(file);
}

result<> write_state(filesystem& fs, const std::string& dir, const std::string& name,
                     std::string_view object) {
  return write_file(fs, dir, name, with_checksum(object));
}

result<> set_aside_state(filesystem& fs, const std::string& dir, const std::string& name) {
  const std::string path = dir + "/" + name;
  result<> moved = fs.rename(path, path + damaged_state_suffix);
  if (moved) moved = fs.sync_dir(dir);
  if (!moved) return with_context(path + " is damaged, and cannot be renamed", moved.error());
  return {};
}

bool has_damaged_state(filesystem& fs, const std::string& path) {
  const auto opened = fs.open_read(path + damaged_state_suffix);
  return opened || opened.error().code != errc::not_found;
}

}  // namespace oklog::env
