// Files of keys in AWS's format, such as ~/.aws/credentials. No error quotes a line of one.
#pragma once

#include <string>
#include <string_view>

#include "oklog/env/fs.h"
#include "oklog/store/bucket_options.h"

namespace oklog::bucket {

// As client_options::keys_from: the keys come from the machine's metadata service.
inline constexpr std::string_view instance_keys = "instance";

// The keys of that profile. Lines before the first section belong to "default". Error: invalid.
result<access_keys> parse_key_file(std::string_view text, std::string_view profile);
// Blocking. Error: also invalid, if others can read the file.
result<access_keys> read_key_file(env::filesystem& fs, const std::string& path,
                                  std::string_view profile);

}  // namespace oklog::bucket
